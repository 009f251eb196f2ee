namespace Tenure.TestRunner;

/// <summary>
/// The folders for the temporary files of one test host, on disk and in memory. Tests kill processes, and may be killed
/// themselves, so they cannot always delete what they have created.
/// </summary>
internal sealed class TemporaryFolders : IDisposable
{
    private const string Memory = "/dev/shm";

    /// <summary>The mode of /tmp, because some servers run as another user.</summary>
    private const UnixFileMode Shared = (UnixFileMode)0b1_111_111_111;

    private readonly Dictionary<string, DirectoryInfo> _byVariable = [];

    public TemporaryFolders()
    {
        // The name is short, because the path of a Unix socket may have only about 100 bytes.
        DirectoryInfo disk = _byVariable["TMPDIR"] = Directory.CreateTempSubdirectory("tenure-");
        if (Directory.Exists(Memory))
            _byVariable["TENURE_MEMORY_FOLDER"] = Directory.CreateDirectory(Path.Combine(Memory, disk.Name));
        if (OperatingSystem.IsWindows()) return;
        foreach (DirectoryInfo folder in _byVariable.Values) folder.UnixFileMode = Shared;
    }

    public void AddTo(IDictionary<string, string?> environment)
    {
        foreach ((string variable, DirectoryInfo folder) in _byVariable) environment[variable] = folder.FullName;
    }

    public void Dispose()
    {
        foreach (DirectoryInfo folder in _byVariable.Values)
        {
            try
            {
                folder.Delete(recursive: true);
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                Console.Error.WriteLine($"Could not delete {folder.FullName}: {exception.Message}");
            }
        }
    }
}
