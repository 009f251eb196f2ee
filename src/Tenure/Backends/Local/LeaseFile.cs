using System.Globalization;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Tenure.Local;

/// <summary>
/// The file with the end of a claim's lease. Only the claim's owner writes it, in place and through the handle that
/// created it. So if somebody deletes the file, it stays deleted. The file need not be durable, because no lease
/// survives a restart of the machine.
/// </summary>
internal sealed class LeaseFile : IDisposable
{
    /// <summary>
    /// How many times to read. The owner writes in place, so a reader may see half of a write. The file contains the
    /// end twice, and a reader accepts it only if both copies are equal.
    /// </summary>
    private const int ReadAttempts = 3;

    private const int InstantLength = 19;

    private readonly SafeFileHandle _handle;

    private LeaseFile(SafeFileHandle handle) => _handle = handle;

    /// <summary>Creates a lease that counts as ended until the first write.</summary>
    public static LeaseFile Create(string path)
    {
        LeaseFile lease = new(File.OpenHandle(path, FileMode.CreateNew, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete));
        lease.Write(TimeSpan.Zero);
        return lease;
    }

    public void Write(TimeSpan end)
    {
        string instant = end.Ticks.ToString($"D{InstantLength}", CultureInfo.InvariantCulture);
        RandomAccess.Write(_handle, Encoding.ASCII.GetBytes($"{instant} {instant}\n"), fileOffset: 0);
    }

    /// <summary>
    /// Reads the end of the lease. Returns null if there is no lease, and <see cref="TimeSpan.MaxValue"/> if the file
    /// contains no valid time.
    /// </summary>
    public static TimeSpan? Read(string path)
    {
        Span<byte> bytes = stackalloc byte[2 * InstantLength + 3];
        try
        {
            using SafeFileHandle handle = File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            for (int attempt = 0; attempt < ReadAttempts; attempt++)
            {
                int length = RandomAccess.Read(handle, bytes, fileOffset: 0);
                if (Parse(Encoding.ASCII.GetString(bytes[..length])) is { } end) return end;
            }

            return TimeSpan.MaxValue;
        }
        catch (Exception exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    public void Dispose() => _handle.Dispose();

    private static TimeSpan? Parse(string text) =>
        text.Split(' ', '\n') is [{ Length: InstantLength } first, var second, ""] && first == second
            && long.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out long ticks)
            ? TimeSpan.FromTicks(ticks)
            : null;
}
