using Tenure.Leases;
using Tenure.Records;

namespace Tenure;

/// <summary>
/// The campaigns of a host without work, which leads only while no other kind of candidate takes part, and never after a host with
/// work: see <see cref="ReserveRecord"/>.
/// </summary>
internal sealed class ReserveCampaign
{
    private const int MaxFailures = 3;

    private readonly LeaderElection _election;
    private readonly ElectionRuntime _runtime;
    private readonly ReserveRecord _record;
    private readonly bool _servesRequests;
    private readonly bool _ignoresWork;

    /// <summary>Is cancelled if the application has campaigned since this host last saw that nobody wants to lead.</summary>
    private CancellationToken _ownCampaign;

    private bool _mayBeNew = true;
    private bool _hasWarned;
    private bool _awaitsWork;

    /// <param name="election">The host's candidate.</param>
    /// <param name="servesRequests">Whether requests wait for a leader. The host then campaigns even if it cannot use the record.</param>
    /// <param name="ignoresWork">Whether the host also follows one with work.</param>
    public ReserveCampaign(LeaderElection election, bool servesRequests, bool ignoresWork)
    {
        _ignoresWork = ignoresWork;
        (_election, _runtime, _record, _servesRequests) = (election, election.Runtime, election.Reserves, servesRequests);
        _ownCampaign = _record.NextOwnCampaign;
        if (_record.HasCampaigned) _ownCampaign = new(canceled: true);
        if (servesRequests) election.Monitor.StartObserving();
    }

    /// <summary>Returns a leadership that is handed over as soon as another kind of candidate waits.</summary>
    public async Task<Leadership> RunAsync(CancellationToken stopping)
    {
        await _election.Succession.WaitForTurnAsync(stopping);
        while (true)
        {
            await WaitUntilOpenAsync(stopping);
            _mayBeNew = false;
            if (await TryWinAsync(stopping) is { } leadership) return leadership;

            // The record may still be open, if only its watch has failed.
            await _runtime.DelayAsync(_election.Options.RetryDelay, stopping);
        }
    }

    /// <summary>Returns when the record is open, or when this host must do without it.</summary>
    private async Task WaitUntilOpenAsync(CancellationToken stopping)
    {
        int failures = 0;
        for (Backoff backoff = new(_election.Options.RetryDelay, _runtime); ; await backoff.PauseAsync(stopping))
        {
            Task opening = OpenAsync(stopping);
            await opening.SuppressThrowing();
            stopping.ThrowIfCancellationRequested();
            if (opening.IsCompletedSuccessfully) return;

            // Some services report a missing permission as transient. It shows in that the election itself can still be read.
            Exception error = opening.Exception?.InnerException ?? new TimeoutException();
            bool isTransient = error is LeaderElectionException { IsTransient: true } or TimeoutException;
            failures = isTransient && !await CanReadLeaderAsync(stopping) ? 0 : failures + 1;
            if (isTransient && failures < MaxFailures) continue;

            if (_awaitsWork) continue;
            await WaitUntilObservedAsync(stopping);
            Warn(OneLine.Of(error.Message));
            if (!_servesRequests) continue;
            while (_ownCampaign.IsCancellationRequested) await StaysVacantAsync(stopping);
            return;
        }
    }

    private async Task OpenAsync(CancellationToken stopping)
    {
        // Another reserve opens the record before it wins, so this read must come first.
        _mayBeNew = _mayBeNew && await IsNewElectionAsync(stopping);
        for (bool isNew = _mayBeNew; ; isNew = false)
        {
            Versioned<string?> seen = await _record.Document.ReadAsync(stopping);
            NoteWork(seen.State);
            bool isFree = !_ownCampaign.IsCancellationRequested;
            if (isFree && seen.State == ReserveState.Open) return;
            bool mayOpen = (isFree && isNew && seen.Version is null) || await StaysVacantAsync(stopping);
            if (!mayOpen || _awaitsWork || seen.State == ReserveState.Open) continue;
            if (await _record.Document.TryWriteAsync(ReserveState.Open, seen.Version, stopping) is not null) return;
        }
    }

    /// <summary>A record that has vanished was lost by its store, which does not mean that the work was removed.</summary>
    private void NoteWork(string? state)
    {
        if (state is null || _ignoresWork) return;
        _awaitsWork = ReserveState.HasWork(state);
        if (_awaitsWork) _election.Monitor.StartObserving();
        _election.Health.VacancyCause = _awaitsWork
            ? "no replica runs the work. Start one that has it, or call LeadWithoutWork if it was removed for good"
            : null;
    }

    private async Task<bool> CanReadLeaderAsync(CancellationToken stopping)
    {
        try
        {
            await _election.GetLeaderAsync(stopping);
            return true;
        }
        catch (LeaderElectionException exception)
        {
            _election.Context.Failures.For(exception).CampaignFailed(_election.Name, exception.Message);
            _election.Context.Family.Outage.OnFailure();
            _election.Health.PollFailed(exception.Message);
            _election.Monitor.StartPolling();
            return false;
        }
    }

