using System.Net.Security;

namespace Tenure.Connections;

/// <summary>TLS options that follow their files, because certificates are replaced before they expire.</summary>
/// <param name="files">Valid files.</param>
internal sealed class ReloadingTls(TlsFiles files)
{
    private readonly Lock _gate = new();
    private string _digest = files.Digest();
    private volatile SslClientAuthenticationOptions _current = files.Load();

    /// <summary>The options as they were last read.</summary>
    public SslClientAuthenticationOptions Current => _current;

    /// <summary>Reads the files again. Returns the same object as before if they have not changed, or cannot be used.</summary>
    public SslClientAuthenticationOptions Reload()
    {
        lock (_gate)
        {
            try
            {
                if (files.Digest() is var digest && digest != _digest) (_current, _digest) = (files.Load(), digest);
            }
            catch (Exception exception) when (TlsFiles.IsUnusable(exception))
            {
                // Somebody is between the writes of the certificate and its key. The old ones may still work.
            }

            return _current;
        }
    }
}
