using System.Collections.Concurrent;
using Tenure.Node.Disk;
using Tenure.Node.Loop;

namespace Tenure.Node.Snapshots;

/// <summary>The thread that works on snapshots, so that the loop never waits for a large file.</summary>
internal sealed class SnapshotKeeper : IDisposable
{
    /// <summary>The queue needs no limit, because <see cref="SnapshotHandler"/> limits the number of tasks.</summary>
    private readonly BlockingCollection<SnapshotTask> _tasks = [];

    private readonly SnapshotFolder _folder;
    private readonly Action<NodeEvent> _done;
    private readonly Action<Exception> _failed;
    private readonly Thread _thread;

    /// <param name="folder">The folder of snapshots. It is disposed of with the keeper.</param>
    /// <param name="done">Called on the keeper's thread with the result of each task.</param>
    /// <param name="failed">Called when the disk has failed. After that, no more tasks are done.</param>
    public SnapshotKeeper(SnapshotFolder folder, Action<NodeEvent> done, Action<Exception> failed)
    {
        (_folder, _done, _failed) = (folder, done, failed);
        _thread = new Thread(Run) { Name = "tenure snapshots", IsBackground = true };
        _thread.Start();
    }

    public void Add(SnapshotTask task) => _tasks.Add(task);

    /// <summary>Ends after the present task. Tasks in the queue are not started.</summary>
    public void Dispose()
    {
        _tasks.CompleteAdding();
        while (_tasks.TryTake(out _))
        {
            // Nobody waits for the result.
        }

        _thread.Join();
        _folder.Dispose();
    }

    private void Run()
    {
        try
        {
            foreach (SnapshotTask task in _tasks.GetConsumingEnumerable()) _done(task.CarryOut(_folder));
        }
        catch (Exception exception)
        {
            if (FullDisk.IsReasonOf(exception)) MakeSpace();
            _failed(exception);
        }
    }

    private void MakeSpace()
    {
        try
        {
            _folder.DeleteUnfinished();
        }
        catch (IOException)
        {
            // Some file systems need space to delete. The next start tries again.
        }
    }
}
