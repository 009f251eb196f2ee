namespace Tenure.Protocols.Schedules;

/// <summary>
/// Keeps the ticks that may be owed, until they succeed in a rerun or an operator dismisses them (ADR 104). Otherwise the next success
/// would hide a failed night.
/// </summary>
internal static class FailedTicks
{
    public static long CountIn(ScheduleState? state) => state?.FailedRanges?.Sum(range => range.Count) ?? 0;

    /// <summary>Returns the entry that covers the instant, or null.</summary>
    public static FailedRange? Find(ScheduleState state, long tick) => state.FailedRanges?.FirstOrDefault(range => range.Contains(tick));

    /// <summary>The run is the last attempt of its tick. An operator who has cancelled it needs no reminder.</summary>
    public static ScheduleState Settle(SchedulePlan plan, ScheduleState state, RunState ended)
    {
        TickSpan own = new(ended.Tick, ended.Tick);
        if (ended.Status == RunStatus.Succeeded) return RepeatedEffects.Mark(plan, Change(state, own, plan.TicksOf, _ => null));
        state = Change(state, own, plan.TicksOf, range => range with { IsRequested = false, AllowsRepeats = false });
        return ended.IsCancelled ? state : Add(state, [ended.Tick], plan.TicksOf);
    }

    /// <summary>A tick that is listed already keeps its entry.</summary>
    public static ScheduleState Add(ScheduleState state, IEnumerable<long> ticks, ScheduleParser parse)
    {
        List<FailedRange> added = [];
        foreach (long tick in ticks.Distinct())
        {
            // A requested tick can lie between the planned ones of a range.
            if (Find(state, tick)?.TicksBy(parse)?.Has(tick) == false) state = state with { FailedRanges = Split(state, tick, parse) };
            if (Find(state, tick) is null) added.Add(new(tick));
        }

        return With(state, added, parse);
    }

    /// <summary>Lists all ticks of a schedule after the first instant and up to the second. It never enumerates all of them.</summary>
    public static ScheduleState AddSpan(ScheduleState state, long after, long upTo, ScheduleText schedule, ScheduleParser parse)
    {
        if (parse(schedule.Expression, schedule.TimeZone) is not { } ticks) return state;
        List<FailedRange> added = [];
        foreach (FailedRange listed in (state.FailedRanges ?? []).Where(range => range.First <= upTo))
        {
            if (listed.First > after) AddUpTo(listed.First - 1);
            after = Math.Max(after, listed.Last);
        }

        AddUpTo(upTo);
        return With(state, added, parse);

        void AddUpTo(long end)
        {
            long[] newest = [.. ticks.NewestFirst(after, end).Take(RangeFolding.MaxSingles + 1)];
            added.AddRange(newest.Take(RangeFolding.MaxSingles).Select(tick => new FailedRange(tick)));
            if (newest.Length > RangeFolding.MaxSingles && ticks.NextAfter(after) is { } first)
                added.Add(new FailedRange(first).With(first, newest[^1], ticks.Count(after, newest[^1]), schedule));
        }
    }

    /// <summary>Replaces or removes the entries within a span. One that lies across its end stays as it is if it cannot be split.</summary>
    public static ScheduleState Change(ScheduleState state, TickSpan span, ScheduleParser parse, Func<FailedRange, FailedRange?> change)
    {
        if (state.FailedRanges?.Any(span.Overlaps) != true) return state;
        List<FailedRange> parts = Split(state with { FailedRanges = Split(state, span.From - 1, parse) }, span.To, parse);
        List<FailedRange> changed = [.. parts.Select(range => span.Contains(range) ? change(range) : range).OfType<FailedRange>()];
        return changed.SequenceEqual(parts) ? state : Store(state, changed, parse);
    }

