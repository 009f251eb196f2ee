using System.Diagnostics.CodeAnalysis;
using Tenure.Jobs;

namespace Tenure;

/// <summary>When a job runs, as <c>UseSchedule</c> reads it. Creating one checks nothing: see <see cref="IsValid"/>.</summary>
/// <param name="Expression">See <see cref="ScheduleOptions.Expression"/>.</param>
/// <param name="TimeZone">The id of a time zone. Without one, a job uses that of its options, and the methods here use UTC.</param>
public sealed record Schedule(string Expression, string? TimeZone = null)
{
    /// <summary>The schedule without ticks. The job runs only by <see cref="ScheduledJob.RunNowAsync"/>.</summary>
    public const string Never = "@never";

    private const int MaxListed = 10_000;

    /// <summary>Returns the schedule of an interval with a start, such as <c>@every 14d from 2027-01-08T09:00</c>.</summary>
    /// <param name="interval">
    /// Whole seconds, up to 366 days. Whole days keep the start's time of day in the job's time zone, also over a
    /// change of daylight saving time.
    /// </param>
    /// <param name="start">
    /// The first tick, in whole seconds. It is a time in the job's time zone, unless its kind is UTC. Use a constant,
    /// because all replicas need the same schedule.
    /// </param>
    public static string Every(TimeSpan interval, DateTime start) => Intervals.ExpressionOf(interval, start);

    /// <inheritdoc cref="Every(TimeSpan, DateTime)" path="/summary"/>
    /// <param name="interval">As in <see cref="Every(TimeSpan, DateTime)"/>.</param>
    /// <param name="start">The first tick, in whole seconds. Use a constant.</param>
    public static string Every(TimeSpan interval, DateTimeOffset start) => Every(interval, start.UtcDateTime);

    /// <summary>Whether a job on this machine accepts the expression and the time zone.</summary>
    /// <param name="problem">One sentence for the person who has typed them.</param>
    public bool IsValid([NotNullWhen(false)] out string? problem)
    {
        problem = FindZone(out string ofZone) is { } zone ? Timetable.ProblemOf(Expression, zone) : ofZone;
        if (problem is not null) problem += ".";
        return problem is null;
    }

    /// <summary>Returns the next ticks, with the offset of the time zone. There are fewer if the schedule ends.</summary>
    /// <param name="count">At most 10,000.</param>
    /// <param name="after">By default, now.</param>
    /// <exception cref="FormatException">The schedule is not valid.</exception>
    public IReadOnlyList<DateTimeOffset> GetNextTicks(int count, DateTimeOffset? after = null)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, MaxListed);
        if (!IsValid(out string? problem)) throw new FormatException(problem);
        TimeZoneInfo zone = FindZone(out _)!;
        Timetable timetable = Timetable.Parse(Expression, zone, out _)!;
        List<DateTimeOffset> ticks = [];
        long last = Math.Max(0, after?.ToUnixTimeMilliseconds() ?? Timetable.Now(TimeProvider.System));
        while (ticks.Count < count && timetable.NextAfter(last) is { } next)
        {
            long minutes = ZoneFile.OffsetsOf(zone)(next) / TimeSpan.MillisecondsPerMinute;
            ticks.Add(DateTimeOffset.FromUnixTimeMilliseconds(next).ToOffset(TimeSpan.FromMinutes(minutes)));
            last = next;
        }

        return ticks;
    }

    /// <summary>A form or a column has an empty text where nobody has chosen a time zone.</summary>
    internal string TimeZoneOr(string usual) => string.IsNullOrWhiteSpace(TimeZone) ? usual : TimeZone.Trim();

    private TimeZoneInfo? FindZone(out string problem) => TimeZones.Find(TimeZoneOr(Timetable.Utc), out problem);
}
