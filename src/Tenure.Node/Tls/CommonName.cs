using System.Security.Cryptography.X509Certificates;

namespace Tenure.Node.Tls;

/// <summary>
/// Finds the name of a user or a member in a certificate. On macOS and Windows, the framework's simple name falls back on other
/// attributes, such as the organisation.
/// </summary>
internal static class CommonName
{
    private const string Oid = "2.5.4.3";

    /// <summary>Returns the subject's common name, or null. If there are several, the last one counts, as in etcd.</summary>
    public static string? Of(X509Certificate2 certificate) => certificate.SubjectName
        .EnumerateRelativeDistinguishedNames(reversed: false)
        .Where(name => !name.HasMultipleElements && name.GetSingleElementType().Value == Oid)
        .Select(name => name.GetSingleElementValue())
        .LastOrDefault();
}
