using Tenure.Connections;
using Tenure.ZooKeeper;

namespace Tenure;

/// <summary>The ZooKeeper ensemble, the client's credentials and its timeouts.</summary>
public sealed class ZooKeeperOptions : IServiceOptions, IRotatingCredentials<ZooKeeperOptions>
{
    /// <summary>
    /// The ensemble's servers, and the path of a znode if the elections are not below the root:
    /// <c>host:2181,host:2181/path</c>. Name all servers: if one does not respond, the client tries the next.
    /// </summary>
    public string ConnectString { get; set; } = "";

    /// <summary>
    /// How long the client waits for one server before it tries the next. A value above a third of the lease counts as that.
    /// By default it follows the lease: it starts at one second, and grows while the backend is slow.
    /// </summary>
    public TimeSpan AttemptTimeout
    {
        get => GivenAttemptTimeout ?? TimeSpan.FromSeconds(1);
        set => GivenAttemptTimeout = value;
    }

    /// <summary>The scheme of <see cref="AuthData"/>; by default <c>digest</c>, which is a user and a password.</summary>
    public string AuthScheme { get; set; } = "digest";

    /// <summary>
    /// The credentials that the client sends to every server, as <c>addauth</c> does; by default none. For
    /// <c>digest</c> they are <c>user:password</c>.
    /// </summary>
    public string? AuthData { get; set; }

    /// <summary>
    /// Who may change the znodes that the election creates; by default anyone. ZooKeeper does not inherit ACLs, so the
    /// ACL of a parent znode does not protect the election.
    /// </summary>
    public ZooKeeperAccess Access { get; set; }

    /// <summary>Whether to use TLS; by default false. The servers offer it at their <c>secureClientPort</c>.</summary>
    public bool UseTls { get; set; }

    /// <summary>
    /// A PEM file with the certificates that you trust to sign a server's certificate, or a folder with such files. By
    /// default the system's trusted certificates are used.
    /// </summary>
    public string? TrustedCaFile { get; set; }

    /// <summary>A PEM file with the client's certificate. Set it together with <see cref="KeyFile"/>.</summary>
    public string? CertificateFile { get; set; }

    /// <summary>A PEM file with the key of <see cref="CertificateFile"/>.</summary>
    public string? KeyFile { get; set; }

    /// <summary>Null unless the user has set <see cref="AttemptTimeout"/>.</summary>
    internal TimeSpan? GivenAttemptTimeout { get; set; }

    internal TlsFiles TlsFiles => new(TrustedCaFile, CertificateFile, KeyFile);

    /// <summary>Returns these options with their present credentials; null if those cannot change.</summary>
    internal Func<ZooKeeperOptions>? Latest { get; private set; }

    string IServiceOptions.Service => "ZooKeeper";

    IReadOnlyList<Setting> IOptionTable.Settings =>
    [
        Setting.Text(ConnectString, value => ConnectString = value).Check(ConnectStringProblem),
        Setting.Duration(GivenAttemptTimeout, value => AttemptTimeout = value, nameof(AttemptTimeout))
            .MustBePositive().MustBeShorterThanADay("for one second write 00:00:01, not 1"),
        Setting.Text(AuthScheme, value => AuthScheme = value).Check(SchemeProblem),
        Setting.Text(AuthData, value => AuthData = value),
        Setting.Choice<ZooKeeperAccess>(Access, value => Access = value).MustBeDefined(),
        Setting.Switch(UseTls, value => UseTls = value),
        Setting.Text(TrustedCaFile, value => TrustedCaFile = value),
        Setting.Text(CertificateFile, value => CertificateFile = value),
        Setting.Text(KeyFile, value => KeyFile = value),
    ];

    void IRotatingCredentials<ZooKeeperOptions>.Follow(Func<ZooKeeperOptions> latest) => Latest = latest;

    internal IElectionBackend Connect(ElectionContext context) => new ZooKeeperElectionBackend(context, this);

    /// <summary>The messages do not repeat the credentials, because they are secret.</summary>
    IEnumerable<string> IOptionTable.ProblemsAcrossOptions()
    {
        if (AuthData is not null && AuthScheme == "digest" && AuthData.IndexOf(':', StringComparison.Ordinal) < 1)
            yield return $"{nameof(AuthData)}: the scheme digest needs a user and a password with a colon between them.";
        if (Access == ZooKeeperAccess.Creator && AuthData is null && CertificateFile is null)
            yield return $"{nameof(Access)}: {Access} needs {nameof(AuthData)} or {nameof(CertificateFile)} to identify the creator.";
        if (TlsFiles.AreGiven && !UseTls)
            yield return $"{nameof(TrustedCaFile)}, {nameof(CertificateFile)}, {nameof(KeyFile)}: these options need {nameof(UseTls)}.";
        foreach (string broken in TlsFiles.Problems()) yield return broken;
    }

    private static string? ConnectStringProblem(string? text) =>
        text is null ? "set the servers, such as host:2181,host:2181/path" : ZooKeeperAddress.TryParse(text, out _);

    private static string? SchemeProblem(string? scheme) =>
        string.IsNullOrEmpty(scheme) || !scheme.All(char.IsAsciiLetterOrDigit)
            ? "the name of a scheme has only letters and digits, such as digest"
            : null;
}
