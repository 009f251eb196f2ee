using System.Diagnostics;
using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>What a replica does with a job's record without the lease, during one <see cref="JobVisit"/>.</summary>
internal sealed class RecordSync(JobDispatcher dispatcher, TrackedJob job) : IDisposable
{
    private readonly JobDefinition _definition = job.Definition;
    private volatile JobKnowledge _known = job.Known;
    private volatile RecordSync? _beside;
    private LeaderElection? _candidate;
    private ScheduleDocument? _document;
    private bool _hasLeftAlias;

    /// <summary>The candidate of the job's election, after the first read.</summary>
    public LeaderElection Candidate => _candidate!;

    /// <inheritdoc cref="ElectionContext.IsInBurst"/>
    public bool IsInBurst { get; init; }

    /// <summary>Any thread may read it.</summary>
    public JobKnowledge Known { get => _known; set => _known = value; }

    /// <summary>The whole record, as it was last read or corrected.</summary>
    public Versioned<ScheduleState?>? LastRead { get; private set; }

    public bool NeedsLease =>
        Known is { State: { } state, Rules: { } rules } known && (known.NeedsRaise || rules.NeedsLease(state, dispatcher.Now));

    /// <summary>Whether the replica of the last run may still have locks.</summary>
    public bool HasOpenRun => Known is { NeedsRaise: true } or { State.Last.Status: RunStatus.Running };

    /// <summary>Whether the job was dropped while another replica runs it.</summary>
    public bool HasLeftDuringRun { get; private set; }

    private bool HasSource => _definition.HasSource;

    private long Given => _hasLeftAlias ? dispatcher.Now : job.Given.Instant;

    private LeaderElection Set => dispatcher.Set;

    /// <summary>Finds the job's election, and reads and corrects its record. A dropped job is marked as removed.</summary>
    public async Task OpenAsync(CancellationToken cancellationToken)
    {
        if (_definition.StaysStored)
        {
            Known = Known with { Rules = null, RulesFor = null };
            return;
        }

        using Activity untraced = Untraced.Start();
        Versioned<ScheduleState?>? seen = job.Election is { } known ? await ReadFirstAsync(known, cancellationToken) : null;
        bool mayHaveLostAlias = seen is { State: null } && job.Election != job.Name;
        if (seen is null or { State.AliasOf: not null } || mayHaveLostAlias)
        {
            string? former = mayHaveLostAlias ? job.Election : _definition.FormerName;
            string election = await JobAlias.ResolveAsync(Set, job.Name, former, cancellationToken);
            if (await TryLeaveAliasAsync(election, cancellationToken)) election = job.Name;
            dispatcher.SetElection(job.Name, election);
            Known = Known with { RulesFor = null };
            seen = await ReadFirstAsync(election, cancellationToken);
        }

        await Set.Clock.ThrowUnlessRightAsync(cancellationToken);
        if (_definition.IsDropped)
        {
            await MarkRemovedAsync(cancellationToken);
            return;
        }

        if (!ReferenceEquals(Known.RulesFor, _definition)) CreateRules();
        await CorrectAsync(seen, isStandby: false, cancellationToken);

        // The lease of a new or lost record is probably missing, and the wait for it need not begin only with the tick.
        bool isUnclaimed = Known is { State.Token: 0, Rules: not null, LossWait: null };
        if (!isUnclaimed || Candidate.Backend.Capabilities.MissingLease is not { WaitsIfMissing: true }) return;
        await Candidate.GetLeaderAsync(cancellationToken);
        ContinueLossWait();
    }

    /// <summary>Reads and corrects the record again.</summary>
    public async Task RefreshAsync(bool isStandby, CancellationToken cancellationToken)
    {
        using Activity untraced = Untraced.Start();
        await CorrectAsync(await _document!.ReadAsync(cancellationToken), isStandby, cancellationToken);
    }

    /// <summary>
    /// Joins the leader and a read of its <see cref="SideReader"/>. Either can store a new schedule, and the other must not store it
    /// again after another replica has replaced it.
    /// </summary>
    public void PairWith(RecordSync other)
    {
        _beside = other;
        other._beside = this;
    }

    /// <inheritdoc cref="IScheduleOwner.HoldBackAsync"/>
    public async Task<ScheduleState?> HoldBackAsync(ScheduleState state, long tick, CancellationToken cancellationToken) =>
        _definition.Whole is { } watch ? Follow(state, await watch.GetBeforeStartAsync(tick, cancellationToken)) : null;

    public Task WaitForChangeAsync(CancellationToken cancellationToken) =>
        _document!.WaitForChangeAsync(LastRead?.Version, cancellationToken);

