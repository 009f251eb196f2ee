using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>What the health check and the gauges say about a job. Instants are milliseconds of the ticks' clock.</summary>
/// <param name="Job">The job's name.</param>
/// <param name="State">The record; null if it does not exist, or was never read.</param>
/// <param name="AsOf">When the record had this state; null if it was never read.</param>
/// <param name="Now">The time of the report.</param>
/// <param name="Grace">How late a tick may start.</param>
internal sealed record JobReport(string Job, ScheduleState? State, long? AsOf, long Now, long Grace)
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

    public long? NextTick => State is { IsPaused: false } ? State.Next : null;

    /// <summary>Zero if runs have ended and none has succeeded, so that an alert on its age also fires for such a job.</summary>
    public long? LastSuccess => State?.SucceededAt ?? (LastEnded is null ? null : 0);

    private RunState? LastEnded => State?.Runs.FirstOrDefault(run => run.Status != RunStatus.Running);

    private JobVerdict Verdict => JobVerdict.Of(State, Now, Grace) with { AsOf = AsOf ?? Now };

    public IEnumerable<JobFinding> Findings()
    {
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
}
