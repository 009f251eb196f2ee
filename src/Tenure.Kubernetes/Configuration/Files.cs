using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Tenure.Certificates;

namespace Tenure.Kubernetes.Configuration;

/// <summary>Reads the files that a configuration names. An error message has one line.</summary>
internal static class Files
{
    /// <summary>
    /// The largest file. A kubeconfig with a thousand clusters and their certificates has a third of this size.
    /// </summary>
    private const int LargestMegabytes = 16;

    /// <summary>Reads a file as text.</summary>
    /// <param name="namedBy">The setting that names the file, for messages.</param>
    /// <param name="encoding">The encoding if the file has no byte-order mark. By default it is UTF-8, and invalid
    /// bytes are allowed, because certificate files may contain them.</param>
    public static string Text(string path, string? namedBy = null, Encoding? encoding = null)
    {
        string place = namedBy is null ? path : $"{namedBy}: {path}";
        try
        {
            return new FileInfo(path) is { Exists: true, Length: > LargestMegabytes << 20 }
                ? throw new ConfigurationException($"{place} is larger than {LargestMegabytes} MB")
                : File.ReadAllText(path, encoding ?? Encoding.UTF8);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new ConfigurationException($"{place} cannot be read: {exception.Message.TrimEnd('.')}", exception);
        }
    }

    /// <summary>Reads the certificates of authorities.</summary>
    /// <param name="place">The setting that contains or names them, for messages.</param>
    public static X509Certificate2Collection Authorities(string place, string pem)
    {
        try
        {
            return CertificateChains.Read(pem);
        }
        catch (CryptographicException exception)
        {
            throw new ConfigurationException($"{place}: it must be certificates in PEM: {Reason.Of(exception)}", exception);
        }
    }

    /// <summary>Reads a certificate and its key.</summary>
    public static OwnCertificate Certificate(string place, string certificate, string key)
    {
        try
        {
            return OwnCertificate.Read(certificate, key);
        }
        catch (CryptographicException exception)
        {
            throw new ConfigurationException(
                $"{place}: client certificate and key must be PEM and belong together: {Reason.Of(exception)}", exception);
        }
    }
}
