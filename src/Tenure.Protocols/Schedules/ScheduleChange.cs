namespace Tenure.Protocols.Schedules;

/// <summary>
/// The rule for a leader whose schedule is not the stored one. Of the ticks that still wait, those that both schedules
/// have remain, and the others are skipped. The new schedule's own ticks count from now.
/// </summary>
internal static class ScheduleChange
{
    public static bool IsNeeded(SchedulePlan plan, ScheduleState state) =>
        state.Expression != plan.Expression || state.TimeZone != plan.TimeZone;

    public static ScheduleState Apply(SchedulePlan plan, ScheduleState state, long now)
    {
        state = Skips.EndPause(plan, state, now);
        if (state.IsPaused) state = Skips.UpTo(plan, state, now, SkipReason.Paused);

        TickSequence former = plan.TicksOf(state);
        TickSequence own = new(plan.NextAfter);
        long[] dropped = [.. former.Between(state.Cursor, now).Where(tick => !own.Has(tick))];
        if (dropped.Length > 0)
            state = Skips.Add(state, new(SkipReason.ScheduleChanged, dropped[0], dropped[^1], dropped.Length));

        long[] shared = [.. former.SharedWith(own, state.Cursor, now).Take(Backlog.MaxTicks + 1)];
        long from = shared.Length > 0 ? shared[0] - 1 : now;
        return state with
        {
            Expression = plan.Expression,
            TimeZone = plan.TimeZone,
            Cursor = Math.Max(state.Cursor, from),
            // If they are too many to store, the new schedule counts from the first of them, so that none is lost.
            Backlog = shared.Length is > 0 and <= Backlog.MaxTicks ? new Backlog(shared, now) : null,
        };
    }

    /// <summary>Drops a backlog in which no tick is left.</summary>
    public static ScheduleState Complete(ScheduleState state, long now) =>
        state.Backlog is { } backlog && backlog.NextAfter(state.Cursor) is null
            ? state with { Cursor = Math.Max(state.Cursor, Math.Min(backlog.Until, now)), Backlog = null }
            : state;
}

/// <summary>The ticks that were waiting when the schedule changed, and that both schedules have.</summary>
/// <param name="Ticks">The job's only ticks up to <paramref name="Until"/>.</param>
/// <param name="Until">When the schedule changed.</param>
internal sealed record Backlog(IReadOnlyList<long> Ticks, long Until)
{
    public const int MaxTicks = 500;

    public long? NextAfter(long after) => Ticks.Where(tick => tick > after).Min(tick => (long?)tick);
}
