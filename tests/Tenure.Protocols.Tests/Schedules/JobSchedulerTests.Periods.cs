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
