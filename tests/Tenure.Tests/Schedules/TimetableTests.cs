using Tenure.Jobs;

namespace Tenure.Tests.Schedules;

public sealed class TimetableTests
{
    /// <summary>A Friday.</summary>
    private static readonly long NewYear = DateTimeOffset.Parse("2027-01-01T00:00:00Z").ToUnixTimeMilliseconds();

    [Theory]
    [InlineData("30 2 * * *", "01-01 02:30:00")]
    [InlineData("  30 \t 2  *  * * \n", "01-01 02:30:00")]
    [InlineData("15 30 2 * * *", "01-01 02:30:15")]
    [InlineData("*/60 * * * *", "01-01 01:00:00")]
    [InlineData("0 */24 * * *", "01-02 00:00:00")]
    [InlineData("@daily", "01-02 00:00:00")]
    [InlineData("@Hourly", "01-01 01:00:00")]
    [InlineData("@midnight", "01-02 00:00:00")]
    [InlineData("@weekly", "01-03 00:00:00")]
    [InlineData("@monthly", "02-01 00:00:00")]
    [InlineData("@annually", "01-01 00:00:00")]
    [InlineData("0 0 * * 7", "01-03 00:00:00")]
    [InlineData("0 0 * * 0", "01-03 00:00:00")]
    [InlineData("0 0 * * 6-7", "01-02 00:00:00")]
    [InlineData("0 0 * * 7-1/2", "01-03 00:00:00")]
    [InlineData("0 0 * * 4,7-3/2", "01-03 00:00:00")]
    [InlineData("0 7-9 * * 7-7", "01-03 07:00:00")]
    [InlineData("0 12 ? * MON", "01-04 12:00:00")]
    [InlineData("0 0 * * sun", "01-03 00:00:00")]
    [InlineData("0 0 * Feb mOn-Fri", "02-01 00:00:00")]
    [InlineData("0 0 * February Tues-THURSDAY", "02-02 00:00:00")]
    [InlineData("0 0 0 ? * FRIL", "01-29 00:00:00")]
    [InlineData("0 0 12 * * ?", "01-01 12:00:00")]
    [InlineData("0 0/5 * 2 * ?", "01-02 00:00:00")]
    [InlineData("0 0 12 ? * MON#2", "01-11 12:00:00")]
    [InlineData("0 0 L * *", "01-31 00:00:00")]
    [InlineData("0 0 29 2 *", "02-29 00:00:00")]
    [InlineData("@every 90s", "01-01 00:01:30")]
    [InlineData("@every 1h30m", "01-01 01:30:00")]
    [InlineData("@every 1.5h", "01-01 01:30:00")]
    [InlineData("@every 00:05:00", "01-01 00:05:00")]
    [InlineData("@every 24:00:00", "01-02 00:00:00")]
    [InlineData("@every 1.00:00:00", "01-02 00:00:00")]
    [InlineData("@every 1d", "01-02 00:00:00")]
    public void The_spellings_of_crontab_and_Quartz_work(string expression, string first)
    {
        Timetable ticks = Timetable.Parse(expression, TimeZoneInfo.Utc, out string problem).ShouldNotBeNull(problem);

        DateTimeOffset.FromUnixTimeMilliseconds(ticks.NextAfter(NewYear)!.Value).ToString("MM-dd HH:mm:ss").ShouldBe(first);
    }

