using Tenure.Dashboard;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;

namespace Tenure.AspNetCore;

/// <summary>A job of <c>RunOnSchedule</c> or of a job set, as far as this replica knows it.</summary>
internal sealed record ApplicationJob : JobListItem
{
    private readonly JobOverview _overview;

    public ApplicationJob(HostedElection owner, JobOverview overview, DateTimeOffset now)
        : base(Summarize(owner, overview, overview.State), Problem: null)
    {
        _overview = overview;
        Owner = owner;
        State = overview.State;
        ElectionProblem? reported = overview.Problems.FirstOrDefault(problem => ProblemOf(problem) is not null);
        Note = reported?.Message;
        if (reported is not null) Problem = ProblemOf(reported);
        // The health check leaves out the jobs that only other replicas run.
        else if (!RunsHere(overview)) Problem = Summary.ProblemAt(now);
    }

    /// <summary>The job's own registration, or that of its set.</summary>
    public HostedElection Owner { get; }

    public string? Set => IsSet(Owner) ? Owner.Name : null;

    public ScheduleState? State { get; private init; }

    public string? Note { get; private init; }

    /// <summary>Identifies the job's record in a cache. It changes when the set notices a change of the job.</summary>
    public object Key => _overview.State is { } known
        ? (Owner, Summary.Name, known.Last, known.NextStart, known.IsPaused, known.IsRequested, known.Expression)
        : (Owner, _overview.Name);

    public static bool IsSet(HostedElection hosted) => hosted.Registration.Workload is JobSetWorkload;

    /// <summary>Returns the job of <c>RunOnSchedule</c>, without its record.</summary>
    public static ApplicationJob Of(HostedElection hosted, DateTimeOffset now)
    {
        bool isEnabled = hosted.Services.OptionsOf<ScheduleOptions>(hosted.Name).Enabled;
        return new(hosted, new JobOverview(hosted.Name, State: null, IsRegistered: true, isEnabled, Problems: []), now);
    }

    /// <summary>Returns null for a problem that no job's row shows.</summary>
    public static JobProblem? ProblemOf(ElectionProblem problem) => problem.Kind switch
    {
        JobReport.Unreadable => JobProblem.Unreadable,
        JobReport.InFuture => JobProblem.InFuture,
        JobReport.Overdue => JobProblem.Overdue,
        JobReport.Failing => JobProblem.Failing,
        JobReport.Conflict => JobProblem.Conflict,
        JobSetMonitor.Invalid => JobProblem.Invalid,
        _ => null,
    };

    public ScheduledJob Open() =>
        Set is null ? Owner.GetService<ScheduledJob>() : Owner.GetService<JobSet>().GetJob(_overview.Name);

    public ApplicationJob With(Reading<JobStatus?> record)
    {
        if (record.Error is LeaderElectionException { IsTransient: false } refusal)
            return Unknown(JobProblem.Unreadable, refusal);
        if (record.Error is not null) return Unknown(JobProblem.Unreachable, record.Error);

        JobSummary summary = Summarize(Owner, _overview, record.Value?.State);
        ApplicationJob read = this with { Summary = summary, State = record.Value?.State };
        // The record shows neither a wrong expression nor a replica that cannot use the record.
        bool keepsProblem = Set is not null && Problem is JobProblem.Invalid or JobProblem.Unreadable;
        return keepsProblem ? read : read with { Problem = summary.ProblemAt(record.At), Note = null };
    }

    /// <summary>Drops what was known, so that it does not pass for the present.</summary>
    public ApplicationJob Unknown(JobProblem problem, Exception error) => this with
    {
        Summary = Summary with { IsRunning = false, IsPaused = false },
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

    private static JobSummary Summarize(HostedElection owner, JobOverview job, ScheduleState? state)
    {
        long grace = (long)ScheduleRunner.GraceOf(owner.Election.Options).TotalMilliseconds;
        JobSummary summary = JobSummary.Of(job.Name, state, grace);
        // A job that was switched off, or whose code is gone, would be overdue for ever.
        return RunsHere(job) ? summary : summary with { Condition = summary.Condition with { Due = null } };
    }
}
