using System.Globalization;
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
        ScheduleState state = State(runs, interval);
        if (isRetried) state = state with { RetryAt = state.Last!.Started + (10 * Second) };

        Verdict(state).IsFailing.ShouldBe(isFailing);
        Verdict(state.Pause(now: 0)).IsFailing.ShouldBeFalse();
    }

    [Fact]
    public void A_failure_is_reported_after_the_grace_while_its_retry_still_runs()
    {
        ScheduleState retrying = Retrying(State("FS", Day), started: 10 * Day + 10 * Second);

        Verdict(retrying, 10 * Day + Minute).IsFailing.ShouldBeFalse();
        Verdict(retrying, 10 * Day + Minute + Second).IsFailing.ShouldBeTrue();
        Verdict(Retrying(State("IS", Day), started: 10 * Day), 10 * Day + Hour).IsFailing.ShouldBeFalse();
    }

    [Theory]
    [InlineData(30, false)]
    [InlineData(70, true)]
    public void The_ticks_that_one_change_skips_within_a_minute_count_as_one(int seconds, bool isOverdue)
    {
        const long First = 10 * Day + 10 * Second;
        SkippedRange range = new(SkipReason.ScheduleChanged, First, First + seconds * Second, Count: seconds / 10 + 1);
        ScheduleState state = State("S", Day) with { Cursor = range.Last, SkippedRanges = [range] };

        Verdict(state, 10 * Day + Hour).IsOverdue.ShouldBe(isOverdue);
    }

    [Fact]
    public void A_tick_is_overdue_after_the_grace_unless_the_job_is_or_just_was_paused()
    {
        ScheduleState state = State("S", Day);

        Verdict(state, 11 * Day + Minute).IsOverdue.ShouldBeFalse();
        Verdict(state, 11 * Day + Minute + 1).IsOverdue.ShouldBeTrue();
        Verdict(state.Pause(now: 0), 20 * Day).IsOverdue.ShouldBeFalse();
        Verdict(state.Pause(now: 0).Resume(20 * Day)).Due.ShouldBe(20 * Day);
    }

    [Fact]
    public void A_job_that_waits_for_a_retry_is_not_unattended_before_that_is_late()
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

    [Fact]
    public void Ticks_behind_a_retry_are_overdue_after_the_grace()
    {
        ScheduleState waiting = State("F", Minute) with { RetryAt = 10 * Day + Hour };
        ScheduleState retrying = Retrying(waiting, started: 10 * Day + Hour);
        Lateness late = new(10 * Day + Minute, LatenessCause.Retry);

        Verdict(waiting, 10 * Day + 2 * Minute).IsOverdue.ShouldBeFalse();
        Verdict(waiting, 10 * Day + 2 * Minute + 1).Lateness.ShouldBe(late);
        Verdict(retrying, 10 * Day + Hour).Lateness.ShouldBe(late with { Cause = LatenessCause.LongRun });
        Verdict(retrying, 11 * Day).Lateness.ShouldBe(late with { Cause = LatenessCause.LongRun });
        Verdict(waiting, 10 * Day + Hour).IsUnattended.ShouldBeFalse();
        Verdict(waiting, 11 * Day).Lateness.ShouldBe(late with { Cause = LatenessCause.Unknown });
        Verdict(waiting.Pause(now: 0).Resume(10 * Day + Hour), 10 * Day + Hour).IsOverdue.ShouldBeFalse();
        Verdict(waiting with { Next = 11 * Day }, 10 * Day + Hour).IsOverdue.ShouldBeFalse();
    }

    [Fact]
    public void Ticks_that_an_attempt_skips_do_not_wait_behind_its_retry()
    {
        ScheduleState waiting = State("F", Hour) with { RetryAt = 10 * Day + 5 * Hour };
        waiting = waiting.WithLast(waiting.Last! with { Ended = 10 * Day + 90 * Minute, SkipsUntil = 10 * Day + 2 * Hour });
        ScheduleState retrying = Retrying(waiting, started: 10 * Day + 100 * Minute);
        retrying = retrying.WithLast(retrying.Last! with { SkipsUntil = 10 * Day + 4 * Hour });

        Verdict(waiting, 10 * Day + 2 * Hour).IsOverdue.ShouldBeFalse();
        Verdict(waiting, 10 * Day + 3 * Hour).IsOverdue.ShouldBeTrue();
        Verdict(retrying, 10 * Day + 4 * Hour).IsOverdue.ShouldBeFalse();
    }

    /// <summary>The last run has ended at hour 0, and the job has a tick in each hour.</summary>
    /// <param name="ranges">The newest first, each as its reason, its first hour and its last.</param>
    [Theory]
    [InlineData("Missed 1 1", false)]
    [InlineData("Missed 1 2", true)]
    [InlineData("ScheduleChanged 2 2, Missed 1 1", true)]
    [InlineData("Paused 2 9, Missed 1 1", false)]
    [InlineData("Missed 9 9, Paused 2 8, Missed 1 1", true)]
    [InlineData("Removed 1 9", false)]
    [InlineData("ScheduleChanged 9 9, Removed 1 8", false)]
    [InlineData("Removed 5 9, Removed 1 4", true)]
    [InlineData("Missed 1 1, StillRunning -5 -1", false)]
    [InlineData("Missed -5 1", false)]
    [InlineData("Missed -5 2", true)]
    [InlineData("Missed 50 90", false)]
    public void Two_skipped_ticks_after_the_last_run_are_overdue_until_a_run_starts(string ranges, bool isOverdue)
    {
        const long Now = 10 * Day + 9 * Hour + 30 * Minute;
        ScheduleState state = State("S", Hour) with
        {
            Cursor = Now,
            Next = Now + 30 * Minute,
            SkippedRanges = [.. ranges.Split(", ").Select(range => RangeOf(range.Split(' ')))],
        };

        Verdict(state, Now).Lateness?.Cause.ShouldBe(LatenessCause.Skips);
        Verdict(state, Now).IsOverdue.ShouldBe(isOverdue);
        Verdict(state, Now).IsUnattended.ShouldBeFalse();
        Verdict(state.Pause(now: 0), Now).IsOverdue.ShouldBeFalse();
        Verdict(state with { Next = null }, Now).IsOverdue.ShouldBeFalse();
        Verdict(state with { Runs = [Run('R', Now), .. state.Runs] }, Now).IsOverdue.ShouldBeFalse();

        static SkippedRange RangeOf(string[] words)
        {
            int[] hours = [.. words[1..].Select(word => int.Parse(word, CultureInfo.InvariantCulture))];
            return new(Enum.Parse<SkipReason>(words[0]), 10 * Day + hours[0] * Hour, 10 * Day + hours[1] * Hour, hours[1] - hours[0] + 1);
        }
    }

    [Fact]
    public void Skips_of_a_frequent_job_count_after_the_grace_or_when_they_fill_the_record()
    {
        const long Now = 10 * Day + 20 * Second;
        ScheduleState state = State("", Second) with { Cursor = Now, Next = Now + Second };
        SkippedRange[] ranges = [.. Enumerable.Range(0, Skips.MaxRanges)
            .Select(age => new SkippedRange(SkipReason.ScheduleChanged, Now - age * Second, Now - age * Second, Count: 1))];
        ScheduleState hiccup = state with { SkippedRanges = ranges[..3] };

        Verdict(hiccup, Now).IsOverdue.ShouldBeFalse();
        (Verdict(hiccup, Now + Hour) with { AsOf = Now }).IsOverdue.ShouldBeFalse();
        (Verdict(hiccup with { Next = Now + Day }, Now + Hour) with { AsOf = Now }).IsOverdue.ShouldBeTrue();
        Verdict(state with { SkippedRanges = ranges }, Now).IsOverdue.ShouldBeTrue();
    }

    private static ScheduleState Retrying(ScheduleState failed, long started) => failed with
    {
        RetryAt = null,
        Runs = [failed.Last! with { Attempt = 2, Started = started, Ended = null, Status = RunStatus.Running }, .. failed.Runs],
    };

    private static JobVerdict Verdict(ScheduleState state, long now = 10 * Day) => JobVerdict.Of(state, now, Minute);

    private static ScheduleState State(string runs, long interval) => new(
        "", "UTC", Token: 1, Cursor: 10 * Day, Next: 10 * Day + interval, Skipped: 0, RetryAt: null, IsPaused: false, ResumedAt: null,
        IsRequested: false, [.. runs.Select((letter, age) => Run(letter, 10 * Day - age * interval))]);

    private static RunState Run(char letter, long tick) => new(
        tick, Attempt: letter == 'A' ? 2 : 1, IsManual: false, "a", tick, Ended: letter is 'R' or 'A' ? null : tick + 1,
        letter switch { 'S' => RunStatus.Succeeded, 'F' => RunStatus.Failed, 'I' => RunStatus.Interrupted, _ => RunStatus.Running },
        Error: null);
}
