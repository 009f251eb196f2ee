using Tenure.Protocols.Schedules;
using Tenure.Jobs;
using Tenure.Records;

namespace Tenure;

/// <summary>
/// Shows and controls a job, from any process that can reach its election. The container offers each job without tenants
/// with its name as the key, and also without a key if there is only one.
/// </summary>
/// <remarks>
/// The methods throw <see cref="LeaderElectionException"/> if the service cannot be reached. Those that change the job
/// also throw it if no replica has stored the job yet, unless this host has registered it. One call has at most one effect, even
/// if a response is lost. If the outcome is unknown, the exception says so: check the status before you repeat the call.
/// </remarks>
public sealed class ScheduledJob
{
    private readonly ILeaderElection _owner;
    private readonly TimeProvider _clock;
    private readonly JobSet? _set;

    /// <summary>Opens the job of an election. It sends nothing yet, and needs no campaign.</summary>
    /// <param name="election">The job's election.</param>
    /// <param name="timeProvider">The clock of the job's ticks; by default the system's.</param>
    /// <exception cref="NotSupportedException">The backend has no records.</exception>
    public ScheduledJob(ILeaderElection election, TimeProvider? timeProvider = null)
    {
        ArgumentNullException.ThrowIfNull(election);
        _ = election.OpenRecord(ScheduleFormat.Key);
        Name = election.Name;
        _owner = election;
        _clock = timeProvider ?? TimeProvider.System;
    }

    /// <param name="owner">Any election at the job's service.</param>
    /// <param name="name">Any name of the job.</param>
    /// <param name="clock">The clock of the job's ticks.</param>
    /// <param name="set">The set that opens it.</param>
    internal ScheduledJob(LeaderElection owner, string name, TimeProvider clock, JobSet set)
    {
        Name = name;
        _owner = owner;
        _clock = clock;
        _set = set;
    }

    /// <summary>The name with which the job was opened. It is that of its election, unless the job was renamed.</summary>
    public string Name { get; }

    /// <summary>Whether this host has the job, even if that is disabled or has a wrong schedule.</summary>
    private bool IsDeclared => _set?.FindDeclared(Name) is not null;

    private long Now => Timetable.Now(_clock);

    /// <summary>
    /// Returns all jobs in the store of an election, also those of other applications, in the order of their names. A
    /// job whose record cannot be used is left out, with a warning in the election's log.
    /// </summary>
    /// <param name="election">Any election in the store.</param>
    /// <param name="cancellationToken">Ends the requests, of which there is one for each job.</param>
    /// <exception cref="LeaderElectionException">The store does not respond, or cannot or may not be enumerated.</exception>
    public static async Task<IReadOnlyList<JobStatus>> ListAsync(
        ILeaderElection election, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(election);
        CallerContext.Leave();
        const string Advice = "To list one job set without enumerating the backend, call JobSet.ListJobsAsync";
        LeaderElection owner = JobHandle.CandidateOf(election) ?? throw IListableRecord.Unsupported();
        return (await JobListing.OfStoreAsync(owner, Advice, cancellationToken)).ToStatuses(owner.Logger);
    }

    /// <summary>
    /// Makes all replicas read the job's schedule now. Call it after you have saved one. In a running host, it returns when this replica
    /// has read it.
    /// </summary>
    /// <exception cref="FormatException">This job's schedule is not valid, so the last valid one stays in use.</exception>
    /// <exception cref="InvalidOperationException">This host could not read the schedule, or has no such job.</exception>
    public Task RefreshAsync(CancellationToken cancellationToken = default) => _set?.RefreshJobAsync(Name, cancellationToken)
        ?? throw new InvalidOperationException($"Job '{Name}': to refresh its schedule, open it with JobSet.GetJob.");

    /// <summary>Returns the next tick and the last runs, or null if the job is not stored yet, or was removed.</summary>
    public async Task<JobStatus?> GetStatusAsync(CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        using JobHandle job = await ReadAsync(cancellationToken);
        return job.State is { IsRemoved: false } state ? new JobStatus(job.Name, state) : null;
    }

    /// <summary>
    /// Returns up to <see cref="ScheduleOptions.HistoryLength"/> runs, the newest first, with their error messages and output
    /// if the job keeps them. Older runs of <see cref="JobStatus.FailedTicks"/> follow while they have output.
    /// The list is empty if the job is not stored yet, or was removed.
    /// </summary>
    public async Task<IReadOnlyList<JobRun>> GetHistoryAsync(CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        using JobHandle job = await ReadAsync(cancellationToken);
        if (job.State is not { IsRemoved: false } state) return [];
        return await new JobHistory(job.Election).ReadRunsAsync(job.Name, state, cancellationToken);
    }

