using System.Text.RegularExpressions;

namespace Tenure.Jobs;

/// <summary>Finds a day from 29 to 31 that a cron expression names, although one of its months lacks it.</summary>
internal static partial class LateDays
{
    /// <summary>Not a leap year.</summary>
    private const int Year = 2001;

    /// <param name="expression">One valid expression, as it is stored.</param>
    public static int? FindMissing(string expression)
    {
        if (expression.StartsWith('@') || expression.Split(' ') is not [.., var field, var monthField, _]) return null;
        string days = field.TrimEnd('W', 'w');
        string[] named = [.. days.Split(',').Where(item => char.IsAsciiDigit(item[0]) && !Rhythm().IsMatch(item))];

        // The days from the 28th without a gap are the usual way to reach the last day of each month.
        int[] late = [.. Enumerable.Range(29, 3).Where(day => named.Any(item => Has(item, "1", day, month: 1))
            && !Enumerable.Range(28, day - 28).All(before => Has(days, "1", before, month: 1)))];
        if (late is []) return null;

        // Whoever lists all months, or only February for its 29th, has thought of it.
        int[] months = [.. Enumerable.Range(1, 12).Where(month => Has("1", monthField, day: 1, month))];
        if ((months.Length == 12 && !monthField.ContainsAny('*', '/')) || (months, late) is ([2], [29])) return null;
        return late[^1] > months.Min(month => DateTime.DaysInMonth(Year, month)) ? late[^1] : null;
    }

    private static bool Has(string days, string months, int day, int month)
    {
        long midnight = new DateTimeOffset(Year, month, day, 0, 0, 0, TimeSpan.Zero).ToUnixTimeMilliseconds();
        return Timetable.Parse($"0 0 {days} {months} *", TimeZoneInfo.Utc, out _)?.NextAfter(midnight - 1) == midnight;
    }

    /// <summary>A step of up to a week that begins before the 29th, such as <c>2-30/2</c>. It names no day in particular.</summary>
    [GeneratedRegex(@"^([01]?[0-9]|2[0-8])(-[0-9]+)?/0?[1-7]\z")]
    private static partial Regex Rhythm();
}
