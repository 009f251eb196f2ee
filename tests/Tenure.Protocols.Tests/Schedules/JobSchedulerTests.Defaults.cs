using Tenure.Protocols.Schedules;

namespace Tenure.Protocols.Tests.Schedules;

// The defaults of AddTenure: catching up, and the wait before the third attempt.
public sealed partial class JobSchedulerTests
{
    private const long Day = TimeSpan.MillisecondsPerDay;

    private static SchedulePlan CatchingUp => Atomic(Hour);

    private IEnumerable<long> FailedHours => Failed.Select(tick => tick / Hour);

    private IEnumerable<long> Failed => (_record!.FailedRanges ?? [])
        .SelectMany(range => range.TicksBy(_plan.TicksOf)?.Between(range.First - 1, range.Last) ?? [range.First]);

    [Theory]
    [InlineData(24 * 60, 30 * 24 * 60, 1)]
    [InlineData(60, 620 * 60, 1)]
    [InlineData(5, 620 * 60, 12)]
    [InlineData(5, 50, 4)]
    public void A_job_catches_up_on_the_latest_tick_and_those_of_the_last_hour_and_lists_the_others(int minutes, int until, int started)
    {
        long interval = minutes * Minute;
        Create(Atomic(interval));
        long[] due = [.. new TickSequence(_plan.NextAfter).Between(30 * Minute, until * Minute)];

        Work(Leader(), (until + 2) * Minute);

        _started.Select(run => run.Tick).ShouldBe(due.TakeLast(started));
        Failed.ShouldBe(due.SkipLast(started));
        FailedTicks.CountIn(_record).ShouldBe(due.Length - started);
    }

    [Fact]
    public void Catching_up_has_no_limit_if_the_user_has_chosen_it()
    {
        Create(CatchingUp with { Missed = MissedPolicy.All });

        Work(Leader(), (620 * Hour) + Minute);

        StartedHours.ShouldBe(Hours(1, 620));
    }

    [Fact]
    public void A_schedule_that_changes_after_a_year_off_lists_each_tick_of_the_former_one()
    {
        Create(Atomic(1000));

        _plan = Atomic(Hour);
        Work(Leader(), (365 * Day) + (30 * Minute) + 500);

        FailedTicks.CountIn(_record).ShouldBe((365 * Day / 1000) - _started.Count);
        _record!.FailedRanges!.ShouldAllBe(range => !range.IsInDoubt);
    }

    [Fact]
    public void A_job_that_cannot_catch_up_lists_its_missed_ticks_but_not_those_of_a_pause()
    {
        Create(CatchingUp with { Missed = MissedPolicy.Latest });
        _record = _record!.Pause(90 * Minute).Resume(210 * Minute);

        Work(Leader(), (6 * Hour) + (30 * Minute));

        StartedHours.ShouldBe([6]);
        FailedHours.ShouldBe([1, 4, 5]);
    }

    [Fact]
    public void Catching_up_runs_no_tick_that_is_already_listed_as_skipped()
    {
        Create(Every(Hour));
        Work(Leader(), 270 * Minute);

        _plan = CatchingUp with { Missed = MissedPolicy.All };
        Work(Leader(), 390 * Minute);

        StartedHours.ShouldBe([4, 5, 6]);
        FailedHours.ShouldBeEmpty();
    }

    [Theory]
    [InlineData((int)MissedPolicy.All, false, new long[] { 5, 6 }, new long[0])]
    [InlineData((int)MissedPolicy.All, true, new long[] { 5, 6 }, new long[0])]
    [InlineData((int)MissedPolicy.Recent, true, new long[] { 6 }, new long[] { 5 })]
    [InlineData((int)MissedPolicy.Latest, false, new long[] { 6 }, new long[] { 5 })]
    public void The_ticks_that_a_restore_has_undone_wait_for_an_operator(int policy, bool isListed, long[] started, long[] failed)
    {
        Create(CatchingUp with { Missed = (MissedPolicy)policy });
        CommitMark mark = new(Database: 7, 4 * Hour) { UnrecordedAfter = _record!.Cursor };
        _record = LostEffects.Raise(_record, mark);
        if (isListed) _record = LostEffects.List(_record, mark, CommitHistory.NoTick, _plan.TicksOf(_record));

        Work(Leader(), 390 * Minute);

        StartedHours.ShouldBe(started);
        FailedHours.ShouldBe(failed);
        _record.Lost?.Ticks.ShouldBe([Hour, 2 * Hour, 3 * Hour, 4 * Hour]);
    }

    [Theory]
    [InlineData(false, new long[] { 1, 2 })]
    [InlineData(true, new long[0])]
    public void A_tenant_that_returns_is_owed_the_ticks_from_before_it_left(bool isForgotten, long[] listed)
    {
        Create(CatchingUp);
        _record = _record!.Remove(150 * Minute);
        if (isForgotten) _record = _record.Forget();

        Work(Leader(), 390 * Minute);

        StartedHours.ShouldBeEmpty();
        FailedHours.ShouldBe(listed);
    }

    [Fact]
    public void The_owed_ticks_of_a_lost_record_are_listed()
    {
        Create(CatchingUp);

        _record = JobScheduler.Initial(_plan, _record, 150 * Minute);

        FailedHours.ShouldBe([1, 2]);
    }

