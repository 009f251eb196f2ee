using System.Security.Cryptography;

namespace Tenure.Certificates;

/// <summary>
/// Reads private keys as Go does: the first block whose label ends in <c>PRIVATE KEY</c> counts, and its content decides
/// the format. Many tools write PKCS#8 under the label of PKCS#1, or the other way round.
/// </summary>
internal static class PrivateKeys
{
    private const string Label = "PRIVATE KEY";

    /// <summary>How PKCS#8 and the older formats say that they need a password.</summary>
    private static readonly string[] Encrypted = ["BEGIN ENCRYPTED PRIVATE KEY", "Proc-Type: 4,ENCRYPTED"];

    /// <summary>Returns an <see cref="RSA"/> or an <see cref="ECDsa"/> key, which the caller disposes.</summary>
    /// <exception cref="CryptographicException">The text has no such key. The message says why.</exception>
    public static AsymmetricAlgorithm Read(string pem)
    {
        byte[] content = Pem.Blocks(pem).FirstOrDefault(block => $" {block.Label}".EndsWith($" {Label}", StringComparison.Ordinal)).Content
            ?? throw new CryptographicException("there is no private key in it");
        return TryImport(RSA.Create(), key => key.ImportRSAPrivateKey(content, out _))
            ?? TryImport(RSA.Create(), key => key.ImportPkcs8PrivateKey(content, out _))
            ?? TryImport(ECDsa.Create(), key => key.ImportPkcs8PrivateKey(content, out _))
            ?? TryImport(ECDsa.Create(), key => key.ImportECPrivateKey(content, out _))
            ?? throw new CryptographicException(Encrypted.Any(mark => pem.Contains(mark, StringComparison.Ordinal))
                ? "the key needs a password; save it without one, as 'openssl pkey' does"
                : "the key is not an RSA or ECDSA key in PKCS#8, PKCS#1 or SEC1");
    }

    private static AsymmetricAlgorithm? TryImport<T>(T key, Action<T> import)
        where T : AsymmetricAlgorithm
    {
        try
        {
            import(key);
            return key;
        }
        catch (Exception exception) when (exception is CryptographicException or PlatformNotSupportedException)
        {
            key.Dispose();
            return null;
        }
    }
}