    /// <summary>Takes note of a state that this replica has read or written, also as the leader.</summary>
    public void Observe(ScheduleState state)
    {
        long now = dispatcher.Now;
        JobKnowledge before = Known with { Rules = Known.Rules?.Beside(_beside?.Known.Rules) };
        if (_definition.IsInDoubt is { } isInDoubt && before.Rules is { } own)
            before = before with { Rules = own with { IsInDoubt = isInDoubt() } };
        Known = before.With(state, now);
        if (Known.Rules is not { } rules) return;
        if (HasSource && rules.IsReplaced && !before.Rules!.IsReplaced) dispatcher.RefreshSources();

        // The other replicas learn of such a job's new schedule from their source.
        bool hasChangedSchedule = before.Rules!.IsNew && !rules.IsNew && before.State is not null;
        if (hasChangedSchedule && !HasSource) dispatcher.Catalog.Announce(Candidate.Name);
        if (before.State is { IsRemoved: true } && !state.IsRemoved) dispatcher.Catalog.SetListed(Candidate.Name, isListed: true);

        bool hasConflict = ScheduleConflict.RivalOf(state, now) is not null;
        if (hasConflict && !before.HasLoggedConflict) Set.Context.Log.LogConflict(rules.Plan, state);
        Known = Known with { HasLoggedConflict = hasConflict };
    }

    /// <summary>Call it after a read of the lease. Returns how long a holder that the store has lost may still be at work.</summary>
    public TimeSpan ContinueLossWait()
    {
        if (Candidate.Backend.Capabilities.MissingLease is not { HasFoundLoss: true } missing) return TimeSpan.Zero;
        LossWait wait = Known.LossWait ?? new(ClaimIn(LastRead!), Set.Runtime.Time.GetTimestamp());
        Known = Known with { LossWait = wait };
        return missing.CountLossFrom(wait.Since);
    }

    public void Dispose() => _candidate?.Dispose();

    private static (long Token, string? Version) ClaimIn(Versioned<ScheduleState?> seen) =>
        seen.State is { Token: > 0 and long token } ? (token, null) : (0, seen.Version);

    private static ScheduleState? Follow(ScheduleState? state, ScheduleState? whole) =>
        state is not null && SharedPause.Follow(state, whole) is var next && !ReferenceEquals(next, state) ? next : null;

    private Task<Versioned<ScheduleState?>> ReadFirstAsync(string election, CancellationToken cancellationToken)
    {
        _candidate?.Dispose();
        _candidate = Set.OpenJob(election, isInBurst: IsInBurst);
        _document = new ScheduleDocument(_candidate);
        return _document.ReadAsync(cancellationToken);
    }

    /// <summary>
    /// Tries to free a tenant's name from an alias, and returns whether it is free. A tenant cannot choose another name. If its name was
    /// only for a while that of another job, it gets it back.
    /// </summary>
    private async Task<bool> TryLeaveAliasAsync(string election, CancellationToken cancellationToken)
    {
        // An alias for the same tenant is from a rename of the source, and a second job would repeat each tick.
        bool mayFree = _definition.HasTenants && _definition.FormerName is null
            && TenantJobName.Split(election).Tenant != TenantJobName.Split(job.Name).Tenant;
        bool isTaken = dispatcher.Find(election) is { } other && other.Name != job.Name;
        bool isFree = election == job.Name || (mayFree && await JobAlias.TryFreeAsync(Set, job.Name, isTaken, cancellationToken));

        // What it has learnt through the alias is about the other job, under whose name its ticks so far have run.
        _hasLeftAlias = isFree && Known.Rules?.Plan.Election is { } former && former != job.Name;
        if (_hasLeftAlias) Known = JobKnowledge.None;
        return isFree;
    }

    private ScheduleJournal JournalOf(SchedulePlan plan) => new(Candidate, plan) { ScheduleName = _definition.ScheduleName };

    private void CreateRules()
    {
        SchedulePlan? plan = _definition.PlanIn(Set.Name, Candidate.Name) is { } own ? own with { Since = Given } : null;
        OnDemandRules? rules = plan is null ? null : new(plan, Set.Options.CandidateId, HasSource);

        // A replica in doubt only repeats what the record has had. As a new schedule, that would undo another replica's later change.
        if (Known.State is { } last && _definition.IsInDoubt?.Invoke() == true) rules = rules?.After(last, dispatcher.Now);
        Known = Known with { Rules = rules, RulesFor = _definition };
        if (plan is not null || _definition.Waits) dispatcher.Catalog.SetListed(Candidate.Name, isListed: true);
    }

