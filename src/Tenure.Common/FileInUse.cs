using System.Diagnostics;

namespace Tenure;

/// <summary>
/// Waits while another process has a file open. Windows replaces no file that is open, and opens none for writing that
/// a reader shares only for reading, as <see cref="File.ReadAllBytes"/> does. On Unix, only a lock is in the way, which
/// .NET takes for <see cref="FileShare.None"/>.
/// </summary>
/// <remarks>
/// A rename with POSIX semantics would not replace the wait: it helps only with readers that allow deletion, and .NET's
/// readers do not by default.
/// </remarks>
internal static class FileInUse
{
    private const int WouldBlockOnLinux = 11, WouldBlockOnBsd = 35;
    private const int AccessDenied = unchecked((int)0x80070005), SharingViolation = unchecked((int)0x80070020);

    /// <summary>Shorter than the default time that other calls wait for the lock of a fenced directory.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>Short, to find the gaps between the reads of a process that polls.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(2);

    /// <summary>Whether an attempt to open a file failed because of another handle.</summary>
    public static bool IsCauseOf(IOException exception) => exception.HResult is WouldBlockOnLinux or WouldBlockOnBsd or SharingViolation;

    /// <summary>Repeats an operation on a file until no other process is in the way.</summary>
    /// <exception cref="IOException">The file was still in use after the timeout, or the operation failed otherwise.</exception>
    public static T Retry<T>(string path, Func<T> operation)
    {
        long began = Stopwatch.GetTimestamp();
        while (true)
        {
            try
            {
                return operation();
            }
            // A rename reports an open destination as denied access.
            catch (IOException exception) when (IsCauseOf(exception) || exception.HResult == AccessDenied)
            {
                if (Stopwatch.GetElapsedTime(began) >= Timeout)
                {
                    throw new IOException(
                        $"'{path}' could not be used for {Timeout.TotalSeconds} s, probably because another process "
                        + $"keeps it open. Close it there. {exception.Message}",
                        exception.HResult);
                }

                Thread.Sleep(RetryDelay);
            }
        }
    }
}
