namespace Tenure.Cli.Processes;

/// <summary>A directory that is deleted at the end, with everything in it.</summary>
internal sealed class TemporaryDirectory : IDisposable
{
    private static int _left;

    public TemporaryDirectory(string prefix)
    {
        Interlocked.Increment(ref _left);
        Path = Directory.CreateTempSubdirectory(prefix).FullName;
    }

    /// <summary>Whether this process still has a temporary directory to delete.</summary>
    public static bool IsAnyLeft => Volatile.Read(ref _left) > 0;

    public string Path { get; }

    public void Dispose()
    {
        try
        {
            Directory.Delete(Path, recursive: true);
        }
        catch (IOException)
        {
            // A process that was just killed may still be closing a file here. The system cleans up what remains.
        }
        finally
        {
            Interlocked.Decrement(ref _left);
        }
    }
}
