using Tenure.Connections;
using Tenure.Consul;

namespace Tenure;

/// <summary>The Consul agents, the properties of the sessions, and the client's timeouts.</summary>
public sealed class ConsulOptions : IServiceOptions, IRotatingCredentials<ConsulOptions>
{
    private static readonly TimeSpan UsualLockDelay = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan LongestLockDelay = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan LongestSession = TimeSpan.FromDays(1);

    /// <summary>
    /// With the default <c>raft_multiplier</c>, the servers notice the loss of their leader within 15 seconds, and elect another
    /// within 10 more. They confirm no renewal in that time, and the last one may be a few seconds older.
    /// </summary>
    private static readonly TimeSpan FailoverLease = TimeSpan.FromSeconds(30);

    private TimeSpan? _lockDelay;

    /// <summary>
    /// The addresses of the agents, such as <c>http://127.0.0.1:8500</c>, <c>https://…</c>, or
    /// <c>unix:///run/consul.sock</c>. Usually this is one agent on this machine. An election belongs to the agents'
    /// datacenter, so all agents must be in the same one.
    /// </summary>
    public IList<string> Addresses { get; } = [];

    /// <summary>
    /// The secret of the ACL token for all requests; by default none. The token needs <c>write</c> permission for the
    /// key, and for sessions of the agent's node.
    /// </summary>
    public string? Token { get; set; }

    /// <summary>
    /// The user for HTTP basic authentication, if a proxy in front of the agent requires it. Set it together with
    /// <see cref="Password"/>.
    /// </summary>
    public string? UserName { get; set; }

    /// <summary>The password of <see cref="UserName"/>. It may be empty.</summary>
    public string? Password { get; set; }

    /// <summary>
    /// A PEM file with the certificates that you trust to sign an agent's certificate, or a folder with such files. It
    /// is for https addresses. By default the system's trusted certificates are used.
    /// </summary>
    public string? TrustedCaFile { get; set; }

    /// <summary>A PEM file with the client's certificate. Set it together with <see cref="KeyFile"/>.</summary>
    public string? CertificateFile { get; set; }

    /// <summary>A PEM file with the key of <see cref="CertificateFile"/>.</summary>
    public string? KeyFile { get; set; }

    /// <summary>
    /// The name that an agent's certificate must have, such as <c>server.dc1.consul</c>; by default the host name in
    /// the agent's address.
    /// </summary>
    public string? TlsServerName { get; set; }

    /// <summary>The text before the election's name in its key; by default <c>tenure/elections/</c>.</summary>
    public string KeyPrefix { get; set; } = "tenure/elections/";

    /// <summary>
    /// How long Consul keeps the lock closed after a leader's session was invalidated; by default as long as the lease,
    /// but from 15 to 60 seconds. In this time, a leader that an operator has removed may still consider itself leader. The delay
    /// makes every takeover after a crash longer, but not a takeover after a release. A delay below 30 seconds also shortens the
    /// default lease, down to 10 seconds.
    /// </summary>
    public TimeSpan LockDelay
    {
        get => _lockDelay ?? UsualLockDelay;
        set => _lockDelay = value;
    }