    [Theory]
    [InlineData(24 * 60 * 60, 3, new[] { 0, 10, 310 })]
    [InlineData(5 * 60, 3, new[] { 0, 10, 290 })]
    [InlineData(60, 3, new[] { 0, 10, 50 })]
    [InlineData(15, 3, new[] { 0, 10, 10 })]
    [InlineData(24 * 60 * 60, 5, new[] { 0, 10, 310, 610, 910 })]
    public void The_third_attempt_waits_five_minutes_but_starts_before_the_next_tick(int seconds, int attempts, int[] starts)
    {
        JobScheduler leader = Retrying(seconds * 1000, retryDelay: null, attempts);

        FailUntilListed(leader, Day);

        _record!.Runs.Where(run => run.Tick == Day).Reverse().Select(run => (int)((run.Started - Day) / 1000)).ShouldBe(starts);
        Failed.ShouldBe([Day]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_requested_run_and_a_chosen_delay_only_double_the_wait(bool isRequested)
    {
        JobScheduler leader = Retrying(isRequested ? 2 * Day : Day, isRequested ? null : 10_000);
        if (isRequested) _record = _record!.Request();

        FailUntilListed(leader, Day);

        _record!.Runs.Select(run => run.Started - Day).ShouldBe([30_000, 10_000, 0]);
    }

    [Fact]
    public void A_rerun_does_not_wait_five_minutes_for_the_third_attempt_of_another_tick()
    {
        JobScheduler leader = FailTwice();
        _record = RunRequests.RunAgain(_record!, tick: 0, Day + 11_000);

        Work(leader, Day + 11_000);

        _started[2..].ShouldBe([(Day, 3), (0, 1)]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_job_that_is_switched_off_gets_no_further_attempt_and_is_not_failing(bool isRunning)
    {
        JobScheduler leader = FailTwice();
        SchedulePlan never = _plan with { Expression = "never", NextAfter = _ => null };
        if (isRunning) _plan = _plan with { Attempts = 5 };
        RunState? run = isRunning ? Begin(leader = Leader(), Day + (6 * Minute)) : null;

        _record = JobScheduler.Adopt(never, _record!, Day + (6 * Minute));
        if (run is not null) leader.Ended(run, RunStatus.Failed, error: null, Day + (6 * Minute));
        if (run is not null) Step(leader, Day + (6 * Minute));
        _plan = never;
        Work(Leader(), Day + Hour, RunStatus.Failed).ShouldBe(new ScheduleStep.Wait(Until: null));

        _started.Count.ShouldBe(2);
        Failed.ShouldBe([Day]);
        JobVerdict.Of(_record, Day + Hour, Minute).Problem.ShouldBeNull();
    }

    [Fact]
    public void A_failure_that_a_later_tick_has_ended_does_not_return_when_the_job_is_switched_off()
    {
        JobScheduler leader = Create(_plan);
        _record = _record!.Request();
        Work(leader, 40 * Minute, RunStatus.Failed);
        Work(leader, Hour);

        _record = JobScheduler.Adopt(_plan with { Expression = "never", NextAfter = _ => null }, _record, Hour + Minute);

        JobVerdict.Of(_record, Day, Minute).Problem.ShouldBeNull();
    }

    [Fact]
    public void After_an_outage_a_job_without_its_tick_runs_once_although_a_retry_waits()
    {
        FailTwice();
        _plan = _plan with { IsAtomic = true, OwesTicks = true, IgnoresTick = true };

        Work(Leader(), (3 * Day) + Hour);

        _started[2..].ShouldBe([(3 * Day, 1)]);
        Failed.ShouldBe([Day, 2 * Day]);
    }

    [Theory]
    [InlineData(Minute, false)]
    [InlineData(Minute + 1, true)]
    public void A_job_is_failing_at_once_if_its_retry_is_far_away(long retryDelay, bool isFailing)
    {
        Work(Retrying(Day, retryDelay), Day, RunStatus.Failed);

        JobVerdict.Of(_record, Day, Minute).IsFailing.ShouldBe(isFailing);
    }

    private static IEnumerable<long> Hours(int first, int count) => Enumerable.Range(first, count).Select(hour => (long)hour);

    private static SchedulePlan Atomic(long interval) =>
        Every(interval) with { Missed = MissedPolicy.Recent, IsAtomic = true, OwesTicks = true };

    /// <summary>The job's first tick is at the end of the first day.</summary>
    private JobScheduler Retrying(long interval, long? retryDelay, int attempts = 3)
    {
        _plan = Every(interval) with { Attempts = attempts, RetryDelay = retryDelay ?? 10_000, WaitsOutOutages = retryDelay is null };
        JobScheduler leader = Leader();
        Work(leader, Day - 1);
        return leader;
    }

    private JobScheduler FailTwice()
    {
        JobScheduler leader = Retrying(Day, retryDelay: null);
        foreach (long elapsed in new long[] { 0, 10_000 }) Work(leader, Day + elapsed, RunStatus.Failed);
        return leader;
    }

    private void FailUntilListed(JobScheduler leader, long now)
    {
        while (_record!.FailedRanges is null) now = Work(leader, now, RunStatus.Failed).ShouldBeOfType<ScheduleStep.Wait>().Until!.Value;
    }
}
