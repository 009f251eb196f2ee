namespace Tenure.Local;

/// <summary>
/// Notices when files appear in an election's folder or disappear. It only saves time. Waiting candidates also poll
/// from time to time, so it does not matter if the system refuses to watch, or if the folder does not exist.
/// </summary>
internal sealed class FolderWatch : IDisposable
{
    private static readonly TimeSpan PollAgain = TimeSpan.FromSeconds(1);

    private readonly Mailbox<object> _changes = new(capacity: 1);
    private readonly string _folder;
    private FileSystemWatcher? _watcher;

    public FolderWatch(string folder)
    {
        _folder = folder;
        Watch();
    }

    /// <summary>Returns when something has changed, or when it is time to poll anyway.</summary>
    public async Task ChangedAsync(ElectionRuntime runtime, CancellationToken cancellationToken)
    {
        Watch();
        await _changes.ReceiveAsync(PollAgain, runtime.Time, cancellationToken);
    }

    public void Dispose() => _watcher?.Dispose();

    /// <summary>Starts to watch the folder. A deleted folder takes its watcher with it, and a new folder has none yet.</summary>
    private void Watch()
    {
        if (Directory.Exists(_folder) == _watcher is not null) return;
        _watcher?.Dispose();
        _watcher = null;
        FileSystemWatcher? watcher = null;
        try
        {
            watcher = new FileSystemWatcher(_folder) { NotifyFilter = NotifyFilters.FileName };
            watcher.Created += (_, _) => _changes.Post(null);
            watcher.Deleted += (_, _) => _changes.Post(null);
            watcher.EnableRaisingEvents = true;
            _watcher = watcher;
            _changes.Post(null);
        }
        catch (Exception exception) when (exception is IOException or ArgumentException or UnauthorizedAccessException)
        {
            watcher?.Dispose();
        }
    }
}
