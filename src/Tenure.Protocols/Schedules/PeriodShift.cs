namespace Tenure.Protocols.Schedules;

/// <summary>
/// Finds the period that a change of the schedule leaves without a tick, or gives two, although each schedule alone gives it one.
/// A period is an hour, or a day, week, month or year in the tick's own time zone. For any other interval, the gap decides.
/// </summary>
internal sealed class PeriodShift
{
    private const long Hour = TimeSpan.MillisecondsPerHour;
    private const long Day = TimeSpan.MillisecondsPerDay;

    /// <summary>1970 began on a Thursday, and weeks begin on Mondays.</summary>
    private const int DaysBeforeFirstWeek = 3;

    private static readonly int FirstDay = new DateOnly(1970, 1, 1).DayNumber;

    private readonly SchedulePlan _plan;
    private readonly ScheduleState _state;
    private readonly long _now;

    // The ticks of both schedules on either side of the change.
    private readonly long? _formerLast;
    private readonly long? _formerNext;
    private readonly long? _ownLast;
    private readonly long? _ownNext;

    /// <summary>The last tick that has started, or that still waits.</summary>
    private readonly long? _served;

    /// <param name="plan">The new schedule.</param>
    /// <param name="state">The record with the former one.</param>
    /// <param name="since">The new schedule's ticks after this instant run.</param>
    /// <param name="now">The former schedule's ticks up to this instant have an outcome.</param>
    /// <param name="lastKept">The last waiting tick that remains.</param>
    public PeriodShift(SchedulePlan plan, ScheduleState state, long since, long now, long? lastKept)
    {
        _plan = plan;
        _state = state;
        _now = now;
        TickSequence former = plan.TicksOf(state with { Backlog = null });
        _formerLast = former.Previous(now);
        _formerNext = former.NextAfter(Math.Max(now, state.Cursor));
        _ownLast = new TickSequence(plan.NextAfter).Previous(since);
        _ownNext = plan.NextAfter(Math.Max(since, state.Cursor));
        _served = state.Runs.Where(run => !run.IsManual || run.IsRerun).Select(run => (long?)run.Tick).Append(lastKept).Max();
    }

    private enum Unit
    {
        Hour,
        Day,
        Week,
        Month,
        Year,
    }

    private long? OwnPeriod => _ownNext is { } next ? _plan.NextAfter(next) - next : null;

    /// <summary>The interval of both schedules, if it is the same, and no unit of the calendar.</summary>
    private long? Interval =>
        OwnPeriod is > TimeSpan.MillisecondsPerMinute and long period && period == _formerNext - _formerLast && !IsUnit(period)
            ? period
            : null;

    /// <summary>Two monthly ticks in one week can belong to different months.</summary>
    private IEnumerable<Unit> Units => Enum.GetValues<Unit>().Where(unit => unit != Unit.Week || OwnPeriod < 28 * Day);

    /// <summary>A tick that an earlier change has put off, and that no tick or skip has followed.</summary>
    private long? Outstanding => _state.Change?.Postponed is { } tick && !_state.IsPaused && !HasSkipSince(tick) ? tick : null;

    /// <summary>Changes that keep moving the next tick away drop a period too, although none of them does so alone.</summary>
    private bool IsOutstandingDropped => _ownNext > _formerNext && _now - Outstanding >= OwnPeriod;

    /// <summary>Past ticks that stand for the periods which get none. An operator can run them.</summary>
    public IEnumerable<long> DroppedTicks()
    {
        if (_ownLast is { } tick && !HasSkipSince(tick) && LeavesGap(tick)) yield return tick;
        else if (IsOutstandingDropped) yield return Outstanding!.Value;
    }

    /// <inheritdoc cref="LastChange.Postponed"/>
    public long? Postponed()
    {
        if (_ownNext is null) return null;
        return (IsOutstandingDropped ? null : Outstanding) ?? (_ownNext > _formerNext ? _formerNext : null);
    }

    public RepeatedPeriod? Repetition()
    {
        if (_served is not { } earlier || _ownNext is not { } later || _formerNext is not { } replaced || later == replaced) return null;
        bool repeats = 2 * (later - earlier) < Interval
            || Units.Any(unit => Own(unit, _ownLast) < Own(unit, later) && Own(unit, later) == Former(unit, earlier)
                && Former(unit, earlier) < Former(unit, replaced));
        return repeats ? new RepeatedPeriod(earlier, later) : null;
    }

    /// <summary>Daylight saving time changes the length of a day by an hour.</summary>
    private static bool IsUnit(long period) =>
        period == Hour || (Math.Abs(period - Day) <= Hour) || (Math.Abs(period - (7 * Day)) <= Hour)
        || ((period + Hour) / Day) is (>= 28 and <= 31) or 365 or 366;

    private bool HasSkipSince(long tick) => _state.SkippedRanges?.Any(range => range.Last >= tick) == true;

    private bool LeavesGap(long passed)
    {
        if (_state.IsPaused || _ownNext is not { } next || _formerNext is not { } replaced || next == replaced) return false;
        long? last = new[] { _formerLast, _served }.Max();
        return (last < passed && 2 * (next - last) > 3 * Interval)
            || Units.Any(unit => Former(unit, last) < Former(unit, replaced) && Former(unit, replaced) == Own(unit, passed)
                && Own(unit, passed) < Own(unit, next));
    }

    private long Former(Unit unit, long? tick) => PeriodOf(unit, _state.TimeZone, tick);

    private long Own(Unit unit, long? tick) => PeriodOf(unit, _plan.TimeZone, tick);

    /// <summary>Later periods have higher numbers. A tick that has never come is before all of them.</summary>
    private long PeriodOf(Unit unit, string timeZone, long? tick)
    {
        if (tick is not { } instant) return long.MinValue;
        long day = _plan.ToLocal(timeZone, instant) / Day;
        DateOnly date = DateOnly.FromDayNumber(FirstDay + (int)day);
        return unit switch
        {
            Unit.Hour => instant / Hour,
            Unit.Day => day,
            Unit.Week => (day + DaysBeforeFirstWeek) / 7,
            Unit.Month => (date.Year * 12) + date.Month,
            _ => date.Year,
        };
    }
}
