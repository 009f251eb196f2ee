using Tenure.Jobs;
using Tenure.Protocols.Schedules;

namespace Tenure;

/// <summary>
/// Lists and opens the jobs of an application, from any process that can reach their store. The container offers it with the
/// application's name as its key, and also without a key if only one has jobs.
/// </summary>
/// <remarks>The methods throw <see cref="LeaderElectionException"/> if the service cannot be reached.</remarks>
public sealed class JobSet
{
    private readonly LeaderElection _election;
    private readonly JobCatalog _catalog;
    private readonly TimeProvider _clock;
    private readonly HostedJobSet? _hosted;

    /// <summary>Opens a set outside its host. It sends nothing yet.</summary>
    /// <param name="election">A candidate with the set's name and backend. It needs no campaign.</param>
    /// <param name="timeProvider">The clock of the ticks; by default the system's.</param>
    /// <exception cref="NotSupportedException">The backend has no records.</exception>
    public JobSet(LeaderElection election, TimeProvider? timeProvider = null)
    {
        ArgumentNullException.ThrowIfNull(election);
        _election = election;
        _catalog = new JobCatalog(election);
        _clock = timeProvider ?? TimeProvider.System;
    }

    internal JobSet(HostedJobSet hosted)
        : this(hosted.Dispatcher.Set, hosted.Dispatcher.Clock) => _hosted = hosted;

    /// <summary>The set's name.</summary>
    public string Name => _election.Name;

    /// <summary>The elections of this host's jobs, which the catalog may not have yet.</summary>
    internal IEnumerable<string> Registered => _hosted?.Dispatcher.GetJobs().Select(job => job.Election).OfType<string>() ?? [];

    /// <summary>Opens a job by its name. It sends nothing yet, so it does not check that the job exists.</summary>
    /// <remarks>The name of a tenant job stands for all of its tenants, which you can pause, resume and repair together.</remarks>
    public ScheduledJob GetJob(string name)
    {
        FencingToken.ThrowIfNotName(name, nameof(name));
        return new ScheduledJob(_election, name, _clock, this);
    }

    /// <summary>Opens one tenant's job.</summary>
    /// <param name="name">The name that was given to <c>AddTenantJob</c> or <c>AddAtomicTenantJob</c>.</param>
    /// <param name="scheduleName">The tenant.</param>
    public ScheduledJob GetJob(string name, string scheduleName)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentException.ThrowIfNullOrEmpty(scheduleName);
        return GetJob(TenantJobName.Of(name, scheduleName));
    }

    /// <summary>
    /// Returns all jobs that a replica of the set has stored and nobody has removed, sorted by name. It reads each job's record.
    /// A job whose record cannot be used is left out, with a warning in the log.
    /// </summary>
    public async Task<IReadOnlyList<JobStatus>> ListJobsAsync(CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        return (await JobListing.OfSetAsync(_election, Registered, cancellationToken)).ToStatuses(_election.Logger);
    }

    /// <summary>
    /// Makes all replicas read the tenants and the schedules now. In a running host, it returns when this replica has read them.
    /// </summary>
    /// <exception cref="InvalidOperationException">This host could not read them.</exception>
    /// <exception cref="FormatException">It has found a changed schedule that is not valid. All other changes apply.</exception>
    public Task RefreshAsync(CancellationToken cancellationToken = default) =>
        AnnounceAfterAsync(hosted => hosted.RefreshAsync(cancellationToken), cancellationToken);

    internal Task RefreshJobAsync(string name, CancellationToken cancellationToken) =>
        AnnounceAfterAsync(hosted => hosted.RefreshAsync(name, cancellationToken), cancellationToken);

    internal TrackedJob? FindDeclared(string name) => _hosted?.Dispatcher.Find(name);

    /// <summary>Returns this host's plan for a job. Until a renamed job's election is known, the plan has its former name.</summary>
    internal SchedulePlan? FindPlan(string name) =>
        FindDeclared(name) is { } job ? job.Definition.PlanIn(Name, job.Election ?? job.Definition.FormerName!) : null;

    /// <summary>Returns null unless this host declares a job with tenants under this name.</summary>
    internal JobDefinition? FindTenantJob(string name) =>
        _hosted?.Declared.GetValueOrDefault(name) is { HasTenants: true } job ? job : null;

    /// <param name="read">Reads sources in this host, and returns the job to report on.</param>
    /// <param name="cancellationToken">Ends the announcement.</param>
    private async Task AnnounceAfterAsync(Func<HostedJobSet, Task<JobDefinition?>> read, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        JobDefinition? job = _hosted is null ? null : await read(_hosted);
        await _catalog.AnnounceAsync([CatalogChannel.Sources], cancellationToken);
        if (job?.Complaint is { } complaint) throw new FormatException($"Job '{job.Name}' {complaint}.");
    }
}
