using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

// How a visit wins the lease, or stands by.
internal sealed partial class JobVisit
{
    /// <summary>How often a campaign with a slot checks whether another replica has won.</summary>
    private static readonly TimeSpan RivalPoll = TimeSpan.FromMilliseconds(100);

    /// <summary>Most runs have ended this long after their tick, and need no standby.</summary>
    private static readonly TimeSpan ShortRun = TimeSpan.FromMilliseconds(500);

    public bool WaitsForLostLease { get; private set; }

    /// <summary>Returns null if this replica no longer needs the lease.</summary>
    private async Task<Leadership?> TryWinAsync(CancellationToken stopping)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stopping, _yielding.Token);
        Task standby = Task.CompletedTask;
        try
        {
            if (!await PrepareAsync(over.Token)) return null;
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

    /// <summary>Reads the lease, and returns whether to campaign.</summary>
    private async Task<bool> PrepareAsync(CancellationToken over)
    {
        if (await _record.Candidate.GetLeaderAsync(over) is { } leader)
        {
            BecomeStandby();
            long now = dispatcher.Now;
            long untilDue = Math.Clamp((Known.Rules!.DueAt(Known.State!, now) ?? now) - now, 0, OnDemandRules.LeadTime);
            Task shortRun = Runtime.TryDelayAsync(TimeSpan.FromMilliseconds(untilDue) + ShortRun, over);
            await (dispatcher.Set.Peers?.WaitUnlessCrashedAsync(shortRun, leader) ?? shortRun);
            over.ThrowIfCancellationRequested();
            await _record.RefreshAsync(isStandby: false, over);
            return _record.NeedsLease;
        }

        if (_record.ContinueLossWait() is var wait && wait > TimeSpan.Zero)
        {
            // A store usually loses all leases at once, so this takes neither a slot nor requests. The next visit checks the claim.
            BecomeStandby();
            WaitsForLostLease = _isUnfinished = true;
            await Runtime.DelayAsync(wait.RoundUpToMilliseconds(), over);
            return false;
        }

        if (IsStandby && _record.HasOpenRun) BecomeStandby();
        return _record.NeedsLease && _mayLead;
    }

    /// <summary>
    /// Wins a dropped job once more, only to raise its fences. Nobody leads a dropped job again, so the locks of its last run would stay
    /// if that replica failed.
    /// </summary>
    private async Task FenceLastRunAsync(CancellationToken stopping)
    {
        BecomeStandby();
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stopping, _yielding.Token);
        try
        {
            await using Leadership leadership = await _record.Candidate.CampaignAsync(over.Token);
            leadership.Admit(new TokenOrigin(dispatcher.Set.Name));
            await TimedRaise.RaiseAsync(dispatcher.Site.Fences, leadership.Token, Runtime, over.Token);
        }
        catch (OperationCanceledException) when (_yielding.IsCancellationRequested)
        {
            // The job has returned.
            _isUnfinished = true;
        }
    }

    private void BecomeStandby()
    {
        _slot.Release();
        if (!_mayLead) dispatcher.OnStandby(job.Name);
        _mayLead = true;
    }

    /// <summary>Runs beside the campaign, and returns when that is no longer needed.</summary>
    private async Task WatchAsStandbyAsync(CancellationToken over)
    {
        if (!IsStandby && !await TryFindRivalAsync(_record.Candidate, over)) return;
        _slot.Release();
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

    /// <summary>Returns false if the campaign ends first, as it usually does.</summary>
    /// <exception cref="LeaderElectionException">The campaign keeps failing, and must not keep the slot.</exception>
    private async Task<bool> TryFindRivalAsync(LeaderElection candidate, CancellationToken over)
    {
        long began = Runtime.Time.GetTimestamp();
        LeaderInfo? last = null;
        for (TimeSpan pause = _slot.State == SlotState.Ahead ? ShortRun : RivalPoll; ; pause = (pause * 2).AtMost(Backoff.DefaultMaxPause))
        {
            if (!await Runtime.TryDelayAsync(pause, over)) return false;
            LeaderInfo? leader = await candidate.GetLeaderAsync(over);

            // A leader with this candidate's name is usually this candidate, whose campaign is about to end.
            if (leader is not null && (leader.CandidateId != Options.CandidateId || leader == last)) return true;
            last = leader;
            if (candidate.Health.ServiceError is { } error && Runtime.Time.GetElapsedTime(began) > 2 * Options.LeaseDuration)
                throw new LeaderElectionException(error.Message, isTransient: true);
        }
    }
}
