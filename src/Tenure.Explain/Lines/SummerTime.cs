namespace Tenure.Explain.Lines;

/// <summary>
/// The night in which summer time began or ended. Local times without a zone then leave out an hour, or have one twice. Only
/// the order of the lines shows that.
/// </summary>
/// <param name="Hour">The beginning of the hour that is missing, or that occurs twice, by the clock of the log.</param>
/// <param name="IsEnd">Whether summer time ended, so that the clocks went back.</param>
internal readonly record struct SummerTime(TimeSpan Hour, bool IsEnd)
{
    private static readonly TimeSpan OneHour = TimeSpan.FromHours(1);

    /// <summary>Lines of one log are out of order by less than this.</summary>
    private static readonly TimeSpan Unsharp = TimeSpan.FromMinutes(1);

    /// <summary>What has to be added to the times after the change, so that time goes on without a break.</summary>
    public TimeSpan Shift => IsEnd ? OneHour : -OneHour;

    /// <summary>The time from which on the clocks are well again.</summary>
    public TimeSpan Over => Hour + OneHour;

    /// <summary>Returns the change between two lines that follow each other; null if there was none.</summary>
    /// <param name="last">The local time of the first.</param>
    /// <param name="next">The local time of the second.</param>
    public static SummerTime? Between(TimeSpan last, TimeSpan next)
    {
        if (!IsNight(next)) return null;
        TimeSpan before = HourOf(last), after = HourOf(next);
        if (before == after && next < last - Unsharp) return new SummerTime(before, IsEnd: true);
        return after - before == 2 * OneHour && next - last < OneHour + Unsharp ? new SummerTime(before + OneHour, IsEnd: false) : null;
    }

    private static TimeSpan HourOf(TimeSpan time) => TimeSpan.FromHours(Math.Floor(time.TotalHours));

    /// <summary>The clocks change early on Sundays in spring and in autumn.</summary>
    private static bool IsNight(TimeSpan time) =>
        Stamp.Of(time) is { TimeOfDay.Hours: < 4, Day: { DayOfWeek: DayOfWeek.Sunday, Month: 3 or 4 or 9 or 10 or 11 } };
}
