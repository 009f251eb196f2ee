using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Tenure;

/// <summary>
/// Makes files and their names survive a power failure, which the framework does not guarantee. On Unix, names are durable
/// after a flush of their directory. Windows cannot flush directories, so there each rename is written through to the disk.
/// </summary>
internal static partial class Durable
{
    private const int FlushAllTheWay = 51;
    private const int Interrupted = 4;
    private const uint ReplaceExisting = 1;
    private const uint WriteThrough = 8;
    private const int LongestPlainPath = 247;

    /// <summary>
    /// Renames a file in one step. On Windows the new name is then durable; on other systems only after
    /// <see cref="Flush(string)"/>. Windows waits for the readers of both files: see <see cref="FileInUse"/>.
    /// </summary>
    /// <exception cref="IOException">The file system refuses, or the name is in use and must not be replaced.</exception>
    public static void Move(string from, string to, bool replaces)
    {
        uint flags = replaces ? WriteThrough | ReplaceExisting : WriteThrough;
        if (!OperatingSystem.IsWindows()) File.Move(from, to, replaces);
        else FileInUse.Retry(
            to, () => MoveFile(Extended(from), Extended(to), flags) ? true : throw Incident($"Cannot rename '{from}' to '{to}'"));
    }

    /// <summary>Waits until all changes of names in a directory are durable: created, renamed and deleted files.</summary>
    public static void Flush(string directory)
    {
        if (OperatingSystem.IsWindows()) return;

        using SafeFileHandle handle = new(Open(directory, flags: 0), ownsHandle: true);
        if (handle.IsInvalid) throw Incident($"Cannot open the directory '{directory}' to flush it");
        Flush(handle, directory);
    }

    /// <summary>
    /// Waits until the content of a file is durable. On Linux, the framework's own flush returns as usual if fsync
    /// fails.
    /// </summary>
    /// <param name="handle">The open file.</param>
    /// <param name="path">Its name, for the error.</param>
    /// <param name="isDataOnly">Whether only the content and the length matter, and not the file's times.</param>
    /// <exception cref="IOException">The disk has failed, and may have lost what was written since the last flush.</exception>
    public static void Flush(SafeFileHandle handle, string path, bool isDataOnly = false)
    {
        if (OperatingSystem.IsWindows())
        {
            RandomAccess.FlushToDisk(handle);
            return;
        }

        // On macOS, a normal flush only reaches the memory of the drive. Not every file system there supports the
        // complete flush.
        if (OperatingSystem.IsMacOS() && Control(handle, FlushAllTheWay) == 0) return;
        while ((isDataOnly && OperatingSystem.IsLinux() ? FlushData(handle) : Flush(handle)) != 0)
        {
            if (Marshal.GetLastPInvokeError() != Interrupted) throw Incident($"Cannot flush '{path}'");
        }
    }

    /// <summary>Windows accepts longer paths only with this prefix.</summary>
    private static string Extended(string path) =>
        Path.GetFullPath(path) is { Length: > LongestPlainPath } full && !full.StartsWith(@"\\", StringComparison.Ordinal)
            ? @"\\?\" + full
            : path;

    /// <summary>Creates an exception with the error number that the framework's own exceptions use.</summary>
    private static IOException Incident(string what)
    {
        int error = Marshal.GetLastPInvokeError();
        return new IOException(
            $"{what}: {Marshal.GetPInvokeErrorMessage(error)}",
            OperatingSystem.IsWindows() ? unchecked((int)0x80070000) | error : error);
    }

    [LibraryImport("kernel32", EntryPoint = "MoveFileExW", SetLastError = true, StringMarshalling = StringMarshalling.Utf16)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool MoveFile(string from, string to, uint flags);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int Flush(SafeFileHandle handle);

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    private static partial int FlushData(SafeFileHandle handle);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(SafeFileHandle handle, int command);
}