    [Theory]
    [InlineData(null, "must have 5 fields")]
    [InlineData("30 2 * *", "must have 5 fields")]
    [InlineData("61 2 * * *", "Minutes: Value must be a number between 0 and 59")]
    [InlineData("*/0 * * * *", "is not a valid cron expression")]
    [InlineData("0 0 30 2 *", "never comes")]
    [InlineData("0 0 31 4,6 *", "never comes")]
    [InlineData("0 1 31 2 *", "write @never")]
    [InlineData("0 12 ? * 2", "Sunday is 1")]
    [InlineData("@daily; 0 12 ? * 6L", "Sunday is 1")]
    [InlineData("@daily;", "must have 5 fields")]
    [InlineData("@every 1d from", "needs a fixed start")]
    [InlineData("@every 1d from 01/02/2027", "needs a fixed start")]
    [InlineData("@every 1d from 2027-01-08T09:00:00.5Z", "needs a fixed start")]
    [InlineData("@every 1d from 9999-12-31", "needs a fixed start")]
    [InlineData("0 0 13 * FRI", "both a day of the month and a day of the week")]
    [InlineData("0 0 12 ? * 2-6", "Sunday is 1")]
    [InlineData("0 0 12 * * ? 2027", "the year")]
    [InlineData("0 12 * * ? *", "without a year")]
    [InlineData("@every 1:30", "whole seconds")]
    [InlineData("30 2 * * * /usr/bin/backup", "whole line of a crontab")]
    [InlineData("30 2 * * * root backup", "whole line of a crontab")]
    [InlineData("@daily ./backup --all", "whole line of a crontab")]
    [InlineData("H 2 * * *", "choose a number")]
    [InlineData("CRON_TZ=Asia/Tokyo 0 2 * * *", "names a time zone")]
    [InlineData("@reboot", "RunWhileLeader")]
    [InlineData("@nightly", "is not a valid cron expression")]
    [InlineData("@every", "whole seconds")]
    [InlineData("@every 5", "whole seconds")]
    [InlineData("@every 500ms", "whole seconds")]
    [InlineData("@every 00:00:01.5", "whole seconds")]
    [InlineData("@every 999999d999999h", "whole seconds")]
    [InlineData("0 2 * * \u001b[2J", "control character")]
    public void A_bad_expression_gets_one_line_with_the_rule(string? expression, string rule)
    {
        string problem = new ScheduleOptions { Expression = expression! }.Problems().ShouldHaveSingleItem();

        problem.ShouldStartWith("Expression: '");
        problem.ShouldContain(rule);
        problem.ShouldNotContain(letter => char.IsControl(letter));
    }

    [Theory]
    [InlineData("Europe/Atlantis")]
    [InlineData("Europe")]
    [InlineData("Europe/../UTC")]
    [InlineData("Europe//Berlin")]
    [InlineData("Europe/./Berlin")]
    [InlineData("zone.tab")]
    [InlineData("localtime")]
    [InlineData("")]
    [InlineData(null)]
    public void An_unknown_zone_is_named(string? zone) =>
        new ScheduleOptions { Expression = "@daily", TimeZone = zone! }.Problems().ShouldHaveSingleItem()
            .ShouldStartWith($"TimeZone: '{zone}' is not a time zone");

    /// <summary>These tests run with invariant globalization, like the command.</summary>
    [SkippableFact]
    public void A_zone_of_Windows_is_not_blamed_on_tzdata()
    {
        Skip.If(OperatingSystem.IsWindows(), "Windows knows its own names.");

        TimeZones.Find("Central Standard Time", out string problem).ShouldBeNull();

        problem.ShouldContain("America/Chicago");
        problem.ShouldEndWith("a name of Windows cannot be translated without ICU");
    }

    [Fact]
    public void A_zone_in_the_wrong_case_is_refused_also_if_the_runtime_has_cached_it()
    {
        TimeZones.Find("Europe/Berlin", out _).ShouldNotBeNull();

        TimeZones.Find("Europe/berlin", out string problem).ShouldBeNull();
        problem.ShouldEndWith("write it as Europe/Berlin");
    }

    [SkippableFact]
    public void A_record_whose_zone_is_only_a_path_is_evaluated()
    {
        Skip.If(OperatingSystem.IsWindows(), "Windows has no files of zones.");

        TimeZones.OfRecord("Europe//Berlin").ShouldNotBeNull().BaseUtcOffset.ShouldBe(TimeSpan.FromHours(1));
    }

    [Theory]
    [InlineData("America/Vancouver", "Pacific Standard Time")]
    [InlineData("America/Edmonton", "Mountain Standard Time")]
    [InlineData("America/Winnipeg", "Central Standard Time")]
    public void A_region_that_changed_its_rules_is_not_mapped_to_its_former_zone_of_Windows(string id, string former) =>
        TimeZoneConverter.TZConvert.IanaToWindows(id).ShouldNotBe(former);

