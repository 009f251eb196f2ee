using Tenure.Node;
using Tenure.Node.Log;
using Tenure.Node.Members;
using Tenure.Node.Peers;
using Tenure.Raft;

namespace Tenure.Embedded;

/// <summary>Converts the options into a node's settings. Every member calculates the same ids from the same options.</summary>
internal sealed class MemberSetup
{
    private readonly EmbeddedOptions _options;
    private readonly IReadOnlyList<Member> _members;
    private readonly LogIdentity _identity;

    /// <param name="options">Valid options.</param>
    public MemberSetup(EmbeddedOptions options)
    {
        _options = options;
        _members = [.. options.Peers.Select(peer => ToMember(peer.Key, PeerEndPoint.TryParse(peer.Value)!))];
        _identity = new LogIdentity(
            MemberIdentity.OfCluster(options.Cluster, _members.Select(member => member.Id)),
            _members.Single(member => member.Name == options.Name).Id);
    }

    public NodeOptions ToNodeOptions() => new()
    {
        DataDirectory = _options.DataDirectory,
        ClusterId = _identity.ClusterId,
        Id = _identity.Member,
        Members = _members,
        ListenForPeers = _members.Count == 1 ? [] : [PeerEndPoint.TryParse(_options.Listen ?? _options.Peers[_options.Name])!.ToListen()],
        PeerStreams = PeerStreams.Plain.With(new BlockingPeerSockets()),
        // Most of the process belongs to the application.
        Memory = MemoryBudget.OfProcess.DividedBy(4),
        HeartbeatInterval = _options.HeartbeatInterval,
        ElectionTimeoutMin = _options.ShortestElectionTimeout,
        ElectionTimeoutMax = _options.ElectionTimeout,
        // A cluster leader's lease relies on the configured timeout, so tuning may only lengthen it.
        Tuning = _options.AutoElectionTimeout ? TimeoutTuning.Above(_options.ElectionTimeout, _options.HeartbeatInterval) : null,
        ActOnRefusedConnections = _options.TrustRefusedConnections,
    };

    /// <summary>
    /// Refuses a member that has lost its log. An empty directory may mean that the log was lost. If the other members
    /// have seen this member before, it must not return, because it could break its earlier promises. If no member
    /// responds, the cluster is treated as new.
    /// </summary>
    /// <exception cref="NodeStartException">The member has run before.</exception>
    public async Task RefuseIfForgottenAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        if (ClusterNode.IdentityIn(_options.DataDirectory) is not null) return;
        IEnumerable<string> others = _members.Where(member => member.Id != _identity.Member).Select(member => member.PeerUrls[0]);
        foreach ((ulong Cluster, MemberTable Members)? response in await Task.WhenAll(
            others.Select(url => Discovery.QueryAsync(new Uri(url), PeerStreams.Plain, time, cancellationToken))))
        {
            if (response is not { } reported || reported.Cluster != _identity.ClusterId) continue;
            if (reported.Members.Members.Any(member => member.Id == _identity.Member && member.HasRun))
                throw new NodeStartException(
                    $"member '{_options.Name}' has run before, but '{_options.DataDirectory}' does not contain its log");
        }
    }

    /// <summary>
    /// The other members know by its client URLs that a member has run. An embedded member has no clients, so it
    /// publishes its own address there.
    /// </summary>
    private Member ToMember(string name, PeerEndPoint address) => new(
        new NodeId(MemberIdentity.OfMember(_options.Cluster, [address.Url]).Value),
        name,
        [address.Url],
        name == _options.Name ? [address.Url] : []);
}
