using System.Globalization;
using System.Text.RegularExpressions;
using Cronos;
using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>The ticks of a schedule. Cronos evaluates cron expressions.</summary>
/// <param name="Expression">The expression with single spaces. It is stored in the job's record.</param>
/// <param name="TimeZone">The id of the time zone.</param>
/// <param name="NextAfter">Returns the first tick after an instant, or null. Both are milliseconds of Unix time.</param>
internal sealed partial record Timetable(string Expression, string TimeZone, Func<long, long?> NextAfter)
{
    public const string Utc = "UTC";

    private const string Every = Intervals.Every;

    /// <summary>What Hangfire's <c>Cron.Never()</c> returns.</summary>
    private const string NeverOfHangfire = "0 0 31 2 *";

    private const string NumberedDayOfQuartz =
        "looks like an expression of Quartz or EventBridge, where Sunday is 1, but in cron Monday is 1; write the day's name, such as MON";

    /// <summary>The calendar has every combination of date and weekday in the centuries after this day.</summary>
    private static readonly DateTimeOffset AnyStart = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Cronos evaluates no later instant.</summary>
    private static readonly long End = new DateTimeOffset(2499, 1, 1, 0, 0, 0, TimeSpan.Zero).ToUnixTimeMilliseconds();

    /// <summary>Reads a wall clock. Whatever it shows, the result can be stored.</summary>
    public static long Now(TimeProvider clock) => Math.Clamp(clock.GetUtcNow().ToUnixTimeMilliseconds(), 0, ScheduleFormat.MaxInstant);

    /// <summary>The present for whoever takes ticks back. By a clock that is a little behind, real ticks look like future ones.</summary>
    public static long LatestNow(TimeProvider clock) =>
        Math.Max(Now(clock), (clock as CheckedTime)?.GetLatest().ToUnixTimeMilliseconds() ?? 0);

    public static string ExpressionOf(TimeSpan interval) =>
        interval <= TimeSpan.Zero || interval.Ticks % TimeSpan.TicksPerSecond != 0
            ? $"{Every} {interval:c}"
            : $"{Every} {Part(interval.Days, 'd')}{Part(interval.Hours, 'h')}{Part(interval.Minutes, 'm')}{Part(interval.Seconds, 's')}";

    /// <summary>Returns null if this machine cannot evaluate the schedule of a record.</summary>
    public static Timetable? OfStored(string expression, string timeZone) =>
        TimeZones.OfRecord(timeZone) is { } zone ? Parse(expression, zone, out _) : null;

    /// <inheritdoc cref="ScheduleParser"/>
    public static TickSequence? TicksOf(string expression, string timeZone) =>
        OfStored(expression, timeZone) is { } ticks ? new(ticks.NextAfter) : null;

