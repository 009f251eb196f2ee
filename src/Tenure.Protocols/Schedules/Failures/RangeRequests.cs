namespace Tenure.Protocols.Schedules;

/// <summary>An operator's request to run many ticks. They stay listed until each has succeeded, so a lost request loses no tick.</summary>
internal static class RangeRequests
{
    /// <summary>Asks for the failed ticks of a span, except those that already run or wait, and those that need consent.</summary>
    public static RequestedTicks Request(ScheduleState state, TickSpan span, bool allowsRepeats, ScheduleParser parse)
    {
        long[] open = [.. FailedTicks.Open(state)];
        long requested = 0, inDoubt = 0;
        long from = span.From;
        foreach (long end in open.Where(span.Contains).Order().Select(tick => tick - 1).Append(span.To))
        {
            state = FailedTicks.Change(state, new(from, end), parse, Mark);
            if (end < span.To) from = end + 2;
        }

        bool hasUnknown = state.FailedRanges?.Any(range => span.Overlaps(range) && !CanRun(range)) == true;
        return new(state, requested, inDoubt, hasUnknown);

        bool CanRun(FailedRange range) => range.End is null || range.TicksBy(parse) is not null;

        FailedRange Mark(FailedRange range)
        {
            if (range.IsWaiting || !CanRun(range)) return range;
            if (range.IsInDoubt && !allowsRepeats)
            {
                inDoubt += range.Count;
                return range;
            }

            requested += range.Count;
            return range with { IsRequested = true, AllowsRepeats = allowsRepeats };
        }
    }

    /// <summary>Lists the ticks of the ended pauses within a span, and asks for them. They then no longer count as skipped.</summary>
    public static RequestedTicks RequestPaused(ScheduleState state, TickSpan span, bool allowsRepeats, ScheduleParser parse)
    {
        RequestedTicks total = new(state, Requested: 0, InDoubt: 0, HasUnknown: false);
        ScheduleText?[] schedules = [state.Schedule, state.Change is { } last ? new(last.FormerExpression, last.FormerTimeZone) : null];
        foreach (SkippedRange skip in (state.SkippedRanges ?? []).Where(IsPausedWithin))
        {
            if (schedules.FirstOrDefault(schedule => HasMade(schedule, skip)) is not { } schedule)
            {
                total = total with { HasUnknown = true };
            }
            else if (!allowsRepeats && RepeatedEffects.IsPossible(state, skip.First, parse))
            {
                total = total with { InDoubt = total.InDoubt + skip.Count };
            }
            else
            {
                RequestedTicks one = Request(List(total.State, skip, schedule, parse), new(skip.First, skip.Last), allowsRepeats, parse);
                total = new(one.State, total.Requested + one.Requested, total.InDoubt + one.InDoubt, total.HasUnknown);
            }
        }

        return total;

        bool IsPausedWithin(SkippedRange skip) => skip.Reason == SkipReason.Paused && span.Contains(skip.First) && span.Contains(skip.Last);

        bool HasMade(ScheduleText? schedule, SkippedRange skip) => schedule is not null
            && parse(schedule.Expression, schedule.TimeZone) is { } ticks
            && SkippedRange.Of(ticks, skip.First - 1, skip.Last, skip.Reason) == skip;
    }

    /// <summary>Returns the rerun of the oldest tick that waits; null if none does, or the record has no room for its retry.</summary>
    public static RerunState? Next(ScheduleState state, long now) =>
        state.HasOpenRange ? new(state.FailedRanges!.First(range => range.IsWaiting).First, Attempt: 1, Stops: 0, now, now) : null;

    /// <summary>The tick starts now. If this machine cannot find the next one of its range, the whole request ends with it.</summary>
    public static ScheduleState Take(ScheduleState state, long tick, ScheduleParser parse)
    {
        if (FailedTicks.Find(state, tick) is not { IsRequested: true } range) return state;
        TickSpan span = range.TicksBy(parse) is null ? new(range.First, range.Last) : new(tick, tick);
        return FailedTicks.Change(state, span, parse, taken => taken with { IsRequested = false });
    }

    public static ScheduleState Withdraw(ScheduleState state) => state.FailedRanges?.Any(range => range.IsRequested) == true
        ? state with { FailedRanges = [.. state.FailedRanges.Select(range => range with { IsRequested = false, AllowsRepeats = false })] }
        : state;

    private static ScheduleState List(ScheduleState state, SkippedRange skip, ScheduleText schedule, ScheduleParser parse)
    {
        state = FailedTicks.AddSpan(state, skip.First - 1, skip.Last, schedule, parse);
        foreach (RunState run in state.Runs.Where(run => run.Status == RunStatus.Succeeded && run.IsRerun))
            state = FailedTicks.Change(state, new(run.Tick, run.Tick), parse, _ => null);
        return Skips.Withdraw(state, skip);
    }
}

/// <summary>The result of a request for many ticks.</summary>
/// <param name="State">The record with the request.</param>
/// <param name="Requested">How many ticks now wait because of it.</param>
/// <param name="InDoubt">How many were left out because they need consent.</param>
/// <param name="HasUnknown">Whether some were left out because their schedule is unknown here.</param>
internal sealed record RequestedTicks(ScheduleState State, long Requested, long InDoubt, bool HasUnknown);
