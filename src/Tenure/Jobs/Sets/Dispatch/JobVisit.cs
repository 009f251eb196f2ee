using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>
/// The time in which a replica attends to one job. It reads the record. If it has a slot and the job is due, it also campaigns,
/// and then leads, or stands by without the slot until the record shows that no leader is needed.
/// </summary>
internal sealed class JobVisit(JobDispatcher dispatcher, SetJob job, bool hasSlot)
{
    /// <summary>How often a campaign with a slot checks whether another replica has won.</summary>
    private static readonly TimeSpan RivalPoll = TimeSpan.FromMilliseconds(100);

    /// <summary>Most runs have ended this long after their tick, and need no standby.</summary>
    private static readonly TimeSpan ShortRun = TimeSpan.FromMilliseconds(500);

    /// <summary>After this time, the leader of a job that is always due gives the other replicas a turn.</summary>
    private static readonly TimeSpan MaxTurn = TimeSpan.FromSeconds(10);

    // Never disposed of, because the dispatcher may cancel it at any time.
    private readonly CancellationTokenSource _yielding = new();
    private readonly JobDefinition _definition = job.Definition;
    private readonly bool _isDropped = job.IsDropped;
    private readonly bool _mayLead = hasSlot;
    private bool _hasSlot = hasSlot;
    private long _idleUntil;

    /// <summary>The job's candidate, while it campaigns or leads.</summary>
    public LeaderElection? Candidate { get; private set; }

    /// <summary>Until when the leader has nothing to do; 0 unless it leads.</summary>
    public long IdleUntil => Volatile.Read(ref _idleUntil);

    private ElectionRuntime Runtime => dispatcher.Set.Runtime;

    private LeaderElectionOptions Options => dispatcher.Set.Options;

    /// <summary>Ends the visit before its next start. A run in progress goes on.</summary>
    public void Yield() => _ = Runtime.Run(() => _yielding.Cancel());

    /// <summary>Returns false if it has failed, and set the job's failure. It never throws.</summary>
    public async Task<bool> RunAsync(CancellationToken stopping)
    {
        ElectionProblem? failure = null;
        try
        {
            using JobRecord record = new(dispatcher, job, _definition);
            await record.OpenAsync(_isDropped, stopping);
            if (_mayLead && record.NeedsLease) failure = await TakeTurnAsync(record, stopping);

            // A read does not show that a campaign or a fence works again.
            bool stillWaits = record.NeedsLease && !_mayLead;
            if (!stillWaits || job.Failure?.Kind == JobSetMonitor.Unreadable) job.Failure = failure;
            long? wakeAt = job.State is { } state ? job.Rules?.WakeAt(state, dispatcher.Now) : null;
            bool keepsPlace = record.NeedsLease && job.WakeAt < wakeAt && wakeAt + OnDemandRules.LeadTime <= dispatcher.Now;
            if (!keepsPlace) job.WakeAt = wakeAt;
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // The host may be started again.
            job.NeedsRead = true;
        }
        catch (Exception exception)
        {
            job.Failure = failure = dispatcher.Journal.VisitFailed(job.Name, exception, hasCampaigned: Candidate is not null);

            // It has had its turn. With their old places, jobs whose campaigns keep failing would get every free slot.
            if (_mayLead) job.WakeAt = null;
        }

        Candidate = null;
        ReleaseSlot();
        if (failure is { Kind: ElectionProblem.WorkFailing or ElectionProblem.TokenRefused })
            await Runtime.TryDelayAsync(Options.RetryDelay, stopping);
        return failure is null;
    }

    /// <summary>Returns why the leadership could not do its work, or null.</summary>
    private async Task<ElectionProblem?> TakeTurnAsync(JobRecord record, CancellationToken stopping)
    {
        LeaderElection candidate = Candidate = record.Candidate;
        await using Leadership? leadership = await TryWinAsync(record, stopping);
        if (leadership is null) return null;
        if (!_hasSlot)
        {
            await record.RefreshAsync(isStandby: false, stopping);
            _hasSlot = record.NeedsLease && dispatcher.TryTakeSlot();
            if (!_hasSlot) return null;
        }

        await LeadAsync(record, leadership, stopping);

        // The next job need not wait for the release of the lease.
        ReleaseSlot();
        ProblemSet problems = candidate.Health.Problems;
        return problems.Find(ElectionProblem.TokenRefused) ?? problems.Find(ElectionProblem.WorkFailing);
    }

