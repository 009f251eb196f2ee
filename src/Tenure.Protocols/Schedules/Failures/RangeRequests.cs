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
        foreach (SkippedRange skip in (state.SkippedRanges ?? []).Where(IsPausedWithin))
        {
            if (state.KnownSchedules.FirstOrDefault(schedule => HasMade(schedule, skip)) is not { } schedule)
            {
                total = total with { HasUnknown = true };
                continue;
            }

            TickSequence ticks = parse(schedule.Expression, schedule.TimeZone)!;
            if (SkippedRange.Of(ticks, Math.Max(skip.First, span.From) - 1, Math.Min(skip.Last, span.To), skip.Reason) is not { } part)
                continue;
            if (!allowsRepeats && state.IgnoresTick && RepeatedEffects.IsPossible(state, part.First, parse))
            {
                total = total with { InDoubt = total.InDoubt + part.Count };
                continue;
            }

            ScheduleState listed = List(KeepRest(total.State, skip, part, ticks), part, schedule, parse);
            RequestedTicks one = Request(listed, new(part.First, part.Last), allowsRepeats, parse);
            total = new(one.State, total.Requested + one.Requested, total.InDoubt + one.InDoubt, total.HasUnknown);
        }

        return total;

        bool IsPausedWithin(SkippedRange skip) => skip.Reason == SkipReason.Paused && span.From <= skip.Last && skip.First <= span.To;

        bool HasMade(ScheduleText schedule, SkippedRange skip) => parse(schedule.Expression, schedule.TimeZone) is { } ticks
            && SkippedRange.Of(ticks, skip.First - 1, skip.Last, skip.Reason) == skip;
    }

    /// <summary>A requested run that succeeds in a pause has made up for the last skipped tick. Its run soon leaves the record.</summary>
    public static ScheduleState WithoutServedPause(SchedulePlan plan, ScheduleState state, RunState ended)
    {
        if (ended is not { IsManual: true, Status: RunStatus.Succeeded }) return state;
        TickSequence ticks = plan.TicksOf(state);
        long? served = ticks.Previous(ended.Tick);
        return state.SkippedRanges?.FirstOrDefault(skip => skip.Reason == SkipReason.Paused && skip.Last == served) is { } paused
            ? KeepRest(state, paused, paused with { First = paused.Last }, ticks)
            : state;
    }

    /// <summary>An operator who has just resumed the job must not depend on a leader having counted the pause.</summary>
    public static ScheduleState PassPauses(ScheduleState state, long now, ScheduleParser parse)
    {
        if (parse(state.Expression, state.TimeZone) is null) return state;
        SchedulePlan plan = SchedulePlan.Of(state, parse);
        ScheduleState passed = Pauses.Pass(plan, state, now);
        return passed.Cursor == state.Cursor ? passed : passed with { Next = plan.TicksOf(passed).NextAfter(passed.Cursor), NextDelay = 0 };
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

        // A requested run during the pause has served its period.
        return RepeatedEffects.Mark(SchedulePlan.Of(state, parse), state);
    }

    /// <summary>Takes a part out of a skip. The ticks before and after it stay skipped.</summary>
    private static ScheduleState KeepRest(ScheduleState state, SkippedRange skip, SkippedRange part, TickSequence ticks)
    {
        SkippedRange? before = SkippedRange.Of(ticks, skip.First - 1, part.First - 1, skip.Reason);
        SkippedRange? after = SkippedRange.Of(ticks, part.Last, skip.Last, skip.Reason);
        state = new[] { before, after }.OfType<SkippedRange>().Aggregate(Skips.Withdraw(state, skip), Skips.Add);
        return state with { SkippedRanges = state.SkippedRanges?.OrderByDescending(range => range.First).ToArray() };
    }
}

/// <summary>The result of a request for many ticks.</summary>
/// <param name="State">The record with the request.</param>
/// <param name="Requested">How many ticks now wait because of it.</param>
/// <param name="InDoubt">How many were left out because they need consent.</param>
/// <param name="HasUnknown">Whether some were left out because their schedule is unknown here.</param>
internal sealed record RequestedTicks(ScheduleState State, long Requested, long InDoubt, bool HasUnknown);
