using System.Diagnostics;
using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>What a replica does with a job's record without the lease, during one <see cref="JobVisit"/>.</summary>
internal sealed class JobRecord(JobDispatcher dispatcher, SetJob job, JobDefinition definition) : IDisposable
{
    private LeaderElection? _candidate;
    private ScheduleDocument? _document;
    private string? _version;

    /// <summary>The candidate of the job's election, after the first read.</summary>
    public LeaderElection Candidate => _candidate!;

    public bool NeedsLease => job.State is { } state && job.Rules?.NeedsLease(state, dispatcher.Now) == true;

    private bool HasSource => definition.ScheduleName is not null;

    private LeaderElection Set => dispatcher.Set;

    /// <summary>Finds the job's election, and reads and corrects its record.</summary>
    /// <param name="isDropped">Whether to mark the job as removed instead.</param>
    /// <param name="cancellationToken">Ends the requests.</param>
    public async Task OpenAsync(bool isDropped, CancellationToken cancellationToken)
    {
        using Activity untraced = Untraced.Start();
        Versioned<ScheduleState?>? seen = job.Election is { } known ? await ReadFirstAsync(known, cancellationToken) : null;
        bool mayHaveLostAlias = seen is { State: null } && job.Election != job.Name;
        if (seen is null or { State.AliasOf: not null } || mayHaveLostAlias)
        {
            string? former = mayHaveLostAlias ? job.Election : definition.FormerName;
            string election = await JobAlias.ResolveAsync(Set, job.Name, former, cancellationToken);
            dispatcher.SetElection(job, election);
            job.RulesFor = null;
            seen = await ReadFirstAsync(election, cancellationToken);
        }

        if (isDropped)
        {
            await MarkRemovedAsync(cancellationToken);
            return;
        }

        if (!ReferenceEquals(job.RulesFor, definition)) CreateRules();
        await CorrectAsync(seen, isStandby: false, cancellationToken);
    }

    /// <summary>Reads and corrects the record again.</summary>
    public async Task RefreshAsync(bool isStandby, CancellationToken cancellationToken)
    {
        using Activity untraced = Untraced.Start();
        await CorrectAsync(await _document!.ReadAsync(cancellationToken), isStandby, cancellationToken);
    }

    public Task WaitForChangeAsync(CancellationToken cancellationToken) => _document!.WaitForChangeAsync(_version, cancellationToken);

    /// <summary>Takes note of a state that this replica has read or written, also as the leader.</summary>
    public void Observe(ScheduleState state)
    {
        long now = dispatcher.Now;
        ScheduleState? before = job.State;
        job.Remember(state, now);
        if (job.Rules is not { } rules) return;

        bool wasReplaced = rules.IsReplaced;
        bool wasNew = rules.IsNew;
        rules.Observe(state, now);
        if (HasSource && rules.IsReplaced && !wasReplaced) dispatcher.RefreshSources();

        // The other replicas learn of a tenant's new schedule from their source.
        bool hasChangedSchedule = wasNew && !rules.IsNew && before is not null;
        if (hasChangedSchedule && !HasSource) dispatcher.Catalog.Announce(Candidate.Name);
        if (before is { IsRemoved: true } && !state.IsRemoved) dispatcher.Catalog.SetListed(Candidate.Name, isListed: true);

        bool hasConflict = ScheduleConflict.RivalOf(state, now) is not null;
        if (hasConflict && !job.HasLoggedConflict) Set.Context.Log.LogConflict(rules.Plan, state);
        job.HasLoggedConflict = hasConflict;
    }

    public void Dispose() => _candidate?.Dispose();

    private Task<Versioned<ScheduleState?>> ReadFirstAsync(string election, CancellationToken cancellationToken)
    {
        _candidate?.Dispose();
        _candidate = Set.OpenJob(election);
        _document = new ScheduleDocument(_candidate);
        return _document.ReadAsync(cancellationToken);
    }

    private void CreateRules()
    {
        job.RulesFor = definition;
        SchedulePlan? plan = definition.PlanIn(Set.Name, Candidate.Name);
        job.Rules = plan is null ? null : new OnDemandRules(plan, Set.Options.CandidateId, HasSource);
        if (job.Rules is not null) dispatcher.Catalog.SetListed(Candidate.Name, isListed: true);
    }

    private async Task MarkRemovedAsync(CancellationToken cancellationToken)
    {
        job.Rules = null;
        job.RulesFor = null;
        dispatcher.Catalog.SetListed(Candidate.Name, isListed: false);
        ScheduleState? removed = null;
        await _document!.UpdateAsync(
            seen => removed = seen.State is { IsRemoved: false } state ? state with { IsRemoved = true } : null, cancellationToken);
        if (removed is not null && FailedTicks.UndoneAtRemoval(removed, dispatcher.Now) is [var oldest, ..] undone)
            Set.Context.Log.TicksAbandoned(Set.Name, job.Name, undone.Length, RunText.Instant(oldest));
    }

    private async Task CorrectAsync(Versioned<ScheduleState?> seen, bool isStandby, CancellationToken cancellationToken)
    {
        Backoff backoff = new(Set.Runtime);
        for (int refused = 0; Correct(seen, isStandby) is { } corrected;)
        {
            Versioned<ScheduleState?>? written = await _document!.TryWriteAsync(corrected, seen.Version, cancellationToken);
            if (written is null && ++refused > 2) await backoff.PauseAsync(cancellationToken);
            seen = written ?? await _document.ReadAsync(cancellationToken);
            if (written?.State is { Rival.IsAcknowledged: false, Set: { } set }) await AnnounceAsync(set, cancellationToken);
        }

        dispatcher.Journal.StoreResponded();
    }

    private ScheduleState? Correct(Versioned<ScheduleState?> seen, bool isStandby)
    {
        _version = seen.Version;
        if (seen.State is not { } state) return job.Rules is null ? null : Create(job.Rules.Plan);
        if (state.AliasOf is not null) throw new LeaderElectionException("the job has just been renamed", isTransient: true);

        string? unclaimed = state.Token == 0 ? seen.Version : null;
        if (job.Unclaimed.Version != unclaimed) job.Unclaimed = (unclaimed, Set.Runtime.Time.GetTimestamp());
        Observe(state);
        return job.Rules?.Correct(state, isStandby, dispatcher.Now);
    }

    private ScheduleState Create(SchedulePlan plan)
    {
        if (job.State is { } lost) dispatcher.Journal.RecordLost(job.Name, lost);
        return JobScheduler.Initial(plan, job.State, dispatcher.Now);
    }

    private async Task AnnounceAsync(string set, CancellationToken cancellationToken)
    {
        if (set == Set.Name)
        {
            dispatcher.Catalog.Announce(Candidate.Name);
            return;
        }

        using LeaderElection other = Set.OpenJob(set);
        await new JobCatalog(other).AnnounceAsync([Candidate.Name], cancellationToken);
    }
}