    [Fact]
    public void A_record_with_a_name_of_Windows_is_evaluated_without_ICU()
    {
        long july = new DateTimeOffset(2026, 7, 1, 0, 0, 0, TimeSpan.Zero).ToUnixTimeMilliseconds();

        Timetable noon = Timetable.OfStored("0 12 * * *", "W. Europe Standard Time").ShouldNotBeNull();

        noon.NextAfter(july).ShouldBe(july + (10 * TimeSpan.MillisecondsPerHour));
    }

    /// <summary>The expected ticks come from reading the zone's clock every 15 minutes.</summary>
    [Theory]
    [InlineData("Europe/Berlin", "2025-03-30")]
    [InlineData("Europe/Berlin", "2025-10-26")]
    [InlineData("Europe/Dublin", "2025-03-30")] // negative daylight saving time
    [InlineData("Europe/Dublin", "2025-10-26")]
    [InlineData("Africa/Casablanca", "2025-02-23")]
    [InlineData("Africa/Casablanca", "2025-04-06")]
    [InlineData("Australia/Lord_Howe", "2025-04-06")] // half an hour
    [InlineData("Australia/Lord_Howe", "2025-10-05")]
    [InlineData("America/Santiago", "2025-04-06")] // at midnight
    [InlineData("America/Santiago", "2025-09-07")]
    [InlineData("Asia/Pyongyang", "2015-08-15")] // a new standard offset
    [InlineData("Pacific/Apia", "2011-12-30")] // a skipped day
    public void Ticks_follow_the_clock_through_a_change_of_the_offset(string id, string day)
    {
        TimeZoneInfo zone = TimeZones.Find(id, out _)!;
        DateTimeOffset start = DateTimeOffset.Parse($"{day}T00:00:00Z").AddDays(-2);
        DateTimeOffset[] clock = [.. Enumerable.Range(0, 5 * 96).Select(n => TimeZoneInfo.ConvertTime(start.AddMinutes(15 * n), zone))];
        clock[0].Offset.ShouldNotBe(clock[^1].Offset);

        Check("*/15 * * * *", repeats: true, _ => true);
        Check("@hourly", repeats: true, time => time.Minute == 0);
        Check("30 1-2 * * *", repeats: true, time => time is { Hour: 1 or 2, Minute: 30 });
        Check("@daily", repeats: false, time => time is { Hour: 0, Minute: 0 });
        foreach (int hour in (int[])[0, 1, 2, 23])
            Check($"0,30 {hour} * * *", repeats: false, time => time.Hour == hour && time.Minute % 30 == 0);

        void Check(string expression, bool repeats, Func<DateTime, bool> matches)
        {
            List<long> expected = [];
            DateTime reached = clock[0].DateTime;
            foreach (DateTimeOffset now in clock)
            {
                bool isTick = repeats && matches(now.DateTime);
                while (reached < now.DateTime) isTick |= matches(reached = reached.AddMinutes(15));
                if (isTick) expected.Add(now.ToUnixTimeMilliseconds());
            }

            Timetable ticks = Timetable.Parse(expression, zone, out _)!;
            foreach (long after in clock[1..^100].Select(now => now.ToUnixTimeMilliseconds()).SelectMany(now => (long[])[now - 1, now]))
                ticks.NextAfter(after).ShouldBe(expected.Find(tick => tick > after), $"{expression} after {after}");
        }
    }

    [Theory]
    [InlineData("@every 14d from 2027-03-05T09:00", "03-05 08:00, 03-19 08:00, 04-02 07:00")]
    [InlineData("@every 14d from 2027-03-05T09:00+01:00", "03-05 08:00, 03-19 08:00, 04-02 07:00")]
    [InlineData("@every 14d from 2026-07-10 09:00", "01-08 08:00, 01-22 08:00, 02-05 08:00")]
    [InlineData("@every 1d from 2027-03-27T02:30", "03-27 01:30, 03-28 01:00, 03-29 00:30")]
    [InlineData("@every 1d from 2027-10-30T02:30", "10-30 00:30, 10-31 00:30, 11-01 01:30")]
    [InlineData("@every 1d from 2027-10-31T01:30Z", "10-31 01:30, 11-01 01:30, 11-02 01:30")]
    [InlineData("@every 5h from 2027-03-28", "03-27 23:00, 03-28 04:00, 03-28 09:00")]
    [InlineData("0 9 * * mon-fri;30 12 * * sat; 0 9 1 * *", "01-01 08:00, 01-02 11:30, 01-04 08:00")]
    [InlineData("@every 1d; @never; @daily", "01-01 23:00, 01-02 00:00, 01-02 23:00")]
    [InlineData("@Never", "")]
    [InlineData("0 0 31 2 *", "")]
    public void A_schedule_in_Berlin_and_its_stored_form_have_these_ticks(string expression, string inUtc)
    {
        Timetable given = Timetable.Parse(expression, TimeZones.Find("Europe/Berlin", out _)!, out _)!;
        Timetable stored = Timetable.Parse(given.Expression, TimeZones.Find(given.TimeZone, out _)!, out _)!;

        ThreeTicks(given, NewYear).ShouldBe(inUtc);
        ThreeTicks(stored, NewYear).ShouldBe(inUtc);
        stored.Expression.ShouldBe(given.Expression);
    }

