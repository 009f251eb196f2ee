using Tenure.Jobs;
using Tenure.Protocols.Schedules;

namespace Tenure.Tests.Schedules;

/// <summary>Which changes of a schedule drop or repeat a period. Times are in UTC, and in 2026.</summary>
public sealed class PeriodShiftTests
{
    /// <param name="former">An expression, and after a bar its time zone. Its last tick before the change has run.</param>
    /// <param name="next">The new schedule, or several that follow each other at once.</param>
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
    [InlineData("0 0 1 3,6,9,12 *", "0 0 1 2,5,8,11 *", "02-20T08:00", "dropped 02-01T00:00")]
    [InlineData("0 0 1 1,4,7,10 *", "0 0 1 2,5,8,11 *", "01-20T08:00", "repeated 02-01T00:00")]
    [InlineData("0 9 * * *", "@every 1d from 2026-03-11T07:00", "03-10T08:00", "dropped 03-10T07:00")]
    [InlineData("0 23 * * *|America/Los_Angeles", "0 1 * * *|Europe/Berlin", "03-11T01:00", "dropped 03-11T00:00")]
    [InlineData("7 * * * *|Asia/Kolkata", "41 * * * *|Asia/Kolkata", "03-10T18:56", "repeated 03-10T19:11")]
    [InlineData("0 0 15 * *", "@never>0 0 5 * *", "03-10T12:00", "dropped 03-05T00:00")]
    [InlineData("0 0 15 * *", "0 5 * * *>0 0 5 * *", "03-10T12:00", "dropped 03-05T00:00")]
    [InlineData("0 0 5 * *", "0 5 * * *>0 0 15 * *", "03-10T12:00", "repeated 03-15T00:00")]
    [InlineData("0 0 15 * *", "0 0 5 * *>0 0 15 * *", "03-10T12:00", "")]
    [InlineData("0 0 15 * *", "0 0 3 * *>0 0 15 * *>0 0 5 * *>0 0 6 * *", "03-10T12:00", "dropped 03-05T00:00")]
    [InlineData("0 0 5 * *", "0 0 15 * *>0 0 5 * *", "03-10T12:00", "")]
    public void A_change_says_which_period_it_drops_or_repeats(string former, string next, string time, string expected)
    {
        ScheduleState changed = next.Split('>')
            .Aggregate(AfterLastTick(former, At(time)), (state, schedule) => JobScheduler.Adopt(Plan(schedule), state, At(time)));

        IEnumerable<string> dropped = (changed.SkippedRanges ?? []).Select(range => $"dropped {Text(range.First)}");
        string[] repeated = changed.Change!.Repeats is { } period ? [$"repeated {Text(period.Later)}"] : [];
        string.Join(", ", dropped.Concat(repeated)).ShouldBe(expected);
    }

    [Fact]
    public void A_short_pause_around_a_change_does_not_hide_the_dropped_period()
    {
        long now = At("03-10T12:00");

        ScheduleState state = JobScheduler.Adopt(Plan("0 0 5 * *"), AfterLastTick("0 0 15 * *", now).Pause(now), now);

        state.CountSkipped(SkipReason.ScheduleChanged).ShouldBe(1);
    }

    [Fact]
    public void Each_dropped_month_is_listed()
    {
        ScheduleState state = JobScheduler.Adopt(Plan("0 0 5 * *"), AfterLastTick("0 0 15 * *", At("03-10T12:00")), At("03-10T12:00"));

        state = JobScheduler.Adopt(Plan("0 0 3 * *"), state, At("04-04T12:00"));

        state.SkippedRanges!.Select(range => Text(range.First)).ShouldBe(["04-03T00:00", "03-05T00:00"]);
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