    /// <summary>Returns null if this replica no longer needs the lease.</summary>
    private async Task<Leadership?> TryWinAsync(JobRecord record, CancellationToken stopping)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stopping, _yielding.Token);
        Task standby = Task.CompletedTask;
        try
        {
            await PrepareAsync(record, over.Token);
            if (!record.NeedsLease) return null;
            Task<Leadership> campaign = record.Candidate.CampaignAsync(over.Token).AsTask();
            standby = WatchAsStandbyAsync(record, over.Token);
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

    private async Task PrepareAsync(JobRecord record, CancellationToken over)
    {
        if (await record.Candidate.GetLeaderAsync(over) is not null)
        {
            ReleaseSlot();
            long now = dispatcher.Now;
            long untilDue = Math.Clamp((job.Rules!.DueAt(job.State!, now) ?? now) - now, 0, OnDemandRules.LeadTime);
            await Runtime.DelayAsync(TimeSpan.FromMilliseconds(untilDue) + ShortRun, over);
            await record.RefreshAsync(isStandby: false, over);
        }
        else if (record.Candidate.Backend.Capabilities.MissingLease is { } missing && job.Unclaimed.Version is not null)
        {
            // The store has kept the record for longer than any lease that it may have lost before.
            if (Runtime.Time.GetElapsedTime(job.Unclaimed.Since) > Options.LeaseDuration) missing.WaitsIfMissing = false;
        }
    }

    /// <summary>Runs beside the campaign, and returns when that is no longer needed.</summary>
    private async Task WatchAsStandbyAsync(JobRecord record, CancellationToken over)
    {
        if (_hasSlot) await WaitForRivalAsync(record.Candidate, over);
        ReleaseSlot();
        long began = Runtime.Time.GetTimestamp();
        while (record.NeedsLease)
        {
            using TimeoutScope timeout = Runtime.StartTimeout(Options.LeaseDuration, over);
            await record.WaitForChangeAsync(timeout.Token).SuppressThrowing();
            try
            {
                await record.RefreshAsync(isStandby: Runtime.Time.GetElapsedTime(began) > Options.LeaseDuration / 2, over);
                job.Failure = null;
            }
            catch (LeaderElectionException exception) when (exception.IsTransient)
            {
                // On some stores, a new campaign would have to observe the lease for its whole duration again.
                job.Failure = dispatcher.Journal.VisitFailed(job.Name, exception, hasCampaigned: false);
                await Runtime.DelayAsync(Backoff.DefaultMaxPause, over);
            }
        }
    }

    /// <exception cref="LeaderElectionException">The campaign keeps failing, and must not keep the slot.</exception>
    private async Task WaitForRivalAsync(LeaderElection candidate, CancellationToken over)
    {
        long began = Runtime.Time.GetTimestamp();
        LeaderInfo? last = null;
        for (TimeSpan pause = RivalPoll; ; pause = (pause * 2).AtMost(Backoff.DefaultMaxPause))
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

    private async Task LeadAsync(JobRecord record, Leadership leadership, CancellationToken stopping)
    {
        long began = Runtime.Time.GetTimestamp();
        bool hasStarted = false;
        ScheduleRunner runner = new(record.Candidate, _definition.Options, dispatcher.Clock, logger: null, job.Rules!.Plan)
        {
            Observed = Observe,
            Yielding = _yielding.Token,
            ScheduleName = _definition.ScheduleName,
            LastEnded = job.LastEnded,
            Health = dispatcher.Set.Health,
        };
        try
        {
            leadership.Token.RegisteredAs = dispatcher.Set.Name;
            leadership.Token.IsOfJobSet = true;
            JobTurn turn = new(record.Candidate, runner, _definition.Work) { SharedFailures = dispatcher.Set.Context.Failures };
            Task turning = turn.RunAsync(dispatcher.Site, leadership, stopping);
            dispatcher.TurnBegan?.Invoke(leadership, turning);
            await turning;
        }
        finally
        {
            Volatile.Write(ref _idleUntil, 0);
            job.WakeAt = null;
            job.LastEnded = job.State?.Last is { Status: RunStatus.Running } ? runner.LastEnded : null;
        }

        void Observe(ScheduleState? state)
        {
            if (state is not { AliasOf: null })
            {
                // The next visit restores the record from what this replica remembers.
                job.NeedsRead = true;
                _yielding.Cancel();
                return;
            }

            job.Failure = null;
            record.Observe(state);
            bool isRunning = state.Last is { Status: RunStatus.Running };
            hasStarted |= isRunning && state.Token == leadership.Token.Number;
            bool hasHadTurn = hasStarted && !isRunning && (dispatcher.Waiting is not null || Runtime.Time.GetElapsedTime(began) > MaxTurn);
            if (hasHadTurn || !record.NeedsLease) _yielding.Cancel();

            long now = dispatcher.Now;
            long due = job.Rules!.DueAt(state, now) ?? now;
            Volatile.Write(ref _idleUntil, due > now ? due : 0);
            if (due > now) dispatcher.Wake();
        }
    }

    private void ReleaseSlot()
    {
        if (_hasSlot) dispatcher.ReleaseSlot();
        _hasSlot = false;
    }
}
