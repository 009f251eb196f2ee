using Tenure.Jobs;

namespace Tenure.Tests.Schedules;

/// <summary>Schedules that are valid, but have other ticks than their authors expect.</summary>
public sealed class MisleadingScheduleTests
{
    [SkippableTheory]
    [InlineData("EST", "America/New_York", "Etc/GMT+5")]
    [InlineData("MST", "America/Denver", "Etc/GMT+7")]
    [InlineData("GMT", "Europe/London", "UTC")]
    public void An_abbreviation_without_daylight_saving_time_is_refused_but_a_record_with_it_opens(string id, string city, string offset)
    {
        ProblemsOf("@daily", id).ShouldHaveSingleItem().ShouldBe(
            $"TimeZone: '{id}' has no daylight saving time, so write {city} or another city for local time, or {offset} for its offset.");
        ProblemsOf("@daily", city).ShouldBeEmpty();
        ProblemsOf("@daily", offset).ShouldBeEmpty();

        Skip.IfNot(TimeZoneInfo.TryFindSystemTimeZoneById(id, out _), "This machine lacks the zone.");
        Timetable.OfStored("@daily", id)!.NextAfter(0).ShouldBe(Timetable.OfStored("@daily", offset)!.NextAfter(0));
    }

    [Theory]
    [InlineData("0 0 31 * *", true)]
    [InlineData("0 0 0 30 * ?", true)]
    [InlineData("0  0 29W * *; @yearly", true)]
    [InlineData("0 0 28 * *", false)]
    [InlineData("0 0 31 1-12 *", false)]
    [InlineData("0 0 31 12 *", false)]
    [InlineData("0 0 28-31 * *", false)]
    [InlineData("0 0 L * *", false)]
    [InlineData("0 30 * * * *", false)]
    public void A_monthly_day_that_short_months_lack_is_refused_but_a_record_with_it_opens(string expression, bool isRefused)
    {
        ProblemsOf(expression, "UTC").Select(problem => problem.Contains("write L for the last day")).ShouldBe(isRefused ? [true] : []);

        Timetable.OfStored(expression, "UTC").ShouldNotBeNull();
    }

    private static string[] ProblemsOf(string expression, string zone) =>
        [.. new ScheduleOptions { Expression = expression, TimeZone = zone }.Problems()];
}
