namespace Tenure.Protocols.Schedules;

/// <summary>
/// The rules for a job that owes one effect for each period (ADR 94). A tick that gets no run is listed as failed, so that an operator
/// runs or dismisses it, and a period that has had its tick gets no second one.
/// </summary>
internal static class OwedTicks
{
    /// <summary>Half of the <see cref="CommitHistory"/>, which must still show the gap when an operator runs the earlier ticks.</summary>
    public const int MaxCatchUp = 500;

    /// <summary>Lists the ticks that a skip up to the instant is about to pass. Those of a pause were not owed.</summary>
    public static ScheduleState ListUpTo(SchedulePlan plan, ScheduleState state, long upTo) => plan.OwesTicks
        ? FailedTicks.Add(state, RunnableTicks(plan, state).NewestFirst(RanUpTo(state), upTo).Take(FailedTicks.MaxCount))
        : state;

    /// <summary>Returns the state after the ticks that must not catch up, or null if the oldest may start.</summary>
    public static ScheduleState? TryLimitCatchUp(SchedulePlan plan, ScheduleState state, long due, long missedUpTo)
    {
        if (plan is not { OwesTicks: true, Missed: MissedPolicy.All }) return null;
        if (due <= RanUpTo(state)) return state with { Cursor = RanUpTo(state) };
        TickSequence ticks = RunnableTicks(plan, state);
        if (!plan.LimitsCatchUp || !ticks.Between(state.Cursor, missedUpTo).Skip(MaxCatchUp).Any()) return null;
        long upTo = ticks.NewestFirst(state.Cursor, missedUpTo).ElementAt(MaxCatchUp);
        return Skips.UpTo(plan, ListUpTo(plan, state, upTo), upTo, SkipReason.Missed);
    }

    /// <summary>Lists what a change of the schedule leaves undone.</summary>
    /// <param name="plan">The new schedule.</param>
    /// <param name="changed">The record after the change.</param>
    /// <param name="undone">The former schedule's ticks that the change has skipped, and whose periods get no other.</param>
    public static ScheduleState AfterChange(SchedulePlan plan, ScheduleState changed, IEnumerable<long> undone)
    {
        if (plan.IsAtomic && changed.DroppedTick is { } dropped) changed = FailedTicks.Add(changed, dropped);
        IEnumerable<long> owed = undone.Where(tick => !Pauses.Of(changed).Any(pause => pause.Contains(tick)));
        return plan.OwesTicks ? FailedTicks.Add(changed, owed) : changed;
    }

    /// <summary>Returns the state in which the run's tick is skipped as its period's second, or null if it may start.</summary>
    public static ScheduleState? TrySkipRepetition(SchedulePlan plan, ScheduleState state, RunState run)
    {
        if (!plan.IsAtomic || run is not { Attempt: 1, IsManual: false } || state.Change?.Repeats?.Later != run.Tick) return null;
        return Skips.Add(state with { Cursor = run.Tick }, new SkippedRange(SkipReason.ScheduleChanged, run.Tick, run.Tick, Count: 1));
    }

    /// <summary>
    /// After a restore, ticks beyond the cursor are known to have run. They are listed as lost, and their emails repeat only if an
    /// operator asks for that.
    /// </summary>
    private static long RanUpTo(ScheduleState state) =>
        (state.Commits ?? []).Select(mark => mark.Tick).Concat(state.Lost?.Ticks ?? []).Append(state.Cursor).Max();

    private static TickSequence RunnableTicks(SchedulePlan plan, ScheduleState state) => plan.TicksOf(state).Without(Pauses.Of(state));
}
