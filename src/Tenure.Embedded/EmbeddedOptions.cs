using System.Globalization;
using Tenure.Embedded;
using Tenure.Protocols.Leases;

namespace Tenure;

/// <summary>This process's member of an embedded cluster: its name, its data directory, and the other members.</summary>
public sealed class EmbeddedOptions : IServiceOptions
{
    private const int MaxPeers = 9;

    private static readonly TimeSpan LongestElectionTimeout = TimeSpan.FromSeconds(50);

    /// <summary>This member's name. It must be one of the names in <see cref="Peers"/>.</summary>
    public string Name { get; set; } = "";

    /// <summary>
    /// The directory for this member's log. No other member may use it, and it must survive restarts. Never delete it
    /// while the cluster exists: the cluster refuses a member that has lost its log.
    /// </summary>
    public string DataDirectory { get; set; } = "";

    /// <summary>
    /// All members of the cluster, including this one, with the addresses where the others reach them, such as
    /// <c>10.0.0.1:7001</c>. All members must have the same list. Three members tolerate the loss of one, and five the
    /// loss of two.
    /// </summary>
    public IDictionary<string, string> Peers { get; } = new Dictionary<string, string>();

    /// <summary>
    /// The IP address and port where this member listens, if they differ from its address in <see cref="Peers"/>. By
    /// default, a member whose address is a host name other than localhost listens on all addresses of the machine.
    /// </summary>
    public string? Listen { get; set; }

    /// <summary>
    /// The cluster's name; by default <c>tenure</c>. It keeps two clusters apart if they use the same addresses.
    /// </summary>
    public string Cluster { get; set; } = "tenure";

    /// <summary>How the cluster decides elections; by default the cluster's leader is also the election's leader.</summary>
    public EmbeddedElections Elections { get; set; } = EmbeddedElections.ClusterLeader;

    /// <summary>
    /// Whether a leader counts as dead if its connection closes and its port refuses new connections; by default true.
    /// The members then notice a killed process within milliseconds. This is safe only if a refused connection means a
    /// dead process. Something else, such as a firewall that rejects packets, may also refuse connections. Then the
    /// members may elect a new leader while the old one still relies on its lease, for up to
    /// <see cref="ElectionTimeout"/>. In such a network, set this option to false on all members. They then notice a
    /// crash only after the timeout.
    /// </summary>
    public bool TrustRefusedConnections { get; set; } = true;

