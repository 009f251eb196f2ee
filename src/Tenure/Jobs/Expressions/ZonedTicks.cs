namespace Tenure.Jobs;

/// <summary>
/// Turns the wall-clock times of an expression into instants. All values are milliseconds, and a zone changes its offset
/// at most once in two days.
/// </summary>
/// <remarks>
/// Only the offset of an instant is used. The runtime's <c>IsInvalidTime</c> and <c>IsAmbiguousTime</c> are wrong
/// for negative daylight saving time (Ireland, Morocco) and for a change of the standard offset. Cronos relies on them,
/// and then returns ticks that are not later than the previous one.
/// </remarks>
/// <param name="nextMatch">Returns the first matching wall-clock time after the given one, or null.</param>
/// <param name="offsetAt">Returns the zone's offset at an instant.</param>
/// <param name="repeats">Whether a time that occurs twice has two ticks.</param>
internal sealed class ZonedTicks(Func<long, long?> nextMatch, Func<long, long> offsetAt, bool repeats)
{
    private const long Day = TimeSpan.MillisecondsPerDay;

    public long? NextAfter(long after)
    {
        (long earlier, long offset, long later) = (offsetAt(after - Day), offsetAt(after), offsetAt(after + Day));
        long reached = earlier > offset ? Math.Max(after + offset, ChangeIn(after - Day, after) - 1 + earlier) : after + offset;
        long? first = nextMatch(reached) is { } time ? FirstInstantOf(time) : null;
        if (!repeats || earlier <= later) return first;

        long from = offset == later ? after : ChangeIn(after, after + Day) - 1;
        return nextMatch(from + later) - later is { } again && again < first && offsetAt(again) == later ? again : first;
    }

    /// <summary>Returns the instant at which the clock first shows the time, or skips it.</summary>
    public long FirstInstantOf(long time)
    {
        (long earlier, long later) = (offsetAt(time - Day), offsetAt(time + Day));
        if (offsetAt(time - earlier) == earlier) return time - earlier;
        return offsetAt(time - later) == later ? time - later : ChangeIn(time - later, time - earlier);
    }

    /// <summary>Returns the first instant in the interval (low, high] that has a new offset.</summary>
    private long ChangeIn(long low, long high)
    {
        for (long old = offsetAt(low); high - low > 1;)
        {
            long middle = low + ((high - low) / 2);
            (low, high) = offsetAt(middle) == old ? (middle, high) : (low, middle);
        }

        return high;
    }
}
