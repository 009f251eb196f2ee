using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Tenure.Certificates;

/// <summary>
/// The certificate and key with which this process identifies itself. It includes the intermediate certificates,
/// because the other side may trust only the root.
/// </summary>
internal sealed class OwnCertificate : IDisposable
{
    /// <summary>The object identifiers of Ed25519 and Ed448.</summary>
    private static readonly string[] UnknownKeys = ["1.3.101.112", "1.3.101.113"];

    private readonly X509Certificate2 _own;
    private readonly X509Certificate2Collection _chain;

    private OwnCertificate(X509Certificate2 own, X509Certificate2Collection chain) => (_own, _chain) = (own, chain);

    /// <summary>The certificates that are sent in the TLS handshake.</summary>
    public SslStreamCertificateContext Context => SslStreamCertificateContext.Create(_own, _chain, offline: true);

    public string Thumbprint => _own.Thumbprint;

    public DateTime ExpiresAt => _own.NotAfter;

    /// <summary>The own certificate and the intermediate ones.</summary>
    public IReadOnlyList<X509Certificate2> Presented => [_own, .. _chain];

    /// <param name="certificates">Certificates in PEM: the own one first, then the others in any order, as for Go's
    /// <c>tls.X509KeyPair</c>.</param>
    /// <param name="key">The key in PEM, without a password. It may be in the same text.</param>
    /// <exception cref="CryptographicException">The texts cannot be read, or the key does not belong to the
    /// certificate.</exception>
    public static OwnCertificate Read(string certificates, string key)
    {
        X509Certificate2Collection chain = CertificateChains.Read(certificates);
        using X509Certificate2 first = chain[0];
        chain.RemoveAt(0);
        if (UnknownKeys.Contains(first.GetKeyAlgorithm()))
            throw new CryptographicException(".NET cannot use Ed25519 or Ed448 keys; use an RSA or ECDSA key");
        using AsymmetricAlgorithm secret = PrivateKeys.Read(key);
        try
        {
            using X509Certificate2 ephemeral = secret is RSA rsa ? first.CopyWithPrivateKey(rsa) : first.CopyWithPrivateKey((ECDsa)secret);
            // The framework sends one chain, and ends it at the first root that it finds. With a root, it could omit a
            // cross-signed certificate for the same key.
            X509Certificate2Collection intermediates = [.. chain.Where(one => !IsRoot(one))];
            // On Windows, a process can only present a certificate whose key was stored once. The export and import do
            // that.
            return new OwnCertificate(X509CertificateLoader.LoadPkcs12(ephemeral.Export(X509ContentType.Pkcs12), null), intermediates);
        }
        catch (ArgumentException)
        {
            throw new CryptographicException($"the key does not belong to the first certificate, of '{first.Subject}'");
        }
    }

    public void Dispose()
    {
        _own.Dispose();
        foreach (X509Certificate2 between in _chain) between.Dispose();
    }

    private static bool IsRoot(X509Certificate2 certificate) =>
        certificate.Subject == certificate.Issuer && Signatures.IsSignedBy(certificate, certificate);
}