    /// <summary>
    /// Asks the leader to start a run as soon as none is in progress, also if the job is paused. It does not wait for the
    /// run. The next start satisfies all requests so far; if a failed tick waits for its next attempt, that one starts.
    /// </summary>
    public Task RunNowAsync(CancellationToken cancellationToken = default) =>
        ChangeAsync(state => state.Request(), ActionTraces.OfRequest, cancellationToken);

    /// <inheritdoc cref="RunAgainAsync(DateTimeOffset, CancellationToken)"/>
    public Task RunAgainAsync(Tick tick, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(tick);
        return RunAgainAsync(tick.Time, cancellationToken);
    }

    /// <summary>
    /// Requests another run of a past tick, with its own time and new attempts, also if the job is paused. It does not
    /// wait for the run. If the tick still waits for a retry, that starts instead.
    /// </summary>
    /// <exception cref="LeaderElectionException">It is not a past tick of this job, or ten others already wait.</exception>
    public async Task RunAgainAsync(DateTimeOffset tick, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        long instant = tick.ToUnixTimeMilliseconds();
        // The history also has requested ticks, and those of former schedules.
        bool isKnown = (await GetStatusAsync(cancellationToken))?.HasTick(instant) == true
            || (await GetHistoryAsync(cancellationToken)).Any(run => run.Tick.Time == tick);
        await ChangeAsync(Request, ActionTraces.OfRerun(instant), cancellationToken);

        ScheduleState Request(ScheduleState state)
        {
            if (RunRequests.RerunProblem(state, instant, isKnown) is not { } problem)
                return RunRequests.RunAgain(state, instant, Now);
            throw new LeaderElectionException(
                $"Job '{Name}': cannot run {Tick.Format(tick)} again: {problem}", isTransient: false);
        }
    }

    /// <summary>
    /// Cancels the present run, or else the retry or rerun that waits. Its tick gets no further attempt, and later ticks
    /// are not affected. It does not wait for the end of the run.
    /// </summary>
    /// <returns>False if there was nothing to cancel.</returns>
    public async Task<bool> CancelRunAsync(CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        long? tick = null;
        bool isCancelled = false;
        await ChangeAsync(Cancel, (before, after) => ActionTraces.OfCancellation(tick!.Value, before, after), cancellationToken);
        return isCancelled;

        ScheduleState Cancel(ScheduleState state)
        {
            // After a conflict, a later tick may be running.
            tick ??= RunRequests.PresentTick(state);
            if (tick is null) return state;
            ScheduleState changed = RunRequests.Cancel(state, tick.Value);
            isCancelled =
                changed != state || state.Runs.FirstOrDefault(run => run.Tick == tick) is { IsCancelled: true };
            return changed;
        }
    }

    /// <summary>
    /// Empties <see cref="JobStatus.FailedTicks"/> and <see cref="JobStatus.LostTicks"/>, and ends the health check's report of the
    /// failures so far. The history stays.
    /// </summary>
    public Task DismissFailuresAsync(CancellationToken cancellationToken = default) =>
        ChangeAsync(FailedTicks.Dismiss, ActionTraces.OfDismissal, cancellationToken);

    /// <summary>Suspends the planned ticks on all replicas, also over restarts. A run in progress goes on.</summary>
    public Task PauseAsync(CancellationToken cancellationToken = default) =>
        ChangeAsync(state => state.Pause(Now), ActionTraces.OfPauseOrResumption, cancellationToken);

    /// <summary>Ends a pause. The ticks that were planned during it are skipped, and those from before it are late.</summary>
    public Task ResumeAsync(CancellationToken cancellationToken = default) =>
        ChangeAsync(state => state.Resume(Now), ActionTraces.OfPauseOrResumption, cancellationToken);

    /// <summary>
    /// Counts the ticks from now again, after a clock that was ahead has started ticks of the future. Those ticks will
    /// start a second time. It changes nothing unless the last tick is more than a minute ahead.
    /// </summary>
    public Task ResetAsync(CancellationToken cancellationToken = default)
    {
        TimeProvider clock = JobHandle.CandidateOf(_owner)?.Clock.Checked(_clock) ?? _clock;
        return ChangeAsync(state => state.Reset(Timetable.LatestNow(clock)), trace: null, cancellationToken);
    }

