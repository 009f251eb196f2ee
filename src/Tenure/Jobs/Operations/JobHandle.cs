using Tenure.Protocols.Schedules;
using Tenure.Records;

namespace Tenure.Jobs;

/// <summary>A job's record as it was read by somebody who does not lead the job. It lasts for one operation.</summary>
internal sealed class JobHandle : IDisposable
{
    /// <summary>A job that runs without a break writes twice for each tick, so a few conflicts are normal.</summary>
    private const int MaxAttempts = 50;

    private readonly ILeaderElection _owner;
    private readonly string _key;
    private readonly LeaderElection? _sibling;
    private Versioned<ScheduleState?> _seen = new(State: null, Version: null);

    private JobHandle(ILeaderElection owner, string election, string key)
    {
        _owner = owner;
        _key = key;
        _sibling = election == owner.Name ? null : OpenSibling(election);
    }

    public ILeaderElection Election => _sibling ?? _owner;

    public string Name => Election.Name;

    /// <summary>The record as it was last read or written; null if it does not exist.</summary>
    public ScheduleState? State => _seen.State;

    /// <summary>Whether it is the record of all tenants of a job.</summary>
    public bool IsWhole => _key == SharedPause.Key;

    /// <summary>Throws if a state is not the one that the operator expects. No write of this handle replaces such a state.</summary>
    public Action<ScheduleState?>? Condition { get; set; }

    private ScheduleDocument Record => field ??= new(Election, _key);

    /// <summary>Reads the record of exactly this election, which may be an alias.</summary>
    /// <param name="owner">Any election at the job's service.</param>
    /// <param name="election">The name of the election.</param>
    /// <param name="cancellationToken">Ends the request.</param>
    public static Task<JobHandle> OpenAsync(ILeaderElection owner, string election, CancellationToken cancellationToken) =>
        OpenAsync(new(owner, election, ScheduleFormat.Key), cancellationToken);

    /// <summary>Reads a record with another key than a job's.</summary>
    public static Task<JobHandle> OpenAsync(ILeaderElection owner, string election, string key, CancellationToken cancellationToken) =>
        OpenAsync(new(owner, election, key), cancellationToken);

    /// <summary>Returns false if the record has changed since it was read.</summary>
    public async Task<bool> TryWriteAsync(ScheduleState state, CancellationToken cancellationToken)
    {
        if (await Record.TryWriteAsync(state, _seen.Version, cancellationToken) is not { } written) return false;
        _seen = written;
        return true;
    }

    public async Task RefreshAsync(CancellationToken cancellationToken) => _seen = await Record.ReadAsync(cancellationToken);

    public Task WaitForChangeAsync(CancellationToken cancellationToken) => Record.WaitForChangeAsync(_seen.Version, cancellationToken);

    /// <summary>Changes the record in a way that no replica has to notice.</summary>
    /// <param name="change">Returns the next state, or its argument to write nothing.</param>
    /// <param name="cancellationToken">Ends the requests.</param>
    public Task UpdateAsync(Func<ScheduleState?, ScheduleState?> change, CancellationToken cancellationToken) =>
        UpdateAsync(state => Task.FromResult(change(state)), trace: null, cancellationToken);

    /// <summary>Changes the record, and announces the change to the job's set.</summary>
    /// <inheritdoc cref="UpdateAsync(Func{ScheduleState, ScheduleState}, CancellationToken)"/>
    public Task ChangeAsync(Func<ScheduleState?, ScheduleState?> change, CancellationToken cancellationToken) =>
        ChangeAsync(state => Task.FromResult(change(state)), trace: null, cancellationToken);

    /// <summary>Changes the record at most once, and announces the change to the job's set.</summary>
    /// <param name="change">Returns the next state, or its argument to write nothing. It is called after each read.</param>
    /// <param name="trace">Decides the outcome of a refused write. Without it, only a change that still shows is known to be done.</param>
    /// <param name="cancellationToken">Ends the requests.</param>
    public async Task ChangeAsync(
        Func<ScheduleState?, Task<ScheduleState?>> change, ActionTrace? trace, CancellationToken cancellationToken)
    {
        // The announcement is also made without a write, because the caller may repeat a change whose announcement has failed.
        try
        {
            await UpdateAsync(change, trace, cancellationToken);
        }
        catch (JobChangedException)
        {
            await AnnounceAsync().SuppressThrowing();
            throw;
        }

        try
        {
            await AnnounceAsync();
        }
        catch (LeaderElectionException exception)
        {
            throw new LeaderElectionException(
                $"Job '{Name}': the change is stored, but its replicas may notice it late: {exception.Message}",
                exception.IsTransient,
                exception);
        }

        Task AnnounceAsync() => UseCatalogAsync(catalog => catalog.AnnounceAsync([Name], cancellationToken));
    }

