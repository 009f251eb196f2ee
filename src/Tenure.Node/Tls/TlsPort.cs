using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using Tenure.Certificates;

namespace Tenure.Node.Tls;

/// <summary>
/// Gives each new connection its TLS options, with the certificates that are in the files at that moment. So new
/// certificates need no restart.
/// </summary>
internal sealed class TlsPort
{
    private readonly TlsSettings _settings;
    private readonly LiveFiles<Identity>? _shown;
    private readonly LiveFiles<Identity>? _shownToServers;
    private readonly LiveFiles<X509Certificate2Collection>? _trusted;
    private readonly LiveFiles<RevocationList>? _revoked;

    /// <exception cref="TlsFileException">A file cannot be used. The message names the file and the rule.</exception>
    public TlsPort(TlsSettings settings, ILogger logger)
    {
        _settings = settings;
        _shown = Own(settings.CertificateFile, settings.KeyFile);
        _shownToServers = Own(settings.CallingCertificateFile, settings.CallingKeyFile);
        if (settings.TrustedCaFile is { } trusted)
            _trusted = new([trusted], "certificates in PEM", content => CertificateChains.Read(PemText.Of(content[0])), logger);
        if (settings.RevocationFile is { } revoked)
            _revoked = new([revoked], "a revocation list in PEM or DER", content => new RevocationList(content[0]), logger);

        LiveFiles<Identity>? Own(string? certificate, string? key) => certificate is null || key is null
            ? null
            : new(
                [certificate, key],
                "a certificate and its key in PEM",
                content => ReadOwn(PemText.Of(content[0]), PemText.Of(content[1])),
                logger);
    }

    /// <summary>The options for a connection that somebody has opened to this member.</summary>
    /// <param name="protocols">What the two sides can speak above TLS, best first.</param>
    public SslServerAuthenticationOptions ForCaller(List<SslApplicationProtocol>? protocols = null)
    {
        X509Certificate2Collection? trusted = _trusted?.Current;
        return new()
        {
            ServerCertificateContext = _shown!.Current.Context,
            ApplicationProtocols = protocols,
            EnabledSslProtocols = _settings.Versions,
            CipherSuitesPolicy = Ciphers(),
            ClientCertificateRequired = _settings.NeedsCertificate,
            // A resumed session would not show the certificate again, and it may have been revoked since.
            AllowTlsResume = !_settings.NeedsCertificate,
            CertificateChainPolicy = CertificateChains.Policy(trusted),
            RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
                !_settings.NeedsCertificate || Accept(TlsRole.Client, host: null, certificate, chain, errors, trusted),
        };
    }

    /// <summary>The options for a connection that this member opens.</summary>
    /// <param name="host">The name or address that the other side's certificate must be for.</param>
    public SslClientAuthenticationOptions ForServer(string host)
    {
        X509Certificate2Collection? trusted = _trusted?.Current;
        return new()
        {
            TargetHost = host,
            ClientCertificateContext = (_shownToServers ?? _shown)?.Current.Context,
            EnabledSslProtocols = _settings.Versions,
            CipherSuitesPolicy = Ciphers(),
            CertificateChainPolicy = CertificateChains.Policy(trusted),
            RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
                _settings.TrustsEveryServer || Accept(TlsRole.Server, host, certificate, chain, errors, trusted),
        };
    }

    /// <summary>The certificates that are in the files now.</summary>
    /// <param name="prefix">How the flags of this port begin.</param>
    public IEnumerable<CertificateInUse> Certificates(string prefix) =>
    [
        .. CertificateInUse.Among($"{prefix}cert-file", _shown?.Current.Certificates ?? []),
        .. CertificateInUse.Among($"{prefix}client-cert-file", _shownToServers?.Current.Certificates ?? []),
        .. CertificateInUse.Among($"{prefix}trusted-ca-file", [.. _trusted?.Current ?? []]),
    ];

    /// <summary>Whether this port has no list of names, and trusts an authority that signs the certificates of the other one.</summary>
    public bool AcceptsCallersOf(TlsPort other) => _settings is { AllowedHosts.Count: 0, AllowedNames.Count: 0 }
        && (other._trusted?.Current ?? []).Any(
            theirs => (_trusted?.Current ?? []).Any(own => theirs.Thumbprint == own.Thumbprint || Signatures.IsSignedBy(theirs, own)));

    /// <summary>Whether a member at this host could present the certificate. Usually it also serves with it.</summary>
    public bool IsOfMemberAt(X509Certificate2 shown, string host) => shown.MatchesHostname(host)
        && (_shownToServers is not null || shown.Extensions.OfType<X509EnhancedKeyUsageExtension>().All(TlsRole.Server.IsAllowedBy));

    /// <summary>Throws if the certificate is refused. A mere false would not say why.</summary>
    private bool Accept(
        TlsRole role,
        string? host,
        X509Certificate? shown,
        X509Chain? chain,
        SslPolicyErrors errors,
        X509Certificate2Collection? trusted)
    {
        IReadOnlyList<X509Certificate2> path = CertificateChains.Verify(role, host, shown, chain, errors, trusted);
        // As in etcd, a revoked certificate counts also if it was sent and the path does not need it.
        if (_revoked?.Current.In(path.Concat(chain!.ChainPolicy.ExtraStore)) is { } revoked)
            throw new AuthenticationException($"the certificate of '{revoked.Subject}' was revoked");
        return IsAllowed(path[0])
            ? true
            : throw new AuthenticationException($"{role.Name}'s certificate, of '{path[0].Subject}', is not among the allowed ones");
    }

    private bool IsAllowed(X509Certificate2 shown) =>
        (_settings.AllowedHosts.Count == 0 || _settings.AllowedHosts.Any(host => shown.MatchesHostname(host, allowCommonName: false)))
        && (_settings.AllowedNames.Count == 0 || _settings.AllowedNames.Contains(CommonName.Of(shown)));

    private static Identity ReadOwn(string certificates, string key)
    {
        OwnCertificate own = OwnCertificate.Read(certificates, key);
        return own.ExpiresAt.ToUniversalTime() > TimeProvider.System.GetUtcNow()
            ? new Identity(own.Context, own.Presented)
            : throw new CryptographicException($"the certificate has expired on {CertificateChains.Text(own.ExpiresAt)}");
    }

    /// <summary>Windows has only its own choice of cipher suites, so there nobody can set them.</summary>
    private CipherSuitesPolicy? Ciphers() =>
        _settings.CipherSuites.Count == 0 || OperatingSystem.IsWindows() ? null : new CipherSuitesPolicy(_settings.CipherSuites);

    private sealed record Identity(SslStreamCertificateContext Context, IReadOnlyList<X509Certificate2> Certificates);
}
