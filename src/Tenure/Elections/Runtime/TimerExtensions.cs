using Tenure.Protocols;

namespace Tenure;

/// <summary>Sets a timer to the deadline of a state machine.</summary>
internal static class TimerExtensions
{
    /// <summary>How late the timer may be because the process stalled while it was being set.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromMilliseconds(10);

    /// <summary>
    /// Sets the timer. A timer counts from the moment at which it is set. If the process was paused between reading
    /// the clock and that moment, the timer would be late by the whole pause, so we read the clock again and set it again.
    /// </summary>
    public static void FireAt(this ITimer timer, MonotonicTime deadline, ElapsedClock clock)
    {
        MonotonicTime now;
        do
        {
            now = clock.Now;
            timer.Change(Until(deadline, now), Timeout.InfiniteTimeSpan);
        }
        while (clock.Now - now > Tolerance);
    }

    private static TimeSpan Until(MonotonicTime deadline, MonotonicTime now) =>
        deadline == MonotonicTime.Never ? Timeout.InfiniteTimeSpan : (deadline - now).AtLeast(TimeSpan.Zero).RoundUpToMilliseconds();
}
