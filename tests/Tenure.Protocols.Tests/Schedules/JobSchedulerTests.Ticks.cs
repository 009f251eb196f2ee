using Tenure.Protocols.Schedules;

namespace Tenure.Protocols.Tests.Schedules;

/// <summary>Each planned tick runs or is skipped with a reason, whatever the options and deployments are.</summary>
public sealed partial class JobSchedulerTests
{
    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 12)]
    public void Ten_planned_stops_use_no_attempt_unless_there_is_only_one(int attempts, int starts)
    {
        Create(_plan with { Attempts = attempts });

        do
        {
            // The process is killed after it has stored the stop.
            RunState run = Begin(Leader(), Hour);
            _record = _record!.WithLast(run with { IsStopped = true });
            Step(Leader(), Hour);
            if (_record.RetryAt is not null) Condition.IsFailing.ShouldBeFalse();
        }
        while (_record.RetryAt is not null);

        _record.Last!.Attempt.ShouldBe(starts);
        Condition.IsFailing.ShouldBeTrue();
    }

    [Fact]
    public void A_planned_stop_does_not_double_the_retry_delay()
    {
        JobScheduler leader = Create(_plan with { Attempts = 2, RetryDelay = Minute });
        leader.Ended(Begin(leader, Hour) with { IsStopped = true }, RunStatus.Interrupted, error: null, Hour);

        Work(leader, Hour, RunStatus.Failed).ShouldBe(new ScheduleStep.Wait(Hour + Minute));
    }

    [Theory]
    [InlineData(60, (int)MissedPolicy.All, new long[] { 1, 2, 3, 4, 5 }, 0, 0)]
    [InlineData(20, (int)MissedPolicy.Latest, new long[] { 5 }, 4, 0)]
    [InlineData(40, (int)MissedPolicy.All, new long[] { 2, 4 }, 0, 3)]
    [InlineData(40, (int)MissedPolicy.Latest, new long[] { 4 }, 1, 3)]
    [InlineData(40, (int)MissedPolicy.None, new long[0], 2, 3)]
    [InlineData(7, (int)MissedPolicy.All, new long[0], 0, 5)]
    public void A_change_in_a_downtime_keeps_the_shared_ticks(
        int minutes, int policy, long[] hours, int missed, int dropped)
    {
        Create(_plan);
        _plan = Every(minutes * Minute) with { TimeZone = "Etc/UTC", Missed = (MissedPolicy)policy };

        Step(Leader(), 330 * Minute);
        Work(Leader(), 330 * Minute);

        _started.Select(run => run.Tick).ShouldBe(hours.Select(hour => hour * Hour));
        _record!.Skipped.ShouldBe(missed);
        _record.CountSkipped(SkipReason.ScheduleChanged).ShouldBe(dropped);
        _record.Backlog.ShouldBeNull();
    }

    [Fact]
    public void More_shared_ticks_than_the_record_can_list_are_not_lost()
    {
        Create(_plan);
        _plan = _plan with { TimeZone = "Etc/UTC" };

        Work(Leader(), 1000 * Hour);

        _started.ShouldBe([(1000 * Hour, 1)]);
        _record!.SkippedRanges.ShouldBe([new(SkipReason.Missed, Hour, 999 * Hour, 999)]);
    }

    [Fact]
    public void The_ticks_of_a_pause_are_counted_also_before_a_requested_run()
    {
        JobScheduler leader = Create(_plan);
        _record = _record!.Pause(30 * Minute).Request();
        Work(leader, 150 * Minute);
        _record = _record.Resume(210 * Minute);
        Work(leader, 210 * Minute);

        _record.CountSkipped(SkipReason.Paused).ShouldBe(3);
        _record.Skipped.ShouldBe(0);
    }

    [Fact]
    public void A_removed_job_that_comes_back_skips_only_what_it_has_missed()
    {
        JobScheduler leader = Create(_plan with { Missed = MissedPolicy.All });
        _record = _record!.Remove(30 * Minute);

        Work(leader, 3 * Hour);

        _started.ShouldBe([(3 * Hour, 1)]);
        _record.SkippedRanges.ShouldBe([new(SkipReason.Removed, Hour, 2 * Hour, 2)]);
    }

    [Theory]
    [InlineData(true, (int)SkipReason.Paused)]
    [InlineData(false, (int)SkipReason.RecordLost)]
    public void A_lost_record_keeps_its_pause_and_repeats_nothing(bool isPaused, int reason)
    {
        Create(_plan);
        JobScheduler leader = Leader();
        leader.Remembered = _record!.Request() with { IsPaused = isPaused };
        _record = null;

        Work(leader, 90 * Minute);

        _started.ShouldBeEmpty();
        _record!.IsPaused.ShouldBe(isPaused);
        _record.SkippedRanges.ShouldBe([new((SkipReason)reason, Hour, Hour, 1)]);
    }

    [Fact]
    public void A_tick_that_runs_when_its_record_is_lost_is_listed_as_failed()
    {
        Create(_plan);
        RunState running = new(Hour, Attempt: 1, IsManual: false, "a", Started: Hour, Ended: null, RunStatus.Running, Error: null);

        ScheduleState restored = JobScheduler.Initial(_plan, _record! with { Cursor = Hour, Runs = [running] }, Hour + Minute);

        restored.FailedRanges.ShouldBe([new(Hour)]);
    }

    [Fact]
    public void A_new_leader_lists_the_failed_ticks_that_an_older_version_has_left_out()
    {
        JobScheduler leader = Create(_plan with { Attempts = 2, RetryDelay = Minute });
        Attempt(Hour, RunStatus.Failed, RunStatus.Failed);
        _record = FailedTicks.Dismiss(_record!);
        Attempt(2 * Hour, RunStatus.Failed, RunStatus.Failed);
        Attempt(3 * Hour, RunStatus.Failed, RunStatus.Succeeded);
        Attempt(4 * Hour, RunStatus.Failed);
        _record = RunRequests.Cancel(_record, 4 * Hour);
        Attempt(5 * Hour, RunStatus.Failed);
        FailedHours.ShouldBe([2]);
        _record = _record with { FailedRanges = null };

        Work(Leader(), 5 * Hour);

        FailedHours.ShouldBe([2]);

        void Attempt(long tick, params RunStatus[] results)
        {
            foreach ((int index, RunStatus result) in results.Index()) Work(leader, tick + (index * Minute), result);
        }
    }

    [Fact]
    public void Retries_end_at_the_next_tick_also_after_a_downtime()
    {
        JobScheduler leader = Create(_plan with { Attempts = 9, RetryDelay = 25 * Minute, RetryUntilNextTick = true });

        Work(leader, Hour, RunStatus.Failed);
        Work(leader, 85 * Minute, RunStatus.Failed).ShouldBe(new ScheduleStep.Wait(2 * Hour));
        Work(leader, 2 * Hour, RunStatus.Failed);
        Work(Leader(), 3 * Hour);

        _started.ShouldBe([(Hour, 1), (Hour, 2), (2 * Hour, 1), (3 * Hour, 1)]);
    }

    [Fact]
    public void Ticks_during_a_run_are_skipped_and_not_overdue_before_its_timeout()
    {
        JobScheduler leader = Create(_plan with { SkipWhileRunning = true, Timeout = 5 * Hour });
        leader.Ended(Begin(leader, Hour), RunStatus.Succeeded, error: null, 210 * Minute);
        Condition.Due.ShouldBe(6 * Hour);

        Work(leader, 210 * Minute).ShouldBe(new ScheduleStep.Wait(4 * Hour));

        _record!.SkippedRanges.ShouldBe([new(SkipReason.StillRunning, 2 * Hour, 3 * Hour, 2)]);
    }

    [Fact]
    public void Jitter_delays_each_start_but_makes_no_tick_missed_or_overdue()
    {
        Create(_plan with { Jitter = 5 * Hour, Missed = MissedPolicy.None });

        for (long tick = Hour; tick <= 20 * Hour; tick += Hour)
        {
            long start = JobScheduler.DueAt(_plan, _record!, tick)!.Value;
            start.ShouldBeInRange(tick + 1, tick + Hour - 1);
            Condition.Due.ShouldBe(start);
            JobScheduler.DueAt(_plan with { Jitter = 0 }, _record!, tick).ShouldBe(start);
            Work(Leader(), start);
            _started[^1].ShouldBe((tick, 1));
        }

        (_plan with { Election = "other" }).JitterOf(Hour).ShouldNotBe(_plan.JitterOf(Hour));
    }

    [Fact]
    public void A_request_starts_the_tick_that_waits_for_its_jitter()
    {
        JobScheduler leader = Create(_plan with { Jitter = Hour });
        _record = _record!.Request();

        Work(leader, Hour + 1);

        _started.ShouldBe([(Hour, 1)]);
    }

    [Fact]
    public void A_job_without_ticks_runs_on_request_and_is_never_due()
    {
        JobScheduler leader = Create(_plan with { NextAfter = _ => null, Jitter = Hour });
        _record = _record!.Request();

        Work(leader, Hour).ShouldBe(new ScheduleStep.Wait(null));

        _started.ShouldBe([(Hour, 1)]);
        Condition.Due.ShouldBeNull();
    }

    [Fact]
    public void A_set_claims_a_job_and_starts_its_tick_in_one_write()
    {
        Create(_plan with { Set = "shop" });

        Step(Leader(), Hour);

        _record!.Last.ShouldNotBeNull().Runner.ShouldBe($"leader {_record.Token}");
    }
}
