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
    private readonly ScheduleState _state;
    private readonly TickSequence _former;
    private readonly IReadOnlyList<long> _skipped;
    private readonly long? _served;

    // The new schedule's ticks on either side of the change, and the interval after them.
    private readonly long? _passed;
    private readonly long? _next;
    private readonly long? _period;

    /// <param name="plan">The new schedule.</param>
    /// <param name="state">The record before the change.</param>
    /// <param name="since">The new schedule's ticks after this instant run.</param>
    /// <param name="now">The former schedule's ticks up to this instant have an outcome.</param>
    /// <param name="lastKept">The last waiting tick that remains.</param>
    /// <param name="skipped">The ticks that were owed, and that this change skips.</param>
    public PeriodShift(SchedulePlan plan, ScheduleState state, long since, long now, long? lastKept, IReadOnlyList<long> skipped)
    {
        _plan = plan;
        _state = state;
        _former = plan.TicksOf(state with { Backlog = null });
        _skipped = skipped;
        _served = LastServed(lastKept);
        _next = plan.NextAfter(Math.Max(since, state.Cursor));
        _period = _next is { } first ? plan.NextAfter(first) - first : null;

        // An interval with a start has no tick before it.
        long? beforeStart = _next - _period;
        _passed = new TickSequence(plan.NextAfter).Previous(since) ?? (beforeStart > 0 && beforeStart <= since ? beforeStart : null);

        ExpectedTicks? former = OfFormer(now);
        ExpectedTicks? earlier = state.Change?.Expected is { } kept && IsUnserved(kept) ? kept : null;

        // A job that was switched off over its tick has not lost that.
        bool hasExpired = now - earlier?.Next >= (former is null ? 0 : _period);
        Expected = hasExpired ? former : earlier ?? former;
        if (hasExpired && IsPutOff(earlier!, former, now)) Dropped = earlier!.Next;
        if (Expected is { } expected && _next is { } next) Compare(expected, former, next);
    }

    /// <summary>A past tick that stands for a period which has neither a tick nor a skip. An operator can run it.</summary>
    public long? Dropped { get; private set; }

    /// <summary>Such a tick of an earlier change, whose period has a tick again.</summary>
    public long? Withdrawn { get; private set; }

    public RepeatedPeriod? Repetition { get; private set; }

    /// <summary>What the next change is compared with.</summary>
    public ExpectedTicks? Expected { get; private set; }

    /// <summary>Two monthly ticks in one week can belong to different months.</summary>
    private IEnumerable<PeriodUnit> Units =>
        Enum.GetValues<PeriodUnit>().Where(unit => unit != PeriodUnit.Week || _period < 28 * Periods.Day);

    /// <summary>Whether the new schedule's first tick, or the dropped one, is in the period of a former tick that gets no run.</summary>
    public bool Replaces(long tick) => OfFormer(tick) is { } expected
        && new[] { _next, Dropped }.Any(other => other is { } own && Repeats(expected, tick, own));

    /// <summary>Whether the new schedule's first tick, or the dropped one, shares a unit of the calendar with an earlier tick.</summary>
    public bool HasTickInPeriodOf(long tick) => new[] { _next, Dropped }.Any(other =>
        other is { } own && Periods.AreSame(Periods.UnitOf(own, new(_plan.NextAfter), Local), own, tick, Local));

    private long Local(long instant) => _plan.ToLocal(_plan.TimeZone, instant);

    private void Compare(ExpectedTicks expected, ExpectedTicks? former, long next)
    {
        if (TryDrop(expected, next) || TryWithdraw(expected, next)) return;
        if (_served is { } last && Repeats(expected, last, next))
        {
            Repetition = new RepeatedPeriod(last, next);
            return;
        }

        // The series may have begun with another frequency. One that is undone drops nothing.
        if (next != expected.Next && TryDrop(former, next)) return;

        // The period's tick may have been waiting.
        if (_skipped.Count > 0) TryDrop(OfFormer(_skipped.Max() - 1), next);
    }

    private bool TryDrop(ExpectedTicks? expected, long next)
    {
        if (expected is null || _passed is not { } passed || !LeavesGap(expected, passed, next) || HasSkipAfter(passed - 1)) return false;

        // Nothing is owed for the time before the job existed, unless the former schedule's tick has come since.
        if (passed <= _state.CreatedAt && !_skipped.Contains(expected.Next)) return false;
        Drop(_skipped.Contains(expected.Next) ? expected.Next : passed, next);
        return true;
    }

    private void Drop(long tick, long next)
    {
        bool wasOwed = _skipped.Contains(tick);
        if (!wasOwed) Dropped = tick;
        Expected = new ExpectedTicks(tick, next, _plan.TimeZone, IsLastDropped: true, wasOwed);
    }

    /// <summary>Returns whether the period that an earlier change has dropped gets a tick, which may already be skipped.</summary>
    private bool TryWithdraw(ExpectedTicks expected, long next)
    {
        if (expected is not { IsLastDropped: true, Last: { } dropped }) return false;
        if (Repeats(expected, dropped, next)) Expected = new ExpectedTicks(_passed, next, _plan.TimeZone, IsLastDropped: false);
        else if (_passed is { } passed && _skipped.Contains(passed) && Repeats(expected, dropped, passed)) Drop(passed, next);
        else return false;
        if (!expected.WasLastOwed) Withdrawn = dropped;
        return true;
    }

    /// <summary>Changes that keep moving the next tick away drop a period too, although none of them does so alone.</summary>
    private bool IsPutOff(ExpectedTicks earlier, ExpectedTicks? former, long now) =>
        _next > former?.Next && !_state.IsPaused && _skipped.Count == 0 && now - earlier.Next >= (earlier.Next - earlier.Last ?? 0);

    /// <summary>The last tick that has started, or that still waits.</summary>
    private long? LastServed(long? lastKept)
    {
        long? last = _state.Runs.Where(run => !run.IsManual || run.IsRerun).Select(run => (long?)run.Tick)
            .Concat((_state.Reruns ?? []).Select(rerun => (long?)rerun.Tick))
            .Append(lastKept)
            .Max();

        // Requested runs can push all planned ones out of the record.
        bool isForgotten = last is null && _state is { Runs.Count: ScheduleState.MaxRuns, Change: not { Expected: not null } };
        return isForgotten && _former.Previous(_state.Runs[^1].Tick) is { } tick && !HasSkipAfter(tick - 1) ? tick : last;
    }

    /// <summary>Whether no tick has come since. A change skips a tick of the former schedule only if that has come.</summary>
    private bool IsUnserved(ExpectedTicks expected)
    {
        long last = expected.Last ?? 0;
        return !(_served > last) && !(expected.IsLastDropped && _served == last) && !HasSkipAfter(last) && !_skipped.Any(_former.Has);
    }

    private bool HasSkipAfter(long instant) => _state.SkippedRanges?.Any(range => range.Last > instant) == true;

    private ExpectedTicks? OfFormer(long instant) => _former.NextAfter(Math.Max(instant, _state.Cursor)) is { } next
        ? new ExpectedTicks(new[] { _former.Previous(instant), _served }.Max(), next, _state.TimeZone, IsLastDropped: false)
        : null;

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
        long? before = next == _next ? _passed : new TickSequence(_plan.NextAfter).Previous(next - 1);
        return 2 * (next - earlier) < IntervalOf(expected) || Units.Any(HasTwoTicks);

        bool HasTwoTicks(PeriodUnit unit)
        {
            long period = NumberOf(unit, _plan.TimeZone, next);
            bool isOnlyTick = _plan.NextAfter(next) is not { } following || period < NumberOf(unit, _plan.TimeZone, following);
            return isOnlyTick && period == NumberOf(unit, expected.TimeZone, earlier)
                && NumberOf(unit, _plan.TimeZone, before) < period && period < NumberOf(unit, expected.TimeZone, expected.Next);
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
