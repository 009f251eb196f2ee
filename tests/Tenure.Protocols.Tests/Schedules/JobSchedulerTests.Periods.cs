using Tenure.Protocols.Schedules;

namespace Tenure.Protocols.Tests.Schedules;

// Runs of two ticks that would serve one period.
public sealed partial class JobSchedulerTests
{
    private static SchedulePlan WithoutTick => CatchingUp with { Missed = MissedPolicy.Latest, IgnoresTick = true };

    [Fact]
    public void A_job_without_its_tick_gives_up_an_interrupted_run_once_a_later_tick_is_due()
    {
        Begin(Create(WithoutTick with { Attempts = 3 }), Hour);

        Work(Leader(), (3 * Hour) + (2 * Minute));

        StartedHours.ShouldBe([3]);
        FailedHours.ShouldBe([1, 2]);
    }

    [Theory]
    [InlineData(23, true)]
    [InlineData(2, false)]
    public void A_late_run_of_a_job_without_its_tick_replaces_the_tick_of_the_day_in_which_it_starts(int hour, bool isReplaced)
    {
        long first = hour * Hour;
        Create(WithoutTick with { NextAfter = after => after < first ? first : first + ((((after - first) / Day) + 1) * Day) });

        foreach (long now in new[] { first + (9 * Hour), first + Day, first + (2 * Day) }) Work(Leader(), now);

        _started.Select(run => run.Tick / Day).ShouldBe(isReplaced ? [0, 2] : [0, 1, 2]);
        _record!.FailedRanges.ShouldBe(isReplaced ? [new(first + Day) { IsInDoubt = true }] : null);
    }

    [Fact]
    public void A_retry_from_before_a_month_off_is_listed_and_only_the_latest_tick_runs()
    {
        FailTwice();
        _plan = _plan with { Missed = MissedPolicy.Recent, IsAtomic = true, OwesTicks = true };

        Work(Leader(), (31 * Day) + Hour);

        _started[2..].ShouldBe([(31 * Day, 1)]);
        FailedTicks.CountIn(_record).ShouldBe(30);
    }

    [Fact]
    public void A_paused_tick_that_a_requested_run_has_served_is_not_made_up_for_later()
    {
        JobScheduler leader = Create(CatchingUp);
        _record = _record!.Pause(30 * Minute).Request();
        Work(leader, 150 * Minute);
        _record = _record.Resume(160 * Minute);
        foreach (long hour in Hours(3, 25)) Work(leader, hour * Hour);

        _record = RangeRequests.RequestPaused(_record, TickSpan.All, allowsRepeats: false, _plan.TicksOf).State;

        FailedHours.ShouldBe([1]);
    }

    [Fact]
    public void A_job_that_has_waited_for_its_time_zone_lists_the_ticks_of_any_schedule_that_ends_the_wait()
    {
        Work(Create(Atomic(Day)), Day);

        _plan = Atomic(Day) with { Expression = "moved", NextAfter = after => ((((after - Hour) / Day) + 1) * Day) + Hour, Parse = null };
        Work(Leader(), (8 * Day) + (12 * Hour));

        _started.Select(run => run.Tick / Day).ShouldBe([1, 8]);
        Failed.Select(tick => tick / Day).ShouldBe([2, 3, 4, 5, 6, 7]);
    }

    [Fact]
    public void An_irregular_schedule_that_moves_to_a_later_hour_puts_the_days_second_tick_in_doubt()
    {
        SchedulePlan At(int hour) => Atomic(Day) with { Expression = $"{hour}", NextAfter = Ticks(hour).NextAfter, Parse = Parse };
        static TickSequence Parse(string hour, string zone) => Ticks(int.Parse(hour));
        static TickSequence Ticks(int hour) => new(after => Enumerable.Range(0, 100)
            .Where(day => day % 7 is 0 or 4).Select(day => (day * Day) + (hour * Hour)).First(tick => tick > after));
        Work(Create(At(9)), 9 * Hour);
        _plan = At(17);
        Work(Leader(), 10 * Hour);

        Work(Leader(), 8 * Day);

        RepeatedEffects.IsPossible(_record!, 17 * Hour, _plan.TicksOf).ShouldBeTrue();
        RepeatedEffects.IsPossible(_record!, (4 * Day) + (17 * Hour), _plan.TicksOf).ShouldBeFalse();
    }

    [Fact]
    public void A_rerun_of_a_job_without_its_tick_replaces_the_tick_that_waits_behind_it()
    {
        FailHours(1, 1, WithoutTick);
        Request(TickSpan.All);

        Work(Leader(), (2 * Hour) + (2 * Minute));

        StartedHours.ShouldBe([1]);
        _record!.FailedRanges.ShouldBe([new(2 * Hour) { IsInDoubt = true }]);
    }

