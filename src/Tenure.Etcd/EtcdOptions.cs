using System.Net.Security;
using Tenure.Connections;

namespace Tenure;

/// <summary>The etcd cluster, and how the client connects to it.</summary>
public sealed class EtcdOptions : IServiceOptions, IRotatingCredentials<EtcdOptions>
{
    /// <summary>
    /// The client URLs of the cluster's members, such as <c>http://127.0.0.1:2379</c>, each with its port. Give all of
    /// them: if one member does not respond, the client tries the next. Without a scheme, an address means https if you
    /// set a certificate file, and http otherwise.
    /// </summary>
    public IList<string> Endpoints { get; } = [];

    /// <summary>
    /// How long the client waits for one member before it tries the next. A renewal that takes longer counts as failed.
    /// By default it follows the lease: it starts at one second, and grows while the backend is slow.
    /// </summary>
    public TimeSpan AttemptTimeout
    {
        get => GivenAttemptTimeout ?? TimeSpan.FromSeconds(1);
        set => GivenAttemptTimeout = value;
    }

    /// <summary>
    /// Whether the client also uses members that the cluster announces but that are not among the
    /// <see cref="Endpoints"/>, if those do not respond; by default yes. The client uses an announced member only if it
    /// proves that it belongs to the cluster. If you set <see cref="UserName"/>, it must also use https.
    /// </summary>
    public bool DiscoverMembers { get; set; } = true;

    /// <summary>The user name, if the cluster has users. Set it together with <see cref="Password"/>.</summary>
    public string? UserName { get; set; }

    /// <summary>The password of <see cref="UserName"/>.</summary>
    public string? Password { get; set; }

    /// <summary>
    /// A PEM file with the certificates that you trust to sign a server's certificate, for https endpoints. By default
    /// the system's trusted certificates are used.
    /// </summary>
    public string? TrustedCaFile { get; set; }

    /// <summary>A PEM file with the client's certificate. Set it together with <see cref="KeyFile"/>.</summary>
    public string? CertificateFile { get; set; }

    /// <summary>A PEM file with the key of <see cref="CertificateFile"/>.</summary>
    public string? KeyFile { get; set; }

    /// <summary>Null unless the user has set <see cref="AttemptTimeout"/>.</summary>
    internal TimeSpan? GivenAttemptTimeout { get; set; }

    /// <summary>A text that is equal for two options objects that describe the same cluster and client.</summary>
    internal string Identity => string.Join(
        '\n',
        [$"{GivenAttemptTimeout}", $"{DiscoverMembers}", UserName, Password, TrustedCaFile, CertificateFile, KeyFile, .. Endpoints]);

    internal TlsFiles TlsFiles => new(TrustedCaFile, CertificateFile, KeyFile);

    /// <summary>Returns these options with their present credentials; null if those cannot change.</summary>
    internal Func<EtcdOptions>? Latest { get; private set; }

    string IServiceOptions.Service => "etcd";

    IReadOnlyList<Setting> IOptionTable.Settings =>
    [
        Setting.List(Endpoints).CheckMany(EndpointProblems),
        Setting.Duration(GivenAttemptTimeout, value => AttemptTimeout = value, nameof(AttemptTimeout)).Must(
            time => time is null || (time > TimeSpan.Zero && time < OptionRules.OneDay),
            "be positive and shorter than a day; for one second write 00:00:01, not 1"),
        Setting.Switch(DiscoverMembers, value => DiscoverMembers = value),
        Setting.Text(UserName, value => UserName = value),
        Setting.Text(Password, value => Password = value),
        Setting.Text(TrustedCaFile, value => TrustedCaFile = value),
        Setting.Text(CertificateFile, value => CertificateFile = value),
        Setting.Text(KeyFile, value => KeyFile = value),
    ];

    void IRotatingCredentials<EtcdOptions>.Follow(Func<EtcdOptions> latest) => Latest = latest;

    internal IElectionBackend Connect(ElectionContext context)
    {
        EtcdCluster cluster = context.Family.Share(() => new EtcdCluster(this, context.Runtime, context.Logger));
        return cluster.Candidate(context.Name, context.Options, owned: context.IsShortLived ? null : cluster);
    }

    IEnumerable<string> IOptionTable.ProblemsAcrossOptions()
    {
        if ((UserName is null) != (Password is null))
            yield return $"{nameof(UserName)}, {nameof(Password)}: set both or neither.";
        if (TlsFiles.AreGiven
            && !Endpoints.Any(endpoint => endpoint is not null && TryReach(endpoint, out Uri? url) && url!.Scheme == "https"))
            yield return $"{nameof(TrustedCaFile)}, {nameof(CertificateFile)}, {nameof(KeyFile)}: these options need an https endpoint.";
        foreach (string problem in TlsFiles.Problems()) yield return problem;
    }

    internal SslClientAuthenticationOptions? LoadSecurity() => TlsFiles.AreGiven ? TlsFiles.Load() : null;

    /// <summary>Reads one of the <see cref="Endpoints"/>. As for etcd's own client, a certificate file means TLS.</summary>
    internal bool TryReach(string text, out Uri? endpoint)
    {
        bool isBare = !text.Contains("://", StringComparison.Ordinal);
        return TryParseEndpoint(isBare && TlsFiles.AreGiven ? "https://" + text : text, out endpoint);
    }

    /// <summary>
    /// Reads an endpoint. As for etcd's own client, an address without a scheme means http, and the port is required,
    /// because the default port of http is not that of etcd.
    /// </summary>
    internal static bool TryParseEndpoint(string text, out Uri? endpoint)
    {
        string url = text.Contains("://", StringComparison.Ordinal) ? text : "http://" + text;
        return Uri.TryCreate(url, UriKind.Absolute, out endpoint)
            && endpoint.Scheme is "http" or "https"
            && HasPort(url)
            && endpoint is { AbsolutePath: "/", Query: "", Fragment: "", UserInfo: "" };
    }

    private IEnumerable<string> EndpointProblems(IList<string> endpoints)
    {
        if (endpoints.Count == 0)
            yield return "set at least one endpoint";
        foreach (string endpoint in endpoints)
        {
            if (string.IsNullOrWhiteSpace(endpoint))
                yield return "an endpoint is null or empty; set it to an address such as http://127.0.0.1:2379";
            else if (endpoint.Contains('@')) // The message does not repeat the endpoint, because it may contain a password.
                yield return "an endpoint must not contain a user or password; "
                    + $"set {nameof(UserName)} and {nameof(Password)} instead";
            else if (!TryReach(endpoint, out _))
                yield return $"'{endpoint}' must be an address with a port, such as http://127.0.0.1:2379";
        }
    }

    /// <summary>Whether the text names a port. The parsed URL does not show this.</summary>
    private static bool HasPort(string url)
    {
        string address = url.TrimEnd('/');
        return char.IsAsciiDigit(address[^1]) && address.TrimEnd([.. "0123456789"]).EndsWith(':');
    }
}
