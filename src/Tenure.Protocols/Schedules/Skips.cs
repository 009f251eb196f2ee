using System.Text.Json.Serialization;

namespace Tenure.Protocols.Schedules;

/// <summary>Accounts for the ticks that the cursor passes without a run.</summary>
internal static class Skips
{
    public const int MaxRanges = 10;

    public const long MaxCount = (long.MaxValue / 2) - 1;

    /// <summary>Moves the cursor forward to the instant, and records the ticks on its way as skipped.</summary>
    /// <remarks>Those in a pause have that as their reason.</remarks>
    public static ScheduleState UpTo(SchedulePlan plan, ScheduleState state, long upTo, SkipReason reason)
    {
        foreach (PauseSpan pause in Pauses.Of(state).Where(pause => pause.From < upTo))
        {
            Pass(pause.From, reason);
            Pass(Math.Min(pause.To ?? upTo, upTo), SkipReason.Paused);
        }

        Pass(upTo, reason);
        return state;

        void Pass(long instant, SkipReason why)
        {
            if (RangeOf(plan, state, instant, why) is { } range) state = Add(state, range);
            state = state with { Cursor = Math.Max(state.Cursor, instant) };
        }
    }

    /// <summary>Returns null if there is no tick between the cursor and the instant.</summary>
    public static SkippedRange? RangeOf(SchedulePlan plan, ScheduleState state, long upTo, SkipReason reason) =>
        SkippedRange.Of(plan.TicksOf(state), state.Cursor, upTo, reason);

    public static ScheduleState Add(ScheduleState state, SkippedRange range)
    {
        long count = Math.Min(state.CountSkipped(range.Reason) + range.Count, MaxCount);
        state = state with { SkippedRanges = [range, .. (state.SkippedRanges ?? []).Take(MaxRanges - 1)] };
        if (range.Reason == SkipReason.Missed) return state with { Skipped = count };
        if (range.Reason == SkipReason.RanEarly) return state with { SkippedEarly = count };

        Dictionary<SkipReason, long> counts = state.SkipCounts?.ToDictionary() ?? [];
        counts[range.Reason] = count;
        return state with { SkipCounts = counts };
    }

    /// <summary>Takes back a skip whose ticks are made up for, so that no operator runs them.</summary>
    public static ScheduleState Withdraw(ScheduleState state, SkippedRange? skip)
    {
        if (skip is null) return state;
        Dictionary<SkipReason, long> counts = state.SkipCounts?.ToDictionary() ?? [];
        counts[skip.Reason] = Math.Max(0, state.CountSkipped(skip.Reason) - skip.Count);
        SkippedRange[] others = [.. state.SkippedRanges!.Where(range => range != skip)];
        return state with { SkipCounts = counts, SkippedRanges = others.Length > 0 ? others : null };
    }
}

/// <summary>Ticks that one write has skipped for one reason. The first and the last are among them.</summary>
internal sealed record SkippedRange(SkipReason Reason, long First, long Last, int Count)
{
    /// <summary>Versions up to 0.1.1365 store <see cref="SkipReason.RanEarly"/> as a lost record with this flag.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsEarly { get; init; }

    /// <summary>Returns null if there is no tick between the instants.</summary>
    public static SkippedRange? Of(TickSequence ticks, long after, long upTo, SkipReason reason) =>
        ticks.NextAfter(after) is { } first && first <= upTo
            ? new(reason, first, ticks.Latest(after, upTo), ticks.Between(after, upTo).Count())
            : null;
}

/// <summary>The names are stored. The numbers are those of the library's public <c>TickSkipReason</c>.</summary>
internal enum SkipReason
{
    Missed,
    Paused,
    StillRunning,
    ScheduleChanged,
    Removed,
    RecordLost,
    RanEarly,
}