    private async Task MarkRemovedAsync(CancellationToken cancellationToken)
    {
        Known = Known with { Rules = null, RulesFor = null };

        // The job goes on under its new name.
        if (dispatcher.Find(Candidate.Name) is not null) return;
        ScheduleState? removed = null;
        long removedAt = job.Given.Instant;
        await _document!.UpdateAsync(Remove, cancellationToken);

        // If the mark is never stored, the job must stay listed, so that an operator finds its open ticks.
        dispatcher.Catalog.SetListed(Candidate.Name, isListed: false);
        if (removed?.Last is { Status: RunStatus.Running } run)
            Set.Context.Log.LeftDuringRun(Set.Name, job.Name, RunText.Instant(run.Tick));

        // The removal could not count a run that was still in progress.
        if (Known.State is { IsRemoved: true, Last: { Status: RunStatus.Failed or RunStatus.Interrupted } last } ended && IsOwn(last))
            removed ??= ended;
        if (removed is not null && FailedTicks.UndoneAtRemoval(removed, removedAt) is var (count, oldest))
            Set.Context.Log.TicksAbandoned(Set.Name, job.Name, count, RunText.Instant(oldest));

        ScheduleState? Remove(Versioned<ScheduleState?> seen)
        {
            HasLeftDuringRun = seen.State?.Last is { Status: RunStatus.Running } open && !IsOwn(open);
            return removed = seen.State is { IsRemoved: false } state ? state with { IsRemoved = true, RemovedAt = removedAt } : null;
        }
    }

    private async Task CorrectAsync(Versioned<ScheduleState?> seen, bool isStandby, CancellationToken cancellationToken)
    {
        Backoff backoff = new(Set.Runtime);
        ScheduleState? whole = _definition.Whole is { } watch ? await watch.GetAsync(cancellationToken) : null;

        // A write without a response can arrive after the next read. Its repetition is then refused, but its skips must be logged.
        bool hasWriteInDoubt = Known.Unconfirmed is not null;
        for (int refused = 0; (Correct(seen, isStandby) ?? Follow(seen.State, whole)) is { } corrected;)
        {
            Known = Known with { Unconfirmed = seen.State };
            Versioned<ScheduleState?>? written = await _document!.TryWriteAsync(corrected, seen.Version, cancellationToken);
            if (written is null && ++refused > 2) await backoff.PauseAsync(cancellationToken);
            if (written is null && !hasWriteInDoubt) Known = Known with { Unconfirmed = null };
            seen = written ?? await _document.ReadAsync(cancellationToken);
            if (written?.State is { Rival.IsAcknowledged: false, Set: { } set }) await AnnounceAsync(set, cancellationToken);
        }

        dispatcher.Journal.StoreResponded();
    }

    private ScheduleState? Correct(Versioned<ScheduleState?> seen, bool isStandby)
    {
        LastRead = seen;
        if (seen.State is not { } state) return Create();
        if (state.AliasOf is not null) throw new LeaderElectionException("the job has just been renamed", isTransient: true);

        // What this replica remembers must stay until the record has it again.
        if (Known.Rules is { Plan: var plan } && RestoredRecord.IsOlder(state, Known.State, dispatcher.Now))
        {
            ScheduleState? corrected = RestoredRecord.Correct(state, Known.State, dispatcher.Now);
            JournalOf(plan).Restored(state, corrected ?? state);
            if (corrected is not null) return corrected;
        }

        if (Known.LossWait is { } wait && wait.Claim != ClaimIn(seen)) Known = Known with { LossWait = null };
        if (Known.Rules is { } own) Report(own.Plan, state);
        Observe(state);
        return Known.Rules?.Correct(state, isStandby, dispatcher.Now);
    }

    /// <summary>Logs what has happened without a leader, which would otherwise do that.</summary>
    private void Report(SchedulePlan plan, ScheduleState state)
    {
        if (Known.Unconfirmed is { } before)
        {
            Known = Known with { Unconfirmed = null };
            bool mayHaveSkipped = before.IsRemoved || before.Uncounted != state.Uncounted || ScheduleChange.IsNeeded(plan, before);
            if (mayHaveSkipped && !ScheduleChange.IsNeeded(plan, state)) JournalOf(plan).Changed(before, state);
        }

        bool isRetryCancelled = Known.State?.RetryAt is not null && state is { RetryAt: null, Last.IsCancelled: true };
        if (isRetryCancelled && IsOwn(state.Last)) JournalOf(plan).RetryDropped(state.Last!);
    }

    private bool IsOwn(RunState? run) => run?.Runner == Set.Options.CandidateId;

    private ScheduleState? Create()
    {
        if ((Known.Rules?.Plan ?? _definition.FirstPlanIn(Set.Name, Candidate.Name)) is not { } plan) return null;

        // The leader beside this read may have started ticks since the read began, and those are not lost.
        ScheduleState? lost = _beside?.Known.State is { } beside && beside.Cursor > Known.State?.Cursor ? beside : Known.State;
        if (lost is not null) dispatcher.Journal.RecordLost(job.Name, lost);
        return JobScheduler.Initial(plan, lost, dispatcher.Now);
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
