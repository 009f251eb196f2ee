namespace Tenure.Protocols.Schedules;

/// <summary>A unit of the calendar in which users count ticks.</summary>
internal enum PeriodUnit
{
    Hour,
    Day,
    Week,
    Month,
    Year,
}

/// <summary>The calendar of a time zone.</summary>
internal static class Periods
{
    public const long Day = TimeSpan.MillisecondsPerDay;

    private const long Hour = TimeSpan.MillisecondsPerHour;

    /// <summary>1970 began on a Thursday, and weeks begin on Mondays.</summary>
    private const int DaysBeforeFirstWeek = 3;

    private static readonly int FirstDay = new DateOnly(1970, 1, 1).DayNumber;

    /// <summary>Whether an interval is one unit. Daylight saving time changes the length of a day by an hour.</summary>
    public static bool IsUnit(long interval) =>
        interval == Hour || Math.Abs(interval - Day) <= Hour || Math.Abs(interval - (7 * Day)) <= Hour
        || ((interval + Hour) / Day) is (>= 28 and <= 31) or 365 or 366;

    /// <summary>The largest unit in which the schedule has only this tick; null if its hour has others.</summary>
    public static PeriodUnit? UnitOf(long tick, TickSequence ticks, Func<long, long> toLocal)
    {
        long?[] neighbors = [ticks.Previous(tick - 1), ticks.NextAfter(tick)];
        return Enum.GetValues<PeriodUnit>()
            .Where(unit => !neighbors.Any(other => other is { } instant && AreSame(unit, tick, instant, toLocal)))
            .Max(unit => (PeriodUnit?)unit);
    }

    public static bool AreSame(PeriodUnit? unit, long one, long other, Func<long, long> toLocal) =>
        unit is { } known && NumberOf(known, one, toLocal(one)) == NumberOf(known, other, toLocal(other));

    /// <summary>Later periods have higher numbers.</summary>
    /// <param name="unit">The kind of period.</param>
    /// <param name="instant">An instant in it.</param>
    /// <param name="local">Its local time, counted like Unix time.</param>
    public static long NumberOf(PeriodUnit unit, long instant, long local)
    {
        long day = local / Day;
        DateOnly date = DateOnly.FromDayNumber(FirstDay + (int)day);
        return unit switch
        {
            // Hours are not renumbered with their zone, but some zones begin them at another minute.
            PeriodUnit.Hour => (instant + ((((local - instant) % Hour) + Hour) % Hour)) / Hour,
            PeriodUnit.Day => day,
            PeriodUnit.Week => (day + DaysBeforeFirstWeek) / 7,
            PeriodUnit.Month => (date.Year * 12) + date.Month,
            _ => date.Year,
        };
    }
}
