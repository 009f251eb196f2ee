using System.Globalization;
using System.Text.RegularExpressions;

namespace Tenure.Jobs;

/// <summary>The schedules <c>@every 90s</c> and <c>@every 14d from 2027-01-08T09:00</c>.</summary>
internal static partial class Intervals
{
    public const string Every = "@every";

    private const int MaxDays = 366;
    private const string ToTheMinute = "yyyy-MM-dd'T'HH:mmK";

    private static readonly string[] StartFormats = ["yyyy-MM-dd", ToTheMinute, "yyyy-MM-dd'T'HH:mm:ssK"];

    /// <summary>A fraction of a second stays in the text, so that the parser refuses a start that is read from a clock.</summary>
    public static string ExpressionOf(TimeSpan interval, DateTime start)
    {
        if (start.Kind == DateTimeKind.Local) start = DateTime.SpecifyKind(start, DateTimeKind.Unspecified);
        string format = start.Ticks % TimeSpan.TicksPerMinute == 0 ? ToTheMinute : "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK";
        return $"{Timetable.ExpressionOf(interval)} from {start.ToString(format, CultureInfo.InvariantCulture)}";
    }

    /// <param name="words">What follows <see cref="Every"/>.</param>
    /// <param name="zone">The job's time zone.</param>
    /// <exception cref="FormatException">The message continues a sentence about the expression.</exception>
    public static Timetable Parse(string[] words, TimeZoneInfo zone)
    {
        if (words is [var length, var from, .. var start] && from.Equals("from", StringComparison.OrdinalIgnoreCase))
            return Starting(ParseLength(length), ParseStart(string.Join('T', start)), zone);

        // The ticks are multiples of the interval in Unix time, so they are the same on every replica.
        TimeSpan interval = ParseLength(string.Join(' ', words));
        return new(Timetable.ExpressionOf(interval), Timetable.Utc, Steps(first: 0, interval));
    }

    private static Timetable Starting(TimeSpan interval, DateTime start, TimeZoneInfo zone)
    {
        Func<long, long> offsetAt = ZoneFile.OffsetsOf(zone);
        long given = (long)(start - DateTime.UnixEpoch).TotalMilliseconds;
        bool isInstant = start.Kind == DateTimeKind.Utc;
        ZonedTicks byWallClock = new(Steps(isInstant ? given + offsetAt(given) : given, interval), offsetAt, repeats: false);
        long first = isInstant ? given : byWallClock.FirstInstantOf(given);
        bool isWholeDays = interval.Ticks % TimeSpan.TicksPerDay == 0;
        Func<long, long?> next = isWholeDays ? byWallClock.NextAfter : Steps(first, interval);
        return new(ExpressionOf(interval, start), zone.Id, after => after < first ? first : next(after));
    }

    private static Func<long, long?> Steps(long first, TimeSpan interval)
    {
        long length = (long)interval.TotalMilliseconds;
        return after => after < first ? first : after + length - ((after - first) % length);
    }

    private static TimeSpan ParseLength(string text)
    {
        string withUnits = ClockForm().Replace(text, "0${days}d${hours}h${minutes}m${seconds}s");
        bool isValid = DurationUnits.TryParse(withUnits, out TimeSpan interval) && interval.Ticks % TimeSpan.TicksPerSecond == 0;
        return isValid && interval > TimeSpan.Zero && interval.TotalDays <= MaxDays
            ? interval
            : throw new FormatException($"needs an interval of whole seconds from 1s to {MaxDays}d, such as 90s, 5m or 1h30m");
    }

    /// <summary>The result's kind is UTC if the text has an offset.</summary>
    private static DateTime ParseStart(string text)
    {
        bool isTime = DateTime.TryParseExact(
            text, StartFormats, CultureInfo.InvariantCulture, DateTimeStyles.AdjustToUniversal, out DateTime start);
        return isTime && start.Year is >= 1970 and <= 2400
            ? start
            : throw new FormatException("needs a fixed start in whole seconds from 1970 to 2400, such as 2027-01-08T09:00");
    }

    /// <summary>The form of a <see cref="TimeSpan"/>, whose own parser reads 24:00:00 as 24 days.</summary>
    [GeneratedRegex(@"^(?:(?<days>[0-9]{1,6})\.)?(?<hours>[0-9]{1,6}):(?<minutes>[0-5][0-9]):(?<seconds>[0-5][0-9])\z")]
    private static partial Regex ClockForm();
}
