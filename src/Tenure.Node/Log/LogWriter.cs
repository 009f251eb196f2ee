using System.Diagnostics;
using Tenure.Raft;

namespace Tenure.Node.Log;

/// <summary>
/// The thread that makes writes durable. While it syncs, new writes collect, and all of them share the next sync.
/// </summary>
internal sealed class LogWriter : IDisposable
{
    /// <summary>
    /// How far the <see cref="LogEndMark"/> may lag. Marking each frame would cost a system call for each write of a client.
    /// </summary>
    private static readonly TimeSpan MarkDelay = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// Not a channel, which wakes its reader through the thread pool, and not a blocking collection, whose reader spins
    /// before it sleeps.
    /// </summary>
    private readonly List<Write> _queue = [];

    private readonly Lock _gate = new();
    private readonly AutoResetEvent _hasWork = new(false);
    private readonly WriteAheadLog _log;
    private readonly Action<WriteId, bool> _durable;
    private readonly Action<Exception> _failed;
    private readonly Thread _thread;

    /// <summary>The next writes. Only the log's thread uses this field.</summary>
    private readonly LogBatch _batch = new();

    private long _bytes;
    private ulong _firstNeeded;
    private bool _isAsleep;
    private bool _isClosed;

    /// <summary>When the first frame after the mark was written; null if there is none.</summary>
    private long? _unmarkedSince;

    /// <param name="log">The log. It is disposed of with the writer.</param>
    /// <param name="durable">Called on the writer's thread with the last durable write, and with whether more writes
    /// are waiting.</param>
    /// <param name="failed">Called when the disk has failed. After that, nothing is written.</param>
    public LogWriter(WriteAheadLog log, Action<WriteId, bool> durable, Action<Exception> failed)
    {
        (_log, _durable, _failed) = (log, durable, failed);
        _bytes = log.Bytes;
        _thread = new Thread(Run) { Name = "tenure log", IsBackground = true };
        _thread.Start();
    }

    /// <summary>The length of the log on the disk.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>
    /// Adds a write to the queue, and never waits. The core limits the queue: a leader by the memory of its pending entries,
    /// and a follower by the leader's window. After a failure of the disk, writes are dropped.
    /// </summary>
    public void Append(Write write)
    {
        bool wakes;
        lock (_gate)
        {
            if (_isClosed) return;
            _queue.Add(write);
            (wakes, _isAsleep) = (_isAsleep, false);
        }

        // Outside the lock, because the woken thread may run before this one continues.
        if (wakes) _hasWork.Set();
    }

    /// <summary>
    /// The log no longer needs the entries before this one, because a durable snapshot contains them. They are deleted
    /// with the next write.
    /// </summary>
    public void ReleaseBefore(LogIndex first) => Volatile.Write(ref _firstNeeded, first.Value);

    /// <summary>Writes what is in the queue, and then ends.</summary>
    public void Dispose()
    {
        Close();
        _thread.Join();
        _log.Dispose();
    }

    private void Close()
    {
        lock (_gate) _isClosed = true;
        _hasWork.Set();
    }

    private void Run()
    {
        try
        {
            while (WaitForWrite())
            {
                TakeQueued();
                WriteBatch();
            }
        }
        catch (Exception exception)
        {
            // After a failed write, nobody knows what is durable, so nothing may be confirmed any more.
            _failed(exception);
            Close();
        }
    }

    /// <summary>Returns false when the queue is closed and empty.</summary>
    private bool WaitForWrite()
    {
        while (true)
        {
            lock (_gate)
            {
                if (_queue.Count > 0) return true;
                if (_isClosed) break;
                _isAsleep = true;
            }

            if (!_hasWork.WaitOne(_unmarkedSince is null ? Timeout.InfiniteTimeSpan : MarkDelay)) MarkEnd();
        }

        MarkEnd();
        return false;
    }

    private void TakeQueued()
    {
        lock (_gate)
        {
            foreach (Write write in _queue) _batch.Add(write);
            _queue.Clear();
        }
    }

    private void WriteBatch()
    {
        WriteId last = _batch.WriteTo(_log);
        _log.ReleaseBefore(new LogIndex(Volatile.Read(ref _firstNeeded)));
        Volatile.Write(ref _bytes, _log.Bytes);
        bool isMoreToWrite;
        lock (_gate) isMoreToWrite = _queue.Count > 0;
        _durable(last, isMoreToWrite);
        if (Stopwatch.GetElapsedTime(_unmarkedSince ??= Stopwatch.GetTimestamp()) >= MarkDelay) MarkEnd();
    }

    private void MarkEnd()
    {
        _log.MarkEnd();
        _unmarkedSince = null;
    }
}
