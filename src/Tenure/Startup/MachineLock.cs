using System.Security.Cryptography;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Tenure.Startup;

/// <summary>
/// Lets test hosts take turns in a step although each has its own elections in memory. Otherwise they would migrate one database
/// together, and the token of the second would end the seed of the first. It locks a file, so it also covers other processes.
/// </summary>
/// <remarks>Hosts that share their elections also share the lock, because the step's election decides among them.</remarks>
internal sealed class MachineLock(string path, InMemoryElections owner, SafeFileHandle? file) : IDisposable
{
    private static readonly Dictionary<(string Path, InMemoryElections Owner), MachineLock> Held = [];

    private int _hosts = 1;

    /// <summary>Returns null while a host with other elections has the lock of this name.</summary>
    public static MachineLock? TryTake(string name, InMemoryElections owner)
    {
        // Users share the temporary folder, but may not open each other's files.
        byte[] hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{Environment.UserName} {name}"));
        string path = Path.Combine(Path.GetTempPath(), $"tenure~step-{Convert.ToHexStringLower(hash, 0, 16)}");
        lock (Held)
        {
            if (Held.TryGetValue((path, owner), out MachineLock? shared))
            {
                shared._hosts++;
                return shared;
            }

            return TryOpen(path, out SafeFileHandle? file) ? Held[(path, owner)] = new(path, owner, file) : null;
        }
    }

    public void Dispose()
    {
        lock (Held)
        {
            if (--_hosts > 0) return;
            Held.Remove((path, owner));
            file?.Dispose();
        }
    }

    private static bool TryOpen(string path, out SafeFileHandle? file)
    {
        file = null;
        try
        {
            file = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None, FileOptions.DeleteOnClose);
            return true;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // Elections in memory need no writable folder. A seed has one effect also without the lock.
            return exception is not IOException failure || !FileInUse.IsCauseOf(failure);
        }
    }
}
