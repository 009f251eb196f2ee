using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Tenure.Testing;

/// <summary>
/// A root, an authority that it signed, and what that has signed in its turn. Clients are notified of the authority
/// alone and the server of the root alone: so each test that
/// connects shows that any certificate of a CA file is trusted, and that clients send what stands between them and the root.
/// </summary>
public sealed class TestCertificates : IDisposable
{
    private readonly DateTimeOffset _from = DateTimeOffset.UtcNow.AddDays(-1);
    private readonly X509Certificate2 _root;
    private readonly X509Certificate2 _authority;

    public TestCertificates()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256), rootKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        _root = Authority("tenure-test-root", rootKey).CreateSelfSigned(_from, _from.AddDays(10));
        using X509Certificate2 signed = Authority("tenure-test-authority", key)
            .Create(_root, _from, _from.AddDays(9.5), RandomNumberGenerator.GetBytes(8));
        _authority = signed.CopyWithPrivateKey(key);

        SubjectAlternativeNameBuilder names = new();
        names.AddIpAddress(IPAddress.Loopback);
        names.AddDnsName("kubernetes.test");
        Server = Sign("CN=kube-apiserver", "1.3.6.1.5.5.7.3.1", names);
        Client = Sign("CN=somebody, O=system:masters", "1.3.6.1.5.5.7.3.2");
    }

    public X509Certificate2 Server { get; }

    /// <summary>Of somebody who may do everything.</summary>
    public X509Certificate2 Client { get; }

    public string RootPem => _root.ExportCertificatePem();

    public string AuthorityPem => _authority.ExportCertificatePem();

    /// <summary>The client's certificate, and the one that signed it.</summary>
    public string ClientPem => $"{Client.ExportCertificatePem()}\n{AuthorityPem}\n";

    public string AuthorityData => Data(AuthorityPem);

    public static string Data(string pem) => Convert.ToBase64String(Encoding.UTF8.GetBytes(pem));

    public static string KeyPem(X509Certificate2 certificate) => certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem();

    public X509ChainPolicy Policy()
    {
        X509ChainPolicy policy = new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.Add(_root);
        policy.ExtraStore.Add(_authority);
        return policy;
    }

    public void Dispose()
    {
        _root.Dispose();
        _authority.Dispose();
        Server.Dispose();
        Client.Dispose();
    }

    private static CertificateRequest Authority(string name, ECDsa key)
    {
        CertificateRequest request = new($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.DigitalSignature, true));
        return request;
    }

    private X509Certificate2 Sign(string subject, string usage, SubjectAlternativeNameBuilder? names = null)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new(subject, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(usage)], false));
        if (names is not null) request.CertificateExtensions.Add(names.Build());
        using X509Certificate2 signed = request.Create(_authority, _from, _from.AddDays(9), RandomNumberGenerator.GetBytes(8));
        using X509Certificate2 ephemeral = signed.CopyWithPrivateKey(key);
        return X509CertificateLoader.LoadPkcs12(ephemeral.Export(X509ContentType.Pkcs12), null, X509KeyStorageFlags.Exportable);
    }
}