    /// <summary>Returns null if the expression breaks a rule. The problem is then a sentence without its full stop.</summary>
    public static Timetable? Parse(string? expression, TimeZoneInfo zone, out string problem)
    {
        string text = string.Join(' ', (expression ?? "").Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
        try
        {
            problem = "";
            CheckLength(text);
            return Union([.. text.Split(';', StringSplitOptions.TrimEntries).Select(part => ParseOne(part, zone))]);
        }
        catch (FormatException exception)
        {
            problem = $"{Quote(text)} {OneLine.Of(exception.Message).TrimEnd('.')}";
            return null;
        }
    }

    /// <summary>Returns why a user may not choose this schedule, or null. The parser accepts more, because records may have it.</summary>
    public static string? ProblemOf(string? expression, TimeZoneInfo zone)
    {
        if (Parse(expression, zone, out string problem) is not { Expression: var text }) return problem;
        if (EveryNthWeek().IsMatch(text))
        {
            return $"{Quote(text)} skips weeks in Quartz.NET 3, but days of each week in cron, so list the days, "
                + "or write an interval such as @every 14d from 2027-01-04T09:00";
        }

        return text.Split("; ").Select(LateDays.FindMissing).Max() is { } day
            ? $"{Quote(text)} has no tick in short months for its day {day}, so write L for the last day, in an expression of its own, "
                + "or name only months with that day, or write 1-12 for the month to leave the others out"
            : null;
    }

    /// <summary>An instant that several expressions have is one tick.</summary>
    private static Timetable Union(Timetable[] parts)
    {
        Func<long, long?> next = parts is [var only] ? only.NextAfter : after => parts.Min(part => part.NextAfter(after));
        string text = string.Join("; ", parts.Select(part => part.Expression));
        CheckLength(text);
        string zone = parts.Select(part => part.TimeZone).FirstOrDefault(id => id != Utc, Utc);
        return new(text, zone, after => after < End ? next(after) : null);
    }

    private static void CheckLength(string text)
    {
        if (text.Length > ScheduleFormat.MaxTextLength)
            throw new FormatException($"must have at most {ScheduleFormat.MaxTextLength} characters");
    }

    private static Timetable ParseOne(string text, TimeZoneInfo zone)
    {
        string[] words = text.Split(' ');
        if (words[0].Equals(Every, StringComparison.OrdinalIgnoreCase)) return Intervals.Parse(words[1..], zone);
        if (text.StartsWith('@')) text = text.ToLowerInvariant();
        return text is Schedule.Never or NeverOfHangfire ? new(Schedule.Never, Utc, _ => null) : ParseCron(text, zone);
    }

    private static Timetable ParseCron(string text, TimeZoneInfo zone)
    {
        string[] fields = WithoutEveryYear(text.Split(' '));
        text = string.Join(' ', fields);
        if (ProblemOf(fields) is { } problem) throw new FormatException(problem);
        CronExpression cron;
        try
        {
            CronFormat format = fields.Length == 6 ? CronFormat.IncludeSeconds : CronFormat.Standard;
            string plain = LongName().Replace(string.Join(' ', WithoutFullSteps(fields)), Abbreviate);
            cron = CronExpression.Parse(RangeFromSunday().Replace(plain, "0"), format);
        }
        catch (CronFormatException exception)
        {
            throw new FormatException($"is not a valid cron expression: {exception.Message.Split(". ", 2)[^1]}");
        }

        if (NextMatch(AnyStart.ToUnixTimeMilliseconds()) is null)
            throw new FormatException($"never comes: no month has such a day; for a job that runs only by hand, write {Schedule.Never}");
        string[] times = (text.StartsWith('@') ? cron.ToString().Split(' ') : fields)[..^3];
        ZonedTicks ticks = new(NextMatch, ZoneFile.OffsetsOf(zone), repeats: times.Any(field => field.AsSpan().ContainsAny("*-/")));
        return new(text, zone.Id, ticks.NextAfter);

        long? NextMatch(long time) =>
            cron.GetNextOccurrence(DateTimeOffset.FromUnixTimeMilliseconds(time), TimeZoneInfo.Utc)?.ToUnixTimeMilliseconds();
    }

    /// <summary>Drops the seventh field of Quartz, unless it must show that a numbered day is Quartz's.</summary>
    private static string[] WithoutEveryYear(string[] fields) =>
        fields is [_, _, _, _, _, var weekday, "*"] && !NumberedDay().IsMatch(weekday) ? fields[..^1] : fields;

    /// <summary>
    /// Replaces a step over a whole field with 0. In a crontab, <c>*/60</c> is the minute 0 and <c>*/24</c> the hour 0. Cronos refuses
    /// such a step.
    /// </summary>
    private static IEnumerable<string> WithoutFullSteps(string[] fields) => fields.Select((field, index) =>
        (field, fields.Length - index) is ("*/60", >= 5) or ("*/24", 4) ? "0" : field);

    /// <summary>Cronos knows days and months only by their first three letters.</summary>
    private static string Abbreviate(Match word) =>
        DateTimeFormatInfo.InvariantInfo.DayNames.Concat(DateTimeFormatInfo.InvariantInfo.MonthNames)
            .Any(name => name.StartsWith(word.Value, StringComparison.OrdinalIgnoreCase)) ? word.Value[..3] : word.Value;

    /// <summary>Finds what Cronos would accept with another meaning than the user's, or refuse without advice.</summary>
    private static string? ProblemOf(string[] fields) => fields switch
    {
        _ when fields.Any(field => field.Any(char.IsControl)) => "has a control character",
        ["@reboot"] => "is not a schedule; for work that starts with the leadership, use RunWhileLeader",
        [['@', ..]] => null,
        [['@', ..], ['/' or '.' or '~', ..], ..] or [_, _, _, _, _, ['/' or '.' or '~', ..], ..]
            or [_, _, _, _, _, _, [not ('*' or '?' or (>= '0' and <= '9')), ..], ..] =>
            "looks like a whole line of a crontab; give only its schedule here, without the user and the command",
        [var first, ..] when first.Contains("TZ=", StringComparison.OrdinalIgnoreCase) => "names a time zone; set that separately",
        [_, _, _, _, _, var days, _] when NumberedDay().IsMatch(days) => NumberedDayOfQuartz,
        { Length: 7 } => "has 7 fields, but Quartz's last field, the year, can only be *",
        { Length: not (5 or 6) } => "must have 5 fields (minute, hour, day of the month, month, day of the week), "
            + "or 6 with seconds first, or be a name such as @daily or an interval such as @every 5m",
        [.. var times, _, var month, _] when times.Append(month).Any(field => field.Contains('?', StringComparison.Ordinal)) =>
            "has a ? outside the two fields of the day; the fields are second (optional), minute, hour, day of the month, "
            + "month and day of the week, without a year",
        [.., not ("*" or "?"), _, not ("*" or "?")] =>
            "has both a day of the month and a day of the week, which schedulers combine differently; set one of them to *",
        [.., "?", _, var days] when NumberedDay().IsMatch(days) => NumberedDayOfQuartz,
        _ when fields.Any(Hashed().IsMatch) => "has an H, which is not supported; choose a number",
        _ => null,
    };

    private static string Part(int count, char unit) => count == 0 ? "" : string.Create(CultureInfo.InvariantCulture, $"{count}{unit}");

    public static string Quote(string? text) => $"'{OneLine.Of(text is { Length: > 80 } ? $"{text[..80]}…" : text ?? "")}'";

    /// <summary>The 7 of <c>7-3/2</c> in the last field. Cronos leaves out the Sunday, unless it is written as 0.</summary>
    [GeneratedRegex(@"(?<=[ ,])0?7(?=-(?!0?7)[^ ]*\z)")]
    private static partial Regex RangeFromSunday();

    /// <summary>Such as <c>? * MON/2</c>.</summary>
    [GeneratedRegex(@" \? [^ ]+ [A-Za-z]+/([2-9]|[1-9][0-9])(;|\z)")]
    private static partial Regex EveryNthWeek();

    /// <summary>A number that is neither a step nor the week of the month.</summary>
    [GeneratedRegex("(^|[,-])[0-9]")]
    private static partial Regex NumberedDay();

    /// <summary>Jenkins' symbol for a number that a hash chooses. Only some versions of Cronos know it.</summary>
    [GeneratedRegex("(?<![A-Za-z])[Hh](?![A-Za-z])")]
    private static partial Regex Hashed();

    [GeneratedRegex("[A-Za-z]{4,}")]
    private static partial Regex LongName();
}
