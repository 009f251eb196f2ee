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

    /// <summary>An atomic job with a tick at this minute of each hour.</summary>
    private static SchedulePlan AtMinute(long minute) => CatchingUp with
    {
        Expression = $"{minute}",
        NextAfter = after => ((after + Hour - (minute * Minute)) / Hour * Hour) + (minute * Minute),
        Parse = (expression, _) => new(expression == "never" ? _ => null : AtMinute(long.Parse(expression)).NextAfter),
    };
}
