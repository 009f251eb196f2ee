using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>
/// The time in which a replica attends to one job. It reads the record. If it has a slot and the job is due, it also campaigns,
/// and then leads, or stands by without the slot until the record shows that no leader is needed. A visit of the
/// <see cref="Lookahead"/> campaigns before it has its slot.
/// </summary>
internal sealed class JobVisit(JobDispatcher dispatcher, TrackedJob job, VisitKind kind)
{
    /// <summary>How often a campaign with a slot checks whether another replica has won.</summary>
    private static readonly TimeSpan RivalPoll = TimeSpan.FromMilliseconds(100);

    /// <summary>Most runs have ended this long after their tick, and need no standby.</summary>
    private static readonly TimeSpan ShortRun = TimeSpan.FromMilliseconds(500);

    /// <summary>After this time, the leader of a job that is always due gives the other replicas a turn.</summary>
    private static readonly TimeSpan MaxTurn = TimeSpan.FromSeconds(10);

    // Never disposed of, because the dispatcher may cancel it at any time.
    private readonly CancellationTokenSource _yielding = new();
    private readonly RecordSync _record = new(dispatcher, job) { IsInBurst = kind == VisitKind.Ahead };
    private readonly SideReader _beside = new(dispatcher, job);
    private readonly bool _mayLead = kind != VisitKind.Read;
    private bool _hasSlot = kind == VisitKind.WithSlot;
    private bool _isAhead = kind == VisitKind.Ahead;
    private bool _hasStarted;
    private bool _hasCrashRetry;
    private bool _hasLed;
    private bool _hasLostRecord;
    private long _idleUntil;

    public JobKnowledge Known => _beside.Refresh(_record.Known);

    /// <summary>The job's candidate, while it campaigns or leads.</summary>
    public LeaderElection? Candidate { get; private set; }

    /// <summary>Until when the leader has nothing to do; 0 unless it leads.</summary>
    public long IdleUntil => Volatile.Read(ref _idleUntil);

    private ElectionRuntime Runtime => dispatcher.Set.Runtime;

    private LeaderElectionOptions Options => dispatcher.Set.Options;

    private bool IsStandby => !_hasSlot && !_isAhead;

    private bool IsHeldBack => !dispatcher.Admits(NextRetry);

    private CrashRetry NextRetry =>
        _record.Known is { State: { } state, Rules: { } rules }
            ? CrashRetries.KindOf(rules.Plan, state, dispatcher.Now)
            : CrashRetry.None;

    /// <summary>Has the record read at once if the visit leads. Another visit follows in any case.</summary>
    public void ReadBeside(TrackedJob current) => _beside.Request(current);

    /// <summary>Ends the visit before its next start. A run in progress goes on.</summary>
    public void Yield() => _ = Runtime.Run(() => _yielding.Cancel());

    /// <summary>It never throws.</summary>
    public async Task<VisitResult> RunAsync(CancellationToken stopping)
    {
        ElectionProblem? failure = null;
        VisitResult result = new VisitResult.Unfinished();
        try
        {
            using RecordSync opened = _record;
            await _record.OpenAsync(stopping);
            if (_mayLead && _record.NeedsLease && !IsHeldBack) failure = await TakeTurnAsync(stopping);

            // A read does not show that a campaign or a fence works again.
            bool stillWaits = _record.NeedsLease && !_mayLead;
            if (!stillWaits || Known.Failure?.Kind == JobSetMonitor.Unreadable) SetFailure(failure);
            if (!_hasLostRecord) result = NextWait();
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // The host may be started again.
        }
        catch (Exception exception)
        {
            failure = dispatcher.Journal.VisitFailed(job.Name, exception, hasCampaigned: Candidate is not null);
            SetFailure(failure);
        }

        Candidate = null;
        ReleaseSlot();
        if (failure is { Kind: ElectionProblem.WorkFailing or ElectionProblem.TokenRefused })
            await Runtime.TryDelayAsync(Options.RetryDelay, stopping);
        return failure is null ? result : new VisitResult.Failed();
    }

    private VisitResult NextWait()
    {
        if (job.Definition.IsDropped) return new VisitResult.Left();
        long now = dispatcher.Now;
        if (Known.ObserveAt(now) is { } readAt) return new VisitResult.Observes(readAt);
        long? wakeAt = Known.State is { } state ? Known.Rules?.WakeAt(state, now) : null;
        if (_record.NeedsLease && IsHeldBack)
            return Known.Rules!.Plan.NeedsHeartbeat ? new VisitResult.Observes(now) : new VisitResult.WaitsForRetries(wakeAt!.Value);

        bool isLate = !_hasLed && _record.NeedsLease && wakeAt + OnDemandRules.LeadTime <= now;
        return isLate ? new VisitResult.WaitsForSlot(wakeAt!.Value) : new VisitResult.Sleeps(wakeAt);
    }

