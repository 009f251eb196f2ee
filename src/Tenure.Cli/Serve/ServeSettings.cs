using System.Net;
using Tenure.Cli.Parsing;
using Tenure.Node;
using Tenure.Node.Integrity;
using Tenure.Node.Log;
using Tenure.Node.Members;
using Tenure.Node.Peers;
using Tenure.Node.Snapshots;
using Tenure.Raft;
using Tenure.Server.Access;
using Tenure.Server.Connections;

namespace Tenure.Cli.Serve;

/// <summary>The settings of one member, with etcd's defaults for those that are missing.</summary>
internal sealed record ServeSettings
{
    public required string Name { get; init; }

    public required string DataDirectory { get; init; }

    public required IReadOnlyList<ServerUrl> ListenClientUrls { get; init; }

    public required IReadOnlyList<ServerUrl> AdvertiseClientUrls { get; init; }

    public required IReadOnlyList<ServerUrl> ListenPeerUrls { get; init; }

    /// <summary>
    /// Null if it was not set. Like the next two properties, it counts only for a member that has not run before.
    /// </summary>
    public required IReadOnlyList<ServerUrl>? GivenPeerUrls { get; init; }

    public required IReadOnlyList<InitialMember>? GivenCluster { get; init; }

    public required string? GivenToken { get; init; }

    public IReadOnlyList<ServerUrl> AdvertisePeerUrls => GivenPeerUrls ?? ListenPeerUrls;

    public IReadOnlyList<InitialMember> InitialCluster => GivenCluster ?? [new InitialMember(Name, AdvertisePeerUrls)];

    /// <summary>The command that adds this member to a cluster, for messages.</summary>
    public string AddCommand => $"tenure member add {Name} --peer-urls {string.Join(",", AdvertisePeerUrls)}";

    public string Token => GivenToken ?? "tenure-cluster";

    /// <summary>Whether the cluster already exists. The member then queries the cluster for its id.</summary>
    public required bool IsJoining { get; init; }

    public required bool ForcesNewCluster { get; init; }

    public required int SnapshotCount { get; init; }

    public required int HeartbeatMilliseconds { get; init; }

    public required int ElectionMilliseconds { get; init; }

    /// <summary>Null if the election timeout is fixed.</summary>
    public TimeoutTuning? Tuning { get; init; }

    /// <summary>How users get their tokens.</summary>
    public required LoginTokens Tokens { get; init; }

    public required string LogLevel { get; init; }

    /// <summary>The file for all events; null if there is none.</summary>
    public required string? Ledger { get; init; }

    public required IReadOnlyList<ServerUrl> ListenMetricsUrls { get; init; }

    public required MaintenanceSettings Maintenance { get; init; }

    public HashCheckOptions HashChecks { get; init; } = HashCheckOptions.Default;

    /// <inheritdoc cref="NodeOptions.LeaseCheckpointInterval"/>
    public TimeSpan? LeaseCheckpointInterval { get; init; }

    /// <inheritdoc cref="NodeOptions.ChecksReconfiguration"/>
    public bool ChecksReconfiguration { get; init; } = true;

    public required int MaxConcurrentStreams { get; init; }

    public required int MaxClientConnections { get; init; }

    /// <summary>Null if the server never probes its clients.</summary>
    public required ClientKeepAlive? KeepAlive { get; init; }

    public required TlsChoice Tls { get; init; }

    /// <summary>Warnings about settings that have no effect.</summary>
    public required IReadOnlyList<string> Warnings { get; init; }

    /// <summary>The addresses where the member listens for clients, either all with TLS or all without.</summary>
    public IReadOnlyList<EndPoint> ClientEndPoints(bool isSecure = false) =>
    [
        .. ListenOn("--listen-client-urls", [.. ListenClientUrls.Where(url => url.SocketPath is null)], isSecure),
        .. ListenClientUrls.Where(url => url.SocketPath is not null && url.IsSecure == isSecure)
            .Select(url => SocketFile.Claim(url.SocketPath!)),
    ];

    /// <summary>The addresses for pages only, either all with TLS or all without.</summary>
    public IReadOnlyList<IPEndPoint> MetricsEndPoints(bool isSecure) => ListenOn("--listen-metrics-urls", ListenMetricsUrls, isSecure);

    /// <summary>The peer URLs of each other member in the settings.</summary>
    public IReadOnlyList<IReadOnlyList<string>> Peers() =>
        [.. InitialCluster.Where(member => member.Name != Name).Select(member => Texts(member.PeerUrls))];

