using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>Sums up all jobs of a set for its health check and the gauges. It sends no request.</summary>
internal sealed class JobSetMonitor(JobDispatcher dispatcher, bool toleratesFailedJobs = false) : IWorkloadMonitor
{
    public const string SourceFailing = "job_source_failing";
    public const string CatalogFailing = "job_catalog_failing";
    public const string RetentionFailing = "job_retention_failing";

    private const int MaxNamed = 3;

    public IEnumerable<string> ProblemKinds => [.. JobFinding.Kinds, SourceFailing, CatalogFailing, RetentionFailing];

    /// <summary>The overdue jobs among those that a host which is taken out has read last; null if there is none.</summary>
    public ElectionProblem? Unattended { get; private set; }

    private long Grace => dispatcher.Grace;

    /// <summary>The jobs of a source have no timestamps, because each would be a time series.</summary>
    public IEnumerable<JobSnapshot> Snapshots() =>
        dispatcher.GetJobs().Where(job => job.Definition is { ScheduleName: null, Plan: not null }).Select(SnapshotOf);

    /// <summary>Returns the number for each time series. A set that has stopped no longer knows it.</summary>
    public IEnumerable<KeyValuePair<string, long>> CountFailedTicks() => dispatcher.GetJobs()
        .Where(job => job.State is not null && dispatcher.StoppedSince is null)
        .AggregateBy(job => JobInstruments.SeriesOf(job.Name, job.Definition.ScheduleName), 0L, (sum, job) => sum + FailedTicksOf(job));

    /// <summary>Returns the problems of a job that only a replica which runs it can know.</summary>
    public JobFinding[] OwnFindingsOf(TrackedJob job)
    {
        if (job.Definition is { Plan: null, Waits: false }) return [];
        JobFinding[] findings = [];
        if (job.Known.Failure is { Kind: JobFinding.Unreadable } failure) Add(JobProblem.Unreadable, failure.Message);
        if (job.Definition.Complaint is { } complaint) Add(JobProblem.Invalid, $"it {complaint}");
        if (HasLateRequest(job)) Add(JobProblem.Overdue, "a requested run waits for a free slot");
        return findings;

        void Add(JobProblem problem, string message) => findings = [.. findings, new(problem, message)];
    }

    public void Observed(IEnumerable<string> unattended)
    {
        (string, string)[] late = [.. unattended.Select(job => (job, "the job is overdue, and this replica does not run it"))];
        Unattended = late is [] ? null : new(JobFinding.Overdue, Summarize(late)) { IsTolerated = toleratesFailedJobs };
    }

    public WorkloadStatus GetStatus()
    {
        if (dispatcher.Set.Context.Family.IsTakenOut && dispatcher.StoppedSince is not null)
            return new(Unattended is { } late ? [late] : []);
        TrackedJob[] jobs = dispatcher.GetJobs();
        bool isUnreachable = dispatcher.Set.Health.ServiceError is not null;
        IEnumerable<ElectionProblem> ofJobs =
            from job in jobs
            from problem in ProblemsOf(job)
            where !isUnreachable || problem.Kind is not (ElectionProblem.ServiceUnreachable or JobFinding.Unreadable)
            group (job.Name, problem.Message) by problem.Kind into alike
            let isTolerated = toleratesFailedJobs && alike.Key is JobFinding.Failing or JobFinding.Overdue
            select new ElectionProblem(alike.Key, Summarize([.. alike])) { IsTolerated = isTolerated };
        IEnumerable<ElectionProblem> ofSources = dispatcher.Sources.Select(source => source.Problem).OfType<ElectionProblem>();

        int running = jobs.Count(RunsHere);
        int unread = jobs.Count(job => job is { State: null, Definition.Plan: not null });
        long failedTicks = jobs.Sum(FailedTicksOf);
        string failedJobs = Summarize([.. jobs.Where(job => FailedTicksOf(job) > 0).Select(job => (job.Name, $"{FailedTicksOf(job)}"))]);
        List<string> details = [];
        if (failedTicks > 0) details.Add($"failed ticks to run again or dismiss: {failedTicks} ({failedJobs})");
        if (unread > 0) details.Add($"{unread} have not been read yet");
        if (jobs.Count(job => job.Visit is { WaitsForLostLease: true }) is > 0 and int waiting)
            details.Add($"{waiting} wait for up to one lease, because the backend lacks their leases and may have lost them");
        if (dispatcher.HeldBack is > 0 and int held)
            details.Add($"{held} retries after a crash take turns, because a last attempt or a repeated crash runs alone");
        if (dispatcher.HasWaiting) details.Add($"further jobs wait, because of {nameof(JobSetOptions.MaxConcurrentRuns)}");
        return new WorkloadStatus([.. ProblemsOfSet(), .. ofJobs, .. ofSources])
        {
            Role = $"{jobs.Length} jobs, {running} running here",
            Details = details,
            Data = [("jobs", jobs.Length), ("running", running), ("unread", unread), ("failedTicks", int.CreateSaturating(failedTicks))],
        };
    }

