namespace Tenure.Tests.Application;

public sealed class ScheduleTests
{
    private static readonly DateTimeOffset Friday = DateTimeOffset.Parse("2027-03-26T12:00:00Z");

    [Fact]
    public void The_next_ticks_have_the_offset_of_their_time_zone() =>
        new Schedule("0 9 * * *", " Europe/Berlin ").GetNextTicks(2, Friday).Select(tick => $"{tick:dd HH:mm zzz}")
            .ShouldBe(["27 09:00 +01:00", "28 09:00 +02:00"]);

    /// <summary>The runtime misreads the rules of this zone.</summary>
    [Fact]
    public void Each_listed_tick_shows_the_hour_of_its_expression() =>
        new Schedule("0 9 * * *", "Asia/Jerusalem").GetNextTicks(366, Friday.AddYears(12)).ShouldAllBe(tick => tick.Hour == 9);

    [Fact]
    public void Ticks_count_from_now_and_a_schedule_without_any_lists_none()
    {
        DateTimeOffset before = DateTimeOffset.UtcNow;

        new Schedule("@yearly", "").GetNextTicks(1).ShouldHaveSingleItem().ShouldBeInRange(before, before.AddDays(367));
        new Schedule(Schedule.Never).GetNextTicks(5).ShouldBeEmpty();
    }

    [Theory]
    [InlineData("15,30 *", 30)]
    [InlineData("31 1/1", 31)]
    [InlineData("29 *", 29)]
    [InlineData("30W *", 30)]
    [InlineData("1,31 *", 31)]
    [InlineData("29-31 *", 31)]
    [InlineData("28,30 *", 30)]
    [InlineData("1-5,29 */1", 29)]
    [InlineData("15-30/15 *", 30)]
    [InlineData("15/15 *", 30)]
    [InlineData("15,30 january-march", 30)]
    [InlineData("31 3,6,9,12", 31)]
    [InlineData("31 */3", 31)]
    [InlineData("L * *; 0 9 15,30 *", 30)]
    [InlineData("*/2 *", null)]
    [InlineData("2-30/2 *", null)]
    [InlineData("1-31 *", null)]
    [InlineData("28-31 *", null)]
    [InlineData("28,29,30,31 *", null)]
    [InlineData("L-3 *", null)]
    [InlineData("LW *", null)]
    [InlineData("15,30 1-12", null)]
    [InlineData("15,30 1,3-12", null)]
    [InlineData("31 3,12", null)]
    [InlineData("29 feb", null)]
    public void A_day_is_refused_if_one_of_its_months_lacks_it(string daysAndMonths, int? day)
    {
        new Schedule($"0 9 {daysAndMonths} *").IsValid(out string? problem).ShouldBe(day is null, problem);

        problem?.ShouldContain($"short months for its day {day}");
    }

    [Theory]
    [InlineData("0 0/5 * ? * * *", "26 12:05")]
    [InlineData("0 30 9 ? * MON *", "29 09:30")]
    [InlineData("0 30 9 * * ? *; 0 0 13 * * ? *", "26 13:00")]
    public void Every_year_of_Quartz_is_accepted(string expression, string next) =>
        $"{new Schedule(expression).GetNextTicks(1, Friday)[0]:dd HH:mm}".ShouldBe(next);

    [Theory]
    [InlineData("61 * * * *", null, "is not a valid cron expression")]
    [InlineData("", null, "must have 5 fields")]
    [InlineData(null, null, "must have 5 fields")]
    [InlineData("0 0 31 * *", null, "has no tick in short months")]
    [InlineData("0 0 9 ? * 2 *", null, "where Sunday is 1")]
    [InlineData("0 0 9 * * 2 *", null, "where Sunday is 1")]
    [InlineData("0 0 9 ? * MON/2 *", null, "skips weeks in Quartz.NET 3")]
    [InlineData("0 0 9 * * ? 2030", null, "the year, can only be *")]
    [InlineData("@daily", "Europe/Nowhere", "is not a time zone")]
    public void An_invalid_schedule_has_one_sentence_and_no_ticks(string? expression, string? zone, string words)
    {
        Schedule schedule = new(expression!, zone);

        schedule.IsValid(out string? problem).ShouldBeFalse();
        problem.ShouldContain(words);
        Should.Throw<FormatException>(() => schedule.GetNextTicks(1)).Message.ShouldBe(problem);
    }
}
