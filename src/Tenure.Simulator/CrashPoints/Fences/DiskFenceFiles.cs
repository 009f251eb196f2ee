using Tenure.Node.Disk;
using Tenure.Simulator.Disk;

namespace Tenure.Simulator.CrashPoints.Fences;

/// <summary>
/// A fence's files on a disk that loses unsynced data. A sync of one directory makes no names in the others durable.
/// </summary>
internal sealed class DiskFenceFiles(SimulatedDisk disk) : IFenceFiles
{
    /// <summary>The disk. A process that does nothing for a while finds a changed one.</summary>
    public SimulatedDisk Disk { get; set; } = disk;

    public IDisposable? TryLock(string path) => throw new NotSupportedException("A process that is alone on its disk needs no locks.");

    public bool FileExists(string path) => Disk.Files().Contains(path);

    public bool DirectoryExists(string path) => true;

    public void CreateDirectory(string path)
    {
    }

    public void CreateFile(string path)
    {
        if (!FileExists(path)) Disk.Create(path).Dispose();
    }

    public byte[] Read(string path)
    {
        if (!FileExists(path)) throw new FileNotFoundException(path);
        using IDiskFile file = Disk.Open(path);
        byte[] content = new byte[file.Length];
        file.Read(0, content);
        return content;
    }

    public void ThrowIfNotWritable(string path)
    {
        // Simulated files have no permissions.
    }

    public long Length(string path)
    {
        if (!FileExists(path)) return 0;
        using IDiskFile file = Disk.Open(path);
        return file.Length;
    }

    public void Write(string path, ReadOnlySpan<byte> content)
    {
        using IDiskFile file = Written(path, 0, content);
        file.Sync();
    }

    /// <summary>Writes all files before it syncs the first, so that a crash can leave any part of any of them.</summary>
    public void Write(IReadOnlyList<(string Path, ReadOnlyMemory<byte> Content)> contents, IReadOnlyList<string> directories)
    {
        IDiskFile[] files = [.. contents.Select(file => Written(file.Path, 0, file.Content.Span))];
        foreach (IDiskFile file in files)
        {
            file.Sync();
            file.Dispose();
        }

        foreach (string path in directories) FlushDirectory(path);
    }

    /// <summary>First removes what a crash has left after the offset, because this disk cannot overwrite it.</summary>
    public void WriteAt(string path, long offset, ReadOnlySpan<byte> content)
    {
        using IDiskFile file = Written(path, offset, content);
        file.Sync();
    }

    public void Truncate(string path, long length) => WriteAt(path, length, []);

    public void Move(string from, string to) => Disk.Rename(from, to);

    public void Delete(string path)
    {
        if (FileExists(path)) Disk.Delete(path);
    }

    public void FlushDirectory(string path) => Disk.SyncFolder(path);

    private IDiskFile Written(string path, long offset, ReadOnlySpan<byte> content)
    {
        IDiskFile file = FileExists(path) ? Disk.Open(path) : Disk.Create(path);
        if (file.Length > offset) file.Truncate(offset);
        if (file.Length < offset) file.Append(new byte[offset - file.Length]);
        file.Append(content);
        return file;
    }
}