    /// <inheritdoc cref="ClockCheck.ThrowUnlessRightAsync"/>
    public Task CheckClockAsync(CancellationToken cancellationToken) =>
        CandidateOf(_owner)?.Clock.ThrowUnlessRightAsync(cancellationToken) ?? Task.CompletedTask;

    /// <summary>Does nothing if the job is in no set.</summary>
    public async Task UseCatalogAsync(Func<JobCatalog, Task> use)
    {
        if (State?.Set is not { } set) return;
        LeaderElection? own = _owner.Name == set ? CandidateOf(_owner) : null;
        using LeaderElection? opened = own is null ? OpenSibling(set) : null;
        await use(new JobCatalog(own ?? opened!));
    }

    /// <summary>Leaves out a leader that has died, which some stores show until the next campaign.</summary>
    public Task<LeaderInfo?> GetLivingLeaderAsync(CancellationToken cancellationToken) =>
        CandidateOf(Election)?.GetLivingLeaderAsync(cancellationToken)
        ?? Election.GetLeaderAsync(cancellationToken).AsTask();

    /// <summary>
    /// Finds out whether the record's run still has its leader. It sends nothing if the record shows no run, and may
    /// update <see cref="State"/>. Returns null if it cannot tell.
    /// </summary>
    public async Task<KnownLeader?> ReadLeaderOfRunAsync(CancellationToken cancellationToken)
    {
        if (State?.Last is not { Status: RunStatus.Running } run) return null;
        try
        {
            KnownLeader leader = new((await Election.GetLeaderAsync(cancellationToken))?.CandidateId);
            if (leader.CandidateId == run.Runner) return leader;

            // The run may have ended, and its leader resigned, between the two reads.
            await RefreshAsync(cancellationToken);
            return State?.Last?.IsSameRun(run) == true ? leader : null;
        }
        catch (LeaderElectionException)
        {
            // The reader may have access only to records, and the record is still worth showing.
            return null;
        }
    }

    public void Dispose() => _sibling?.Dispose();

    /// <summary>
    /// Returns the candidate behind an election, or null. The election may be a decorator, the container's or the application's.
    /// </summary>
    public static LeaderElection? CandidateOf(ILeaderElection election) =>
        election as LeaderElection ?? (election.OpenRecord(ScheduleFormat.Key) as ServiceRecord)?.Owner;

    private static async Task<JobHandle> OpenAsync(JobHandle job, CancellationToken cancellationToken)
    {
        try
        {
            await job.RefreshAsync(cancellationToken);
            return job;
        }
        catch
        {
            job.Dispose();
            throw;
        }
    }

    private async Task UpdateAsync(
        Func<ScheduleState?, Task<ScheduleState?>> change, ActionTrace? trace, CancellationToken cancellationToken)
    {
        await CheckClockAsync(cancellationToken);
        bool mayHaveLanded = false;
        for (int attempt = 1; ; attempt++)
        {
            ScheduleState? before = State;

            // A change since may be this call's own.
            if (!mayHaveLanded) Condition?.Invoke(before);
            ScheduleState? next = await change(before);
            if (ReferenceEquals(next, before)) return;
            if (mayHaveLanded) throw Unknown("a response was lost, and the job has changed since", cause: null);
            if (attempt > MaxAttempts) throw Retry($"its record changed during each of {MaxAttempts} attempts");
            try
            {
                if (await Record.TryWriteAsync(next, _seen.Version, () => mayHaveLanded = true, cancellationToken) is { } written)
                {
                    _seen = written;
                    return;
                }

                await RefreshAsync(cancellationToken);
            }
            catch (LeaderElectionException exception) when (exception.IsTransient || mayHaveLanded)
            {
                throw Unknown(exception.Message, exception);
            }

            if (State?.AliasOf is not null) throw Retry("it was renamed during the change; try again");

            // Another operator's action is not this one's success.
            if (Condition is not null && !mayHaveLanded) continue;
            bool? hasHappened = State is null ? null : trace?.Invoke(before, State);
            if (hasHappened == true) return;
            if (hasHappened == false) mayHaveLanded = false;
        }
    }

    private LeaderElection OpenSibling(string election) => CandidateOf(_owner) is { HasSiblings: true } candidate
        ? candidate.OpenJob(election)
        : throw new LeaderElectionException(
            $"Job '{_owner.Name}' needs the election '{election}', but its backend can open no other election",
            isTransient: false);

    private LeaderElectionException Retry(string reason) => new($"Job '{Name}': {reason}", isTransient: true);

    private LeaderElectionException Unknown(string reason, LeaderElectionException? cause)
    {
        const string Advice = "the action may have taken effect, so check the job's status before you repeat it";
        return new($"Job '{Name}': {Advice}: {reason}", cause?.IsTransient ?? true, cause)
        {
            SharedCause = $"{Advice}: {cause?.SharedCause ?? reason}",
        };
    }
}
