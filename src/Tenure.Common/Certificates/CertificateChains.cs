using System.Globalization;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Tenure.Certificates;

/// <summary>Whose certificates are accepted. The rules are those of etcd, Kubernetes and Consul, which are written in Go.</summary>
internal static class CertificateChains
{
    /// <summary>Reads all certificates in a text and ignores everything between them.</summary>
    /// <exception cref="CryptographicException">The text has no certificate, or one is malformed.</exception>
    public static X509Certificate2Collection Read(string pem)
    {
        X509Certificate2Collection found = [.. Pem.Blocks(pem)
            .Where(block => block.Label is "CERTIFICATE" or "X509 CERTIFICATE")
            .Select(block => X509CertificateLoader.LoadCertificate(block.Content))];
        return found.Count > 0 ? found : throw new CryptographicException("there is no certificate in it");
    }

    /// <summary>How the framework builds the chain that <see cref="Verify"/> gets.</summary>
    /// <param name="trusted">The trusted certificates. Null means the system's trusted certificates.</param>
    public static X509ChainPolicy Policy(X509Certificate2Collection? trusted) => new()
    {
        // Go does not check whether a certificate was revoked. By default the framework would, and would wait for any
        // address that the certificate names.
        RevocationMode = X509RevocationMode.NoCheck,
        DisableCertificateDownloads = true,
        // With certificates of our own, PathSearch decides. The framework then trusts nobody, which is the least work.
        TrustMode = trusted is null ? X509ChainTrustMode.System : X509ChainTrustMode.CustomRootTrust,
    };

    /// <summary>Judges the arguments of a <see cref="RemoteCertificateValidationCallback"/>.</summary>
    /// <param name="role">Who presented the certificate.</param>
    /// <param name="host">The name by which a server was called; null for a client.</param>
    /// <param name="trusted">The same certificates as for <see cref="Policy"/>.</param>
    /// <returns>The path from the certificate to a trusted one.</returns>
    /// <exception cref="AuthenticationException">The certificate is refused. A callback that returned false could not say
    /// why.</exception>
    public static IReadOnlyList<X509Certificate2> Verify(
        TlsRole role,
        string? host,
        X509Certificate? certificate,
        X509Chain? chain,
        SslPolicyErrors errors,
        X509Certificate2Collection? trusted)
    {
        if (certificate is not X509Certificate2 leaf || chain is null)
            throw new AuthenticationException($"{role.Name} showed no certificate");
        if (errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch)) throw Refusal("is not valid for this host name");
        if (trusted is null)
        {
            if (errors == SslPolicyErrors.None) return [.. chain.ChainElements.Select(element => element.Certificate)];
            bool isUnknown = chain.ChainStatus.Any(
                status => status.Status is X509ChainStatusFlags.UntrustedRoot or X509ChainStatusFlags.PartialChain);
            throw Invalid(isUnknown
                ? null
                : string.Join(", ", chain.ChainStatus.Select(status => status.StatusInformation.TrimEnd('.', ' ')).Distinct()));
        }

        // The framework has put the certificates of the handshake into the extra store.
        PathSearch search = new(trusted, chain.ChainPolicy.ExtraStore, role, host, TimeProvider.System.GetUtcNow());
        return search.From(leaf) ?? throw Invalid(search.Fault);

        AuthenticationException Invalid(string? fault) =>
            Refusal(fault is null ? $"has the issuer '{leaf.Issuer}', which is not trusted" : $"is not valid: {fault}");

        AuthenticationException Refusal(string reason) => new($"{role.Name}'s certificate, of '{leaf.Subject}', {reason}");
    }

    /// <summary>A time of a certificate, for messages.</summary>
    public static string Text(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);
}
