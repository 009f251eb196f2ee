using Tenure.Protocols.Schedules;

namespace Tenure.Protocols.Tests.Schedules;

// What an operator's process finds out from the record alone, before it requests a run.
public sealed partial class JobSchedulerTests
{
    [Fact]
    public void A_part_of_a_pause_runs_before_a_leader_has_counted_it_and_the_rest_stays_skipped()
    {
        const long Resumed = (10 * Hour) + 1;
        JobScheduler leader = Create(_plan);
        _record = RangeRequests.PassPauses(_record!.Pause(30 * Minute).Resume(Resumed), Resumed, _plan.TicksOf);

        _record = RangeRequests.RequestPaused(_record, new(4 * Hour, (6 * Hour) + 1), allowsRepeats: false, _plan.TicksOf).State;
        Work(leader, Resumed);

        StartedHours.ShouldBe([4, 5, 6]);
        _record.SkippedRanges!.Select(skip => (skip.First / Hour, skip.Count)).ShouldBe([(7, 4), (1, 3)]);
        _record.CountSkipped(SkipReason.Paused).ShouldBe(7);
    }

    [Fact]
    public void A_requested_run_during_a_pause_has_served_the_period_of_its_tick()
    {
        JobScheduler leader = Create(CatchingUp);
        _record = _record!.Pause(30 * Minute).Request();
        Work(leader, (2 * Hour) + Minute);
        _record = _record.Resume((3 * Hour) + 1);
        Work(leader, (3 * Hour) + 1);

        RequestedTicks request = RangeRequests.RequestPaused(_record, TickSpan.All, allowsRepeats: false, _plan.TicksOf);

        (request.Requested, request.InDoubt).ShouldBe((2, 0));
        Hours(1, 3).Where(hour => RepeatedEffects.IsPossible(_record, hour * Hour, _plan.TicksOf)).ShouldBe([2]);
    }

    [Theory]
    [InlineData(true, true, true)]
    [InlineData(true, false, true)]
    [InlineData(false, true, false)]
    public void Only_the_period_of_an_atomic_job_is_served_by_its_tick(bool isAtomic, bool succeeds, bool isServed)
    {
        JobScheduler leader = Create(CatchingUp with { IsAtomic = isAtomic });

        Work(leader, Hour, succeeds ? RunStatus.Succeeded : RunStatus.Failed);

        RepeatedEffects.IsPeriodServed(_record!, Hour + Minute, _plan.TicksOf).ShouldBe(isServed);
        RepeatedEffects.IsPeriodServed(_record!, 2 * Hour, _plan.TicksOf).ShouldBeFalse("the request starts the tick that is due");
    }
}
