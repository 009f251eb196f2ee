using Tenure.Node.Loop;
using Tenure.Node.Snapshots;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Hosts;

/// <summary>The snapshots' thread in simulated time. It does one task after another, and each takes as long as a sync.</summary>
/// <param name="done">Called with the result of each task.</param>
/// <param name="failed">Called when the disk has failed. After that, no more tasks are done.</param>
internal sealed class SimulatedSnapshots(
    Scheduler scheduler, SnapshotFolder folder, DiskGate gate, Func<TimeSpan> syncTime, Action<NodeEvent> done, Action<IOException> failed)
{
    private readonly Queue<SnapshotTask> _tasks = new();
    private bool _isUnderWay;
    private bool _isStopped;
    private bool _isOver;

    public void Add(SnapshotTask task)
    {
        _tasks.Enqueue(task);
        Begin();
    }

    public void Stop() => _isStopped = true;

    public void Continue()
    {
        _isStopped = false;
        Begin();
    }

    public void End() => _isOver = true;

    private void Begin()
    {
        if (_isOver || _isStopped || _isUnderWay || _tasks.Count == 0) return;
        _isUnderWay = true;
        scheduler.After(syncTime(), () => gate.Pass(Complete));
    }

    private void Complete()
    {
        if (_isOver) return;
        _isUnderWay = false;
        NodeEvent happened;
        try
        {
            happened = _tasks.Dequeue().CarryOut(folder);
        }
        catch (IOException exception)
        {
            _isOver = true;
            failed(exception);
            return;
        }

        done(happened);
        Begin();
    }
}
