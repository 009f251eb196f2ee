using Tenure.Protocols.Schedules;

namespace Tenure.Protocols.Tests.Schedules;

/// <summary>Reruns and cancellations.</summary>
public sealed partial class JobSchedulerTests
{
    [Fact]
    public void A_rerun_retries_after_a_pause_and_neither_moves_the_cursor_nor_replaces_a_request()
    {
        JobScheduler leader = Create(_plan with { Attempts = 2, RetryDelay = Minute });
        Work(leader, 2 * Hour);
        _record = RunRequests.RunAgain(_record!.Pause(130 * Minute), Hour, 130 * Minute);

        Work(leader, 130 * Minute, RunStatus.Failed).ShouldBe(new ScheduleStep.Wait(null));
        _record.Cursor.ShouldBe(2 * Hour);
        _record.RetryAt.ShouldBeNull();
        _record = _record.Resume(130 * Minute).Request();
        Work(leader, 131 * Minute);

        _started.ShouldBe([(2 * Hour, 1), (Hour, 1), (Hour, 2), (131 * Minute, 1)]);
    }

    [Theory]
    [InlineData(Hour, true)]
    [InlineData(2 * Hour, false)]
    public void Only_a_rerun_of_the_last_tick_ends_its_alert(long tick, bool isFailing)
    {
        JobScheduler leader = Create(_plan);
        Work(leader, 2 * Hour, RunStatus.Failed);
        _record = RunRequests.RunAgain(_record!, tick, 130 * Minute);

        Work(leader, 130 * Minute);

        Condition.IsFailing.ShouldBe(isFailing);
        (_record.SucceededAt is null).ShouldBe(isFailing);
    }

    [Fact]
    public void Ten_reruns_can_wait_and_a_due_tick_does_not_wait_for_all_of_them()
    {
        JobScheduler leader = Create(_plan);
        Work(leader, 20 * Hour);
        for (int hour = 1; hour <= 10; hour++) _record = RunRequests.RunAgain(_record!, hour * Hour, 20 * Hour);

        RunRequests.RunAgain(_record!, Hour, 20 * Hour).ShouldBeSameAs(_record);
        RunRequests.RerunProblem(_record!, 11 * Hour, isKnown: true, _plan.TicksOf).ShouldStartWith("10 ticks already wait");
        Work(leader, 21 * Hour);

        _started.Select(run => run.Tick / Hour).ShouldBe([20, 1, 21, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_cancelled_tick_gets_no_further_attempt_and_the_next_one_is_not_cancelled(bool isWaiting)
    {
        JobScheduler leader = Create(_plan with { Attempts = 3, RetryDelay = Minute });
        leader.Ended(Begin(leader, Hour), RunStatus.Failed, error: null, Hour);
        if (isWaiting) Step(leader, Hour);

        _record = RunRequests.Cancel(_record!, Hour);

        Begin(leader, 2 * Hour).Tick.ShouldBe(2 * Hour);
        RunRequests.Cancel(_record, Hour).ShouldBeSameAs(_record);
    }
}
