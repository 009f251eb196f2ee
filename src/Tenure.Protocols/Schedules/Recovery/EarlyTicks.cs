namespace Tenure.Protocols.Schedules;

/// <summary>
/// The ticks that a clock which was ahead has run before their time. A repair moves the cursor back behind them, and they must not
/// run a second time unless an operator asks for that.
/// </summary>
internal static class EarlyTicks
{
    /// <summary>No more can be known: those of the commit history, its position, and those of the last runs.</summary>
    public const int MaxCount = CommitHistory.Capacity + 1 + ScheduleState.MaxRuns;

    /// <summary>Returns those that the record and the databases show, the oldest first.</summary>
    public static long[] Find(ScheduleState? state, IEnumerable<long> committed, long now)
    {
        // Once the cursor is back, an operator has decided about the runs ahead of it.
        IEnumerable<long> started = (state?.Runs ?? [])
            .Where(run => run is { IsManual: false, Status: not RunStatus.Failed } && run.Tick <= state!.Cursor)
            .Select(run => run.Tick);
        IEnumerable<long> all = started.Union(committed).Union(state?.EarlyTicks ?? []);
        return [.. all.Where(tick => tick > now && tick <= ScheduleFormat.MaxInstant).Order().Take(MaxCount)];
    }

    /// <summary>Whether so many have run that the oldest are no longer known. A reset would repeat those.</summary>
    public static bool AreTooMany(ScheduleState? state, IReadOnlyCollection<long> committed, long now) => committed.Any(tick => tick > now)
        ? committed.Count > CommitHistory.Capacity && committed.All(tick => tick > now)
        : state?.Runs.Count >= ScheduleState.MaxRuns && state.NeedsReset(now) && state.Runs.All(run => run.IsRerun || run.Tick > now);

    /// <summary>Moves the cursor back to the present. Failed ticks of the future leave the list, because they will come.</summary>
    public static ScheduleState Reset(ScheduleState state, long[] ticks, long now, ScheduleParser parse) => state.NeedsReset(now)
        ? FailedTicks.Change(Keep(state, ticks), new(now + 1, long.MaxValue), parse, _ => null).Reset(now)
        : state;

    /// <summary>Precedes the reset of the positions, which must not count as a loss.</summary>
    public static ScheduleState Keep(ScheduleState state, long[] ticks) =>
        state with { EarlyTicks = ticks.Length > 0 ? ticks : null, Commits = null };

    /// <summary>Returns the state in which the run's tick is skipped, or null if the run may start.</summary>
    public static ScheduleState? TrySkip(ScheduleState state, RunState run)
    {
        if (run is not { Attempt: 1, IsManual: false } || state.EarlyTicks?.Contains(run.Tick) != true) return null;
        return Skips.Add(state with { Cursor = run.Tick }, new SkippedRange(SkipReason.RanEarly, run.Tick, run.Tick, Count: 1));
    }

    /// <summary>Drops those that the cursor has passed in their time.</summary>
    public static ScheduleState Prune(ScheduleState state, long now)
    {
        long passed = Math.Min(state.Cursor, now);
        if (state.EarlyTicks is not [var first, ..] || first > passed) return state;
        return state with { EarlyTicks = state.EarlyTicks.Where(tick => tick > passed).ToArray() is [_, ..] left ? left : null };
    }
}
