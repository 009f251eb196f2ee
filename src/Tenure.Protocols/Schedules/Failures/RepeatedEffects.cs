namespace Tenure.Protocols.Schedules;

/// <summary>
/// Finds the failed ticks of an atomic job whose period another run has served. The database knows only ticks, so it would give such a
/// period a second effect.
/// </summary>
internal static class RepeatedEffects
{
    /// <summary>Puts those ticks in doubt that the last runs show to be served.</summary>
    public static ScheduleState Mark(SchedulePlan plan, ScheduleState state)
    {
        if (!plan.IsAtomic || state.FailedRanges is null) return state;
        TickSequence ticks = plan.TicksOf(state with { Backlog = null });
        TickSequence? former = state.Change is { } change ? plan.TicksOf(change.FormerExpression, change.FormerTimeZone) : null;
        foreach (RunState run in PossibleEffects(state))
        {
            // The database itself refuses a second commit of the run's own tick.
            if (plan.IgnoresTick)
            {
                MarkSpan(0, run.Tick - 1, includesPlanned: true);
                MarkSpan(run.Tick + 1, run.Started, includesPlanned: true);
            }
            else if (run.IsManual || IsPlanned(run.Tick))
            {
                // Planned ticks have a period each, and a requested one shares that of the planned tick before it.
                if (!IsPlanned(run.Tick)) MarkSpan(StartOf(run.Tick), run.Tick - 1, includesPlanned: true);
                MarkSpan(run.Tick + 1, Math.Min(run.Ended ?? run.Started, (EndOf(run.Tick) ?? long.MaxValue) - 1), includesPlanned: false);
            }
        }

        if (state.Change?.Repeats?.Later is { } second) state = Doubt(plan, state, second);
        return former is null ? state : MarkSecondTicks(plan, state, [ticks, former]);

        void MarkSpan(long from, long to, bool includesPlanned) => state = FailedTicks.Change(
            state, new(from, to), plan.TicksOf,
            range => includesPlanned || (range.End is null && !IsPlanned(range.First)) ? range with { IsInDoubt = true } : range);

        bool IsPlanned(long tick) => ticks.Has(tick) || former?.Has(tick) == true;

        // The record does not show when the schedule has changed, so a period near the change reaches to a tick of either schedule.
        long StartOf(long requested)
        {
            long? start = ticks.Previous(requested);
            bool hasCome = state.Runs.Any(run => run.Tick == start) || FailedTicks.Find(state, start ?? -1) is not null;
            return new[] { start, hasCome ? null : former?.Previous(start ?? requested), state.Change?.Expected?.Last }.Min() ?? 0;
        }

        long? EndOf(long tick) => tick == state.Change?.Expected?.Last ? null
            : former?.Has(tick) == true ? ticks.NextAfter((former.NextAfter(tick) ?? tick) - 1)
            : ticks.NextAfter(tick);
    }

    /// <summary>
    /// A record knows two schedules, so a further one ends what it knows of the oldest one's periods. That schedule's last listed tick
    /// and the requested ones may share theirs with another tick.
    /// </summary>
    public static ScheduleState MarkBeforeChange(SchedulePlan plan, ScheduleState state)
    {
        if (!plan.IsAtomic || state is not { Change: { } change, FailedRanges: { } ranges }) return state;
        TickSequence outgoing = plan.TicksOf(state with { Backlog = null });
        TickSequence? oldest = plan.TicksOf(change.FormerExpression, change.FormerTimeZone);
        long lastRun = state.Runs.Where(run => oldest?.Has(run.Tick) == true).Max(run => (long?)run.Tick) ?? 0;
        ILookup<bool, long> byOldest = ranges.Select(range => range.Last)
            .Where(tick => !outgoing.Has(tick) && plan.NextAfter(tick - 1) != tick)
            .ToLookup(tick => oldest?.Has(tick) == true);
        return byOldest[false].Concat(byOldest[true].TakeLast(1).Where(tick => tick >= lastRun))
            .Aggregate(state, (next, tick) => Doubt(plan, next, tick));
    }

    /// <summary>Whether a run of this tick, which need not be listed, could repeat an effect that the database does not refuse.</summary>
    public static bool IsPossible(ScheduleState state, long tick, ScheduleParser parse)
    {
        if (FailedTicks.Find(state, tick) is { } listed) return listed.IsInDoubt;
        if (state.Lost is { } lost && lost.Ticks.Contains(tick))
        {
            long end = state.IgnoresTick ? long.MaxValue : parse(state.Expression, state.TimeZone)?.NextAfter(tick) ?? long.MaxValue;
            bool isServed = Successes(state).Any(run => run.Tick > tick && run.Tick < end && !lost.Ticks.Contains(run.Tick));
            return isServed || (state.IgnoresTick && lost.Ticks.Count > 1);
        }

        if (Successes(state).Any(run => run.Tick == tick)) return false;

        // A change of the schedule lists what an atomic job owes. The periods of the other ticks that it skips may have one.
        bool isReplaced = state.Commits is not null && tick != state.DroppedTick
            && state.SkippedRanges?.FirstOrDefault(skip => skip.First <= tick && tick <= skip.Last)?.Reason == SkipReason.ScheduleChanged;
        if (isReplaced) return true;
        if (state.IgnoresTick) return state.SucceededAt > tick || Successes(state).Any(run => run.Started >= tick);

        // A requested run may have served the period of a skipped or dismissed tick.
        return RunRequests.PresentTick(state) != tick
            && FailedTicks.Find(Mark(SchedulePlan.Of(state, parse), FailedTicks.Add(state, [tick], parse)), tick) is { IsInDoubt: true };
    }

