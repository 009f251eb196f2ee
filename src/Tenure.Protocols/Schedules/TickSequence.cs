namespace Tenure.Protocols.Schedules;

/// <summary>Evaluates a stored schedule. It returns null if this machine cannot.</summary>
internal delegate TickSequence? ScheduleParser(string expression, string timeZone);

/// <summary>The ticks of a schedule. Each interval excludes its start and includes its end.</summary>
/// <param name="NextAfter">Returns the first tick after an instant, or null if none comes.</param>
internal sealed record TickSequence(Func<long, long?> NextAfter)
{
    public bool Has(long instant) => instant > 0 && NextAfter(instant - 1) == instant;

    /// <summary>Returns at most <see cref="SchedulePlan.MaxCounted"/> ticks.</summary>
    public IEnumerable<long> Between(long after, long upTo)
    {
        long? tick = NextAfter(after);
        for (int count = 0; tick <= upTo && count < SchedulePlan.MaxCounted; count++)
        {
            yield return tick.Value;
            tick = NextAfter(tick.Value);
        }
    }

    /// <summary>Beyond <see cref="SchedulePlan.MaxCounted"/>, the further ticks are taken to be as frequent as the counted ones.</summary>
    public long Count(long after, long upTo)
    {
        long[] counted = [.. Between(after, upTo)];
        if (counted.Length < SchedulePlan.MaxCounted) return counted.Length;
        double intervals = (double)(Latest(after, upTo) - counted[0]) * (counted.Length - 1) / (counted[^1] - counted[0]);
        return 1 + (long)Math.Round(intervals);
    }

    /// <summary>Each side jumps to the other's next tick, so the rarer schedule decides the cost.</summary>
    public IEnumerable<long> SharedWith(TickSequence other, long after, long upTo)
    {
        for (int step = 0; step < SchedulePlan.MaxCounted; step++)
        {
            if (NextAfter(after) is not { } own || own > upTo || other.NextAfter(own - 1) is not { } theirs) break;
            if (theirs == own) yield return own;
            after = Math.Max(own, theirs - 1);
        }
    }

    /// <summary>Finds the last tick by bisection. The interval must contain one.</summary>
    public long Latest(long after, long upTo)
    {
        while (upTo - after > 1)
        {
            long middle = after + ((upTo - after) / 2);
            if (NextAfter(middle) <= upTo) after = middle;
            else upTo = middle;
        }

        return upTo;
    }

    /// <summary>Returns the last tick at or before the instant; null if there was none.</summary>
    public long? Previous(long upTo)
    {
        for (long span = TimeSpan.MillisecondsPerSecond; ; span *= 4)
        {
            long after = Math.Max(0, upTo - span);
            if (NextAfter(after) <= upTo) return Latest(after, upTo);
            if (after == 0) return null;
        }
    }

    public IEnumerable<long> NewestFirst(long after, long upTo)
    {
        while (upTo > after && Previous(upTo) is { } tick && tick > after)
        {
            yield return tick;
            upTo = tick - 1;
        }
    }

    /// <summary>Leaves out the ticks of these pauses.</summary>
    public TickSequence Without(IReadOnlyList<PauseSpan> pauses) => pauses.Count == 0 ? this : new(after =>
    {
        long? tick = NextAfter(after);
        while (tick is { } next && pauses.FirstOrDefault(pause => pause.Contains(next)) is { } pause)
            tick = pause.To is { } end ? NextAfter(end) : null;
        return tick;
    });

    /// <summary>Replaces the ticks up to the end of the backlog with those of the backlog.</summary>
    public TickSequence With(Backlog? backlog) => backlog is null
        ? this
        : new(after => backlog.NextAfter(after) ?? NextAfter(Math.Max(after, backlog.Until)));
}