    /// <summary>The ticks that have started or wait, and have no final result.</summary>
    public static IEnumerable<long> Open(ScheduleState state) =>
        (state.Reruns ?? []).Select(rerun => rerun.Tick).Concat(RunRequests.PresentTick(state) is { } open ? [open] : []).Distinct();

    /// <summary>The ticks that stay undone if the job is removed now. A run in progress goes on, so it does not count.</summary>
    public static (long Count, long Oldest)? UndoneAtRemoval(ScheduleState state, long now)
    {
        HashSet<long> waiting = [.. Open(state)];
        if (state.Last is { Status: RunStatus.Running } running) waiting.Remove(running.Tick);
        if (state.Next is { } next && next < now && !Pauses.Of(state).Any(pause => pause.Contains(next))) waiting.Add(next);
        waiting.RemoveWhere(tick => Find(state, tick) is not null);
        long count = CountIn(state) + waiting.Count;
        return count == 0 ? null : (count, waiting.Concat((state.FailedRanges ?? []).Select(range => range.First)).Min());
    }

    /// <summary>Adds what the last runs show and earlier versions do not store. A record of version 0.1.535 lists no tick.</summary>
    public static ScheduleState Recover(SchedulePlan plan, ScheduleState state)
    {
        long? retried = state.RetryAt is null ? null : state.Last!.Tick;
        IEnumerable<long> failed = state.Runs
            .TakeWhile(run => !run.IsDismissed)
            .Where(run => !run.IsRerun || run.Status == RunStatus.Succeeded)
            .DistinctBy(run => run.Tick)
            .Where(run => run.Status is RunStatus.Failed or RunStatus.Interrupted)
            .Where(run => !run.IsCancelled && run.Tick != retried)
            .Select(run => run.Tick);
        return RepeatedEffects.Mark(plan, Add(state, failed, plan.TicksOf));
    }

    /// <summary>Empties the list. The runs that have ended so far also stop making the job fail.</summary>
    public static ScheduleState Dismiss(ScheduleState state) => Dismiss(state, TickSpan.All, parse: (_, _) => null);

    /// <summary>Takes the failed and the lost ticks of a span off their lists.</summary>
    /// <param name="state">The job's record.</param>
    /// <param name="span">Other ticks stay listed.</param>
    /// <param name="parse">Splits a range at the ends of the span.</param>
    /// <param name="listedUpTo">Later failed ticks stay too.</param>
    /// <param name="unseenRuns">So many of the newest runs still count.</param>
    public static ScheduleState Dismiss(
        ScheduleState state, TickSpan span, ScheduleParser parse, long listedUpTo = long.MaxValue, int unseenRuns = 0)
    {
        state = Change(state, span with { To = Math.Min(span.To, listedUpTo) }, parse, _ => null);
        state = LostEffects.Dismiss(state, [.. (state.Lost?.Ticks ?? []).Where(span.Contains)]);

        // The mark covers all older runs, so the rerun of an old tick gets it only if later ticks are dismissed too.
        RunState? newest = state.Runs.Skip(unseenRuns).FirstOrDefault(
            run => run.Status != RunStatus.Running && span.Contains(run.Tick) && (!state.IsBackfill(run) || span.To >= state.Cursor));
        return state with { Runs = [.. state.Runs.Select(run => run == newest ? run with { IsDismissed = true } : run)] };
    }

    private static List<FailedRange> Split(ScheduleState state, long upTo, ScheduleParser parse) =>
        [.. (state.FailedRanges ?? []).SelectMany(range => range.Split(upTo, parse))];

    private static ScheduleState With(ScheduleState state, List<FailedRange> added, ScheduleParser parse) =>
        added is [] ? state : Store(state, [.. added.Concat(state.FailedRanges ?? []).OrderBy(range => range.First)], parse);

    private static ScheduleState Store(ScheduleState state, List<FailedRange> ranges, ScheduleParser parse) =>
        state with { FailedRanges = ranges is [] ? null : new RangeFolding(state, parse).Fold(ranges) };
}
