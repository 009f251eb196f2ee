using Tenure.Dashboard;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;

namespace Tenure.AspNetCore;

/// <summary>A job, as far as this replica knows it.</summary>
internal sealed record ApplicationJob : JobListItem
{
    private readonly JobOverview _overview;

    public ApplicationJob(HostedElection owner, JobOverview overview, DateTimeOffset now)
        : base(Summarize(owner, overview, now), Problem: null)
    {
        _overview = overview;
        Owner = owner;
        State = overview.State;
        Note = overview.Finding?.Message;

        // The health check leaves out the jobs that only other replicas run.
        Problem = overview.Finding?.Problem ?? (RunsHere(overview) ? null : Summary.Verdict.Problem);
    }

    /// <summary>The registration of its set.</summary>
    public HostedElection Owner { get; }

    public string Set => Owner.Name;

    public ScheduleState? State { get; private init; }

    public string? Note { get; private init; }

    /// <summary>Identifies the job's record in a cache. It changes when the set notices a change of the job.</summary>
    public object Key => _overview.State is { } known
        ? (Owner, Summary.Name, known.Last, known.NextStart, known.IsPaused, known.IsRequested, known.Expression)
        : (Owner, _overview.Name);

    /// <summary>A replica whose slots are full learns late that another one has run the tick again.</summary>
    public bool AwaitsRerun =>
        State?.Last is { IsRerun: true, Status: RunStatus.Running } || State?.Reruns?.Any(rerun => rerun.Attempt == 1) == true;

    public static bool IsSet(HostedElection hosted) => hosted.Registration.Workload is JobSetWorkload;

    /// <summary>Whether this replica and those that run the job disagree on whether it needs attention.</summary>
    public bool Contradicts(HashSet<string> failedJobs) =>
        Problem != JobProblem.Unreachable && failedJobs.Contains(Summary.Id) != Passes(JobFilter.Problems)
        && (failedJobs.Contains(Summary.Id) || !RunsHere(_overview));

    /// <summary>Whether only a read can show if other replicas still run this disabled job.</summary>
    public bool NeedsRead(DateTimeOffset now) =>
        !_overview.IsEnabled && (State is null || VerdictOf(Owner, _overview, now) is { IsOverdue: true } or { IsRunning: true });

    public ScheduledJob Open() => Owner.GetService<JobSet>().GetJob(_overview.Name);

    public ApplicationJob With(Reading<JobSnapshot> record)
    {
        if (record.Error is LeaderElectionException { IsTransient: false } refusal)
            return Unknown(JobProblem.Unreadable, refusal);
        if (record.Error is not null) return Unknown(JobProblem.Unreachable, record.Error);

        JobSummary summary = Summarize(Owner, _overview.With(record.Value), record.At);
        ApplicationJob read = this with { Summary = summary, State = record.Value.State };
        // The record shows neither a wrong expression nor a replica that cannot use the record.
        bool keepsProblem = Problem is JobProblem.Invalid or JobProblem.Unreadable;
        return keepsProblem ? read : read with { Problem = summary.Verdict.Problem, Note = null };
    }

    /// <summary>Drops what was known, so that it does not pass for the present.</summary>
    public ApplicationJob Unknown(JobProblem problem, Exception error) => this with
    {
        Summary = Summary with { Verdict = default },
        Problem = problem,
        State = null,
        Note = error.Message,
    };

    public JobRow ToRow()
    {
        JobRow row = JobRow.Of(this, State);
        return row with
        {
            Set = Set,
            Note = Note ?? row.Note,
            IsRegistered = _overview.IsRegistered,
            IsEnabled = _overview.IsEnabled,
        };
    }

    private static bool RunsHere(JobOverview job) => job.IsRegistered && job.IsEnabled;

    private static JobSummary Summarize(HostedElection owner, JobOverview job, DateTimeOffset now)
    {
        // A job whose code is gone would be overdue for ever, and a set rarely reads the record of a disabled one.
        bool isOld = !job.IsEnabled && !job.IsFresh;
        JobVerdict verdict = VerdictOf(owner, job, now) with { IgnoresLateness = !job.IsRegistered || isOld };
        return JobSummary.Of(job.Name, job.State, verdict);
    }

    private static JobVerdict VerdictOf(HostedElection owner, JobOverview job, DateTimeOffset now)
    {
        long grace = (long)ScheduleRunner.GraceOf(owner.Election).TotalMilliseconds;
        return JobVerdict.Of(job.State, now.ToUnixTimeMilliseconds(), grace) with { Leader = job.Leader };
    }
}
