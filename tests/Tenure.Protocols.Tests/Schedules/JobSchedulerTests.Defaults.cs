using Tenure.Protocols.Schedules;

namespace Tenure.Protocols.Tests.Schedules;

// The defaults of AddTenure: catching up, and retries beyond the third attempt.
public sealed partial class JobSchedulerTests
{
    private const long Day = TimeSpan.MillisecondsPerDay;

    private static SchedulePlan CatchingUp =>
        Every(Hour) with { Missed = MissedPolicy.All, IsAtomic = true, OwesTicks = true, LimitsCatchUp = true };

    private IEnumerable<long> FailedHours => (_record!.FailedTicks ?? []).Select(tick => tick / Hour).Reverse();

    [Theory]
    [InlineData(14, 0, 0)]
    [InlineData(500, 0, 0)]
    [InlineData(501, 1, 1)]
    [InlineData(620, 120, 100)]
    public void A_job_that_catches_up_runs_the_newest_500_ticks_and_lists_the_earlier_ones(int hours, int skipped, int listed)
    {
        Create(CatchingUp);

        Work(Leader(), (hours * Hour) + (30 * Minute));

        StartedHours.ShouldBe(Hours(skipped + 1, hours - skipped));
        FailedHours.ShouldBe(Hours(skipped - listed + 1, listed));
        _record!.Skipped.ShouldBe(skipped);
    }

    [Fact]
    public void Catching_up_has_no_limit_if_the_user_has_chosen_it()
    {
        Create(CatchingUp with { LimitsCatchUp = false });

        Work(Leader(), (620 * Hour) + Minute);

        StartedHours.ShouldBe(Hours(1, 620));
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

        _plan = CatchingUp;
        Work(Leader(), 390 * Minute);

        StartedHours.ShouldBe([4, 5, 6]);
        FailedHours.ShouldBeEmpty();
    }

    [Theory]
    [InlineData((int)MissedPolicy.All, false, new long[] { 5, 6 }, new long[0])]
    [InlineData((int)MissedPolicy.All, true, new long[] { 5, 6 }, new long[0])]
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

    [Fact]
    public void The_owed_ticks_of_a_lost_record_are_listed()
    {
        Create(CatchingUp);

        _record = JobScheduler.Initial(_plan, _record, 150 * Minute);

        FailedHours.ShouldBe([1, 2]);
    }

    [Theory]
    [InlineData(24 * 60, 10, 12)]
    [InlineData(24 * 60, 0, 12)]
    [InlineData(24 * 60, 3600, 5)]
    [InlineData(60, 10, 9)]
    [InlineData(1, 10, 3)]
    public void Retries_go_on_until_the_next_tick_for_some_hours_at_most(int minutes, int delaySeconds, int attempts)
    {
        long tick = Day;
        JobScheduler leader = Retrying(minutes * Minute, delaySeconds * 1000);

        for (long now = tick; _record!.FailedTicks is null;)
            now = Work(leader, now, RunStatus.Failed).ShouldBeOfType<ScheduleStep.Wait>().Until!.Value;

        _started.ShouldBe(Enumerable.Range(1, attempts).Select(attempt => (tick, attempt)));
        _record.FailedTicks.ShouldBe([tick]);
    }

    [Fact]
    public void A_further_retry_yields_to_a_tick_that_has_come_during_an_outage()
    {
        FailThreeTimes();

        Work(Leader(), (2 * Day) + 1);

        _started[3..].ShouldBe([(2 * Day, 1)]);
        _record!.FailedTicks.ShouldBe([Day]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_further_attempt_is_repeated_after_a_deployment_but_not_after_a_crash(bool isStopped)
    {
        JobScheduler leader = FailThreeTimes();
        long now = _record!.RetryAt!.Value;
        Begin(leader, now);
        _record = _record.WithLast(_record.Last! with { IsStopped = isStopped });

        Work(Leader(), now + Minute);

        _record.Last!.Status.ShouldBe(isStopped ? RunStatus.Succeeded : RunStatus.Interrupted);
        (_record.FailedTicks is null).ShouldBe(isStopped);
    }

    [Fact]
    public void A_rerun_waits_for_one_further_attempt_and_not_for_hours()
    {
        JobScheduler leader = FailThreeTimes();
        _record = RunRequests.RunAgain(_record!, tick: 0, Day + 31_000);

        Work(leader, Day + 31_000, RunStatus.Failed);

        _started[3..].ShouldBe([(Day, 4), (0, 1)]);
    }

    [Fact]
    public void A_requested_run_gets_no_further_attempts()
    {
        JobScheduler leader = Retrying(2 * Day, retryDelay: 0);
        _record = _record!.Request();

        Work(leader, Day, RunStatus.Failed);

        _started.Count.ShouldBe(3);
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

    /// <summary>The job's first tick is at the end of the first day.</summary>
    private JobScheduler Retrying(long interval, long retryDelay)
    {
        _plan = Every(interval) with { Attempts = 3, RetryDelay = retryDelay, ExtendsRetries = true };
        JobScheduler leader = Leader();
        Work(leader, Day - 1);
        return leader;
    }

    private JobScheduler FailThreeTimes()
    {
        JobScheduler leader = Retrying(Day, retryDelay: 10_000);
        foreach (long elapsed in new long[] { 0, 10_000, 30_000 }) Work(leader, Day + elapsed, RunStatus.Failed);
        return leader;
    }
}
