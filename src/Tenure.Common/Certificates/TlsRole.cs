using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Tenure.Certificates;

/// <summary>The side of a TLS connection that presents a certificate, and the extended key usage that it needs.</summary>
internal sealed record TlsRole(string Name, string UsageName, string UsageOid)
{
    private const string AnyUsage = "2.5.29.37.0";

    public static TlsRole Server { get; } = new("the server", "serverAuth", "1.3.6.1.5.5.7.3.1");

    public static TlsRole Client { get; } = new("the client", "clientAuth", "1.3.6.1.5.5.7.3.2");

    public bool IsAllowedBy(X509EnhancedKeyUsageExtension usages) =>
        usages.EnhancedKeyUsages.Cast<Oid>().Any(usage => usage.Value == UsageOid || usage.Value == AnyUsage);
}
