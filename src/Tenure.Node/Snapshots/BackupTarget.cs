using Tenure.Node.Disk;

namespace Tenure.Node.Snapshots;

/// <summary>A new backup file. It gets its name only when it is complete and durable.</summary>
internal sealed class BackupTarget : IDisposable
{
    private readonly string _path;
    private readonly string _unfinished;
    private readonly FileStream _file;

    /// <exception cref="IOException">The file cannot be created.</exception>
    /// <exception cref="UnauthorizedAccessException">The same.</exception>
    public BackupTarget(string path)
    {
        _path = Path.GetFullPath(path);
        _unfinished = _path + ".part";
        _file = PrivateFiles.Replace(_unfinished);
    }

    public void Add(ReadOnlySpan<byte> part) => _file.Write(part);

    public void Finish()
    {
        _file.Flush();
        Durable.Flush(_file.SafeFileHandle, _unfinished);
        _file.Dispose();
        Durable.Move(_unfinished, _path, replaces: true);
        Durable.Flush(Path.GetDirectoryName(_path)!);
    }

    /// <summary>Deletes what is not complete.</summary>
    public void Dispose()
    {
        _file.Dispose();
        File.Delete(_unfinished);
    }
}
