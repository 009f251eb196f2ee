using System.Runtime.InteropServices;
using Tenure.Node.Log;
using Tenure.Raft;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Hosts;

/// <summary>
/// The log's thread in simulated time. It writes one frame at a time. During its sync, the next writes collect.
/// </summary>
/// <param name="durable">Called with the writes that a sync has made durable.</param>
/// <param name="failed">Called when the disk has failed. After that, nothing is written.</param>
internal sealed class SimulatedLog(
    Scheduler scheduler,
    WriteAheadLog log,
    DiskGate gate,
    Func<TimeSpan> syncTime,
    Action<IReadOnlyList<Write>> durable,
    Action<IOException> failed)
{
    private const int FramesPerMark = 16;

    private int _frames;
    private List<Write> _queued = [];
    private List<Write> _underWay = [];
    private LogIndex _firstNeeded;
    private bool _isStopped;
    private bool _isOver;

    public bool MarksEnd { get; init; }

    public TimeSpan LastSyncTime { get; private set; }

    public bool IsWriting => _underWay.Count > 0;

    public void Append(Write write) => _queued.Add(write);

    /// <summary>Entries before this one are no longer needed. They are deleted with the next frame.</summary>
    public void ReleaseBefore(LogIndex first) => _firstNeeded = first;

    /// <summary>Begins the next frame, if none is being written.</summary>
    public void Begin()
    {
        if (_isOver || _isStopped || IsWriting || _queued.Count == 0) return;
        (_queued, _underWay) = (_underWay, _queued);
        TimeSpan duration = syncTime();
        scheduler.After(duration, () => gate.Pass(() => Complete(duration)));
    }

    /// <summary>The process is stopped. The kernel completes the present frame, but nothing new begins.</summary>
    public void Stop() => _isStopped = true;

    public void Continue()
    {
        _isStopped = false;
        Begin();
    }

    /// <summary>
    /// The process has ended. A part of the present frame may have reached the disk, and the caller decides how much.
    /// </summary>
    public void End() => _isOver = true;

    /// <summary>Executes the present write at once, on a disk that will fail in the middle of it.</summary>
    public void WriteUnderWay() => log.Append(CollectionsMarshal.AsSpan(_underWay));

    private void Complete(TimeSpan duration)
    {
        if (_isOver) return;
        LastSyncTime = duration;
        try
        {
            WriteUnderWay();
            log.ReleaseBefore(_firstNeeded);
            if (MarksEnd && ++_frames % FramesPerMark == 0) log.MarkEnd();
        }
        catch (IOException exception)
        {
            _isOver = true;
            failed(exception);
            return;
        }

        Write[] done = [.. _underWay];
        _underWay.Clear();
        durable(done);
        Begin();
    }
}
