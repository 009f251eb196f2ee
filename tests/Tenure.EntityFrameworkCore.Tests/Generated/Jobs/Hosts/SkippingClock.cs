using System.Collections.Concurrent;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>The real clock, except that a trial can end a long timeout at once.</summary>
internal sealed class SkippingClock : TimeProvider
{
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<ITimer, TimeSpan> _timers = [];
    private long _skipped;

    public override long GetTimestamp() => base.GetTimestamp() + Volatile.Read(ref _skipped);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        ITimer timer = base.CreateTimer(callback, state, dueTime, period);
        _timers[timer] = dueTime;
        return timer;
    }

    /// <summary>Fires the timers that were started with about this duration, if there are any yet.</summary>
    public void Skip(TimeSpan duration)
    {
        ITimer[] due = [.. _timers.Keys.Where(timer => (_timers[timer] - duration).Duration() < Tolerance)];
        if (due.Length > 0) Interlocked.Add(ref _skipped, (long)duration.TotalSeconds * TimestampFrequency);
        foreach (ITimer timer in due)
        {
            _timers.TryRemove(timer, out _);
            timer.Change(TimeSpan.Zero, Timeout.InfiniteTimeSpan);
        }
    }
}