    /// <summary>
    /// Gives the job a new name. The old one keeps working, so replicas with either name share the job's ticks. The job
    /// keeps its election, its fence and the <see cref="Tick.Id"/> of its ticks.
    /// </summary>
    /// <exception cref="ArgumentException">The text cannot be a name.</exception>
    /// <exception cref="LeaderElectionException">Another job has or had that name, or the job's fence allows only one.</exception>
    public async Task RenameAsync(string newName, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        FencingToken.ThrowIfNotName(newName, nameof(newName));
        // An alias cannot be taken back, so none is written for a job that does not exist.
        await ChangeAsync(state => state.HasFixedName ? throw FixedName() : state, trace: null, cancellationToken);
        using JobHandle job = await JobAlias.OpenAsync(_owner, newName, formerName: Name, cancellationToken);
        await job.ChangeAsync(state => state?.Rename(newName), cancellationToken);
    }

    /// <summary>
    /// Removes a job whose code is gone or whose tenant has left, and clears its runs and error messages. Its last token and
    /// tick stay, so no tick starts twice if the name returns.
    /// </summary>
    /// <remarks>
    /// For a job that a set still lists, it waits five seconds. A replica that still runs the job adds it again in that time.
    /// Nothing is then cleared, and a warning is logged.
    /// </remarks>
    /// <exception cref="LeaderElectionException">No job has had the name, this host has the job, or a replica leads it.</exception>
    public async Task RemoveAsync(CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        if (await TryRemoveAsync(cancellationToken) == RemovalResult.StillRegistered)
            JobHandle.CandidateOf(_owner)?.Context.Log.JobNotRemoved(Name);
    }

    /// <summary>As <see cref="RemoveAsync"/>, for an operator: it also throws if it has had no effect.</summary>
    internal async Task RemoveOrRefuseAsync(CancellationToken cancellationToken)
    {
        RemovalResult result = await TryRemoveAsync(cancellationToken);
        if (result == RemovalResult.StillRegistered) throw InUse("a replica still has it");
        if (result == RemovalResult.NothingLeft)
            throw new LeaderElectionException($"Job '{Name}' is already removed, and has no history left", isTransient: false);
    }

    /// <summary>As <see cref="GetStatusAsync"/>, for a view that must tell a run in progress from an abandoned one.</summary>
    internal async Task<JobSnapshot> GetSnapshotAsync(CancellationToken cancellationToken)
    {
        using JobHandle job = await ReadAsync(cancellationToken);
        KnownLeader? leader = await job.ReadLeaderOfRunAsync(cancellationToken);
        return new(job.State is { IsRemoved: false } state ? state : null, leader);
    }

    private async Task<RemovalResult> TryRemoveAsync(CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        if (IsDeclared) throw InUse("this application has registered it");
        using JobHandle job = await ReadAsync(cancellationToken);
        if (job.State is null) throw NotFound();
        if (await job.GetLivingLeaderAsync(cancellationToken) is { } leader) throw InUse($"'{leader.CandidateId}' leads it");

        await job.CheckClockAsync(cancellationToken);
        return await JobRemoval.RemoveAsync(job, Now, cancellationToken);
    }

    private Task<JobHandle> ReadAsync(CancellationToken cancellationToken) =>
        JobAlias.OpenAsync(_owner, Name, formerName: null, cancellationToken);

    private async Task ChangeAsync(Func<ScheduleState, ScheduleState> change, ActionTrace? trace, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        SchedulePlan? plan = _set?.FindPlan(Name);
        string? formerName = plan?.Election == Name ? null : plan?.Election;
        using JobHandle job = await JobAlias.OpenAsync(_owner, Name, formerName, cancellationToken);
        await job.ChangeAsync(stored => Task.FromResult<ScheduleState?>(change(Existing(stored))), trace, cancellationToken);

        ScheduleState Existing(ScheduleState? stored)
        {
            if (plan is null) return stored is { IsRemoved: false } ? stored : throw NotFound();
            if (stored is null) return JobScheduler.Initial(plan, remembered: null, Now);
            // An old record names no set.
            return stored.Set is null && plan.Set is not null ? stored with { Set = plan.Set } : stored;
        }
    }

    private LeaderElectionException NotFound() => new(
        $"Job '{Name}' does not exist: no replica has led it yet, or it was removed. " + (IsDeclared
            ? "Here, it is disabled, or its schedule has not been read: see the health check"
            : "Check the name, and start a replica"),
        isTransient: false);

    private LeaderElectionException FixedName() => new(
        $"Job '{Name}' cannot be renamed, because its fence outside SQL would refuse it under another name",
        isTransient: false);

    private LeaderElectionException InUse(string reason) => new(
        $"Job '{Name}' cannot be removed, because {reason}. Deploy all replicas without the job first, "
        + "or for a tenant, wait until they have read its source again",
        isTransient: false);
}
