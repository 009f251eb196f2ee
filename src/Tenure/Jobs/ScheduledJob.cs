using Tenure.Protocols.Schedules;
using Tenure.Jobs;
using Tenure.Records;

namespace Tenure;

/// <summary>
/// Shows and controls a job, from any process that can reach its election. The container offers each job without tenants
/// with its name as the key, and also without a key if there is only one. Under the name of a tenant job, it pauses and resumes all
/// tenants, and runs or dismisses their ticks.
/// </summary>
/// <remarks>
/// The methods throw <see cref="LeaderElectionException"/> if the service cannot be reached. Those that change the job
/// also throw it if no replica has stored the job yet, unless this host has registered it. One call has at most one effect, even
/// if a response is lost. If the outcome is unknown, the exception says so: check the status before you repeat the call,
/// or use <see cref="IfUnchanged"/>.
/// </remarks>
public sealed partial class ScheduledJob
{
    private readonly ILeaderElection _owner;
    private readonly TimeProvider _clock;
    private readonly JobSet? _set;
    private readonly JobVersion? _expected;
    private readonly bool _isWhole;
    private readonly bool _allowsRepeats;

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

    private ScheduledJob(ScheduledJob job, JobVersion? expected, bool isWhole, bool allowsRepeats = false)
    {
        (Name, _owner, _clock, _set) = (job.Name, job._owner, job._clock, job._set);
        (_expected, _isWhole, _allowsRepeats) = (expected, isWhole, allowsRepeats || job._allowsRepeats);
    }

    private delegate string? Check(JobVersion expected, ScheduleState state);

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
    /// <exception cref="FormatException">This job's schedule is not valid, so it keeps the last valid one, or waits.</exception>
    /// <exception cref="InvalidOperationException">This host could not read the schedule, or has no such job.</exception>
    public Task RefreshAsync(CancellationToken cancellationToken = default) => _set?.RefreshJobAsync(Name, cancellationToken)
        ?? throw new InvalidOperationException($"Job '{Name}': to refresh its schedule, open it with JobSet.GetJob.");

    /// <summary>
    /// Returns this job with actions that apply only to the state that you have seen. If the tick, the run, the failures or the pause
    /// that an action is about have changed since, it throws <see cref="JobChangedException"/>. The check is part of the write, so of
    /// two equal calls, only one takes effect.
    /// </summary>
    /// <param name="version">The <see cref="JobStatus.Version"/> of that state.</param>
    /// <exception cref="ArgumentException">The text is not a version.</exception>
    public ScheduledJob IfUnchanged(string version)
    {
        ArgumentNullException.ThrowIfNull(version);
        JobVersion expected = JobVersion.Parse(version.Trim())
            ?? throw new ArgumentException("The expected state is not a job's version; copy that from its status.", nameof(version));
        return new(this, expected, _isWhole);
    }

    /// <summary>
    /// Returns this job with actions that also run ticks whose work may have been done already, and so can give a period a second effect.
    /// </summary>
    public ScheduledJob AllowRepeats() => new(this, _expected, _isWhole, allowsRepeats: true);

    /// <summary>Returns the next tick and the last runs, or null if the job is not stored yet, or was removed.</summary>
    /// <remarks>For a tenant job, it reads each tenant's record, and returns their failed and skipped ticks together.</remarks>
    public Task<JobStatus?> GetStatusAsync(CancellationToken cancellationToken = default) =>
        ReadStatusAsync(withTenants: true, cancellationToken);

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
        ChangeAsync(state => state.Request(), (seen, state) => seen.CheckRequest(state), ActionTraces.OfRequest, cancellationToken);