    private void Warn(string error)
    {
        if (_hasWarned) return;
        _hasWarned = true;
        if (_servesRequests) _election.Context.Log.LeadsUnasked(_election.Name, error);
        else _election.Context.Log.CannotBeReserve(_election.Name, error);
    }

    /// <summary>A leader that has left no record was no reserve, and may be a client that knows nothing of the record.</summary>
    private async Task<bool> IsNewElectionAsync(CancellationToken stopping) =>
        _election.Backend.Capabilities.ReadLastTokenAsync is { } readLastToken
            ? await readLastToken(stopping) == 0
            : await LeaseReading.ReadAsync(_election.Backend, stopping) is { Holder: null, WasHeld: false };

    /// <summary>Returns true if nobody has led for so long that no candidate waits, and false at the next change of the leader.</summary>
    private async Task<bool> StaysVacantAsync(CancellationToken stopping)
    {
        await WaitUntilObservedAsync(stopping);
        CancellationToken ownCampaign = _record.NextOwnCampaign;
        using var changed = CancellationTokenSource.CreateLinkedTokenSource(_election.Monitor.NextChange, stopping);
        TimeSpan vacancy = _election.Monitor.Leader is null ? _election.Succession.MaxVacancy : Timeout.InfiniteTimeSpan;
        bool isUnchanged = await _runtime.TryDelayAsync(vacancy, changed.Token);
        stopping.ThrowIfCancellationRequested();
        if (!isUnchanged || !await IsVacantAsync(stopping)) return false;
        if (ownCampaign.IsCancellationRequested || _election.Health.IsCampaigning) return false;
        _ownCampaign = ownCampaign;
        return true;
    }

    /// <summary>The monitor also knows no leader while it is cut off, and reports that itself.</summary>
    private async Task<bool> IsVacantAsync(CancellationToken stopping)
    {
        Task<LeaderInfo?> read = _election.GetLeaderAsync(stopping).AsTask();
        await read.SuppressThrowing();
        return read.IsCompletedSuccessfully && await read is null;
    }

    /// <summary>
    /// An application that only takes locks leaves the election vacant most of the time. A reserve would delay each of its campaigns,
    /// for a leadership that nobody asks about.
    /// </summary>
    private async Task WaitUntilObservedAsync(CancellationToken stopping)
    {
        await _runtime.WaitForCancellationAsync(_election.Monitor.Observed, stopping);
        stopping.ThrowIfCancellationRequested();
        _election.Health.ExpectsLeader = true;
    }

    /// <summary>Returns null if another kind of candidate has come first.</summary>
    private async Task<Leadership?> TryWinAsync(CancellationToken stopping)
    {
        // Never disposed of: the leadership's callback uses it.
        CancellationTokenSource over = new();
        Leadership? leadership = null;
        _record.IsReserve = true;
        CancellationToken ownCampaign = _ownCampaign;
        _ = _runtime.Run(() => WatchAsync(over, ownCampaign));
        try
        {
            using var either = CancellationTokenSource.CreateLinkedTokenSource(over.Token, ownCampaign, stopping);
            leadership = await _election.CampaignWithoutRequestAsync(either.Token);
            _record.LastToken = leadership.Token;
            leadership.WhenLost(End);
            over.Token.UnsafeRegister(_ => HandOver(leadership), state: null);
            return leadership;
        }
        catch (OperationCanceledException) when (!stopping.IsCancellationRequested)
        {
            return null;
        }
        finally
        {
            if (leadership is null) End();
        }

        void End()
        {
            _record.IsReserve = false;
            _ = _runtime.CancelAsync(over);
        }
    }

    private void HandOver(Leadership leadership) =>
        leadership.HandOver(new EndCause("resigned") { LogEnd = log => log.ReserveHandsOver(_election.Name, leadership.Token.Number) });

    /// <summary>Cancels <paramref name="over"/> when another kind of candidate waits, or could not say so.</summary>
    private async Task WatchAsync(CancellationTokenSource over, CancellationToken ownCampaign)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(over.Token, ownCampaign);
        Task closing;
        do
        {
            closing = WaitUntilClosedAsync(either.Token);
            await closing.SuppressThrowing();
        }
        while (closing.Exception?.InnerException is { } error
            && (_servesRequests || error is LeaderElectionException { IsTransient: true })
            && await _runtime.TryDelayAsync(_election.Options.LeaseDuration, either.Token));

        await _runtime.CancelAsync(over);
    }

    /// <summary>Also restores a lost record, because other candidates only close one that exists.</summary>
    private async Task WaitUntilClosedAsync(CancellationToken cancellationToken)
    {
        Document<string?> record = _record.Document;
        for (Versioned<string?> seen = await record.ReadAsync(cancellationToken); seen.State is null or ReserveState.Open;)
        {
            if (seen.Version is null) await record.TryWriteAsync(ReserveState.Open, expected: null, cancellationToken);
            seen = await record.ReadNextAsync(seen.Version, responded: null, cancellationToken);
        }
    }
}