    /// <summary>Whether a request for a run would become a tick of its own, in a period whose tick has run, runs or is listed.</summary>
    public static bool IsPeriodServed(ScheduleState state, long now, ScheduleParser parse)
    {
        if (state is not { IsAtomic: true, RetryAt: null, IsRequested: false }) return false;
        if (SchedulePlan.Of(state, parse).TicksOf(state).Previous(now) is not { } tick || tick > state.Cursor) return false;
        return state.SucceededAt >= tick || FailedTicks.Open(state).Any(open => open >= tick)
            || FailedTicks.Find(state, tick) is not null || Successes(state).Any(run => run.Tick >= tick);
    }

    /// <summary>
    /// A job without its tick knows only the clock. So a late run, such as that of an evening's tick on the next morning, has served the
    /// day in which it started. Returns the state in which that day's own tick is in doubt, or null if the tick may start.
    /// </summary>
    public static ScheduleState? TryHoldBack(SchedulePlan plan, ScheduleState state, RunState next)
    {
        if (plan is not { IgnoresTick: true, OwesTicks: true } || next is not { Attempt: 1, IsManual: false }) return null;
        if (Successes(state).FirstOrDefault(run => run.IsRerun || !run.IsManual) is not { } last) return null;
        PeriodUnit? unit = Periods.UnitOf(next.Tick, new(plan.NextAfter), Local);
        if (!Periods.AreSame(unit, last.Started, next.Tick, Local) || Periods.AreSame(unit, last.Tick, next.Tick, Local)) return null;
        return Doubt(plan, FailedTicks.Add(state with { Cursor = next.Tick }, [next.Tick], plan.TicksOf), next.Tick);

        long Local(long instant) => plan.ToLocal(state.TimeZone, instant);
    }

    /// <summary>Precedes the request of one rerun. Only a listed tick can be put in doubt while it waits, or keep the consent.</summary>
    public static ScheduleState Prepare(ScheduleState state, long tick, bool allowsRepeats, ScheduleParser parse)
    {
        if (state.IgnoresTick && Successes(state).All(run => run.Tick != tick)) state = FailedTicks.Add(state, [tick], parse);
        return allowsRepeats ? FailedTicks.Change(state, new(tick, tick), parse, range => range with { AllowsRepeats = true }) : state;
    }

    /// <summary>
    /// A change can give an hour, day, week, month or year a tick of each schedule. The second is skipped when it comes, but a pause or an
    /// outage can bring either into the list.
    /// </summary>
    private static ScheduleState MarkSecondTicks(SchedulePlan plan, ScheduleState state, TickSequence[] schedules)
    {
        long? coming = schedules[0].NextAfter(state.Cursor) is var first && first != state.Change!.Repeats?.Later ? first : null;
        long[] served = [.. PossibleEffects(state).Where(run => run.IsRerun || !run.IsManual).Select(run => run.Tick), coming ?? 0];
        long[] ends = [.. state.FailedRanges!.SelectMany(range => new[] { range.First, range.Last }).Distinct()];
        foreach ((TickSequence own, TickSequence other) in new[] { (schedules[0], schedules[1]), (schedules[1], schedules[0]) })
        {
            (long Tick, PeriodUnit? Unit)[] rivals =
                [.. served.Where(tick => other.Has(tick) && !own.Has(tick)).Select(tick => (tick, Periods.UnitOf(tick, other, Local)))];
            foreach (long tick in ends.Where(end => rivals.Any(rival => Shares(rival.Unit, rival.Tick, end))))
                state = Doubt(plan, state, tick);

            bool Shares(PeriodUnit? unit, long rival, long tick) => Periods.AreSame(unit, rival, tick, Local)
                && own.Has(tick) && Periods.AreSame(Periods.UnitOf(tick, own, Local), rival, tick, Local);
        }

        return state;

        long Local(long instant) => plan.ToLocal(state.TimeZone, instant);
    }

    private static ScheduleState Doubt(SchedulePlan plan, ScheduleState state, long tick) =>
        FailedTicks.Change(state, new(tick, tick), plan.TicksOf, range => range with { IsInDoubt = true });

    /// <summary>An interrupted run may have committed. Another attempt would show that, so only a tick's last one counts.</summary>
    private static IEnumerable<RunState> PossibleEffects(ScheduleState state) => state.Runs.DistinctBy(run => run.Tick)
        .Where(run => run.Status == RunStatus.Interrupted && !FailedTicks.Open(state).Contains(run.Tick))
        .Concat(Successes(state));

    private static IEnumerable<RunState> Successes(ScheduleState state) => state.Runs.Where(run => run.Status == RunStatus.Succeeded);
}
