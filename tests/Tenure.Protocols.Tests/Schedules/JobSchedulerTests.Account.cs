using Tenure.Protocols.Schedules;

namespace Tenure.Protocols.Tests.Schedules;

/// <summary>Ticks that were owed before a pause, a removal, a crash or the write of a new schedule.</summary>
public sealed partial class JobSchedulerTests
{
    private IEnumerable<long> StartedHours => _started.Select(run => run.Tick / Hour);

    [Theory]
    [InlineData((int)MissedPolicy.All, new long[] { 1, 2, 3, 5, 8 }, 0)]
    [InlineData((int)MissedPolicy.Latest, new long[] { 8 }, 4)]
    [InlineData((int)MissedPolicy.None, new long[0], 5)]
    public void Pauses_skip_only_their_own_ticks(int policy, long[] hours, int missed)
    {
        Create(_plan with { Missed = (MissedPolicy)policy });
        _record = _record!.Pause(210 * Minute).Resume(270 * Minute).Pause(330 * Minute).Resume(450 * Minute);

        Work(Leader(), 510 * Minute).ShouldBe(new ScheduleStep.Wait(9 * Hour));

        StartedHours.ShouldBe(hours);
        (_record.Skipped, _record.CountSkipped(SkipReason.Paused)).ShouldBe((missed, 3));
        _record.Pauses.ShouldBeNull();
    }

    [Fact]
    public void A_request_in_a_pause_starts_a_tick_from_before_it_and_keeps_the_others()
    {
        Create(_plan with { Missed = MissedPolicy.All });
        _record = _record!.Pause(210 * Minute).Request();
        Work(Leader(), 270 * Minute);
        StartedHours.ShouldBe([1]);

        _record = _record.Resume(270 * Minute);
        Work(Leader(), 270 * Minute);

        StartedHours.ShouldBe([1, 2, 3]);
    }

    [Fact]
    public void A_change_in_a_pause_keeps_the_shared_ticks_from_before_it()
    {
        Create(_plan with { Missed = MissedPolicy.All });
        _plan = _plan with { TimeZone = "Etc/UTC" };
        _record = JobScheduler.Adopt(_plan, _record!.Pause(150 * Minute), 210 * Minute).Resume(270 * Minute);

        Work(Leader(), 270 * Minute);

        StartedHours.ShouldBe([1, 2]);
        _record.CountSkipped(SkipReason.Paused).ShouldBe(2);
    }

    [Fact]
    public void A_pause_whose_start_an_older_version_has_dropped_lists_all_waiting_ticks()
    {
        Create(_plan with { Missed = MissedPolicy.All });
        _record = (_record!.Pause(150 * Minute) with { Pauses = null }).Resume(210 * Minute);

        Work(Leader(), 210 * Minute);

        _record.SkippedRanges.ShouldBe([new(SkipReason.Paused, Hour, 3 * Hour, 3)]);
    }

    [Fact]
    public void More_pauses_than_the_record_keeps_lose_no_tick()
    {
        Create(_plan);
        for (long hour = 1; hour <= 105; hour++) _record = _record!.Pause((hour * Hour) + 1).Resume((hour * Hour) + 2);

        Work(Leader(), (105 * Hour) + Minute);

        (_started.Count, _record!.Skipped, _record.CountSkipped(SkipReason.Paused)).ShouldBe((1, 99, 5));
    }

    [Fact]
    public void A_pause_by_a_clock_that_is_ahead_does_not_hide_a_later_one()
    {
        Create(_plan with { Missed = MissedPolicy.All });
        _record = _record!.Pause(100 * Hour).Resume(40 * Minute).Pause(50 * Minute).Resume(150 * Minute);

        Work(Leader(), 150 * Minute).ShouldBe(new ScheduleStep.Wait(3 * Hour));

        _record.CountSkipped(SkipReason.Paused).ShouldBe(2);
    }

    [Fact]
    public void A_schedule_that_returns_lists_the_tick_of_its_absence_and_does_not_run_it()
    {
        Create(_plan);
        _record = JobScheduler.Adopt(Every(24 * Hour), _record!, 40 * Minute);

        Work(Leader(), Hour + 1000);

        _started.ShouldBeEmpty();
        _record.SkippedRanges.ShouldBe([new(SkipReason.ScheduleChanged, Hour, Hour, 1)]);
    }

