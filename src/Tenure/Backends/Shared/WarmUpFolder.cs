namespace Tenure;

/// <summary>
/// A temporary directory for a <see cref="WarmUp"/>. It is deleted after the warm-up, or when the process ends. If
/// a process is killed before that, the next warm-up deletes its directory.
/// </summary>
internal sealed class WarmUpFolder : IDisposable
{
    private const string Prefix = "tenure-warm-up-";

    /// <summary>A warm-up takes seconds, so an older directory was left behind.</summary>
    private static readonly TimeSpan IsLeftAfter = TimeSpan.FromMinutes(1);

    /// <summary>The warm-up may write a file while the process ends, and a directory with a new file cannot be deleted.</summary>
    private const int AttemptsAtExit = 20;

    private readonly Lock _creation = new();
    private readonly DirectoryInfo _directory;

    public WarmUpFolder()
    {
        // The process may exit at any moment. The lock makes the handler wait until it can know the directory.
        lock (_creation)
        {
            AppDomain.CurrentDomain.ProcessExit += DeleteAtExit;
            _directory = Directory.CreateTempSubdirectory(Prefix);
        }

        foreach (DirectoryInfo other in _directory.Parent!.EnumerateDirectories(Prefix + "*"))
        {
            if (DateTime.UtcNow - other.LastWriteTimeUtc > IsLeftAfter) TryDelete(other);
        }
    }

    public string FullName => _directory.FullName;

    public void Dispose()
    {
        AppDomain.CurrentDomain.ProcessExit -= DeleteAtExit;
        TryDelete(_directory);
    }

    private void DeleteAtExit(object? process, EventArgs exit)
    {
        lock (_creation)
        {
            if (_directory is null) return; // It could not be created.
            for (int left = AttemptsAtExit; left > 0 && !TryDelete(_directory); left--) Thread.Yield();
        }
    }

    /// <summary>Returns false if the directory is still there. A later warm-up then tries again.</summary>
    private static bool TryDelete(DirectoryInfo directory)
    {
        try
        {
            directory.Delete(recursive: true);
            return true;
        }
        catch (DirectoryNotFoundException)
        {
            return true;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The directory belongs to another user, or the warm-up has just written to it.
            return false;
        }
    }
}