    [Fact]
    public void A_last_attempt_that_is_interrupted_puts_the_other_ticks_of_its_period_in_doubt()
    {
        Begin(FailHours(1, 1, WithoutTick), 2 * Hour);

        Work(Leader(), (2 * Hour) + Minute);

        _record!.FailedRanges.ShouldBe([new(Hour) { IsInDoubt = true }, new(2 * Hour)]);
    }

    [Fact]
    public void A_job_that_is_switched_off_after_another_change_keeps_its_failed_ticks_out_of_doubt()
    {
        Work(FailHours(1, 1, AtMinute(0)), 2 * Hour);

        ChangeTo(AtMinute(10), (2 * Hour) + (20 * Minute));
        ChangeTo(AtMinute(10) with { Expression = "never", NextAfter = _ => null }, (2 * Hour) + (30 * Minute));

        _record!.FailedRanges.ShouldBe([new(Hour)]);
    }

    [Theory]
    [InlineData(90)]
    [InlineData(125)]
    public void A_requested_run_after_a_change_serves_the_last_tick_of_the_former_schedule(long minute)
    {
        FailHours(1, 1, AtMinute(0));
        JobScheduler leader = ChangeTo(AtMinute(10), Hour + (20 * Minute));

        _record = _record!.Request();
        Work(leader, minute * Minute);

        _record.FailedRanges.ShouldBe([new(Hour) { IsInDoubt = true }]);
    }

    private JobScheduler ChangeTo(SchedulePlan plan, long now)
    {
        _plan = plan;
        JobScheduler leader = Leader();
        Work(leader, now);
        return leader;
    }

    [Theory]
    [InlineData(70)]
    [InlineData(50)]
    public void Making_up_for_a_pause_gives_no_period_a_tick_of_each_schedule(long pausedAt)
    {
        JobScheduler leader = Create(AtMinute(0));
        if (pausedAt > 60) Work(leader, Hour);
        _record = _record!.Pause(pausedAt * Minute);
        leader = ChangeTo(AtMinute(40), Hour + (20 * Minute));
        _record = _record.Resume(Hour + (50 * Minute));
        Work(leader, Hour + (50 * Minute));

        _record = RangeRequests.RequestPaused(_record, TickSpan.All, allowsRepeats: false, _plan.TicksOf).State;
        Work(Leader(), Hour + (51 * Minute));

        _started.ShouldBe([(Hour, 1)]);
    }

    [Fact]
    public void A_third_attempt_starts_before_the_first_tick_of_a_new_schedule()
    {
        JobScheduler leader = Create(AtMinute(58) with { Attempts = 3, RetryDelay = 10_000, WaitsOutOutages = true });
        Work(leader, 58 * Minute, RunStatus.Failed);
        Work(leader, (58 * Minute) + 10_000, RunStatus.Failed);

        ChangeTo(AtMinute(1) with { Attempts = 3, RetryDelay = 10_000, WaitsOutOutages = true }, 59 * Minute);

        _record!.RetryAt.ShouldBe((61 * Minute) - 10_000);
    }

    [Fact]
    public void Dismissing_the_last_tick_ends_the_failure_of_its_rerun_also_after_a_change()
    {
        JobScheduler leader = FailHours(1, 1, AtMinute(0));
        Request(TickSpan.All);
        Work(leader, Hour + Minute, RunStatus.Failed);
        ChangeTo(AtMinute(10), Hour + (20 * Minute));

        _record = FailedTicks.Dismiss(_record!, new(Hour, Hour), _plan.TicksOf);

        Condition.IsFailing.ShouldBeFalse();
    }

    [Fact]
    public void An_interrupted_run_whose_retry_is_dropped_holds_back_a_rerun_in_its_period()
    {
        JobScheduler leader = FailHours(1, 1, WithoutTick with { Missed = MissedPolicy.None, Attempts = 3 });
        Begin(leader, 2 * Hour);
        Request(TickSpan.All);

        Work(Leader(), (2 * Hour) + (30 * Minute));

        _started.ShouldBeEmpty();
    }

    [Fact]
    public void The_last_tick_before_never_shares_its_period_with_a_much_later_request()
    {
        FailHours(1, 1, AtMinute(0));
        JobScheduler leader = ChangeTo(AtMinute(0) with { Expression = "never", NextAfter = _ => null }, Hour + (20 * Minute));
        _record = _record!.Request();
        Work(leader, (5 * Hour) + Minute, RunStatus.Failed);
        _started.Clear();

        Request(TickSpan.All);
        Work(leader, 6 * Hour);

        StartedHours.ShouldBe([1]);
    }

    /// <summary>An atomic job with a tick at this minute of each hour.</summary>
    private static SchedulePlan AtMinute(long minute) => CatchingUp with
    {
        Expression = $"{minute}",
        NextAfter = after => ((after + Hour - (minute * Minute)) / Hour * Hour) + (minute * Minute),
        Parse = (expression, _) => new(expression == "never" ? _ => null : AtMinute(long.Parse(expression)).NextAfter),
    };
}