    private static long FailedTicksOf(TrackedJob job) => FailedTicks.CountIn(job.State);

    private static bool RunsHere(TrackedJob job) =>
        job.State is { Last.Status: RunStatus.Running } state && job.Visit?.Candidate?.Health.LastToken == state.Token;

    public static string Summarize((string Job, string Message)[] problems)
    {
        IEnumerable<string> first = problems.OrderBy(problem => problem.Job, StringComparer.Ordinal).Take(MaxNamed)
            .Select(problem => $"'{problem.Job}': {problem.Message}");
        return string.Join("; ", problems.Length > MaxNamed ? first.Append($"likewise {problems.Length - MaxNamed} more") : first);
    }

    /// <summary>A set that does not run reads no record, so none of its jobs would ever show as overdue.</summary>
    private IEnumerable<ElectionProblem> ProblemsOfSet()
    {
        if (dispatcher.StoppedSince is { } since && dispatcher.Now - since > Grace)
            yield return new(ElectionProblem.WorkFailing, "the set has not started on this replica, or has stopped");
        if (dispatcher.Retention?.Problem is { } retention) yield return retention;
    }

    /// <summary>
    /// Whether a requested run has waited too long for a slot. It counts from when the job became due here, because the record does not
    /// show how long a request has waited.
    /// </summary>
    private bool HasLateRequest(TrackedJob job)
    {
        bool waits = job.State is { Last: not { Status: RunStatus.Running } }
            and ({ IsRequested: true } or { Reruns: not null } or { HasOpenRange: true });
        return waits && job.Visit?.Candidate is null && job.AsOf - dispatcher.DueAt(job.Name) > Grace && dispatcher.HasWaiting;
    }

    public IEnumerable<ElectionProblem> ProblemsOf(TrackedJob job)
    {
        if (job.Definition is { Plan: null, Waits: false }) return [];
        JobVerdict verdict = VerdictOf(job);
        JobFinding[] own = OwnFindingsOf(job);

        // Each health check and each round of the alarm asks for all jobs, and most of them are idle and sound.
        bool isSound = verdict.Problem is null && own is [] && job is { Known.Failure: null, State.FailedRanges: null };
        if (isSound && job.Visit?.Candidate is null) return [];

        IEnumerable<ElectionProblem> problems =
            SnapshotOf(job, verdict, own).Findings().Select(found => new ElectionProblem(found.Kind, found.Message));
        if (job.Known.Failure is { } failure) problems = problems.Prepend(failure);
        if (job.Visit?.Candidate is { } candidate) problems = problems.Concat(candidate.Health.OwnProblems);
        return problems.DistinctBy(problem => problem.Kind);
    }

    private JobSnapshot SnapshotOf(TrackedJob job) => SnapshotOf(job, VerdictOf(job), OwnFindingsOf(job));

    private static JobSnapshot SnapshotOf(TrackedJob job, JobVerdict verdict, JobFinding[] own) =>
        new(job.Name, job.State, verdict) { Plan = job.Known.Rules?.Plan, OtherFindings = own };

    private JobVerdict VerdictOf(TrackedJob job)
    {
        long now = dispatcher.Now;
        bool isCurrent = job.Visit?.Candidate?.Health.Leadership is not null;
        return JobVerdict.Of(job.State, now, Grace) with { AsOf = isCurrent ? now : job.AsOf ?? now };
    }
}
