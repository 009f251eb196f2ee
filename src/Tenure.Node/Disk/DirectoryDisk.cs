namespace Tenure.Node.Disk;

/// <summary>A real directory. Only one process can use it at a time.</summary>
internal sealed class DirectoryDisk : IDisk, IDisposable
{
    private const string LockName = "lock";
    private readonly string _path;
    private readonly FileStream _lock;

    private DirectoryDisk(string path, FileStream directoryLock)
    {
        _path = path;
        _lock = directoryLock;
    }

    /// <summary>Opens the directory, and creates it if necessary. It locks out every other process.</summary>
    /// <exception cref="NodeStartException">The directory cannot be used, or another process uses it.</exception>
    public static DirectoryDisk Open(string path)
    {
        try
        {
            string[] parents = [.. ParentsWithNewNames(path)];
            // Only the owner may read the cluster's data. etcd has the same rule.
            if (OperatingSystem.IsWindows()) Directory.CreateDirectory(path);
            else Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);

            // Make the directory's name durable. If a power failure removed the directory, the member would come back
            // without its data.
            foreach (string parent in parents) Durable.Flush(parent);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new NodeStartException($"cannot use the data directory '{path}': {exception.Message}");
        }

        try
        {
            var directoryLock = new FileStream(Path.Combine(path, LockName), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            return new DirectoryDisk(path, directoryLock);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new NodeStartException($"cannot lock the data directory '{path}'; is another node using it? {exception.Message}");
        }
    }

    public IReadOnlyList<string> Files() =>
        [.. Directory.EnumerateFiles(_path).Select(file => Path.GetFileName(file)!).Where(name => name != LockName).Order(StringComparer.Ordinal)];

    public IDiskFile Create(string name) => new DirectoryFile(PathOf(name), FileMode.CreateNew);

    IDiskFile IDisk.Open(string name) => new DirectoryFile(PathOf(name), FileMode.Open);

    public void Delete(string name) => File.Delete(PathOf(name));

    public void Rename(string from, string to) => Durable.Move(PathOf(from), PathOf(to), replaces: true);

    public void SyncDirectory() => Durable.Flush(_path);

    public void Dispose() => _lock.Dispose();

    /// <summary>The directories above the path, up to the first one that exists.</summary>
    private static IEnumerable<string> ParentsWithNewNames(string path)
    {
        for (DirectoryInfo? parent = new DirectoryInfo(path).Parent; parent is not null; parent = parent.Exists ? null : parent.Parent)
            yield return parent.FullName;
    }

    private string PathOf(string name) => Path.Combine(_path, name);
}
