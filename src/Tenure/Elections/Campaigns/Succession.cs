using Tenure.Protocols.Leases;

namespace Tenure;

/// <summary>Drives a candidate's <see cref="Turn"/>: after it has given up, it watches the election until it may campaign.</summary>
internal sealed class Succession(LeaderElection election)
{
    private readonly Lock _gate = new();
    private readonly ElectionRuntime _runtime = election.Runtime;
    private readonly Turn _turn =
        new(TermsOf(election), election.Options.Preference == Preference.Preferred, maxPause: election.Options.RetryDelay * 12);

    private Leadership? _last;

    /// <summary>A candidate that waits has won by then, also one that has stepped down and has found no successor.</summary>
    /// <remarks>Consul shows no leader during its lock-delay, which is a part of its takeover's delay.</remarks>
    public TimeSpan MaxVacancy =>
        (TermsOf(election).AfterOwn + TimeSpan.FromSeconds(1)).AtLeast(election.Backend.Capabilities.TakeoverDelay);

    /// <summary>Whether the service had returned in the leadership before the present campaign.</summary>
    public bool HasFinished => _turn.Reason == GiveUp.Finished;

    /// <summary>Whether the candidate would leave even a vacancy alone, because it keeps failing.</summary>
    public bool IsPaused => _runtime.Clock.Now < _turn.NotBefore;

    private TimeSpan Left
    {
        get
        {
            lock (_gate) return _turn.Due <= _runtime.Clock.Now ? TimeSpan.Zero : _turn.Due - _runtime.Clock.Now;
        }
    }

    /// <summary>Returns at once, unless the candidate has given its last leadership up.</summary>
    public async ValueTask WaitForTurnAsync(CancellationToken cancellationToken)
    {
        NoteLastLeadership();
        if (Left == TimeSpan.Zero) return;

        // It still takes part, so the health check reports a vacancy or an outage.
        election.Health.CampaignBegan();
        try
        {
            await _runtime.Run(() => WatchAsync(cancellationToken));
            cancellationToken.ThrowIfCancellationRequested();
        }
        finally
        {
            election.Health.CampaignEnded();
        }
    }

    /// <summary>Call it before a campaign. Only the first call for each leadership counts.</summary>
    public void NoteLastLeadership()
    {
        TimeSpan pause;
        lock (_gate)
        {
            if (election.Health.LastLeadership is not { LossReason: not null } last || last == _last) return;
            _last = last;
            _turn.Led(last.Token.Number, last.GaveUp, last.Worked, _runtime.Clock.Now);
            if (last.GaveUp != GiveUp.Failed) return;
            pause = _turn.Pause;
        }

        election.Context.Log.GoesLast(election.Name, pause);
        election.Health.Problems.Prolong(ElectionProblem.WorkFailing, pause);
    }

    private static TurnTerms TermsOf(LeaderElection election)
    {
        BackendCapabilities backend = election.Backend.Capabilities;
        // Whoever polls less often than once in a lease relies on notifications.
        bool isNotified = !backend.ReadersTimeLeases || backend.PollInterval > election.Options.LeaseDuration;
        if (backend.HasQueue) return TurnTerms.InQueue;
        return TurnTerms.InRace(backend.PollInterval, isNotified, election.Options.Terms.RenewEvery);
    }

    private async Task WatchAsync(CancellationToken cancellationToken)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Pulse seen = new(_runtime);
        Task observing = ObserveAsync(seen, over.Token);
        for (CancellationToken next = seen.Next; Left is var left && left > TimeSpan.Zero; next = seen.Next)
        {
            // If the backend refuses the reads, the campaign reports that.
            if (observing.IsCompleted || cancellationToken.IsCancellationRequested) break;
            using var either = CancellationTokenSource.CreateLinkedTokenSource(next, cancellationToken);
            await _runtime.TryDelayAsync(left.AtMost(election.Options.RetryDelay).RoundUpToMilliseconds(), either.Token);
        }

        await _runtime.CancelAsync(over);
        await observing.SuppressThrowing();
    }

    private async Task ObserveAsync(Pulse seen, CancellationToken over)
    {
        await foreach (LeaderInfo? leader in election.Backend.ObserveAsync(over))
        {
            long? token = leader?.TokenNumber;
            if (token is null && election.Backend.Capabilities.ReadLastTokenAsync?.Invoke(over) is { } read)
            {
                await read.SuppressThrowing();
                if (read.IsCompletedSuccessfully) token = await read;
            }

            // A successor may have come and gone before this watch began.
            if (token is null && election.Monitor.LastObservedToken > election.Health.LastToken) token = election.Monitor.LastObservedToken;
            lock (_gate) _turn.Saw(isHeld: leader is not null, token, _runtime.Clock.Now);
            seen.Raise();
        }
    }
}
