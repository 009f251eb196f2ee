namespace Tenure.Protocols.Schedules;

/// <summary>
/// Finds the period that a change of the schedule leaves without a tick, or gives two, although each schedule alone gives it one.
/// A period is an hour, or a day, week, month or year in the tick's own time zone. For any other interval, the gap decides.
/// </summary>
internal sealed class PeriodShift
{
    /// <summary>Intervals count as equal if they differ by this part of their length, as quarters do.</summary>
    private const int Tolerance = 20;

    private readonly SchedulePlan _plan;

    // The new schedule's ticks on either side of the change, and the interval after them.
    private readonly long? _passed;
    private readonly long? _next;
    private readonly long? _period;

    /// <param name="plan">The new schedule.</param>
    /// <param name="state">The record with the former one.</param>
    /// <param name="since">The new schedule's ticks after this instant run.</param>
    /// <param name="now">The former schedule's ticks up to this instant have an outcome.</param>
    /// <param name="lastKept">The last waiting tick that remains.</param>
    public PeriodShift(SchedulePlan plan, ScheduleState state, long since, long now, long? lastKept)
    {
        _plan = plan;
        _next = plan.NextAfter(Math.Max(since, state.Cursor));
        _period = _next is { } first ? plan.NextAfter(first) - first : null;

        // An interval with a start has no tick before it.
        long? beforeStart = _next - _period;
        _passed = new TickSequence(plan.NextAfter).Previous(since) ?? (beforeStart > 0 && beforeStart <= since ? beforeStart : null);

        long? served = LastServed(state, lastKept);
        ExpectedTicks? former = OfFormer(state, now, served);
        ExpectedTicks? earlier = state.Change?.Expected is { } kept && IsUnserved(state, kept, served) ? kept : null;
        bool hasExpired = now - earlier?.Next >= _period;
        Expected = hasExpired ? former : earlier ?? former;

        // Changes that keep moving the next tick away drop a period too, although none of them does so alone.
        if (hasExpired && _next > former?.Next && !state.IsPaused) Dropped = earlier!.Next;
        if (Expected is not { } expected || _next is not { } next) return;

        if (_passed is { } passed && LeavesGap(expected, passed, next) && !HasSkipAfter(state, passed - 1))
        {
            Dropped = passed;
            Expected = new ExpectedTicks(passed, next, plan.TimeZone, IsLastDropped: true);
        }
        else if (expected is { IsLastDropped: true, Last: { } dropped } && Repeats(expected, dropped, next))
        {
            Withdrawn = dropped;
            Expected = new ExpectedTicks(_passed, next, plan.TimeZone, IsLastDropped: false);
        }
        else if (served is { } last && Repeats(expected, last, next))
        {
            Repetition = new RepeatedPeriod(last, next);
        }
    }

    /// <summary>A past tick that stands for a period which gets none. An operator can run it.</summary>
    public long? Dropped { get; }

    /// <summary>Such a tick of an earlier change, whose period has a tick again.</summary>
    public long? Withdrawn { get; }

    public RepeatedPeriod? Repetition { get; }

    /// <summary>What the next change is compared with.</summary>
    public ExpectedTicks? Expected { get; }

    /// <summary>Two monthly ticks in one week can belong to different months.</summary>
    private IEnumerable<PeriodUnit> Units =>
        Enum.GetValues<PeriodUnit>().Where(unit => unit != PeriodUnit.Week || _period < 28 * Periods.Day);

    /// <summary>The last tick that has started, or that still waits.</summary>
    private static long? LastServed(ScheduleState state, long? lastKept) => state.Runs
        .Where(run => !run.IsManual || run.IsRerun).Select(run => (long?)run.Tick)
        .Concat((state.Reruns ?? []).Select(rerun => (long?)rerun.Tick))
        .Append(lastKept)
        .Max();

    private static bool IsUnserved(ScheduleState state, ExpectedTicks expected, long? served)
    {
        long last = expected.Last ?? 0;
        return !(served > last) && !(expected.IsLastDropped && served == last) && !HasSkipAfter(state, last);
    }

    private static bool HasSkipAfter(ScheduleState state, long instant) => state.SkippedRanges?.Any(range => range.Last > instant) == true;

    private ExpectedTicks? OfFormer(ScheduleState state, long now, long? served)
    {
        TickSequence former = _plan.TicksOf(state with { Backlog = null });
        return former.NextAfter(Math.Max(now, state.Cursor)) is { } next
            ? new ExpectedTicks(new[] { former.Previous(now), served }.Max(), next, state.TimeZone, IsLastDropped: false)
            : null;
    }

    private bool LeavesGap(ExpectedTicks expected, long passed, long next)
    {
        if (next == expected.Next) return false;
        return (expected.Last < passed && 2 * (next - expected.Last) > 3 * IntervalOf(expected)) || Units.Any(HasNoTick);

        bool HasNoTick(PeriodUnit unit)
        {
            long replaced = NumberOf(unit, expected.TimeZone, expected.Next);
            long own = NumberOf(unit, _plan.TimeZone, passed);

            // A zone that is far ahead can leave out more than one day.
            bool isPassed = replaced == own || (replaced < own && unit == PeriodUnit.Day && expected.TimeZone != _plan.TimeZone);
            return NumberOf(unit, expected.TimeZone, expected.Last) < replaced && isPassed && own < NumberOf(unit, _plan.TimeZone, next);
        }
    }

    private bool Repeats(ExpectedTicks expected, long earlier, long next)
    {
        if (next == expected.Next) return false;
        return 2 * (next - earlier) < IntervalOf(expected) || Units.Any(HasTwoTicks);

        bool HasTwoTicks(PeriodUnit unit)
        {
            long period = NumberOf(unit, _plan.TimeZone, next);
            return period == NumberOf(unit, expected.TimeZone, earlier)
                && NumberOf(unit, _plan.TimeZone, _passed) < period && period < NumberOf(unit, expected.TimeZone, expected.Next);
        }
    }

    /// <summary>The interval of both schedules, if it is the same, and no unit of the calendar.</summary>
    private long? IntervalOf(ExpectedTicks expected)
    {
        if (_period is not (> TimeSpan.MillisecondsPerMinute and long period) || expected.Last is not { } last) return null;
        bool isSame = Math.Abs(expected.Next - last - period) <= period / Tolerance;
        return isSame && !Periods.IsUnit(period) ? period : null;
    }

    /// <summary>A tick that has never come is before all periods.</summary>
    private long NumberOf(PeriodUnit unit, string timeZone, long? tick) =>
        tick is { } instant ? Periods.NumberOf(unit, instant, _plan.ToLocal(timeZone, instant)) : long.MinValue;
}
