using System.Globalization;
using Tenure.Embedded;
using Tenure.Protocols.Leases;

namespace Tenure;

/// <summary>This process's member of an embedded cluster: its name, its data directory, and the other members.</summary>
public sealed class EmbeddedOptions : IServiceOptions
{
    private const int MaxPeers = 9;
    private const int MinSecretLength = 32;

    private static readonly TimeSpan LongestElectionTimeout = TimeSpan.FromSeconds(50);

    /// <summary>This member's name. It must be in <see cref="Peers"/>, unless the member is about to leave.</summary>
    public string Name { get; set; } = "";

    /// <summary>
    /// The directory for this member's log. No other member may use it, and it must survive restarts. A member that
    /// has lost it returns as a new one, if a majority still has its data.
    /// </summary>
    public string DataDirectory { get; set; } = "";

    /// <summary>
    /// All members of the cluster, including this one, with the addresses where the others reach them, such as
    /// <c>10.0.0.1:7001</c>. Deploy a new list to add, move or remove members. Three members tolerate the loss of one,
    /// and five the loss of two.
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

    /// <summary>The time between two messages of the leader; by default 100 ms.</summary>
    public TimeSpan HeartbeatInterval { get; set; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The longest time that a member waits for a silent leader; by default 500 ms. The shortest time is three fifths
    /// of it, and the shortest among all members is the length of a cluster leader's lease.
    /// </summary>
    public TimeSpan ElectionTimeout { get; set; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// Whether this member waits longer than <see cref="ElectionTimeout"/> while it measures stalls, slow syncs or long round
    /// trips; by default false. It never waits less, and a cluster leader's lease keeps its length. So members may differ
    /// in this option.
    /// </summary>
    public bool AutoElectionTimeout { get; set; }

    /// <summary>
    /// A random text of at least 32 characters, the same on all members. They authenticate each other with it, and encrypt
    /// their connections with TLS.
    /// </summary>
    public string? Secret { get; set; }

    /// <summary>The former <see cref="Secret"/>, while a deployment replaces it. Remove it in the next deployment.</summary>
    public string? PreviousSecret { get; set; }

    /// <summary>
    /// A PEM file with this member's certificate, in place of a <see cref="Secret"/>. It must be valid for the member's host
    /// in <see cref="Peers"/>, for servers and clients. New connections read the files again.
    /// </summary>
    public string? CertificateFile { get; set; }

    /// <summary>A PEM file with the key of <see cref="CertificateFile"/>.</summary>
    public string? KeyFile { get; set; }

    /// <summary>A PEM file with the authorities that sign the members' certificates.</summary>
    public string? TrustedCaFile { get; set; }

    /// <summary>
    /// Whether anybody who reaches the port may be a member, and connections may be unencrypted; by default false. Without
    /// it, a new cluster beyond loopback needs a <see cref="Secret"/> or a certificate.
    /// </summary>
    public bool AllowUnauthenticated { get; set; }

    /// <summary>
    /// Replaces a cluster whose majority is gone for good. Copy the value from the log. It names a surviving member and the
    /// end of its log, so it works at most once. Writes that this member lacks are lost.
    /// </summary>
    public string? RecoverFrom { get; set; }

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
        Setting.Text(Secret, value => Secret = value).Check(SecretProblem),
        Setting.Text(PreviousSecret, value => PreviousSecret = value).Check(SecretProblem),
        Setting.Text(CertificateFile, value => CertificateFile = value),
        Setting.Text(KeyFile, value => KeyFile = value),
        Setting.Text(TrustedCaFile, value => TrustedCaFile = value),
        Setting.Switch(AllowUnauthenticated, value => AllowUnauthenticated = value),
        Setting.Text(RecoverFrom, value => RecoverFrom = value)
            .Must(key => string.IsNullOrWhiteSpace(key) || key.Contains('@'), "be the value from the log, such as a@5f3c9e01b2d4-812"),
    ];

    /// <summary>A file or a variable often ends with a line break, which is no part of the secret.</summary>
    internal string[] Secrets => [.. new[] { Secret, PreviousSecret }.Select(secret => secret?.Trim() ?? "").Where(secret => secret != "")];

    internal bool HasCertificate => !string.IsNullOrEmpty(CertificateFile);

    internal bool HasCredentials => HasCertificate || Secrets.Length > 0;

    /// <summary>Whether the ports were just reserved, so that no member of a former cluster can call them.</summary>
    internal bool HasNewPorts { get; set; }

    internal bool IsListed => Peers.ContainsKey(Name);

    internal TimeSpan ShortestElectionTimeout => ElectionTimeout * 3 / 5;

    /// <summary>A text that is equal for two options objects that describe the same member.</summary>
    internal string Identity => string.Join(
        '\n',
        [
            Name, Listen, Cluster, Elections.ToString(), TrustRefusedConnections.ToString(),
            HeartbeatInterval.ToString(), ElectionTimeout.ToString(), AutoElectionTimeout.ToString(),
            Secret, PreviousSecret, CertificateFile, KeyFile, TrustedCaFile, AllowUnauthenticated.ToString(), RecoverFrom,
            .. Peers.OrderBy(peer => peer.Key, StringComparer.Ordinal).Select(peer => $"{peer.Key}={peer.Value}"),
        ]);

    IEnumerable<string> IOptionTable.ProblemsAcrossOptions()
    {
        // To shrink a cluster, the members that leave get the new list too.
        if (Name is null || Peers.Count == 0 || (!IsListed && !MemberDirectory.HasLog(DataDirectory)))
            yield return $"{nameof(Name)}: '{Name}' must be among the {nameof(Peers)}: "
                + $"{string.Join(", ", Peers.Keys.Select(name => $"'{name}'"))}.";
        if (Elections == EmbeddedElections.ClusterLeader && Peers.Count < 2)
            yield return $"{nameof(Peers)}: set at least two members if the cluster's leader decides the election, "
                + "because a single member cannot hand over the leadership.";
        if (HasCertificate == string.IsNullOrEmpty(KeyFile) || HasCertificate == string.IsNullOrEmpty(TrustedCaFile))
            yield return $"{nameof(CertificateFile)}, {nameof(KeyFile)}, {nameof(TrustedCaFile)}: set all three, or none.";
        if (string.IsNullOrWhiteSpace(Secret) && !string.IsNullOrWhiteSpace(PreviousSecret))
            yield return $"{nameof(Secret)}: set the new secret beside the {nameof(PreviousSecret)}.";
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

    /// <summary>Anybody who reaches the port can test guesses against the public key, without a limit.</summary>
    private static string? SecretProblem(string? secret) => secret?.Trim().Length is > 0 and < MinSecretLength
        ? $"use at least {MinSecretLength} random characters, such as the output of 'openssl rand -base64 32'"
        : null;

    private static IEnumerable<string> PeerProblems(IDictionary<string, string> peers)
    {
        foreach ((string name, string address) in peers)
        {
            if (!FencingToken.IsName(name))
                yield return $"the name '{name}' must have 1 to {FencingToken.MaxNameLength} printable characters";
            if (PeerEndPoint.OfUrl(PeerEndPoint.TryParse(address)?.Url) is null)
                yield return $"'{address}' of '{name}' must be an address with a port, such as 10.0.0.1:7001";
        }

        if (peers.Values.GroupBy(address => address, StringComparer.OrdinalIgnoreCase)
            .FirstOrDefault(same => same.Count() > 1) is { } twice)
            yield return $"only one member may have the address '{twice.Key}'";
        if (peers.Count > MaxPeers)
            yield return $"there are {peers.Count} members, but at most {MaxPeers} are allowed";
    }
}
