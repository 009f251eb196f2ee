using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Tenure.Certificates;

namespace Tenure.Node.Tls;

/// <summary>
/// TLS between members that share a secret. Each derives the same key pair from it (RFC 5869), and accepts only a
/// certificate with that public key. The secret is never sent, and neither names nor dates matter.
/// </summary>
internal sealed class SharedSecret : IDisposable
{
    public const string HostSuffix = ".secret.invalid";

    private readonly OwnCertificate _certificate;
    private readonly SslStreamCertificateContext _own;
    private readonly byte[] _publicKey;

    public SharedSecret(string secret)
    {
        byte[] scalar = HKDF.DeriveKey(HashAlgorithmName.SHA256, Encoding.UTF8.GetBytes(secret), 32, info: [.. "tenure member key 1"u8]);
        using var pair = ECDsa.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = scalar });
        using X509Certificate2 certificate = new CertificateRequest("CN=tenure member", pair, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(1000));
        _certificate = OwnCertificate.Read(certificate.ExportCertificatePem(), pair.ExportPkcs8PrivateKeyPem());
        _own = _certificate.Context;
        _publicKey = certificate.GetPublicKey();
        Host = Convert.ToHexStringLower(SHA256.HashData(_publicKey), 0, 8) + HostSuffix;
    }

    /// <summary>The server name of a handshake with this secret. A member that has two secrets chooses by it.</summary>
    public string Host { get; }

    public SslServerAuthenticationOptions ForCaller() => new()
    {
        ServerCertificateContext = _own,
        ClientCertificateRequired = true,
        AllowTlsResume = false,
        CertificateChainPolicy = CertificateChains.Policy([]),
        RemoteCertificateValidationCallback = Accept,
    };

    public SslClientAuthenticationOptions ForServer() => new()
    {
        TargetHost = Host,
        ClientCertificateContext = _own,
        AllowTlsResume = false,
        CertificateChainPolicy = CertificateChains.Policy([]),
        RemoteCertificateValidationCallback = Accept,
    };

    /// <summary>Windows keeps the key in the user's profile until then.</summary>
    public void Dispose() => _certificate.Dispose();

    private bool Accept(object sender, X509Certificate? shown, X509Chain? chain, SslPolicyErrors errors) =>
        shown?.GetPublicKey().SequenceEqual(_publicKey) is true ? true : throw new AuthenticationException("it does not know the Secret");
}
