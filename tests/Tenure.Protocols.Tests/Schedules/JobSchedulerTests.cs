using Tenure.Protocols.Schedules;

namespace Tenure.Protocols.Tests.Schedules;

/// <summary>The scheduler's decisions, for a job with a tick in each hour. The first leader claims it at minute 30.</summary>
public sealed partial class JobSchedulerTests
{
    private const long Minute = TimeSpan.MillisecondsPerMinute;
    private const long Hour = TimeSpan.MillisecondsPerHour;

    private readonly List<(long Tick, int Attempt)> _started = [];
    private SchedulePlan _plan = Every(Hour);
    private ScheduleState? _record;
    private long _token;

    private JobVerdict Condition => JobVerdict.Of(_record, now: 0, Minute);

    [Theory]
    [InlineData((int)MissedPolicy.Latest, 30 * Minute, new long[] { 4 }, 3)]
    [InlineData((int)MissedPolicy.Latest, Minute - 1, new long[] { 4 }, 3)]
    [InlineData((int)MissedPolicy.All, 30 * Minute, new long[] { 1, 2, 3, 4 }, 0)]
    [InlineData((int)MissedPolicy.None, Minute, new long[0], 4)]
    [InlineData((int)MissedPolicy.None, Minute - 1, new long[] { 4 }, 3)]
    public void Missed_ticks_follow_the_policy_and_are_counted(int policy, long late, long[] hours, int skipped)
    {
        _plan = _plan with { Missed = (MissedPolicy)policy };
        Work(Leader(), 30 * Minute);

        Work(Leader(), (4 * Hour) + late).ShouldBe(new ScheduleStep.Wait(5 * Hour));

        _started.Select(run => run.Tick / Hour).ShouldBe(hours);
        _record!.Skipped.ShouldBe(skipped);
    }

    [Fact]
    public void A_clock_that_jumps_by_a_century_costs_a_bounded_count()
    {
        _plan = Every(1000);
        Work(Leader(), 0);
        _plan = _plan with { Grace = 1 };

        Work(Leader(), (876_000 * Hour) + 500);

        _started.ShouldBe([(876_000 * Hour, 1)]);
        _record!.Skipped.ShouldBe(SchedulePlan.MaxCounted);
    }

    [Fact]
    public void The_delay_between_attempts_doubles_and_later_ticks_wait()
    {
        _plan = _plan with { Attempts = 3, RetryDelay = 25 * Minute };
        JobScheduler leader = Leader();
        Work(leader, 30 * Minute);

        Work(leader, Hour, RunStatus.Failed).ShouldBe(new ScheduleStep.Wait(85 * Minute));
        Work(leader, 85 * Minute, RunStatus.Failed).ShouldBe(new ScheduleStep.Wait(135 * Minute));
        Work(Leader(), 2 * Hour).ShouldBe(new ScheduleStep.Wait(135 * Minute));
        Work(Leader(), 135 * Minute);

        _started.ShouldBe([(Hour, 1), (Hour, 2), (Hour, 3), (2 * Hour, 1)]);
        RunState late = _record!.Last! with { Attempt = 999, Status = RunStatus.Failed };
        Retries.At(_plan with { Attempts = 1000 }, _record, late).ShouldBe(late.Ended + Hour);
    }

    [Fact]
    public void More_attempts_in_a_deployment_do_not_revive_an_old_failure()
    {
        JobScheduler leader = Leader();
        Work(leader, 30 * Minute);
        Work(leader, Hour, RunStatus.Failed);

        _plan = _plan with { Attempts = 3 };
        Work(Leader(), 90 * Minute);

        _started.ShouldBe([(Hour, 1)]);
    }

    [Fact]
    public void A_start_that_is_stored_runs_during_a_stop_but_not_after_a_loss()
    {
        JobScheduler leader = Leader();
        Work(leader, 30 * Minute);
        leader.Decide(_record, Hour, LeadershipPhase.Stopping).ShouldBeOfType<ScheduleStep.Stop>();

        _record = leader.Decide(_record, Hour, LeadershipPhase.Leading).ShouldBeOfType<ScheduleStep.Write>().State;

        leader.Decide(_record, Hour, LeadershipPhase.Stopping).ShouldBeOfType<ScheduleStep.Run>();
        leader.Decide(_record, Hour, LeadershipPhase.Lost).ShouldBeOfType<ScheduleStep.Stop>();
    }

    [Fact]
    public void A_higher_token_blocks_a_leader_only_until_it_has_outlasted_it()
    {
        JobScheduler former = Leader();
        Work(Leader(), 30 * Minute);

        Work(former, Hour).ShouldBe(new ScheduleStep.Yield(2));
        _started.ShouldBeEmpty();
        former.Outlasted(2);
        Work(former, Hour);

        _started.ShouldBe([(Hour, 1)]);
    }

    [Theory]
    [InlineData(30, 1)]
    [InlineData(7, 0)]
    public void A_changed_schedule_keeps_a_due_tick_only_if_it_has_that_tick_too(int minutes, int runs)
    {
        Work(Leader(), 30 * Minute);

        _plan = Every(minutes * Minute);
        Work(Leader(), Hour + 5000);

        _started.ShouldBe(Enumerable.Repeat((Hour, 1), runs));
        _record!.Skipped.ShouldBe(0);
    }