    /// <summary>
    /// The value of <c>session_ttl_min</c> on the servers; by default 10 seconds, as in Consul itself. A lease is a
    /// Consul session, so it cannot be shorter.
    /// </summary>
    public TimeSpan SessionTtlMin { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long the client waits for a response. A renewal that takes longer counts as failed.
    /// By default it follows the lease: it starts at one second, and grows while the backend is slow.
    /// </summary>
    public TimeSpan AttemptTimeout
    {
        get => GivenAttemptTimeout ?? TimeSpan.FromSeconds(1);
        set => GivenAttemptTimeout = value;
    }

    /// <summary>
    /// How long one request may wait at Consul for a change before the client repeats it; by default ten seconds. The
    /// client notices a dead connection after this time.
    /// </summary>
    public TimeSpan WaitTime { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>Null unless the user has set <see cref="AttemptTimeout"/>.</summary>
    internal TimeSpan? GivenAttemptTimeout { get; set; }

    internal TlsFiles TlsFiles => new(TrustedCaFile, CertificateFile, KeyFile);

    /// <summary>A text that is equal for two options objects that can share their connections.</summary>
    internal string Identity =>
        string.Join('\n', [$"{GivenAttemptTimeout}", Token, UserName, Password, $"{TlsFiles}", TlsServerName, .. Addresses]);

    /// <summary>Returns these options with their present credentials; null if those cannot change.</summary>
    internal Func<ConsulOptions>? Latest { get; private set; }

    string IServiceOptions.Service => "Consul";

    /// <summary>A lease that is longer than the lock-delay would outlast it when a session is destroyed.</summary>
    TimeSpan? IServiceOptions.DefaultLease =>
        FailoverLease.AtMost(_lockDelay ?? FailoverLease).AtLeast(new LeaderElectionOptions().LeaseDuration);

    IReadOnlyList<Setting> IOptionTable.Settings =>
    [
        Setting.List(Addresses).CheckMany(AddressProblems),
        Setting.Text(Token, value => Token = value).Check(TokenProblem),
        Setting.Text(UserName, value => UserName = value),
        Setting.Text(Password, value => Password = value),
        Setting.Text(TrustedCaFile, value => TrustedCaFile = value),
        Setting.Text(CertificateFile, value => CertificateFile = value),
        Setting.Text(KeyFile, value => KeyFile = value),
        Setting.Text(TlsServerName, value => TlsServerName = value)
            .Must(name => name is null || Uri.CheckHostName(name) != UriHostNameType.Unknown, "be a host name"),
        Setting.Text(KeyPrefix, value => KeyPrefix = value).Must(
            prefix => prefix is not null && ElectionKey.IsPrefix(prefix),
            "be one or more names that each end with a slash, such as apps/elections/"),
        Setting.Duration(LockDelay, value => LockDelay = value)
            .MustBeBetween(TimeSpan.Zero, LongestLockDelay, $"zero and {LongestLockDelay}, which are Consul's limits"),
        Setting.Duration(SessionTtlMin, value => SessionTtlMin = value)
            .Must(time => time > TimeSpan.Zero && time <= LongestSession, $"be positive, and at most {LongestSession}"),
        Setting.Duration(GivenAttemptTimeout, value => AttemptTimeout = value, nameof(AttemptTimeout)).MustBeAttemptTimeout(),
        Setting.Duration(WaitTime, value => WaitTime = value)
            .MustBeBetween(TimeSpan.FromMilliseconds(100), TimeSpan.FromMinutes(10), "100 milliseconds and ten minutes"),
    ];

    void IRotatingCredentials<ConsulOptions>.Follow(Func<ConsulOptions> latest) => Latest = latest;

    internal SessionTerms TermsOf(TimeSpan lease) =>
        SessionTerms.Of(lease, _lockDelay ?? lease.AtLeast(UsualLockDelay).AtMost(LongestLockDelay), SessionTtlMin);

    internal IElectionBackend Connect(ElectionContext context) => ConsulLeaseStore.Connect(context, this);

    IEnumerable<string> IOptionTable.ProblemsAcrossOptions()
    {
        if ((UserName is null) != (Password is null) || UserName?.Contains(':', StringComparison.Ordinal) == true)
            yield return $"{nameof(UserName)}, {nameof(Password)}: set both or neither, and use no colon in the user name.";
        bool isSecure = Addresses.OfType<string>()
            .Any(address => ConsulAddress.TryParse(address, out ConsulAddress? parsed) && parsed.Url.Scheme == Uri.UriSchemeHttps);
        if ((TlsFiles.AreGiven || TlsServerName is not null) && !isSecure)
            yield return $"{nameof(TrustedCaFile)}, {nameof(CertificateFile)}, {nameof(KeyFile)}, "
                + $"{nameof(TlsServerName)}: these options need an https address.";
        foreach (string problem in TlsFiles.Problems()) yield return problem;
        if (EnvironmentProxy.Problem(Environment.GetEnvironmentVariable) is { } broken) yield return $"{broken}.";
    }

    IEnumerable<string> IServiceOptions.ProblemsOf(string election, LeaderElectionOptions options)
    {
        if (options.LeaseDuration < SessionTtlMin)
            yield return $"{nameof(options.LeaseDuration)}: {options.LeaseDuration} must be at least {SessionTtlMin}, "
                + "because Consul allows no shorter "
                + $"session. If the servers have a lower session_ttl_min, set {nameof(SessionTtlMin)} to the same value.";
        if (!OptionRules.IsUnicode(election))
            yield return "Name: the election's name must be valid Unicode text, but it contains half of a surrogate pair.";
    }

    private static IEnumerable<string> AddressProblems(IList<string> addresses)
    {
        if (addresses.Count == 0)
            yield return "set at least one address";
        foreach (string address in addresses)
        {
            if (string.IsNullOrWhiteSpace(address))
                yield return "an address is null or empty; set it to one such as http://127.0.0.1:8500";
            else if (address.Contains('@')) // The message does not repeat the address, because it may contain a password.
                yield return $"an address must not contain a user or password; set {nameof(Token)} instead";
            else if (!ConsulAddress.TryParse(address, out _))
                yield return $"'{address}' must be an address such as http://127.0.0.1:8500";
        }
    }

    /// <summary>The message does not repeat the token, because it is a secret.</summary>
    private static string? TokenProblem(string? token)
    {
        if (token is "") return "the token is empty; leave it out if Consul needs none";
        bool isValid = token is null || token.All(letter => letter is > ' ' and <= '~');
        return isValid ? null : "the token must consist of visible ASCII characters";
    }
}
