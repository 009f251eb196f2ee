using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Tenure.Testing;

/// <summary>An authority made for a test: a root, or one that another has signed.</summary>
public sealed class TestAuthority : IDisposable
{
    private static readonly DateTimeOffset From = DateTimeOffset.UtcNow.AddDays(-1);

    private readonly X509Certificate2 _certificate;

    public TestAuthority(string name, TestAuthority? signedBy = null, bool isExpired = false)
    {
        DateTimeOffset until = isExpired ? From.AddHours(1) : From.AddDays(10);
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.DigitalSignature, true));
        _certificate = signedBy is null ? request.CreateSelfSigned(From, until) : signedBy.Sign(request, key, until);
    }

    public string Pem => _certificate.ExportCertificatePem();

    /// <summary>A certificate for this machine's loopback addresses and for other names, and its key, in PEM.</summary>
    public (string Certificate, string Key) Issue(string subject, params string[] names) => Issue(subject, From.AddDays(9), names);

    /// <summary>One that no server can present.</summary>
    public (string Certificate, string Key) IssueForClient(string subject, params string[] names) =>
        Issue(subject, From.AddDays(9), names, "1.3.6.1.5.5.7.3.2");

    /// <summary>One whose time is over.</summary>
    public (string Certificate, string Key) IssueExpired(string subject) => Issue(subject, From.AddHours(1), []);

    /// <summary>A list, in PEM, that says that a certificate no longer counts.</summary>
    public string Revoke(string certificate)
    {
        CertificateRevocationListBuilder list = new();
        using (X509Certificate2 revoked = X509Certificate2.CreateFromPem(certificate)) list.AddEntry(revoked);
        using ECDsa own = _certificate.GetECDsaPrivateKey()!;
        byte[] signed = list.Build(
            _certificate.SubjectName,
            X509SignatureGenerator.CreateForECDsa(own),
            crlNumber: 1,
            DateTimeOffset.UtcNow.AddDays(1),
            HashAlgorithmName.SHA256,
            X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier([1]));
        return PemEncoding.WriteString("X509 CRL", signed);
    }

    public void Dispose() => _certificate.Dispose();

    private (string Certificate, string Key) Issue(string subject, DateTimeOffset until, string[] names, string? usage = null)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new($"CN={subject}", key, HashAlgorithmName.SHA256);
        SubjectAlternativeNameBuilder alternatives = new();
        alternatives.AddIpAddress(IPAddress.Loopback);
        alternatives.AddDnsName("localhost");
        foreach (string name in names)
        {
            if (IPAddress.TryParse(name, out IPAddress? address)) alternatives.AddIpAddress(address);
            else alternatives.AddDnsName(name);
        }

        request.CertificateExtensions.Add(alternatives.Build());
        if (usage is not null) request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(usage)], false));
        using X509Certificate2 signed = Sign(request, key, until);
        return (signed.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
    }

    /// <summary>Also for longer than its own time.</summary>
    private X509Certificate2 Sign(CertificateRequest request, ECDsa key, DateTimeOffset until)
    {
        using ECDsa own = _certificate.GetECDsaPrivateKey()!;
        X509SignatureGenerator signer = X509SignatureGenerator.CreateForECDsa(own);
        using X509Certificate2 signed = request.Create(_certificate.SubjectName, signer, From, until, RandomNumberGenerator.GetBytes(8));
        return signed.CopyWithPrivateKey(key);
    }
}
