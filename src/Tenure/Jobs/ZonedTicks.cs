namespace Tenure.Jobs;

/// <summary>
/// Turns the wall-clock times of an expression into instants. All values are milliseconds, and a zone changes its offset
/// at most once in two days.
/// </summary>
/// <remarks>
/// Only the offset of an instant is taken from the runtime. Its <c>IsInvalidTime</c> and <c>IsAmbiguousTime</c> are wrong
/// for negative daylight saving time (Ireland, Morocco) and for a change of the standard offset. Cronos relies on them,
/// and then returns ticks that are not later than the previous one.
/// </remarks>
/// <param name="nextMatch">Returns the first matching wall-clock time after the given one, or null.</param>
/// <param name="zone">The time zone.</param>
/// <param name="repeats">Whether a time that occurs twice has two ticks.</param>
internal sealed class ZonedTicks(Func<long, long?> nextMatch, TimeZoneInfo zone, bool repeats)
{
    private const long Day = TimeSpan.MillisecondsPerDay;

    public long? NextAfter(long after)
    {
        (long earlier, long offset, long later) = (OffsetAt(after - Day), OffsetAt(after), OffsetAt(after + Day));
        long reached = earlier > offset ? Math.Max(after + offset, ChangeIn(after - Day, after) - 1 + earlier) : after + offset;
        long? first = nextMatch(reached) is { } time ? FirstInstantOf(time) : null;
        if (!repeats || earlier <= later) return first;

        long from = offset == later ? after : ChangeIn(after, after + Day) - 1;
        return nextMatch(from + later) - later is { } again && again < first && OffsetAt(again) == later ? again : first;
    }

    /// <summary>Returns the instant at which the clock first shows the time, or skips it.</summary>
    private long FirstInstantOf(long time)
    {
        (long earlier, long later) = (OffsetAt(time - Day), OffsetAt(time + Day));
        if (OffsetAt(time - earlier) == earlier) return time - earlier;
        return OffsetAt(time - later) == later ? time - later : ChangeIn(time - later, time - earlier);
    }

    /// <summary>Returns the first instant in the interval (low, high] that has a new offset.</summary>
    private long ChangeIn(long low, long high)
    {
        for (long old = OffsetAt(low); high - low > 1;)
        {
            long middle = low + ((high - low) / 2);
            (low, high) = OffsetAt(middle) == old ? (middle, high) : (low, middle);
        }

        return high;
    }

    private long OffsetAt(long instant) => (long)zone.GetUtcOffset(DateTimeOffset.FromUnixTimeMilliseconds(instant)).TotalMilliseconds;
}