    /// <summary>The time between two messages of the leader; by default 100 ms. It must be the same on all members.</summary>
    public TimeSpan HeartbeatInterval { get; set; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The longest time that a member waits for a silent leader; by default 500 ms. The shortest time is three fifths
    /// of it, and this is also the length of a cluster leader's lease. It must be the same on all members.
    /// </summary>
    public TimeSpan ElectionTimeout { get; set; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// Whether this member waits longer than <see cref="ElectionTimeout"/> while it measures stalls, slow syncs or long round
    /// trips; by default false. It never waits less, and a cluster leader's lease keeps its length. So members may differ
    /// in this option.
    /// </summary>
    public bool AutoElectionTimeout { get; set; }

    string IServiceOptions.Service => "embedded";

    IReadOnlyList<Setting> IOptionTable.Settings =>
    [
        Setting.Text(Name, value => Name = value),
        Setting.Text(DataDirectory, value => DataDirectory = value)
            .Check(path => string.IsNullOrWhiteSpace(path) ? "set a directory" : WritableDirectory.ProblemOf(path)),
        Setting.Map(Peers).CheckMany(PeerProblems),
        Setting.Text(Listen, value => Listen = value).Must(
            address => address is null || PeerEndPoint.TryParse(address) is { IsIpAddress: true },
            "be an IP address of this machine with a port, such as 0.0.0.0:7001"),
        Setting.Text(Cluster, value => Cluster = value)
            .Must(FencingToken.IsName, $"have 1 to {FencingToken.MaxNameLength} printable characters"),
        Setting.Choice<EmbeddedElections>(Elections, value => Elections = value).MustBeDefined(),
        Setting.Switch(TrustRefusedConnections, value => TrustRefusedConnections = value),
        Setting.Duration(HeartbeatInterval, value => HeartbeatInterval = value)
            .Must(time => time >= TimeSpan.FromMilliseconds(10), "be at least 10 ms"),
        Setting.Duration(ElectionTimeout, value => ElectionTimeout = value),
        Setting.Switch(AutoElectionTimeout, value => AutoElectionTimeout = value),
    ];

    internal TimeSpan ShortestElectionTimeout => ElectionTimeout * 3 / 5;

    /// <summary>A text that is equal for two options objects that describe the same member.</summary>
    internal string Identity => string.Join(
        '\n',
        [
            Name, Listen, Cluster, Elections.ToString(), TrustRefusedConnections.ToString(),
            HeartbeatInterval.ToString(), ElectionTimeout.ToString(), AutoElectionTimeout.ToString(),
            .. Peers.OrderBy(peer => peer.Key, StringComparer.Ordinal).Select(peer => $"{peer.Key}={peer.Value}"),
        ]);

    IEnumerable<string> IOptionTable.ProblemsAcrossOptions()
    {
        if (Name is null || !Peers.ContainsKey(Name))
            yield return $"{nameof(Name)}: '{Name}' must be among the {nameof(Peers)}: "
                + $"{string.Join(", ", Peers.Keys.Select(name => $"'{name}'"))}.";
        if (Elections == EmbeddedElections.ClusterLeader && Peers.Count < 2)
            yield return $"{nameof(Peers)}: set at least two members if the cluster's leader decides the election, "
                + "because a single member cannot hand over the leadership.";
        // Divide here, because a multiplication by five could overflow.
        if (ElectionTimeout.Ticks / 5 < HeartbeatInterval.Ticks || ElectionTimeout > LongestElectionTimeout)
            yield return $"{nameof(ElectionTimeout)}: {ElectionTimeout} must be at least five times the "
                + $"{nameof(HeartbeatInterval)}, and at most 50 s.";
    }

    IEnumerable<string> IServiceOptions.ProblemsOf(string election, LeaderElectionOptions options)
    {
        if (Elections != EmbeddedElections.ClusterLeader) yield break;
        if (options.Preference != Preference.None)
            yield return $"{nameof(options.Preference)}: {options.Preference} needs a second election, "
                + $"but the cluster's leader can decide only one: set {nameof(Elections)} to {EmbeddedElections.OnStore}.";
        if (ElectionTimeout <= TimeSpan.Zero || ElectionTimeout > LongestElectionTimeout) yield break;
        TimeSpan lease = options.LeaseDuration.AtMost(ShortestElectionTimeout);
        LeaseTerms terms = options.Terms with { Duration = lease, RenewEvery = lease / 3 };
        if (options.Terms.Problem() is null && terms.Problem() is { } problem)
            yield return string.Create(
                CultureInfo.InvariantCulture,
                $"{nameof(ElectionTimeout)}: the leader's lease is three fifths of {ElectionTimeout.TotalMilliseconds} "
                + $"ms, which breaks a rule: {problem}.");
    }

    IEnumerable<string> IServiceOptions.ProblemsIfShared()
    {
        if (Elections == EmbeddedElections.ClusterLeader)
            yield return $"{nameof(Elections)}: a group needs an election for each member, and a job set for each job, "
                + $"but the cluster's leader can decide only one: set it to {EmbeddedElections.OnStore}. Startup steps need that too.";
    }

    private static IEnumerable<string> PeerProblems(IDictionary<string, string> peers)
    {
        foreach ((string name, string address) in peers)
        {
            if (!FencingToken.IsName(name))
                yield return $"the name '{name}' must have 1 to {FencingToken.MaxNameLength} printable characters";
            if (PeerEndPoint.TryParse(address) is null)
                yield return $"'{address}' of '{name}' must be an address with a port, such as 10.0.0.1:7001";
        }

        if (peers.Values.GroupBy(address => address, StringComparer.OrdinalIgnoreCase)
            .FirstOrDefault(same => same.Count() > 1) is { } twice)
            yield return $"only one member may have the address '{twice.Key}'";
        if (peers.Count > MaxPeers)
            yield return $"there are {peers.Count} members, but at most {MaxPeers} are allowed";
    }
}
