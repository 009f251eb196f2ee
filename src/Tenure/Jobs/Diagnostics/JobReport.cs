using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>What the health check and the gauges say about a job. Instants are milliseconds of the ticks' clock.</summary>
/// <param name="Job">The job's name.</param>
/// <param name="State">The record; null if it does not exist, or was never read.</param>
/// <param name="AsOf">When the record had this state; null if it was never read.</param>
/// <param name="Error">Why the last read has failed.</param>
/// <param name="Now">The time of the report.</param>
/// <param name="Grace">How late a tick may start.</param>
internal sealed record JobReport(string Job, ScheduleState? State, long? AsOf, string? Error, long Now, long Grace)
{
    public const string Overdue = "job_overdue";
    public const string Failing = "job_failing";
    public const string InFuture = "job_in_future";
    public const string Unreadable = "job_unreadable";
    public const string Conflict = "job_conflict";
    public const string EffectsLost = "effects_lost";

    public const string AdviceForLostTicks =
        "To run lost ticks again or dismiss them, use Repair on the dashboard (MapTenure), or `tenure repair`";

    public static readonly string[] ProblemKinds = [Overdue, Failing, InFuture, Unreadable, Conflict, EffectsLost];

    /// <summary>This replica's configuration, if it has the job.</summary>
    public SchedulePlan? Plan { get; init; }

    /// <inheritdoc cref="JobVerdict.Leader"/>
    public KnownLeader? Leader { get; init; }

    public long? NextTick => State is { IsPaused: false } ? State.Next : null;

    /// <summary>Zero if runs have ended and none has succeeded, so that an alert on its age also fires for such a job.</summary>
    public long? LastSuccess => State?.SucceededAt ?? (LastEnded is null ? null : 0);

    private RunState? LastEnded => State?.Runs.FirstOrDefault(run => run.Status != RunStatus.Running);

    private JobVerdict Verdict => JobVerdict.Of(State, Now, Grace) with { AsOf = AsOf ?? Now, Leader = Leader };

    public IEnumerable<ElectionProblem> Problems() => Findings().Select(finding => finding.ToProblem());

    public IEnumerable<JobFinding> Findings()
    {
        if (Error is not null) yield return new(JobProblem.Unreadable, $"the job's record cannot be read: {Error}");
        if (State is null) yield break;

        JobVerdict verdict = Verdict;
        if (verdict.HasConflict) yield return new(JobProblem.Conflict, $"two jobs have this name: {ConflictText.Of(Plan, State)}");
        if (verdict.Lateness is { } late)
        {
            string cause = late.Explanation is { } explanation ? $", because {explanation}" : "";
            yield return new(JobProblem.Overdue, $"the job is overdue since {RunText.Instant(late.Since)}{cause}");
        }

        if (verdict.IsFailing)
        {
            string success = State.SucceededAt is { } at ? $"its last success was at {RunText.Instant(at)}" : "it has never succeeded";
            yield return new(JobProblem.Failing, $"the job is failing, and {success}");
        }

        // No later tick makes up for these.
        if (!verdict.IsFailing && Plan is { OwesTicks: true, Missed: MissedPolicy.All } && State.FailedTicks is [.., var oldest] undone)
        {
            string since = RunText.Instant(oldest);
            yield return new(JobProblem.Failing, $"{undone.Count} ticks since {since} are undone, so run them again or dismiss them");
        }

        if (State.Lost is { } lost)
        {
            string outlook = lost.IsRequested ? "They wait to run again" : AdviceForLostTicks;
            yield return new(JobProblem.EffectsLost, $"{RunText.Lost(lost)}. {outlook}");
        }

        if (verdict.IsInFuture)
        {
            yield return new(
                JobProblem.InFuture,
                $"the job's last tick, {RunText.Instant(State.Cursor)}, lies in the future, and no tick starts before then. "
                + $"If this clock is right, run `tenure repair`. "
                + $"Without a SQL fence, you can also use {nameof(ScheduledJob)}.{nameof(ScheduledJob.ResetAsync)} or: "
                + $"tenure schedule {Job} --reset");
        }
    }

    /// <summary>The parts of the health check's description.</summary>
    public IEnumerable<string> Describe()
    {
        if (State is null)
        {
            if (Error is null) yield return AsOf is null ? "the job's record has not been read yet" : "no replica has led the job yet";
            yield break;
        }

        yield return State.Last is { } last ? $"last run: {Describe(last)}" : "the job has not run yet";
        if (State.IsPaused) yield return "the job is paused";
        else if (State.RetryAt is { } retryAt) yield return $"next attempt: {RunText.Instant(retryAt)}";
        else if (State.Next is { } next) yield return $"next tick: {RunText.Instant(next)}";
        if (Verdict is { HasRival: true, HasConflict: false }) yield return ConflictText.Of(Plan, State);
        if (Now - AsOf > Grace) yield return $"as of {RunText.Instant(AsOf!.Value)}";
    }

    /// <summary>The entries for the health check's data. Their keys never change.</summary>
    public IEnumerable<(string Key, object? Value)> Data() => State is null ? [] :
    [
        ("paused", State.IsPaused),
        ("lastTick", JobStatus.InstantOf(State.Last?.Tick)),
        ("lastRun", JobStatus.InstantOf(State.Last?.Started)),
        ("lastDuration", State.Last is { } timed ? RunText.Duration(timed) : null),
        ("lastResult", State.Last is { } last ? RunText.Result(last) : null),
        ("lastSuccess", JobStatus.InstantOf(State.SucceededAt)),
        ("nextTick", JobStatus.InstantOf(NextTick)),
        ("nextAttempt", JobStatus.InstantOf(State.RetryAt)),
        ("asOf", JobStatus.InstantOf(AsOf)),
    ];

    private string Describe(RunState run) =>
        $"tick {RunText.Instant(run.Tick)} {(Verdict.IsRunAbandoned ? RunText.Abandoned : RunText.Result(run))}"
        + (run.Error is { } error ? $" with {error}" : "")
        + (RunText.Duration(run) is { } took ? FormattableString.Invariant($" after {took.TotalSeconds:0.###} s") : "")
        + (run.Attempt > 1 ? $" in attempt {run.Attempt}" : "");
}