    [Fact]
    public void A_short_removal_keeps_the_ticks_that_were_waiting()
    {
        Create(_plan with { Missed = MissedPolicy.All });
        _record = _record!.Remove(210 * Minute);

        Work(Leader(), 220 * Minute);

        StartedHours.ShouldBe([1, 2, 3]);
    }

    [Fact]
    public void A_schedule_that_is_stored_late_counts_from_when_it_was_given()
    {
        Create(Every(24 * Hour));
        _plan = Every(Hour) with { Set = "shop", Missed = MissedPolicy.All, Since = 90 * Minute };

        Work(Leader(), 210 * Minute);

        StartedHours.ShouldBe([2, 3]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_replica_lists_the_ticks_that_it_was_owed_before_another_stored_the_same_schedule(bool isNewJob)
    {
        SchedulePlan later = _plan with { Set = "shop", Since = 150 * Minute };
        Create(Every(24 * Hour));
        _record = isNewJob ? JobScheduler.Initial(later, remembered: null, 3 * Hour) : JobScheduler.Adopt(later, _record!, 3 * Hour);
        OnDemandRules earlier = new OnDemandRules(later with { Since = 90 * Minute }, "a", HasSource: true).After(_record, 3 * Hour);

        ScheduleState listed = earlier.Correct(_record, isStandby: false, 3 * Hour).ShouldNotBeNull();

        listed.SkippedRanges.ShouldBe([new(SkipReason.ScheduleChanged, 2 * Hour, 2 * Hour, 1)]);
        earlier.After(listed, 3 * Hour).Correct(listed, isStandby: false, 3 * Hour).ShouldBeNull();
    }

    [Fact]
    public void After_a_canary_the_restored_schedule_runs_its_newest_tick_and_lists_the_older_ones()
    {
        Create(Every(24 * Hour));
        _plan = Every(Hour) with { Set = "shop", Since = 0 };
        _record = ScheduleConflict.Report(_plan, _record! with { Set = "shop" }, "old", (3 * Hour) + 30_000);

        _record = JobScheduler.Adopt(_plan, _record!, (3 * Hour) + 50_000);
        Work(Leader(), (3 * Hour) + 50_000);

        StartedHours.ShouldBe([3]);
        _record.SkippedRanges.ShouldBe([new(SkipReason.ScheduleChanged, Hour, 2 * Hour, 2)]);
    }

    [Fact]
    public void The_end_of_a_run_does_not_acknowledge_a_report_for_a_schedule_that_has_replaced_its_own()
    {
        JobScheduler leader = Create(_plan with { Set = "shop" });
        RunState run = Begin(leader, Hour);
        _record = JobScheduler.Adopt(Every(24 * Hour) with { Set = "shop" }, _record!, Hour);
        _record = ScheduleConflict.Report(_plan, _record, "a", Hour);

        leader.Ended(run, RunStatus.Succeeded, error: null, Hour);
        Step(leader, Hour);

        _record!.Rival.ShouldNotBeNull().IsAcknowledged.ShouldBeFalse();
    }

    [Fact]
    public void A_third_schedule_lists_the_tick_of_one_that_was_about_to_be_restored()
    {
        Create(Every(24 * Hour));
        _record = ScheduleConflict.Report(Every(Hour), _record!, "old", Hour + 5000);

        _record = JobScheduler.Adopt(Every(12 * Hour) with { Set = "shop" }, _record!, Hour + 10_000);

        _record.SkippedRanges.ShouldBe([new(SkipReason.ScheduleChanged, Hour, Hour, 1)]);
    }

    [Fact]
    public void The_report_of_a_past_deployment_lists_no_ticks_when_its_schedule_returns()
    {
        Create(Every(24 * Hour));
        _record = ScheduleConflict.Acknowledge(ScheduleConflict.Report(Every(Hour), _record!, "old", 40 * Minute)!);

        _record = JobScheduler.Adopt(Every(Hour), _record, 630 * Minute);

        _record.SkippedRanges.ShouldBeNull();
    }

    [Fact]
    public void A_new_schedule_does_not_get_the_jitter_of_the_run_during_which_it_was_stored()
    {
        JobScheduler leader = Create(_plan with { Set = "shop", Jitter = Hour });
        RunState run = Begin(leader, Hour + _plan.JitterOf(Hour));
        _record = JobScheduler.Adopt(Every(1000) with { Set = "shop", Jitter = Hour }, _record!, run.Started);

        leader.Ended(run, RunStatus.Succeeded, error: null, run.Started);
        Step(leader, run.Started);

        _record!.NextDelay.ShouldBeLessThan(1000);
    }

    [Theory]
    [InlineData(Hour, true, 1)]
    [InlineData(Hour, false, 0)]
    [InlineData(1000, true, 0)]
    public void A_new_job_lists_the_tick_that_came_before_its_first_leadership(long interval, bool isNew, int skips)
    {
        JobScheduler leader = new(Every(interval) with { Since = Hour - 5000 }, token: 1, "a") { IsJobNew = isNew };

        Work(leader, Hour + 5000);

        _started.ShouldBeEmpty();
        _record!.CountSkipped(SkipReason.ScheduleChanged).ShouldBe(skips);
    }

    [Fact]
    public void A_permanent_leader_restores_its_schedule()
    {
        JobScheduler leader = Create(_plan with { Since = 0 });
        _record = JobScheduler.Adopt(Every(24 * Hour) with { Set = "shop" }, _record!, Hour - 1000);

        Work(leader, Hour + 1000);

        StartedHours.ShouldBe([1]);
    }

    /// <param name="heartbeat">The last sign of life of a run that began at minute 60, and has no result.
    /// An older version stores none.</param>
    [Theory]
    [InlineData(null, 110, true)]
    [InlineData(60, 61, true)]
    [InlineData(60, 62, false)]
    [InlineData(100, 101, true)]
    [InlineData(100, 102, false)]
    public void Without_missed_ticks_only_a_retry_that_is_itself_missed_is_dropped(int? heartbeat, int takeover, bool isRetried)
    {
        RunState run = Begin(Create(_plan with { Missed = MissedPolicy.None, Attempts = 3 }), Hour);
        _record = _record!.WithLast(run with { AliveAt = heartbeat * Minute });

        Work(Leader(), takeover * Minute);

        _started.ShouldBe(isRetried ? [(Hour, 2)] : []);
        FailedHours.ShouldBe(isRetried ? [] : [1]);
    }

    [Theory]
    [InlineData(0, 2)]
    [InlineData(1, 1)]
    public void A_long_delay_does_not_make_a_retry_missed(int minutesLate, int starts)
    {
        JobScheduler leader = Create(_plan with { Missed = MissedPolicy.None, Attempts = 2, RetryDelay = 30 * Minute });
        Work(leader, Hour, RunStatus.Failed);

        Work(leader, (90 + minutesLate) * Minute);

        _started.Count.ShouldBe(starts);
    }

    [Theory]
    [InlineData(1, 1, (int)MissedPolicy.All, (int)CrashRetry.None)]
    [InlineData(2, 1, (int)MissedPolicy.All, (int)CrashRetry.Isolated)]
    [InlineData(2, 1, (int)MissedPolicy.None, (int)CrashRetry.Isolated)]
    [InlineData(3, 1, (int)MissedPolicy.All, (int)CrashRetry.Shared)]
    [InlineData(9, 2, (int)MissedPolicy.None, (int)CrashRetry.Isolated)]
    public void A_retry_is_isolated_after_two_crashes_or_as_the_last_attempt(int attempts, int crashes, int policy, int kind)
    {
        Create(_plan with { Attempts = attempts, Missed = (MissedPolicy)policy });
        for (int crash = 0; crash < crashes; crash++) Begin(Leader(), Hour);

        Step(Leader(), Hour);

        CrashRetries.KindOf(_plan, _record!, Hour).ShouldBe((CrashRetry)kind);
        CrashRetries.KindOf(_plan, _record!, Hour + 70_000)
            .ShouldBe(policy == (int)MissedPolicy.None ? CrashRetry.None : (CrashRetry)kind);
    }
}