    private void SetFailure(ElectionProblem? failure) => _record.Known = _record.Known with { Failure = failure };

    /// <summary>Returns why the leadership could not do its work, or null.</summary>
    private async Task<ElectionProblem?> TakeTurnAsync(CancellationToken stopping)
    {
        LeaderElection candidate = Candidate = _record.Candidate;
        await using Leadership? leadership = await TryWinAsync(stopping);
        if (leadership is null) return null;
        if (IsStandby)
        {
            await _record.RefreshAsync(isStandby: false, stopping);
            _hasSlot = _record.NeedsLease && dispatcher.TryTakeSlot();
            if (!_hasSlot) return null;
        }

        using (CancellationTokenSource over = new())
        {
            Task reads = _beside.RunAsync(_record, over.Token, stopping);
            try
            {
                await LeadAsync(leadership, stopping);
            }
            finally
            {
                // The next job need not wait for the release of the lease.
                ReleaseSlot();
                over.Cancel();
                await reads;
                _record.Known = _beside.End(_record.Known);
            }
        }

        ProblemSet problems = candidate.Health.Problems;
        return problems.Find(ElectionProblem.TokenRefused) ?? problems.Find(ElectionProblem.WorkFailing);
    }

    /// <summary>Returns null if this replica no longer needs the lease.</summary>
    private async Task<Leadership?> TryWinAsync(CancellationToken stopping)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stopping, _yielding.Token);
        Task standby = Task.CompletedTask;
        try
        {
            await PrepareAsync(over.Token);
            if (!_record.NeedsLease) return null;
            Task<Leadership> campaign = _record.Candidate.CampaignAsync(over.Token).AsTask();
            standby = WatchAsStandbyAsync(over.Token);
            await Task.WhenAny(campaign, standby);
            over.Cancel();
            await standby.SuppressThrowing();
            return await campaign;
        }
        catch (OperationCanceledException) when (over.IsCancellationRequested && !stopping.IsCancellationRequested)
        {
            if (standby.IsFaulted) await standby;
            return null;
        }
    }

    private async Task PrepareAsync(CancellationToken over)
    {
        if (await _record.Candidate.GetLeaderAsync(over) is { } leader)
        {
            ReleaseSlot();
            long now = dispatcher.Now;
            long untilDue = Math.Clamp((Known.Rules!.DueAt(Known.State!, now) ?? now) - now, 0, OnDemandRules.LeadTime);
            Task shortRun = Runtime.DelayAsync(TimeSpan.FromMilliseconds(untilDue) + ShortRun, over);
            await (dispatcher.Set.Peers?.WaitUnlessCrashedAsync(shortRun, leader) ?? shortRun);
            await _record.RefreshAsync(isStandby: false, over);
        }
        else if (_record.Candidate.Backend.Capabilities.MissingLease is { } missing && Known.Unclaimed.Version is not null)
        {
            // The store has kept the record for longer than any lease that it may have lost before.
            if (Runtime.Time.GetElapsedTime(Known.Unclaimed.Since) > Options.LeaseDuration) missing.WaitsIfMissing = false;
        }
    }

    /// <summary>Runs beside the campaign, and returns when that is no longer needed.</summary>
    private async Task WatchAsStandbyAsync(CancellationToken over)
    {
        if (!IsStandby) await WaitForRivalAsync(_record.Candidate, over);
        ReleaseSlot();
        long began = Runtime.Time.GetTimestamp();
        while (_record.NeedsLease)
        {
            using TimeoutScope timeout = Runtime.StartTimeout(Options.LeaseDuration, over);
            await _record.WaitForChangeAsync(timeout.Token).SuppressThrowing();
            try
            {
                await _record.RefreshAsync(isStandby: Runtime.Time.GetElapsedTime(began) > Options.LeaseDuration / 2, over);
                SetFailure(null);
            }
            catch (LeaderElectionException exception) when (exception.IsTransient)
            {
                // On some stores, a new campaign would have to observe the lease for its whole duration again.
                SetFailure(dispatcher.Journal.VisitFailed(job.Name, exception, hasCampaigned: false));
                await Runtime.DelayAsync(Backoff.DefaultMaxPause, over);
            }
        }
    }

    /// <exception cref="LeaderElectionException">The campaign keeps failing, and must not keep the slot.</exception>
    private async Task WaitForRivalAsync(LeaderElection candidate, CancellationToken over)
    {
        long began = Runtime.Time.GetTimestamp();
        LeaderInfo? last = null;
        for (TimeSpan pause = _isAhead ? ShortRun : RivalPoll; ; pause = (pause * 2).AtMost(Backoff.DefaultMaxPause))
        {
            await Runtime.DelayAsync(pause, over);
            LeaderInfo? leader = await candidate.GetLeaderAsync(over);

            // A leader with this candidate's name is usually this candidate, whose campaign is about to end.
            if (leader is not null && (leader.CandidateId != Options.CandidateId || leader == last)) return;
            last = leader;
            if (candidate.Health.ServiceError is { } error && Runtime.Time.GetElapsedTime(began) > 2 * Options.LeaseDuration)
                throw new LeaderElectionException(error.Message, isTransient: true);
        }
    }

    private async Task LeadAsync(Leadership leadership, CancellationToken stopping)
    {
        long began = Runtime.Time.GetTimestamp();
        ScheduleRunner runner = new(_record.Candidate, job.Definition.Options, dispatcher.Clock, logger: null, _record.Known.Rules!.Plan)
        {
            AlreadyRead = _record.LastRead,
            WaitForSlot = _isAhead ? WaitForSlotAsync : null,
            WorkEnded = _isAhead ? PassSlotOn : null,
            Observed = Observe,
            ConflictFound = _beside.Wake,
            Yielding = _yielding.Token,
            ScheduleName = job.Definition.ScheduleName,
            LastEnded = _record.Known.LastEnded,
            Health = dispatcher.Set.Health,
        };
        try
        {
            leadership.Admit(new TokenOrigin(dispatcher.Set.Name, LeadsPerRun: true) { IsInBurst = _isAhead });
            JobTurn turn = new(_record.Candidate, runner, job.Definition.Work) { SharedFailures = dispatcher.Set.Context.Failures };
            Task turning = turn.RunAsync(dispatcher.Site, leadership, stopping);
            dispatcher.TurnBegan?.Invoke(leadership, turning);
            await turning;
        }
        finally
        {
            Volatile.Write(ref _idleUntil, 0);
            _hasLed = _hasSlot || _hasStarted;
            bool isResultStored = _record.Known.State?.Last is not { Status: RunStatus.Running };
            _record.Known = _record.Known with { LastEnded = isResultStored ? null : runner.LastEnded };
        }

        void Observe(ScheduleState? state)
        {
            if (state is not { AliasOf: null })
            {
                // The next visit restores the record from what this replica remembers.
                _hasLostRecord = true;
                _yielding.Cancel();
                return;
            }

            SetFailure(null);
            _record.Observe(state);
            bool isRunning = state.Last is { Status: RunStatus.Running };
            _hasStarted |= isRunning && state.Token == leadership.Token.Number;
            bool mustMakeRoom = dispatcher.HasWaiting || _hasCrashRetry || Runtime.Time.GetElapsedTime(began) > MaxTurn;
            bool hasHadTurn = _hasStarted && !isRunning && mustMakeRoom;
            if (hasHadTurn || !_record.NeedsLease || !TryBeginRetry()) _yielding.Cancel();

            long now = dispatcher.Now;
            long due = _record.Known.Rules!.DueAt(state, now) ?? now;
            Volatile.Write(ref _idleUntil, due > now ? due : 0);
            if (due > now) dispatcher.Wake();
        }
    }

    private async Task<bool> WaitForSlotAsync(CancellationToken stop)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, _yielding.Token);
        _hasSlot = await dispatcher.WaitForSlotAsync(either.Token);
        LeaveLookahead();
        return _hasSlot;
    }

    /// <summary>The next job's start can then share its commit with this job's result.</summary>
    private void PassSlotOn()
    {
        if (_hasCrashRetry || !dispatcher.HasWaiting) return;
        _yielding.Cancel();
        ReleaseSlot();
    }

    private void LeaveLookahead()
    {
        if (_isAhead) dispatcher.LeaveLookahead();
        _isAhead = false;
    }

    /// <summary>Returns false if the next start is a retry after a crash, and must wait for others of that kind.</summary>
    private bool TryBeginRetry()
    {
        CrashRetry retry = NextRetry;
        if (_hasCrashRetry || retry == CrashRetry.None) return true;
        return _hasCrashRetry = dispatcher.TryBeginRetry(retry);
    }

    private void ReleaseSlot()
    {
        if (_hasCrashRetry) dispatcher.EndRetry();
        _hasCrashRetry = false;
        if (_hasSlot) dispatcher.ReleaseSlot(_hasStarted);
        _hasSlot = false;
        LeaveLookahead();
    }
}
