using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Tenure;

/// <summary>
/// A file to which several processes append lines. It is open only while lines are written. So it can be moved or deleted
/// at any time, and the next lines begin a new one.
/// </summary>
internal sealed partial class LedgerFile
{
    private const int WriteOnly = 1;
    private const int Interrupted = 4;

    private readonly string _path;

    /// <summary>Whether the file may end with half a line, after a crash or on a full disk.</summary>
    private bool _mayBeTorn = true;

    /// <exception cref="IOException">The file cannot be written.</exception>
    public LedgerFile(string path)
    {
        _path = Path.GetFullPath(path);
        try
        {
            Create();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new IOException($"The ledger '{path}' cannot be written: {Reason(exception)}", exception);
        }
    }

    private static int AppendAtEnd => OperatingSystem.IsMacOS() ? 0x8 : 0x400;

    private static int CloseOnExec => OperatingSystem.IsMacOS() ? 0x100_0000 : 0x8_0000;

    /// <summary>
    /// Appends whole lines with one request, so that the lines of other processes do not come in between. Returns how
    /// many bytes of whole lines the file has taken; none if it cannot be written now.
    /// </summary>
    public int Append(ReadOnlySpan<byte> lines)
    {
        try
        {
            int skipped = _mayBeTorn && IsTorn() ? 1 : 0;
            if (skipped > 0) lines = (byte[])[(byte)'\n', .. lines];
            int written = OperatingSystem.IsWindows() ? AppendAlone(lines) : AppendAmongOthers(lines);
            _mayBeTorn = written < lines.Length;
            return Math.Max(0, lines[..written].LastIndexOf((byte)'\n') + 1 - skipped);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            _mayBeTorn = true;
            return 0;
        }
    }

    private static string Reason(Exception exception) => exception switch
    {
        DirectoryNotFoundException => "its directory does not exist",
        UnauthorizedAccessException => "it is a directory, or this user may not write it",
        _ => exception.Message,
    };

    /// <summary>Reading is requested only because a pipe without a reader would never open for writing alone.</summary>
    private void Create()
    {
        using FileStream file = OpenInTurn(FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite);
        if (!file.CanSeek) throw new IOException("it is a pipe or a terminal, and not a file");
    }

    private bool IsTorn()
    {
        if (!File.Exists(_path)) return false;
        using SafeFileHandle file = File.OpenHandle(_path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        Span<byte> last = [(byte)'\n'];
        long length = RandomAccess.GetLength(file);
        if (length > 0) _ = RandomAccess.Read(file, last, length - 1);
        if (last[0] == '\n') return false;

        // The file grows page by page while another process appends. An empty write waits until that one has finished.
        if (!OperatingSystem.IsWindows()) AppendAmongOthers([]);
        return RandomAccess.GetLength(file) == length;
    }

    /// <summary>On Windows, the file is in use while another process appends to it. That is no failure of the disk.</summary>
    private FileStream OpenInTurn(FileMode mode, FileAccess access, FileShare share) =>
        FileInUse.Retry(_path, () => new FileStream(_path, mode, access, share | FileShare.Delete, bufferSize: 0));

    /// <summary>Nobody else can write meanwhile.</summary>
    private int AppendAlone(ReadOnlySpan<byte> lines)
    {
        using FileStream file = OpenInTurn(FileMode.Append, FileAccess.Write, FileShare.Read);
        file.Write(lines);
        return lines.Length;
    }

    /// <summary>
    /// The system itself finds the end of the file for each request. The framework's own streams remember where the end
    /// was, and would overwrite the lines of other processes.
    /// </summary>
    private int AppendAmongOthers(ReadOnlySpan<byte> lines)
    {
        if (!File.Exists(_path)) Create();
        using SafeFileHandle file = new(Open(_path, WriteOnly | AppendAtEnd | CloseOnExec), ownsHandle: true);
        if (file.IsInvalid) throw Incident();
        while (true)
        {
            if (Write(file, in MemoryMarshal.GetReference(lines), lines.Length) is >= 0 and var written) return (int)written;
            if (Marshal.GetLastPInvokeError() != Interrupted) throw Incident();
        }
    }

    private static IOException Incident() => new(Marshal.GetLastPInvokeErrorMessage());

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    private static partial nint Write(SafeFileHandle file, in byte first, nint count);
}
