using System.Net;
using System.Security.Cryptography;
using Tenure.Node;
using Tenure.Node.Log;
using Tenure.Node.Members;
using Tenure.Node.Peers;
using Tenure.Node.Recovery;
using Tenure.Raft;
using Tenure.Raft.Rosters;

namespace Tenure.Embedded;

/// <summary>Compares the options with what the directory has, and converts them into a node's settings.</summary>
internal sealed class MemberSetup
{
    private readonly EmbeddedOptions _options;

    /// <param name="options">Valid options.</param>
    /// <param name="stored">Null if the directory is empty.</param>
    /// <exception cref="NodeStartException">The options do not fit the directory.</exception>
    public MemberSetup(EmbeddedOptions options, StoppedMember? stored)
    {
        _options = options;
        Dictionary<string, string> peers = options.Peers.ToDictionary(peer => peer.Key, peer => PeerEndPoint.TryParse(peer.Value)!.Url);
        Member? known = stored?.Members.Members.FirstOrDefault(member => member.Id == stored.Id);
        string address = peers.GetValueOrDefault(options.Name) ?? known?.PeerUrls[0]
            ?? throw new NodeStartException("it is no member of its cluster any more, and Peers does not name it");
        Self = new(options.Cluster, options.Name, address, stored?.Id ?? NewId(), peers)
        {
            Settings = $"Elections {options.Elections}, HeartbeatInterval {options.HeartbeatInterval.TotalMilliseconds:0} ms, "
                + $"ElectionTimeout {options.ElectionTimeout.TotalMilliseconds:0} ms, "
                + $"TrustRefusedConnections {options.TrustRefusedConnections}",
        };
        Listen = (PeerEndPoint.TryParse(options.Listen) ?? PeerEndPoint.OfUrl(address)!).ToListen();
        if (stored is null) return;

        Self = Self with
        {
            Cluster = stored.ClusterId,
            Last = stored.Last,
            Members = Introductions.MembersOf(stored.Members.Configuration, stored.Members),
        };
        if (ProblemWith(stored, known) is { } problem) throw new NodeStartException(problem);
    }

    public Introduction Self { get; }

    public IPEndPoint Listen { get; }

    /// <summary>Whether the port needs no protection, because only this machine reaches it, or because the user says so.</summary>
    public bool MayBeOpen => _options.AllowUnauthenticated || IPAddress.IsLoopback(Listen.Address);

    public static NodeId NewId() => new(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))) >> 1 | 1);

    /// <summary>The table of members comes from the directory or from the leader, and never from these options.</summary>
    public NodeOptions ToNodeOptions(LogIdentity identity, PeerStreams streams, PeerHooks? hooks) => new()
    {
        DataDirectory = _options.DataDirectory,
        ClusterId = identity.ClusterId,
        Id = identity.Member,
        // An earlier version knows by the client URLs that a member has run.
        Members = [new Member(identity.Member, Self.Name, [Self.Address], [Self.Address])],
        IsJoining = true,
        ListenForPeers = [Listen],
        PeerStreams = streams,
        PeerHooks = hooks,
        // Most of the process belongs to the application.
        Memory = MemoryBudget.OfProcess.DividedBy(4),
        HeartbeatInterval = _options.HeartbeatInterval,
        ElectionTimeoutMin = _options.ShortestElectionTimeout,
        ElectionTimeoutMax = _options.ElectionTimeout,
        // A cluster leader's lease relies on the configured timeout, so tuning may only lengthen it.
        Tuning = _options.AutoElectionTimeout ? TimeoutTuning.Above(_options.ElectionTimeout, _options.HeartbeatInterval) : null,
        ActOnRefusedConnections = _options.TrustRefusedConnections,
    };

    private string? ProblemWith(StoppedMember stored, Member? known)
    {
        string directory = $"the DataDirectory '{_options.DataDirectory}'";
        IReadOnlyList<Member> members = stored.Members.Members;
        NodeId[] ids = [.. stored.Members.Configuration.Members.ToArray().Select(member => member.Id), .. stored.Members.Removed];
        if (MemberIdentity.IsOtherToken(_options.Cluster, stored.ClusterId, ids))
            return $"{directory} belongs to a cluster whose name is not '{_options.Cluster}'; correct the option Cluster";
        if (known is { Name: not "" } && known.Name != Self.Name && (known.PeerUrls[0] != Self.Address || !_options.IsListed))
            return $"{directory} belongs to the member '{known.Name}'; correct the option Name";
        // The replicas of such a list would found a second cluster.
        return _options.IsListed || members.Any(member => Self.Peers.ContainsKey(member.Name))
            ? null
            : $"Peers names none of its cluster's members, which are {ClusterReport.Quote(members.Select(member => member.Name))}; "
                + "first deploy a list with both the old and the new members";
    }
}