    /// <summary>
    /// Cancels the present run, or else the retry or rerun that waits. Its tick gets no further attempt, and later ticks
    /// are not affected. It does not wait for the end of the run. A request for a range ends too, and its ticks stay listed.
    /// </summary>
    /// <returns>False if there was nothing to cancel.</returns>
    public async Task<bool> CancelRunAsync(CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        long? tick = null;
        bool isCancelled = false;
        ActionTrace trace = (before, after) => tick is null ? null : ActionTraces.OfCancellation(tick.Value, before, after);
        await ChangeAsync(Cancel, (seen, state) => seen.CheckCancellation(state), trace, cancellationToken);
        return isCancelled;

        ScheduleState Cancel(ScheduleState state)
        {
            // After a conflict, a later tick may be running.
            tick ??= RunRequests.PresentTick(state);
            ScheduleState changed = tick is null ? RangeRequests.Withdraw(state) : RunRequests.Cancel(state, tick.Value);
            isCancelled =
                changed != state || state.Runs.FirstOrDefault(run => run.Tick == tick) is { IsCancelled: true };
            return changed;
        }
    }

    /// <summary>
    /// Suspends the planned ticks and all retries on all replicas, also over restarts. A run in progress goes on. The pause of a whole
    /// tenant job also covers the tenants that come later.
    /// </summary>
    public Task PauseAsync(CancellationToken cancellationToken = default) => ChangePauseAsync(
        (state, whole) => whole is null ? state.Pause(Now) : SharedPause.PauseAlone(state, whole, Now), cancellationToken);

    /// <summary>
    /// Ends a pause. The ticks that were planned during it are skipped, and those from before it are late. When a whole tenant job
    /// resumes, a tenant with a pause of its own stays paused.
    /// </summary>
    /// <exception cref="LeaderElectionException">It is one tenant's job, and the whole job is paused.</exception>
    public Task ResumeAsync(CancellationToken cancellationToken = default) => ChangePauseAsync(
        (state, whole) => whole?.IsPaused == true ? throw Refusal("is paused with all tenants; resume the whole job") : state.Resume(Now),
        cancellationToken);

    /// <summary>
    /// Counts the ticks from now again, after a clock that was ahead has started ticks of the future. Those are skipped in their time,
    /// or start again after <see cref="AllowRepeats"/>. It changes nothing unless the last tick is more than a minute ahead.
    /// </summary>
    /// <exception cref="LeaderElectionException">So many ticks have run early that some would start again.</exception>
    public Task ResetAsync(CancellationToken cancellationToken = default)
    {
        TimeProvider clock = JobHandle.CandidateOf(_owner)?.Clock.Checked(_clock) ?? _clock;
        return ChangeAsync(Reset, (seen, state) => seen.CheckRuns(state), trace: null, cancellationToken);

        ScheduleState Reset(ScheduleState state)
        {
            long now = Timetable.LatestNow(clock);
            if (!_allowsRepeats && EarlyTicks.AreTooMany(state, committed: [], now))
                throw new ConsentNeededException(
                    $"Job '{Name}' has run too many ticks early to skip them, so wait, "
                    + $"or {RunText.Consent}");
            return EarlyTicks.Reset(state, _allowsRepeats ? [] : EarlyTicks.Find(state, committed: [], now), now, Timetable.TicksOf);
        }
    }

