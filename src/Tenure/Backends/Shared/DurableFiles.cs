using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Tenure;

/// <summary>The files of this machine, with guarantees that the framework does not give.</summary>
internal sealed partial class DurableFiles : IFenceFiles
{
    public static readonly DurableFiles Instance = new();

    private const int LockExclusive = 2;
    private const int LockNonBlocking = 4;
    private const int Interrupted = 4;
    private const int WouldBlockOnLinux = 11;
    private const int WouldBlockOnBsd = 35;

    private DurableFiles()
    {
    }

    public IDisposable? TryLock(string path)
    {
        SafeFileHandle handle;
        try
        {
            handle = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException exception) when (FileInUse.IsCauseOf(exception))
        {
            return null;
        }

        // On Unix, the framework's lock is only "best effort": it can be switched off, and it silently does nothing on
        // file systems without locks. So we request the lock once more, and get an error in both cases.
        if (OperatingSystem.IsWindows() || TryLockAgain(handle)) return handle;
        handle.Dispose();
        return null;
    }

    public bool FileExists(string path) => File.Exists(path);

    public bool DirectoryExists(string path) => Directory.Exists(path);

    public void CreateDirectory(string path) => Directory.CreateDirectory(path);

    public void CreateFile(string path)
    {
        if (File.Exists(path)) return;
        try
        {
            File.OpenHandle(path, FileMode.CreateNew, FileAccess.Write, FileShare.ReadWrite).Dispose();
        }
        catch (IOException) when (File.Exists(path))
        {
            // Another process created the file first, and may already have locked it.
        }
    }

    public byte[] Read(string path) => FileInUse.Retry(path, () => File.ReadAllBytes(path));

    /// <summary>
    /// Returns a file's length, or that of its link's target; 0 if it does not exist. A symbolic link has a length of its own, but an
    /// append goes to its target.
    /// </summary>
    public long Length(string path) => new FileInfo(path) is { Exists: true } named
        && (named.ResolveLinkTarget(returnFinalTarget: true) ?? named) is FileInfo { Exists: true } file ? file.Length : 0;

    public void ThrowIfNotWritable(string path)
    {
        if (File.Exists(path)) OpenBesideReaders(path, FileMode.Open).Dispose();
    }

    public void Write(string path, ReadOnlySpan<byte> content)
    {
        using SafeFileHandle file = File.OpenHandle(path, FileMode.Create, FileAccess.Write);
        RandomAccess.Write(file, content, fileOffset: 0);
        Durable.Flush(file, path);
    }

    public void Write(IReadOnlyList<(string Path, ReadOnlyMemory<byte> Content)> contents, IReadOnlyList<string> directories)
    {
        SafeFileHandle[] opened = [.. contents.Select(file => File.OpenHandle(file.Path, FileMode.Create, FileAccess.Write))];
        try
        {
            for (int i = 0; i < opened.Length; i++) RandomAccess.Write(opened[i], contents[i].Content.Span, fileOffset: 0);
            Task[] flushes =
            [
                .. opened.Select((file, i) => Task.Run(() => Durable.Flush(file, contents[i].Path))),
                .. directories.Select(path => Task.Run(() => FlushDirectory(path))),
            ];
            foreach (Task flush in flushes) flush.GetAwaiter().GetResult();
        }
        finally
        {
            foreach (SafeFileHandle file in opened) file.Dispose();
        }
    }

    public void WriteAt(string path, long offset, ReadOnlySpan<byte> content)
    {
        using SafeFileHandle file = OpenBesideReaders(path, FileMode.OpenOrCreate);
        RandomAccess.Write(file, content, offset);
        Durable.Flush(file, path);
    }

    public void Truncate(string path, long length)
    {
        using SafeFileHandle file = OpenBesideReaders(path, FileMode.Open);
        RandomAccess.SetLength(file, length);
        Durable.Flush(file, path);
    }

    public void Move(string from, string to) => Durable.Move(from, to, replaces: true);

    public void Delete(string path) => File.Delete(path);

    public void FlushDirectory(string path) => Durable.Flush(path);

    private static SafeFileHandle OpenBesideReaders(string path, FileMode mode) =>
        FileInUse.Retry(path, () => File.OpenHandle(path, mode, FileAccess.Write));

    private static bool TryLockAgain(SafeFileHandle handle)
    {
        while (Lock(handle, LockExclusive | LockNonBlocking) != 0)
        {
            int error = Marshal.GetLastPInvokeError();
            if (error is WouldBlockOnLinux or WouldBlockOnBsd) return false;
            if (error != Interrupted) throw LastError("The fence's file system does not support locks");
        }

        return true;
    }

    private static IOException LastError(string what) =>
        new($"{what}: {Marshal.GetLastPInvokeErrorMessage()}", Marshal.GetLastPInvokeError());

    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    private static partial int Lock(SafeFileHandle handle, int operation);
}