    /// <summary>Checks the settings of a member of a new cluster, and converts them for the node.</summary>
    /// <exception cref="CommandFailedException">Two settings contradict each other. The message names the flag and the
    /// rule.</exception>
    public NodeOptions ToNodeOptions()
    {
        InitialMember self = Self();
        Member[] members = [.. InitialCluster.Select(
            member => ToMember(MemberIdentity.OfMember(Token, Texts(member.PeerUrls)), member, member == self))];
        var identity = new LogIdentity(
            MemberIdentity.OfCluster(Token, members.Select(member => member.Id)),
            MemberIdentity.OfMember(Token, Texts(self.PeerUrls)));
        return ToNodeOptions(identity, members);
    }

    /// <summary>Does the same for a member that joins a cluster. The cluster has already sent the member its id.</summary>
    /// <exception cref="CommandFailedException">The settings contradict each other.</exception>
    public NodeOptions ToNodeOptions(LogIdentity identity) => ToNodeOptions(identity, [ToMember(identity.Member, Self(), isSelf: true)]);

    /// <summary>Does the same for a member that has run before. The flags for the first start do not count.</summary>
    /// <param name="peerUrls">The URLs where the other members reach this one.</param>
    public NodeOptions ToNodeOptions(LogIdentity identity, IReadOnlyList<string> peerUrls) =>
        ToNodeOptions(identity, [new Member(identity.Member, Name, peerUrls, Texts(AdvertiseClientUrls))]);

    private NodeOptions ToNodeOptions(LogIdentity identity, IReadOnlyList<Member> members) => new()
    {
        DataDirectory = DataDirectory,
        Id = identity.Member,
        ClusterId = identity.ClusterId,
        Members = members,
        IsJoining = IsJoining,
        HashChecks = HashChecks,
        LeaseCheckpointInterval = LeaseCheckpointInterval,
        ChecksReconfiguration = ChecksReconfiguration,
        ListenForPeers = PeerEndPoints(),
        Snapshots = SnapshotPolicy.Default with { Entries = (ulong)SnapshotCount },
        HeartbeatInterval = TimeSpan.FromMilliseconds(HeartbeatMilliseconds),
        ElectionTimeoutMax = TimeSpan.FromMilliseconds(ElectionMilliseconds),
        // The flag sets the longest timeout. The shortest one keeps the ratio of the defaults, 300 to 500.
        ElectionTimeoutMin = TimeSpan.FromMilliseconds(ElectionMilliseconds * 3 / 5),
        Tuning = Tuning,
    };

    private InitialMember Self()
    {
        InitialMember self = InitialCluster.FirstOrDefault(member => member.Name == Name)
            ?? throw new UsageException($"--initial-cluster must include this member, '{Name}', and not only {Names()}");
        // Without the flag, etcd advertises its default URL, whatever it listens on.
        return IsAt(AdvertisePeerUrls)
            || (GivenPeerUrls is null && ListenPeerUrls.Any(url => url.Port == 2380) && IsAt([new("localhost", 2380)]))
            ? self
            : throw new UsageException(
                $"--initial-cluster has '{Name}' at {string.Join(",", self.PeerUrls)}, but --initial-advertise-peer-urls is "
                + $"{string.Join(",", AdvertisePeerUrls)}: they must be the same");

        bool IsAt(IReadOnlyList<ServerUrl> urls) =>
            urls.All(url => self.PeerUrls.Any(url.ResolvesLike)) && self.PeerUrls.All(url => urls.Any(url.ResolvesLike));
    }

    private string Names() => string.Join(", ", InitialCluster.Select(member => $"'{member.Name}'"));

    private Member ToMember(NodeId id, InitialMember member, bool isSelf) => new(
        id,
        member.Name,
        Texts(member.PeerUrls),
        isSelf ? Texts(AdvertiseClientUrls) : []);

    private static string[] Texts(IEnumerable<ServerUrl> urls) => [.. urls.Select(url => $"{url}")];

    private IPEndPoint[] PeerEndPoints() => ListenPeerUrls.All(url => url.IsSecure == ListenPeerUrls[0].IsSecure)
        ? ListenOn("--listen-peer-urls", ListenPeerUrls, ListenPeerUrls[0].IsSecure)
        : throw new UsageException("--listen-peer-urls: the URLs must be all http or all https");

    private static IPEndPoint[] ListenOn(string flag, IReadOnlyList<ServerUrl> urls, bool isSecure)
    {
        IPEndPoint[] all = [.. urls.Select(url => ListenOn(flag, url))];
        return [.. all.Where((_, index) => urls[index].IsSecure == isSecure)
            .Select(endpoint => IPEndPoints.ToBind(endpoint, all)).Distinct()];
    }

    private static IPEndPoint ListenOn(string flag, ServerUrl url) => url.ListenEndPoint
        ?? throw new UsageException($"{flag} '{url}': the host must be an IP address of this machine, 0.0.0.0, or localhost");
}