    [Fact]
    public void An_operators_clock_that_is_ahead_does_not_lengthen_a_pause()
    {
        JobScheduler leader = Leader();
        Work(leader, 30 * Minute);
        _record = _record!.Pause(30 * Minute);
        Work(leader, 150 * Minute).ShouldBe(new ScheduleStep.Wait(null));

        _record = _record.Resume(100 * Hour);

        Work(leader, 150 * Minute).ShouldBe(new ScheduleStep.Wait(3 * Hour));
        (_started.Count, _record.Skipped).ShouldBe((0, 0));
    }

    [Fact]
    public void Only_a_reset_brings_a_job_back_from_the_future()
    {
        JobScheduler leader = Leader();
        Work(leader, 30 * Minute);
        Work(leader, 100 * Hour);
        Work(leader, 90 * Minute).ShouldBe(new ScheduleStep.Wait(101 * Hour));

        _record = _record!.Reset(90 * Minute);

        Work(leader, 90 * Minute).ShouldBe(new ScheduleStep.Wait(2 * Hour));
        _record.Next.ShouldBe(2 * Hour);
        _record.Reset(91 * Minute).ShouldBeSameAs(_record);
    }

    [Fact]
    public void A_reset_during_a_run_drops_the_further_attempts_of_its_tick()
    {
        _plan = _plan with { Attempts = 3 };
        JobScheduler leader = Leader();
        Work(leader, 30 * Minute);
        _record = leader.Decide(_record, 100 * Hour, LeadershipPhase.Leading).ShouldBeOfType<ScheduleStep.Write>().State;

        _record = _record.Reset(90 * Minute);
        leader.Ended(_record.Last!, RunStatus.Failed, error: null, 91 * Minute);

        Work(leader, 2 * Hour).ShouldBe(new ScheduleStep.Wait(3 * Hour));
        _started.ShouldBe([(2 * Hour, 1)]);
        _record.Runs.Select(run => run.Status).ShouldBe([RunStatus.Succeeded, RunStatus.Failed]);
    }

    [Fact]
    public void A_reset_by_a_clock_that_is_a_little_behind_repeats_no_tick()
    {
        JobScheduler leader = Leader();
        Work(leader, 30 * Minute);
        Work(leader, Hour);

        _record = _record!.Reset(Hour - 5000);
        Work(leader, Hour + 1000);

        _started.ShouldBe([(Hour, 1)]);
    }

    [Fact]
    public void A_success_that_an_outage_kept_from_the_record_is_stored_in_the_next_leadership()
    {
        _plan = _plan with { Attempts = 3 };
        JobScheduler leader = Leader();
        Work(leader, 30 * Minute);
        _record = leader.Decide(_record, Hour, LeadershipPhase.Leading).ShouldBeOfType<ScheduleStep.Write>().State;
        RunState ended = leader.Ended(_record.Last!, RunStatus.Succeeded, error: null, Hour + Minute);

        Work(new JobScheduler(_plan, ++_token, "leader 1", ended), Hour + (5 * Minute));

        _started.ShouldBeEmpty();
        _record.Runs.ShouldBe([ended]);
    }

    [Fact]
    public void The_record_keeps_the_last_twenty_runs()
    {
        _plan = _plan with { Missed = MissedPolicy.All };
        Work(Leader(), 30 * Minute);

        Work(Leader(), 25 * Hour);

        _record!.Runs.Select(run => (int)(run.Tick / Hour)).ShouldBe(Enumerable.Range(6, 20).Reverse());
    }

    private static SchedulePlan Every(long interval) =>
        new($"{interval}", "UTC", after => ((after / interval) + 1) * interval,
            MissedPolicy.Latest, Minute, Attempts: 1, RetryDelay: 0)
        {
            Parse = (expression, _) => expression == "never" ? new(_ => null) : new(Every(long.Parse(expression)).NextAfter),
        };

    private JobScheduler Create(SchedulePlan plan)
    {
        _plan = plan;
        JobScheduler leader = Leader();
        Work(leader, 30 * Minute);
        return leader;
    }

    /// <summary>Carries out one write.</summary>
    private void Step(JobScheduler scheduler, long now)
    {
        ScheduleState state =
            scheduler.Decide(_record, now, LeadershipPhase.Leading).ShouldBeOfType<ScheduleStep.Write>().State;
        _record = ScheduleFormat.Read(ScheduleFormat.Write(state), out _).ShouldNotBeNull();
    }

    /// <summary>Carries out writes until a run starts.</summary>
    private RunState Begin(JobScheduler scheduler, long now)
    {
        while (scheduler.Decide(_record, now, LeadershipPhase.Leading) is not ScheduleStep.Run) Step(scheduler, now);
        return _record!.Last!;
    }

    private JobScheduler Leader() => new(_plan, ++_token, $"leader {_token}");

    /// <summary>Carries out writes and runs, and returns the first other step.</summary>
    private ScheduleStep Work(JobScheduler scheduler, long now, RunStatus result = RunStatus.Succeeded)
    {
        while (true)
        {
            switch (scheduler.Decide(_record, now, LeadershipPhase.Leading))
            {
                case ScheduleStep.Write(ScheduleState state):
                    _record = ScheduleFormat.Read(ScheduleFormat.Write(state), out _).ShouldNotBeNull();
                    break;
                case ScheduleStep.Run(RunState run):
                    _started.Add((run.Tick, run.Attempt));
                    _started.Count.ShouldBeLessThan(10_000);
                    scheduler.Ended(run, result, error: null, now);
                    break;
                case var other:
                    return other;
            }
        }
    }
}
