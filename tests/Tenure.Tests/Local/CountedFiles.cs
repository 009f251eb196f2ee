namespace Tenure.Tests.Local;

/// <summary>The machine's files, with what is asked of them written down in order.</summary>
internal sealed class CountedFiles : IFenceFiles
{
    private readonly DurableFiles _files = DurableFiles.Instance;

    /// <summary>What was asked, and of what.</summary>
    public System.Collections.Concurrent.ConcurrentQueue<string> Asked { get; } = new();

    /// <summary>Runs while the reader is paused.</summary>
    public Action? AfterRead { get; set; }

    /// <summary>Stands in for a full disk: an append fails after this many bytes.</summary>
    public int? FailsAppendAfter { get; set; }

    public int Count(string what) => Asked.Count(asked => asked.StartsWith(what, StringComparison.Ordinal));

    public IDisposable? TryLock(string path) => _files.TryLock(path);

    public bool FileExists(string path) => _files.FileExists(path);

    public bool DirectoryExists(string path) => _files.DirectoryExists(path);

    public void CreateDirectory(string path) => _files.CreateDirectory(path);

    public void CreateFile(string path) => _files.CreateFile(path);

    public byte[] Read(string path)
    {
        Asked.Enqueue($"read {path}");
        byte[] content = _files.Read(path);
        AfterRead?.Invoke();
        return content;
    }

    public long Length(string path) => _files.Length(path);

    public void ThrowIfNotWritable(string path) => _files.ThrowIfNotWritable(path);

    public void Write(string path, ReadOnlySpan<byte> content)
    {
        Asked.Enqueue($"write {path}");
        _files.Write(path, content);
    }

    public void Write(IReadOnlyList<(string Path, ReadOnlyMemory<byte> Content)> contents, IReadOnlyList<string> directories) =>
        _files.Write(contents, directories);

    public void WriteAt(string path, long offset, ReadOnlySpan<byte> content)
    {
        _files.WriteAt(path, offset, content[..(FailsAppendAfter ?? content.Length)]);
        if (FailsAppendAfter is not null) throw new IOException("No space left on device");
    }

    public void Truncate(string path, long length) => _files.Truncate(path, length);

    public void Move(string from, string to) => _files.Move(from, to);

    public void Delete(string path) => _files.Delete(path);

    public void FlushDirectory(string path)
    {
        Asked.Enqueue($"flush {path}");
        _files.FlushDirectory(path);
    }
}