    /// <summary>
    /// Gives the job a new name. The old one keeps working, so replicas with either name share the job's ticks. The job
    /// keeps its election, its fence and the <see cref="Tick.Id"/> of its ticks.
    /// </summary>
    /// <exception cref="ArgumentException">The text cannot be a name.</exception>
    /// <exception cref="LeaderElectionException">The name is or was in use, or the job's fence allows only one.</exception>
    public async Task RenameAsync(string newName, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        FencingToken.ThrowIfNotName(newName, nameof(newName));
        if (newName.Length > JobDefinition.MaxNameLength)
            throw new ArgumentException($"A job's name has at most {JobDefinition.MaxNameLength} characters.", nameof(newName));
        string? user = _set?.FindTenantJob(newName) is not null ? "a job with tenants"
            : newName == Name ? null : await JobAlias.FindOtherUseAsync(_owner, newName, cancellationToken);
        if (user is not null) throw Refusal($"cannot be renamed to '{newName}', because {user} has that name; choose another one");

        // An alias cannot be taken back, so none is written for a job that does not exist.
        await ChangeAsync(state => state.HasFixedName ? throw FixedName() : state, CheckSettings, trace: null, cancellationToken);
        using JobHandle job = await JobAlias.OpenAsync(_owner, newName, formerName: Name, cancellationToken);
        job.Condition = ConditionOf(CheckSettings, await ReadWholeAsync(job, cancellationToken));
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

    /// <summary>As <see cref="RunNowAsync"/>, for an operator, who may not know that an atomic job's period has had its run.</summary>
    internal Task RunNowOrRefuseAsync(CancellationToken cancellationToken) => ChangeAsync(
        state => _allowsRepeats || !RepeatedEffects.IsPeriodServed(state, Now, Timetable.TicksOf) ? state.Request() : throw PeriodServed(),
        (seen, state) => seen.CheckRequest(state),
        ActionTraces.OfRequest,
        cancellationToken);

    /// <param name="withTenants">False to read only the pause of a tenant job, in one request.</param>
    /// <param name="cancellationToken">Ends the requests.</param>
    internal async Task<JobStatus?> ReadStatusAsync(bool withTenants, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        using JobHandle job = await OpenAsync(formerName: null, cancellationToken);
        if (job.State is not { IsRemoved: false } state) return null;
        if (!job.IsWhole) return new(JobListing.Follow(JobSnapshot.Of(job.Name, state), await ReadWholeAsync(job, cancellationToken)));

        List<string> names = withTenants ? await WholeJob.ListTenantsAsync(_owner, job, _set?.Registered ?? [], cancellationToken) : [];
        JobListing tenants = await JobListing.OfAsync(JobHandle.CandidateOf(_owner)!, names, cancellationToken);
        return new(JobSnapshot.Of(Name, TenantTicks.Gather(state, tenants.Jobs, Timetable.TicksOf)) with { HasTenants = true });
    }

    /// <summary>For a caller that knows the name to be that of a job with tenants.</summary>
    internal ScheduledJob AsWhole() => new(this, _expected, isWhole: true);

    private static string? CheckSettings(JobVersion seen, ScheduleState state) => seen.CheckSettings(state);

    private async Task<RemovalResult> TryRemoveAsync(CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        if (IsDeclared) throw InUse("this application has registered it");
        using JobHandle job = await ReadAsync(cancellationToken);
        if (job.State is null) throw await WholeJob.FindAsync(_owner, Name, cancellationToken) is null ? NotFound() : NeedsTenant();
        ConditionOf((seen, state) => seen.CheckRuns(state), whole: null)?.Invoke(job.State);
        if (await job.GetLivingLeaderAsync(cancellationToken) is { } leader) throw InUse($"'{leader.CandidateId}' leads it");

        await job.CheckClockAsync(cancellationToken);
        return await JobRemoval.RemoveAsync(job, Now, cancellationToken);
    }

    private Task<JobHandle> ReadAsync(CancellationToken cancellationToken) =>
        JobAlias.OpenAsync(_owner, Name, formerName: null, cancellationToken);

    /// <summary>Reads the job's record, or that of all its tenants.</summary>
    private async Task<JobHandle> OpenAsync(string? formerName, CancellationToken cancellationToken)
    {
        if (!_isWhole && _set?.FindTenantJob(Name) is null)
        {
            JobHandle job = await JobAlias.OpenAsync(_owner, Name, formerName, cancellationToken);
            if (job.State is { IsRemoved: false } || IsDeclared) return job;
            job.Dispose();
            if (await WholeJob.FindAsync(_owner, Name, cancellationToken) is null) return await ReadAsync(cancellationToken);
        }

        return await WholeJob.OpenAsync(_owner, Name, _set?.FindTenantJob(Name)?.FormerName, cancellationToken);
    }

    /// <summary>Returns null unless it is one tenant's job.</summary>
    private Task<ScheduleState?> ReadWholeAsync(JobHandle job, CancellationToken cancellationToken) => WholeJob.FindAsync(
        _owner, job.IsWhole ? "" : TenantJobName.Split(job.State?.Name ?? job.Name).Source, cancellationToken);

    private Task<JobHandle> OpenToChangeAsync(CancellationToken cancellationToken) =>
        OpenAsync(_set?.FindPlan(Name)?.Election is { } election && election != Name ? election : null, cancellationToken);

    private async Task ChangeAsync(Func<ScheduleState, ScheduleState> change, Check check, ActionTrace? trace, CancellationToken token)
    {
        CallerContext.Leave();
        using JobHandle job = await OpenToChangeAsync(token);
        if (job.IsWhole) throw NeedsTenant();
        await ChangeAsync(job, (state, _) => change(state), check, trace, token);
    }

    private async Task ChangePauseAsync(Func<ScheduleState, ScheduleState?, ScheduleState> change, CancellationToken token)
    {
        CallerContext.Leave();
        using JobHandle job = await OpenToChangeAsync(token);
        await ChangeAsync(job, change, CheckSettings, ActionTraces.OfPauseOrResumption, token);

        // A job that has got tenants leaves its former record, and only its code shows which of the two is in use.
        if (!job.IsWhole && !IsDeclared && await WholeJob.FindAsync(_owner, Name, token) is not null)
            await new ScheduledJob(this, expected: null, isWhole: true).ChangePauseAsync(change, token);
    }

    /// <summary>The change gets the job's state, and for a tenant also that of its whole job.</summary>
    private async Task ChangeAsync(
        JobHandle job, Func<ScheduleState, ScheduleState?, ScheduleState> change, Check check, ActionTrace? trace, CancellationToken token)
    {
        SchedulePlan? plan = _set?.FindPlan(Name);
        ScheduleState? whole = await ReadWholeAsync(job, token);
        job.Condition = ConditionOf(check, whole);
        await job.ChangeAsync(
            stored => Task.FromResult<ScheduleState?>(change(SharedPause.Follow(Existing(stored), whole), whole)), trace, token);

        ScheduleState Existing(ScheduleState? stored)
        {
            if (job.IsWhole) return stored ?? _set?.FindTenantJob(Name)?.NewRecordIn(JobHandle.CandidateOf(_owner)!) ?? throw NotFound();
            if (plan is null) return stored is { IsRemoved: false } ? stored : throw NotFound();
            if (stored is null) return JobScheduler.Initial(plan, remembered: null, Now);
            // An old record names no set.
            return stored.Set is null && plan.Set is not null ? stored with { Set = plan.Set } : stored;
        }
    }

    private Action<ScheduleState?>? ConditionOf(Check check, ScheduleState? whole) => _expected is null ? null : stored =>
    {
        string? change = stored is { IsRemoved: false } ? check(_expected, SharedPause.Follow(stored, whole)) : "it has been removed";
        if (change is not null) throw new JobChangedException($"Job '{Name}' has changed, so nothing was done: {change}.");
    };

    private LeaderElectionException Refusal(string reason) => new($"Job '{Name}' {reason}", isTransient: false);

    private LeaderElectionException NotFound() => new(
        $"Job '{Name}' does not exist: no replica has led it yet, or it was removed. " + (IsDeclared
            ? "Here, it is disabled, or its schedule has not been read: see the health check"
            : "Check the name, and start a replica"),
        isTransient: false);

    private LeaderElectionException NeedsTenant() => Refusal($"has tenants, and this action needs one of them, as in '{Name}:TENANT'");

    private ConsentNeededException PeriodServed() => new(
        $"Job '{Name}' has had its tick of the present period, and a requested run has a time and an effect of its own, so run that "
        + $"tick again if it has failed, or {RunText.Consent}");

    private LeaderElectionException FixedName() =>
        Refusal("cannot be renamed, because its fence outside SQL would refuse it under another name");

    private LeaderElectionException InUse(string reason) => Refusal(
        $"cannot be removed, because {reason}. Deploy all replicas without the job first, "
        + "or for a tenant, wait until they have read its source again");
}
