using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Tenure.Certificates;

/// <summary>
/// Searches for a valid path from a certificate to a trusted one, by the rules of Go's <c>x509.Certificate.Verify</c>.
/// The framework builds a single chain, choosing each issuer by name and key identifier. That fails when an authority is
/// replaced, renewed or cross-signed. This search tries every issuer that has the right name.
/// </summary>
/// <param name="trusted">A path may end at any of them, and not only at a root.</param>
/// <param name="presented">The other certificates of the handshake.</param>
/// <param name="role">What the certificate is used for.</param>
/// <param name="host">The name by which a server was called; null for a client.</param>
internal sealed class PathSearch(
    X509Certificate2Collection trusted,
    X509Certificate2Collection presented,
    TlsRole role,
    string? host,
    DateTimeOffset now)
{
    /// <summary>Go's limit. Without one, the other side could send certificates with exponentially many paths.</summary>
    private const int MaxSignatureChecks = 100;

    /// <summary>
    /// The extensions that may be critical: those that are checked here, those that restrict nothing, and those about
    /// policies, of which no caller requires one. RFC 5280 requires authorities to mark some of the latter as critical.
    /// </summary>
    private static readonly string[] KnownExtensions =
    [
        "2.5.29.15", "2.5.29.19", "2.5.29.37", "2.5.29.31", NameConstraints.Oid, NameConstraints.AlternativeNamesOid,
        "2.5.29.32", "2.5.29.33", "2.5.29.36", "2.5.29.54",
    ];

    private readonly List<X509Certificate2> _path = [];
    private int _signatureChecks;
    private string? _unrelatedIssuer;
    private string? _fault;

    /// <summary>Why there is no path. Null if no certificate has the name of an issuer that is needed.</summary>
    public string? Fault =>
        _fault ?? (_unrelatedIssuer is null ? null : $"the key of '{_unrelatedIssuer}' that has signed it is not trusted");

    /// <summary>Returns the path, beginning with the certificate, or null if there is none.</summary>
    public IReadOnlyList<X509Certificate2>? From(X509Certificate2 certificate) => TryAppend(certificate) ? _path : null;

    private bool TryAppend(X509Certificate2 certificate)
    {
        bool isTrusted = trusted.Any(one => one.RawDataMemory.Span.SequenceEqual(certificate.RawDataMemory.Span));
        if (FaultOf(certificate, isTrusted) is { } fault)
        {
            _fault ??= $"{(_path.Count == 0 ? "it" : $"its authority '{certificate.Subject}'")} {fault}";
            return false;
        }

        _path.Add(certificate);
        if (isTrusted || trusted.Concat(presented).Any(issuer => HasIssued(issuer, certificate) && TryAppend(issuer))) return true;
        _path.RemoveAt(_path.Count - 1);
        return false;
    }

    private bool HasIssued(X509Certificate2 issuer, X509Certificate2 certificate)
    {
        if (!issuer.SubjectName.RawData.AsSpan().SequenceEqual(certificate.IssuerName.RawData)) return false;
        if (_path.Exists(below => IsSameHolder(below, issuer)) || ++_signatureChecks > MaxSignatureChecks) return false;
        if (Signatures.IsSignedBy(certificate, issuer)) return true;
        _unrelatedIssuer ??= issuer.Subject;
        return false;
    }

    /// <summary>Whether two certificates have the same names and key, as a renewed or cross-signed one has.</summary>
    public static bool IsSameHolder(X509Certificate2 one, X509Certificate2 other) =>
        one.SubjectName.RawData.AsSpan().SequenceEqual(other.SubjectName.RawData)
            && one.GetPublicKey().AsSpan().SequenceEqual(other.GetPublicKey())
        && AlternativeNames(one).SequenceEqual(AlternativeNames(other));

    private static ReadOnlySpan<byte> AlternativeNames(X509Certificate2 certificate) =>
        certificate.Extensions[NameConstraints.AlternativeNamesOid]?.RawData;

    /// <summary>Returns why the certificate cannot be the next one of the path, or null.</summary>
    private string? FaultOf(X509Certificate2 certificate, bool isTrusted)
    {
        try
        {
            DateTime from = certificate.NotBefore.ToUniversalTime(), until = certificate.NotAfter.ToUniversalTime();
            if (now.UtcDateTime > until) return $"has expired on {CertificateChains.Text(until)}";
            if (now.UtcDateTime < from) return $"is valid only from {CertificateChains.Text(from)} on";
            if (!isTrusted && !Signatures.HasAcceptedAlgorithm(certificate))
                return "is signed with "
                    + $"{certificate.SignatureAlgorithm.FriendlyName ?? certificate.SignatureAlgorithm.Value}, which is not accepted";
            if (certificate.Extensions.FirstOrDefault(
                extension => extension.Critical && !KnownExtensions.Contains(extension.Oid?.Value)) is { } unknown)
                return $"has the unknown critical extension {unknown.Oid?.Value}";
            if (!certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>().All(role.IsAllowedBy))
                return $"lacks the extended key usage {role.UsageName}";
            return _path.Count == 0 ? null : FaultOfAuthority(certificate, isTrusted);
        }
        catch (Exception exception) when (exception is CryptographicException or AsnContentException or ArgumentException)
        {
            return "is malformed";
        }
    }

    private string? FaultOfAuthority(X509Certificate2 authority, bool isTrusted)
    {
        X509BasicConstraintsExtension? limits = authority.Extensions.OfType<X509BasicConstraintsExtension>().FirstOrDefault();
        // Certificates before version 3 have no extensions, and may sign only if the operator has chosen them.
        bool isAuthority = limits?.CertificateAuthority ?? (isTrusted && authority.Version < 3);
        if (!isAuthority
            || authority.Extensions.OfType<X509KeyUsageExtension>().Any(usage => !usage.KeyUsages.HasFlag(X509KeyUsageFlags.KeyCertSign)))
            return "may not sign certificates";
        if (limits is { HasPathLengthConstraint: true } && _path.Count - 1 > limits.PathLengthConstraint)
            return "does not allow so many intermediate authorities";
        return _path.Index().All(below => NameConstraints.Allow(authority, below.Item, below.Index == 0 ? host : null))
            ? null
            : "has name constraints that do not allow its names";
    }
}
