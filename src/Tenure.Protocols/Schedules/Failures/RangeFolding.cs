namespace Tenure.Protocols.Schedules;

/// <summary>Keeps the list of failed ticks small without dropping a tick (ADR 104).</summary>
/// <param name="state">Has the job's schedule, and the one before it.</param>
/// <param name="parse">Evaluates those and earlier ones.</param>
internal sealed class RangeFolding(ScheduleState state, ScheduleParser parse)
{
    /// <summary>So many of the newest ticks stay single entries, which the previous release reads and keeps.</summary>
    public const int MaxSingles = 100;

    /// <summary>The room for all entries. A single tick takes one unit, which has at most 84 bytes.</summary>
    public const int MaxSize = 800;

    private readonly Dictionary<ScheduleText, TickSequence?> _parsed = [];

    /// <summary>
    /// Joins older entries that have no tick between them. If the rest is still too large, the oldest also take in the ticks between
    /// them, and are then in doubt.
    /// </summary>
    public List<FailedRange> Fold(List<FailedRange> ranges)
    {
        ranges = [.. Join(ranges.SkipLast(MaxSingles), maxSize: 0, JoinNeighbors), .. ranges.TakeLast(MaxSingles)];
        return Join(Join(ranges, MaxSize, JoinAlike), MaxSize, JoinAny);
    }

    /// <summary>Joins all entries that have no tick between them, for people to read.</summary>
    public List<FailedRange> Summarize(IEnumerable<FailedRange> ranges) => Join(ranges, maxSize: 0, JoinNeighbors);

    private static int SizeOf(FailedRange range) =>
        range.End is null ? 1 : 3 + ((range.End.Schedule?.Expression.Length + range.End.Schedule?.TimeZone.Length ?? 0) / 64);

    /// <summary>Goes from the oldest entry to the newest, and stops joining once the list is small enough.</summary>
    private static List<FailedRange> Join(IEnumerable<FailedRange> ranges, int maxSize, Func<FailedRange, FailedRange, FailedRange?> join)
    {
        int size = ranges.Sum(SizeOf);
        List<FailedRange> joined = [];
        foreach (FailedRange range in ranges)
        {
            if (size > maxSize && joined is [.., var earlier] && join(earlier, range) is { } both)
            {
                size += SizeOf(both) - SizeOf(earlier) - SizeOf(range);
                joined[^1] = both;
            }
            else
            {
                joined.Add(range);
            }
        }

        return joined;
    }

    private static FailedRange JoinAny(FailedRange earlier, FailedRange later) =>
        InDoubt(earlier, later, earlier.Count + later.Count, schedule: null);

    private static FailedRange InDoubt(FailedRange earlier, FailedRange later, long count, ScheduleText? schedule) =>
        new FailedRange(earlier.First) { IsInDoubt = true }.With(earlier.First, later.Last, count, schedule);

    private FailedRange? JoinNeighbors(FailedRange earlier, FailedRange later)
    {
        bool hasSameFlags = earlier with { First = later.First, End = later.End } == later;
        return hasSameFlags && ScheduleOf(earlier, later) is var (schedule, ticks) && ticks.NextAfter(earlier.Last) == later.First
            ? earlier.With(earlier.First, later.Last, earlier.Count + later.Count, schedule)
            : null;
    }

    private FailedRange? JoinAlike(FailedRange earlier, FailedRange later) => ScheduleOf(earlier, later) is var (schedule, ticks)
        ? InDoubt(earlier, later, earlier.Count + ticks.Count(earlier.Last, later.First - 1) + later.Count, schedule)
        : null;

    /// <summary>Returns null unless one schedule has the ticks of both.</summary>
    private (ScheduleText Schedule, TickSequence Ticks)? ScheduleOf(FailedRange earlier, FailedRange later)
    {
        ScheduleText? known = earlier.End?.Schedule ?? later.End?.Schedule;
        foreach (ScheduleText schedule in known is null ? state.KnownSchedules : [known])
        {
            if (!_parsed.TryGetValue(schedule, out TickSequence? ticks))
                _parsed[schedule] = ticks = parse(schedule.Expression, schedule.TimeZone);
            if (ticks is not null && Fits(earlier) && Fits(later)) return (schedule, ticks);

            bool Fits(FailedRange range) => range.End is null ? ticks.Has(range.First) : range.End.Schedule == schedule;
        }

        return null;
    }
}