    /// <summary>From 2038, even a fat file has only the rule, which says "Thursday at 26:00".</summary>
    [Fact]
    public void Jerusalem_changes_its_clocks_on_a_Friday()
    {
        Timetable noon = Timetable.Parse("0 12 * * *", TimeZones.Find("Asia/Jerusalem", out _)!, out _)!;

        ThreeTicks(noon, DateTimeOffset.Parse("2038-03-24T00:00Z").ToUnixTimeMilliseconds())
            .ShouldBe("03-24 10:00, 03-25 10:00, 03-26 09:00");
    }

    [Fact]
    public void A_start_in_code_does_not_depend_on_the_zone_of_the_machine()
    {
        TimeSpan fortnight = TimeSpan.FromDays(14);

        Schedule.Every(fortnight, new DateTime(2027, 1, 8, 9, 0, 0, DateTimeKind.Local)).ShouldBe("@every 14d from 2027-01-08T09:00");
        Schedule.Every(fortnight, DateTimeOffset.Parse("2027-01-08T09:00:05+01:00")).ShouldBe("@every 14d from 2027-01-08T08:00:05Z");
    }

    [Fact]
    public void An_expression_is_refused_if_its_stored_form_is_too_long()
    {
        Timetable.Parse(string.Join(';', Enumerable.Repeat("@daily", 36)), TimeZoneInfo.Utc, out string problem).ShouldBeNull();

        problem.ShouldEndWith("at most 256 characters");
    }

    [Fact]
    public void Equal_intervals_have_one_expression()
    {
        Timetable.Parse("@every 5400s", TimeZoneInfo.Utc, out _)!.Expression.ShouldBe("@every 1h30m");
        Timetable.ExpressionOf(TimeSpan.FromMinutes(90)).ShouldBe("@every 1h30m");
    }

    [Fact]
    public void Any_text_is_refused_or_has_rising_ticks()
    {
        string[] parts = ["*", "*", "*", "?", "0", "1", "7", "31", "59", "L", "W", "#", "/", "-", ",", "MON", "feb", "@", "H", "٣"];
        TimeZoneInfo zone = TimeZones.Find("Australia/Lord_Howe", out _)!;
        Random random = new(1);
        int accepted = 0;
        for (int round = 0; round < 5000; round++)
        {
            string text = string.Join(' ', Enumerable.Range(0, random.Next(5, 7)).Select(_ =>
                random.Next(2) == 0 ? "*" : string.Concat(random.GetItems(parts, random.Next(1, 4)))));
            if (Timetable.Parse(text, zone, out _) is not { } ticks) continue;
            accepted++;
            long after = NewYear + random.NextInt64(400 * TimeSpan.MillisecondsPerDay);
            ticks.NextAfter(after).ShouldNotBeNull(text).ShouldBeGreaterThan(after, text);
        }

        accepted.ShouldBeGreaterThan(100);
    }

    private static string ThreeTicks(Timetable ticks, long after)
    {
        List<string> found = [];
        for (long? next = ticks.NextAfter(after); next is { } tick && found.Count < 3; next = ticks.NextAfter(tick))
            found.Add(DateTimeOffset.FromUnixTimeMilliseconds(tick).ToString("MM-dd HH:mm"));
        return string.Join(", ", found);
    }
}
