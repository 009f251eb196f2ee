namespace Tenure.Protocols.Schedules;

/// <summary>
/// The rules for a job that owes one effect for each period (ADR 104). A tick that gets no run is listed as failed, so that an operator
/// runs or dismisses it, and a period that has had its tick gets no second one.
/// </summary>
internal static class OwedTicks
{
    /// <summary>A longer gap may be on purpose: the job was switched off, or the database is a copy.</summary>
    public const long CatchUpTime = TimeSpan.MillisecondsPerHour;

    /// <summary>Lists the ticks that a skip up to the instant is about to pass. Those of a pause were not owed.</summary>
    public static ScheduleState ListUpTo(SchedulePlan plan, ScheduleState state, long upTo)
    {
        if (!plan.OwesTicks) return state;
        long after = RanUpTo(state);
        if (state.Backlog is { } backlog)
        {
            state = FailedTicks.Add(state, plan.RunnableTicksOf(state).Between(after, Math.Min(upTo, backlog.Until)), plan.TicksOf);
            after = Math.Max(after, backlog.Until);
        }

        foreach (PauseSpan pause in Pauses.Of(state).Append(new(upTo, upTo)))
        {
            state = FailedTicks.AddSpan(state, after, Math.Min(upTo, pause.From), state.Schedule, plan.TicksOf);
            after = Math.Max(after, pause.To ?? upTo);
        }

        return state;
    }

    /// <summary>
    /// A database that shows a commit from before the record's creation proves that an earlier record was lost. The ticks between them
    /// may be owed, but that record may have had a pause, so they are only listed. Returns the same state for any other position.
    /// </summary>
    public static ScheduleState ListBeforeCreation(SchedulePlan plan, ScheduleState state, long position) =>
        plan.OwesTicks && state is { Commits: null, CreatedAt: { } created } && position >= 0 && position < created
            ? FailedTicks.AddSpan(state, position, created, state.Schedule, plan.TicksOf) with { CreatedAt = position }
            : state;

    /// <summary>Returns the state after the ticks that must not catch up. It is the same if the oldest may start.</summary>
    /// <param name="plan">This candidate's configuration.</param>
    /// <param name="state">The job's record.</param>
    /// <param name="missedUpTo">The ticks up to this instant are missed.</param>
    /// <param name="oldUpTo">Those up to this one are too old to run, except the latest missed one.</param>
    public static ScheduleState LimitCatchUp(SchedulePlan plan, ScheduleState state, long missedUpTo, long oldUpTo)
    {
        if (!plan.OwesTicks) return state;
        TickSequence ticks = plan.RunnableTicksOf(state);
        if (ticks.NextAfter(state.Cursor) is not { } due) return state;
        if (plan.Missed != MissedPolicy.Latest && due <= RanUpTo(state)) return state with { Cursor = RanUpTo(state) };
        if (plan.Missed == MissedPolicy.All || due > Math.Min(missedUpTo, oldUpTo)) return state;
        long upTo = Math.Min(oldUpTo, ticks.Latest(state.Cursor, missedUpTo) - 1);
        return due > upTo ? state : Skips.UpTo(plan, ListUpTo(plan, state, upTo), upTo, SkipReason.Missed);
    }

    /// <summary>The newest listed or paused tick before this one, or a later instant; null if there is none.</summary>
    public static long? UndoneBefore(ScheduleState state, long tick) => (state.FailedRanges ?? [])
        .Select(range => (range.First, range.Last))
        .Concat((state.SkippedRanges ?? []).Where(skip => skip.Reason == SkipReason.Paused).Select(skip => (skip.First, skip.Last)))
        .Where(range => range.First < tick)
        .Max(range => (long?)Math.Min(range.Last, tick - 1));

    /// <summary>Returns the state in which the run's tick is skipped as its period's second, or null if it may start.</summary>
    public static ScheduleState? TrySkipRepetition(SchedulePlan plan, ScheduleState state, RunState run)
    {
        if (!plan.IsAtomic || run is not { Attempt: 1, IsManual: false } || state.Change?.Repeats?.Later != run.Tick) return null;
        return Skips.Add(state with { Cursor = run.Tick }, new SkippedRange(SkipReason.ScheduleChanged, run.Tick, run.Tick, Count: 1));
    }

    /// <summary>A rerun of a job without its tick serves the present, also for the ticks that wait. Returns null if none has.</summary>
    public static ScheduleState? TrySkipServed(SchedulePlan plan, ScheduleState state, long due) =>
        plan.IgnoresTick && state.Runs.FirstOrDefault(run => run is { IsRerun: true, Status: not RunStatus.Failed })?.Started is { } served
        && served >= due
            ? RepeatedEffects.Mark(plan, Skips.UpTo(plan, ListUpTo(plan, state, served), served, SkipReason.Missed))
            : null;

    /// <summary>
    /// After a restore, ticks beyond the cursor are known to have run. They are listed as lost, and their emails repeat only if an
    /// operator asks for that.
    /// </summary>
    private static long RanUpTo(ScheduleState state) =>
        (state.Commits ?? []).Select(mark => mark.Tick).Concat(state.Lost?.Ticks ?? []).Append(state.Cursor).Max();
}
