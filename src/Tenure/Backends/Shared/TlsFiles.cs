using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Tenure.Certificates;

namespace Tenure.Connections;

/// <summary>
/// The PEM files in a backend's options: whom the client trusts, and its own certificate and key. All backends use the
/// same option names.
/// </summary>
/// <param name="TrustedCaFile">A file of certificates, or a folder with such files. Null means the system's trusted
/// certificates.</param>
/// <param name="CertificateFile">The client's own certificate, if it has one, and the intermediate certificates.</param>
/// <param name="KeyFile">The key of the client's certificate.</param>
internal sealed record TlsFiles(string? TrustedCaFile, string? CertificateFile, string? KeyFile)
{
    public bool AreGiven => TrustedCaFile is not null || CertificateFile is not null || KeyFile is not null;

    /// <summary>One sentence for each broken rule. It begins with the option's name.</summary>
    public IEnumerable<string> Problems()
    {
        if (!TryLoad(() => LoadTrusted(), out string? error))
            yield return $"{nameof(TrustedCaFile)}: '{TrustedCaFile}' must hold certificates in PEM: {error}.";

        bool hasCertificate = CertificateFile is not null;
        bool hasKey = KeyFile is not null;
        if (hasCertificate != hasKey)
            yield return $"{nameof(CertificateFile)}, {nameof(KeyFile)}: set both or neither.";
        else if (!TryLoadClientCertificate(out error))
            yield return $"{nameof(CertificateFile)}, {nameof(KeyFile)}: "
                + $"'{CertificateFile}' and '{KeyFile}' must hold a certificate and its key in PEM: {error}.";
    }

    /// <summary>Creates the TLS options of a connection. Call it only if <see cref="Problems"/> is empty.</summary>
    public SslClientAuthenticationOptions Load() => Tls.Options(LoadTrusted(), LoadOwn());

    public X509Certificate2Collection? LoadTrusted() => TrustedCaFile is null ? null : CertificateChains.Read(Read(TrustedCaFile));

    /// <summary>A text that changes when the content of a file does.</summary>
    public string Digest() =>
        Convert.ToHexString(SHA256.HashData(
            Encoding.UTF8.GetBytes(string.Join('\n', new[] { TrustedCaFile, CertificateFile, KeyFile }.OfType<string>().Select(Read)))));

    /// <summary>Whether the exception says that a file cannot be read, or has the wrong content.</summary>
    public static bool IsUnusable(Exception exception) =>
        exception is CryptographicException or IOException or UnauthorizedAccessException or ArgumentException;

    private static string Read(string place) =>
        string.Join('\n', (Directory.Exists(place) ? Directory.GetFiles(place) : [place]).Select(File.ReadAllText));

    private OwnCertificate? LoadOwn() =>
        CertificateFile is null ? null : OwnCertificate.Read(File.ReadAllText(CertificateFile), File.ReadAllText(KeyFile!));

    private bool TryLoadClientCertificate(out string? error) => TryLoad(() => LoadOwn()?.Dispose(), out error);

    private static bool TryLoad(Action load, out string? error)
    {
        try
        {
            load();
            error = null;
            return true;
        }
        catch (Exception exception) when (IsUnusable(exception))
        {
            error = Reason.Of(exception);
            return false;
        }
    }
}
