namespace Tenure.Protocols.Schedules;

/// <summary>What one candidate is configured to do. Instants and durations are in milliseconds.</summary>
/// <param name="Expression">The schedule as text. Equal texts and zones mean equal ticks.</param>
/// <param name="TimeZone">The id of the time zone.</param>
/// <param name="NextAfter">Returns the first tick after an instant, or null if none comes.</param>
/// <param name="Missed">What happens to ticks that are later than <paramref name="Grace"/>.</param>
/// <param name="Grace">A tick that is less late than this always runs.</param>
/// <param name="Attempts">How often a tick may start.</param>
/// <param name="RetryDelay">The delay after the first failure. It doubles after each further one.</param>
internal sealed record SchedulePlan(
    string Expression, string TimeZone, Func<long, long?> NextAfter, MissedPolicy Missed, long Grace, int Attempts, long RetryDelay)
{
    /// <summary>More missed ticks in a row count as this many, because a clock can jump ahead by years.</summary>
    public const int MaxCounted = 100_000;

    private const long MaxRetryDelay = TimeSpan.MillisecondsPerHour;

    /// <summary>The name of the job's election.</summary>
    public string Election { get; init; } = "";

    /// <inheritdoc cref="ScheduleState.Set"/>
    public string? Set { get; init; }

    /// <inheritdoc cref="ScheduleState.Name"/>
    public string? Name { get; init; }

    public long DelayAfter(int attempt) =>
        Math.Max(RetryDelay, Math.Min(RetryDelay << Math.Min(attempt - 1, 22), MaxRetryDelay));

    /// <summary>Counts the ticks in the interval (after, upTo].</summary>
    public int Count(long after, long upTo)
    {
        int count = 0;
        for (long? tick = NextAfter(after); tick <= upTo && count < MaxCounted; tick = NextAfter(tick.Value)) count++;
        return count;
    }

    /// <summary>Finds the last tick in the interval (after, upTo] by bisection. The interval must contain one.</summary>
    public long Latest(long after, long upTo)
    {
        (long low, long high) = (after, upTo);
        while (high - low > 1)
        {
            long middle = low + ((high - low) / 2);
            (low, high) = NextAfter(middle) <= upTo ? (middle, high) : (low, middle);
        }

        return high;
    }
}

/// <summary>The numbers are those of the library's public <c>MissedTicks</c>.</summary>
internal enum MissedPolicy
{
    Latest,
    All,
    None,
}
