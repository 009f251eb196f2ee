using Tenure.Protocols.Schedules;

namespace Tenure.Tests.Schedules;

/// <summary>When a job's record counts as overdue or failing.</summary>
public sealed class JobVerdictTests
{
    private const long Second = 1000, Minute = 60 * Second, Hour = 60 * Minute, Day = 24 * Hour;

    /// <param name="runs">The newest first: succeeded, failed, interrupted, running, or running as a later attempt.</param>
    [Theory]
    [InlineData("", Day, false, false)]
    [InlineData("SFFF", Day, false, false)]
    [InlineData("FS", Day, false, true)]
    [InlineData("IS", Day, false, true)]
    [InlineData("RFS", Day, false, true)]
    [InlineData("FS", Day, true, false)]
    [InlineData("AFS", Day, false, false)]
    [InlineData("FFS", Day, true, false)]
    [InlineData("FIF", Day, true, true)]
    [InlineData("AFFF", Day, false, true)]
    [InlineData("FS", 10 * Second, false, false)]
    [InlineData("RFS", 10 * Second, false, false)]
    [InlineData("FFF", 10 * Second, false, true)]
    public void A_failure_is_reported_unless_a_repetition_follows_soon(string runs, long interval, bool isRetried, bool isFailing)
    {
        ScheduleState state = State(runs, interval) with { RetryAt = isRetried ? 10 * Day + Hour : null };

        Verdict(state).IsFailing.ShouldBe(isFailing);
        Verdict(state.Pause()).IsFailing.ShouldBeFalse();
    }

    [Fact]
    public void A_tick_is_overdue_after_the_grace_unless_the_job_is_or_just_was_paused()
    {
        ScheduleState state = State("S", Day);

        Verdict(state, 11 * Day + Minute).IsOverdue.ShouldBeFalse();
        Verdict(state, 11 * Day + Minute + 1).IsOverdue.ShouldBeTrue();
        Verdict(state.Pause(), 20 * Day).IsOverdue.ShouldBeFalse();
        Verdict(state.Pause().Resume(20 * Day)).Due.ShouldBe(20 * Day);
    }

    [Fact]
    public void Ticks_that_wait_for_a_retry_are_not_overdue_but_the_retry_can_be()
    {
        ScheduleState failed = State("F", Second) with { RetryAt = 10 * Day + Hour };
        ScheduleState retrying = failed with
        {
            RetryAt = null,
            Runs = [failed.Last! with { Attempt = 2, Started = 10 * Day + Hour, Ended = null, Status = RunStatus.Running }],
        };
        ScheduleState interrupted = State("I", Day) with { RetryAt = 10 * Day };
        interrupted = interrupted with { Runs = [interrupted.Last! with { Ended = 10 * Day + Hour }] };

        foreach (ScheduleState state in new[] { failed, retrying, interrupted })
            Verdict(state).Due.ShouldBe(10 * Day + Hour);
    }

    private static JobVerdict Verdict(ScheduleState state, long now = 10 * Day) => JobVerdict.Of(state, now, Minute);

    private static ScheduleState State(string runs, long interval) => new(
        "", "UTC", Token: 1, Cursor: 10 * Day, Next: 10 * Day + interval, Skipped: 0, RetryAt: null, IsPaused: false, ResumedAt: null,
        IsRequested: false, [.. runs.Select((letter, age) => Run(letter, 10 * Day - age * interval))]);

    private static RunState Run(char letter, long tick) => new(
        tick, Attempt: letter == 'A' ? 2 : 1, IsManual: false, "a", tick, Ended: letter is 'R' or 'A' ? null : tick + 1,
        letter switch { 'S' => RunStatus.Succeeded, 'F' => RunStatus.Failed, 'I' => RunStatus.Interrupted, _ => RunStatus.Running },
        Error: null);
}
