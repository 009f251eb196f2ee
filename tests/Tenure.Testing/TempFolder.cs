namespace Tenure.Testing;

/// <summary>A folder of its own for one test, deleted with everything in it when the test is done.</summary>
public sealed class TempFolder : IDisposable
{
    /// <summary>Less room than this is no use to a server: etcd takes 128 MB at once for its log.</summary>
    private const long MinMemory = 1L << 30;

    /// <summary><c>./test</c> names a folder that it deletes, also if the tests crash.</summary>
    private static readonly string Memory = Environment.GetEnvironmentVariable("TENURE_MEMORY_FOLDER") ?? "/dev/shm";

    /// <summary>Creates an empty folder below the system's folder for temporary files.</summary>
    /// <param name="inMemory">
    /// Whether to take a file system in memory instead, if there is one with enough room. A server on it does not wait
    /// for a disk that other tests keep busy, so its clients keep their leases.
    /// </param>
    public TempFolder(bool inMemory = false) => FullName = inMemory && HasMemory
        ? Directory.CreateDirectory(Path.Combine(Memory, $"tenure-test-{Guid.NewGuid():N}")).FullName
        : Directory.CreateTempSubdirectory("tenure-test-").FullName;

    /// <summary>The folder's absolute path.</summary>
    public string FullName { get; }

    /// <summary>The path of a file or folder in it.</summary>
    public string this[string name] => Path.Combine(FullName, name);

    private static bool HasMemory => Directory.Exists(Memory) && new DriveInfo(Memory).AvailableFreeSpace > MinMemory;

    /// <inheritdoc/>
    public void Dispose()
    {
        try
        {
            Directory.Delete(FullName, recursive: true);
        }
        catch (IOException)
        {
            // A process that was killed a moment ago may still be closing a file here. `./test` deletes the rest.
        }
    }
}
