using System.Diagnostics;

namespace Tenure;

/// <summary>
/// A timer that does not need the thread pool. One background thread serves all timers of the process.
/// </summary>
/// <param name="elapsed">Runs on that thread, so it must return at once and must not throw.</param>
internal sealed class DedicatedTimer(Action elapsed) : ITimer
{
    private static readonly object Gate = new();
    private static readonly long Origin = Stopwatch.GetTimestamp();
    private static readonly SortedSet<DedicatedTimer> Pending = new(Comparer<DedicatedTimer>.Create((a, b) => a._due.CompareTo(b._due)));
    private static Thread? _thread;
    private static long _lastOrder;

    /// <summary>When the thread wakes by itself. A timer that is due later need not wake it.</summary>
    private static TimeSpan _wakeAt;

    private readonly Action _elapsed = elapsed;
    private (TimeSpan Time, long Order) _due;
    private TimeSpan _period;
    private bool _isDisposed;

    private static TimeSpan Now => Stopwatch.GetElapsedTime(Origin);

    public bool Change(TimeSpan dueTime, TimeSpan period)
    {
        lock (Gate)
        {
            if (_isDisposed) return false;
            Pending.Remove(this);
            _period = period;
            if (dueTime != Timeout.InfiniteTimeSpan) Schedule(dueTime);
            return true;
        }
    }

    public void Dispose()
    {
        lock (Gate)
        {
            _isDisposed = true;
            Pending.Remove(this);
        }
    }

    public ValueTask DisposeAsync()
    {
        Dispose();
        return ValueTask.CompletedTask;
    }

    private static Thread StartThread()
    {
        Thread thread = new(Serve) { IsBackground = true, Name = "Tenure timer" };
        thread.UnsafeStart();
        return thread;
    }

    private static void Serve()
    {
        while (true) WaitForNext()._elapsed();
    }

    private static DedicatedTimer WaitForNext()
    {
        lock (Gate)
        {
            while ((_wakeAt = Pending.Min?._due.Time ?? TimeSpan.MaxValue) - Now is var left && left > TimeSpan.Zero)
                Monitor.Wait(Gate, (int)Math.Min(Math.Ceiling(left.TotalMilliseconds), int.MaxValue));

            DedicatedTimer timer = Pending.Min!;
            Pending.Remove(timer);
            if (timer._period > TimeSpan.Zero) timer.Schedule(timer._period);
            return timer;
        }
    }

    private void Schedule(TimeSpan dueTime)
    {
        _thread ??= StartThread();
        _due = (Now + dueTime, ++_lastOrder);
        Pending.Add(this);
        if (_due.Time < _wakeAt) Monitor.Pulse(Gate);
    }
}
