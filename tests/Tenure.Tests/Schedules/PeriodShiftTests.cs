using Tenure.Jobs;
using Tenure.Protocols.Schedules;

namespace Tenure.Tests.Schedules;

/// <summary>Which changes of a schedule drop or repeat a period. Times are in UTC, and in 2026.</summary>
public sealed class PeriodShiftTests
{
    /// <param name="former">An expression, and after a bar its time zone. Its last tick before the change has run.</param>
    [Theory]
    [InlineData("0 0 15 * *", "0 0 5 * *", "03-10T12:00", "dropped 03-05T00:00")]
    [InlineData("0 0 28 * *", "0 0 1 * *", "03-10T12:00", "dropped 03-01T00:00")]
    [InlineData("0 0 15 * *", "0 0 20 * *", "03-10T12:00", "")]
    [InlineData("0 0 15 * *", "0 0 5 * *", "03-20T12:00", "")]
    [InlineData("0 0 1 * *", "0 0 30 * *", "03-31T12:00", "")]
    [InlineData("0 0 5 * *", "0 0 15 * *", "03-10T12:00", "repeated 03-15T00:00")]
    [InlineData("0 0 1 * *|Europe/Berlin", "0 0 1 * *|America/New_York", "03-01T02:00", "repeated 03-01T05:00")]
    [InlineData("0 0 1 * *|America/New_York", "0 0 1 * *|Europe/Berlin", "03-01T02:00", "dropped 02-28T23:00")]
    [InlineData("0 0 1 * *|America/New_York", "0 0 1 * *|Europe/Berlin", "03-10T02:00", "")]
    [InlineData("0 22 * * *", "0 2 * * *", "03-10T12:00", "dropped 03-10T02:00")]
    [InlineData("0 9 * * mon-fri", "0 7 * * mon-fri", "03-09T08:00", "dropped 03-09T07:00")]
    [InlineData("0 0 * * fri", "0 0 * * mon", "03-11T12:00", "dropped 03-09T00:00")]
    [InlineData("0 0 1 12 *", "0 0 1 2 *", "03-11T12:00", "dropped 02-01T00:00")]
    [InlineData("40 * * * *", "10 * * * *", "03-10T12:20", "dropped 03-10T12:10")]
    [InlineData("0 * * * *|Europe/Berlin", "0 * * * *|Europe/London", "03-10T12:20", "")]
    [InlineData("0 * * * *", "0 2 * * *", "03-10T12:20", "")]
    [InlineData("0 2 * * *", "0 * * * *", "03-10T12:20", "")]
    [InlineData("0 2 * * *", "@never", "03-10T01:00", "")]
    [InlineData("0 3,9,15,21 * * *", "0 1,7,13,19 * * *", "03-10T08:00", "dropped 03-10T07:00")]
    [InlineData("0 1,7,13,19 * * *", "0 3,9,15,21 * * *", "03-10T08:00", "repeated 03-10T09:00")]
    public void A_change_says_which_period_it_drops_or_repeats(string former, string next, string time, string expected)
    {
        ScheduleState changed = JobScheduler.Adopt(Plan(next), AfterLastTick(former, At(time)), At(time));

        IEnumerable<string> dropped = (changed.SkippedRanges ?? []).Select(range => $"dropped {Text(range.First)}");
        string[] repeated = changed.Change!.Repeats is { } period ? [$"repeated {Text(period.Later)}"] : [];
        string.Join(", ", dropped.Concat(repeated)).ShouldBe(expected);
    }

    [Fact]
    public void Changes_back_and_forth_list_a_dropped_period_once_and_repeat_none()
    {
        long now = At("03-10T12:00");
        ScheduleState state = AfterLastTick("0 0 15 * *", now);

        foreach (int day in new[] { 5, 15, 5, 6, 15 }) state = JobScheduler.Adopt(Plan($"0 0 {day} * *"), state, now += 1000);

        state.CountSkipped(SkipReason.ScheduleChanged).ShouldBe(1);
        state.Change!.Repeats.ShouldBeNull();
    }

    [Fact]
    public void A_schedule_that_keeps_moving_away_becomes_a_problem()
    {
        DateTimeOffset now = DateTimeOffset.FromUnixTimeMilliseconds(At("03-10T12:00"));
        ScheduleState state = JobScheduler.Initial(InHalfAnHour(), remembered: null, now.ToUnixTimeMilliseconds());

        for (int change = 0; change < 24; change++)
        {
            now += TimeSpan.FromMinutes(10);
            state = JobScheduler.Adopt(InHalfAnHour(), state, now.ToUnixTimeMilliseconds());
        }

        state.CountSkipped(SkipReason.ScheduleChanged).ShouldBeInRange(2, 4);

        SchedulePlan InHalfAnHour() => Plan(Schedule.Every(TimeSpan.FromHours(1), now.AddMinutes(30)));
    }

    private static long At(string time) => DateTimeOffset.Parse($"2026-{time}Z").ToUnixTimeMilliseconds();

    private static string Text(long instant) => RunText.Instant(instant)[5..16];

    private static SchedulePlan Plan(string schedule) =>
        new ScheduleOptions { Expression = schedule.Split('|')[0], TimeZone = schedule.Split('|').ElementAtOrDefault(1) ?? "UTC" }
            .ToPlan(new LeaderElectionOptions());

    private static ScheduleState AfterLastTick(string schedule, long now)
    {
        SchedulePlan plan = Plan(schedule);
        long tick = new TickSequence(plan.NextAfter).Previous(now).ShouldNotBeNull();
        RunState run = new(tick, Attempt: 1, IsManual: false, "a", tick, tick, RunStatus.Succeeded, Error: null);
        return JobScheduler.Initial(plan, remembered: null, tick) with { Runs = [run] };
    }
}
