using System.Diagnostics;
using Tenure.Protocols;
using Tenure.Protocols.Leases;

namespace Tenure;

/// <summary>
/// Drives one <see cref="LeaseHolder"/> for one call of <see cref="ILeaderElection.CampaignAsync"/>, from the start of
/// the campaign until the lease is released. Each event becomes one step of the holder, and steps run one at a time. A
/// step only starts the requests that the holder requests, and never waits for them.
/// </summary>
internal sealed class Candidacy : ILeadershipOwner
{
    private readonly string _election;
    private readonly ElectionContext _context;
    private readonly LeaderElectionOptions _options;
    private readonly IElectionBackend _backend;
    private readonly ElapsedClock _clock;
    private readonly ElectionRuntime _runtime;
    private readonly ElectionJournal _journal;
    private readonly Backoff _backoff;

    private readonly Lock _gate = new();
    private readonly List<LeaseEffect> _effects = [];
    private readonly LeaseHolder _holder;
    private readonly ITimer _timer;
    private readonly MonotonicTime _began;
    private readonly TaskCompletionSource<Leadership> _outcome = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private Campaign? _campaign;

    /// <summary>The releases of all campaigns so far. A failed campaign is retried while its release is still under way.</summary>
    private Task _releases = Task.CompletedTask;

    private Leadership? _leadership;

    /// <summary>The extension of a <see cref="DebugLease"/> covers only pauses. A leader that runs must still renew in time.</summary>
    private ITimer? _usualDeadline;

    /// <summary>When the last confirmed request for the lease was sent. Others count from then at the earliest.</summary>
    private MonotonicTime _confirmed;

    private long _number;
    private MonotonicTime _deadline;
    private MonotonicTime _due = MonotonicTime.Never;
    private TimeSpan _lateness;
    private TimeSpan _longest;
    private Exception? _fatal;
    private bool _isStalled;

    public Candidacy(ElectionContext context, IElectionBackend backend, ElectionJournal journal)
    {
        _election = context.Name;
        _context = context;
        _options = context.Options;
        _backend = backend;
        _clock = context.Runtime.Clock;
        _runtime = context.Runtime;
        _journal = journal;
        _backoff = new Backoff(context.Options.RetryDelay, context.Runtime);
        _holder = new LeaseHolder(_options.Terms with { Duration = _options.StoredLease })
        {
            RenewsInTurn = backend.Capabilities.ReadersTimeLeases,
        };
        _began = _clock.Now;
        _timer = _clock.Time.CreateTimer(_ => Wake(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    private delegate void Event(MonotonicTime now, List<LeaseEffect> effects);

    /// <summary>Campaigns until this candidate wins, or until the caller cancels and the candidate has left the queue.</summary>
    public async ValueTask<Leadership> RunAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        using Activity? activity = _journal.Begin("tenure.campaign");
        _journal.CampaignBegan();
        try
        {
            Leadership leadership = await ElectedAsync(cancellationToken);
            activity?.SetTag(TenureDiagnostics.TokenTag, leadership.Token.Number);
            return leadership;
        }
        catch (LeaderElectionException exception)
        {
            activity?.SetStatus(ActivityStatusCode.Error, exception.Message);
            throw;
        }
        finally
        {
            _journal.CampaignEnded();
        }
    }

    private async Task<Leadership> ElectedAsync(CancellationToken cancellationToken)
    {
        Step((_, effects) => _holder.Campaign(effects));
        await using CancellationTokenRegistration abandon = cancellationToken.UnsafeRegister(_ => Abandon(), null);
        try
        {
            return await _outcome.Task;
        }
        catch (OperationCanceledException)
        {
            Task releases;
            lock (_gate) releases = _releases;
            await releases;
            throw new OperationCanceledException(cancellationToken);
        }
    }

    /// <summary>Lets the holder check the clock.</summary>
    public void Wake() => Step(_holder.Tick);

    /// <summary>
    /// Signals the work to end, because another candidate shall lead. <see cref="ResignAsync"/> releases the lease later.
    /// </summary>
    public void HandOver() => Step(_holder.HandOver);

    /// <summary>
    /// Ends a leadership whose work makes no progress, and stops renewing. The lease is released if the work ends after
    /// all, and expires otherwise.
    /// </summary>
    public void Stall(TimeSpan timeout) => Step((now, effects) =>
    {
        if (_leadership!.LossReason is not null) return;
        _isStalled = true;
        _journal.WorkStalled(_number, timeout);
        _holder.Ended(_campaign!.Id, EndReason.Failed, now, effects);
    });

    /// <summary>Ends a leadership, whether it still lasts or is already lost.</summary>
    public async Task ResignAsync(Leadership leadership)
    {
        CallerContext.Leave();
        Campaign campaign = _campaign!;
        using Activity? activity = _journal.Begin("tenure.release")?.SetTag(TenureDiagnostics.TokenTag, leadership.Token.Number);
        Step(_holder.Resign);
        bool isDrained = await IsDrainedAsync(leadership);
        MonotonicTime workEnded = leadership.IdleSince ?? _clock.Now;
        if (!isDrained || leadership.LossReason.IsTakenAway() || workEnded > _deadline + _options.Terms.Margin)
            _journal.Overlapped(leadership.Token.Number, leadership.LossReason);
        _journal.Writes.LogCounts();
        if (!isDrained) return;

        Step((_, effects) => _holder.Drained(campaign.Id, effects));
        if (leadership.LossReason.IsTakenAway() && leadership.ConfirmDeposition is { } confirm) await confirm();
        await campaign.Released;
    }

    public void Granted(CampaignId campaign, MonotonicTime sent, LeaseGrant granted)
    {
        _journal.Granted();
        if (_options.IsDebugged && granted.Duration < DebugLease.Extension && _context.Family.IsFirstReport(DebugLease.NotExtendedEvent))
            _context.Log.DebuggingUnsupported(_election, granted.Duration);
        _confirmed = sent - granted.Age;
        Step((now, effects) => _holder.Granted(campaign, sent - granted.Age, granted.Duration, now, effects));
    }

    public void Won(CampaignId campaign, long number)
    {
        if (number > 0) Step((now, effects) => Won(campaign, number, now, effects));
        else Failed(
            campaign, new LeaderElectionException($"the backend gave token number {number}, but it must be positive", isTransient: false));
    }

    public void Renewed(CampaignId campaign, MonotonicTime sent, LeaseGrant granted) => Step((now, effects) =>
    {
        if (campaign == _campaign!.Id) _confirmed = sent - granted.Age;
        _journal.Renewed(now - sent, isGone: granted.Duration <= TimeSpan.Zero);
        _holder.Renewed(campaign, sent - granted.Age, granted.Duration, now, effects);
    });

    public void RenewalFailed(CampaignId campaign, MonotonicTime sent, Exception exception) => Step((now, effects) =>
    {
        _journal.RenewalFailed(now - sent, exception);
        _holder.RenewalFailed(campaign, now, effects);
    });

    public void Ended(CampaignId campaign, EndReason reason) =>
        Step((now, effects) => _holder.Ended(campaign, reason, now, effects));

    public void Failed(CampaignId campaign, Exception exception) => Step((now, effects) =>
    {
        bool isFatal = exception is not LeaderElectionException error || !(error.IsTransient || _journal.RetriesRefusals);
        if (campaign == _campaign!.Id && isFatal) _fatal = exception;
        _journal.CampaignFailed(exception, isFatal);
        _holder.Ended(campaign, EndReason.Failed, now, effects);
    });

    public void ReleaseFailed(Exception exception) => _journal.ReleaseFailed(exception);

    private void Won(CampaignId campaign, long number, MonotonicTime now, List<LeaseEffect> effects)
    {
        // A campaign that was given up may still report. Its number belongs to an entry that no longer exists.
        if (campaign != _campaign!.Id) return;
        _number = number;
        _holder.Won(campaign, now, effects);
    }

    private void Step(Event happened)
    {
        lock (_gate)
        {
            MonotonicTime now = _clock.Now;
            if (now > _due) NoteDelay(now - _due);
            if (_backend.Capabilities.BatchesRequests) _holder.Grid = _clock.Grid;
            try
            {
                happened(now, _effects);
                foreach (LeaseEffect effect in _effects) CarryOut(effect);
            }
            finally
            {
                _effects.Clear();
                _due = _holder.NextDeadline;
                _timer.FireAt(_due, _clock);
            }
        }
    }

    private void NoteDelay(TimeSpan delay)
    {
        if (delay > _lateness) _lateness = delay;
        if (IsPause(delay) && _leadership is { LossReason: null }) _journal.Paused(_number, delay);
    }

    /// <summary>
    /// Whether a delay is long enough to count as a pause of this process. If this process slept through a renewal, we cannot say that
    /// the service did not respond.
    /// </summary>
    private bool IsPause(TimeSpan delay) => delay > _options.Terms.RenewEvery;

    private void CarryOut(LeaseEffect effect)
    {
        switch (effect)
        {
            case StartCampaign start:
                _campaign = new Campaign(start.Campaign, LiftingSession.Open(_backend, _options), _runtime, this);
                _campaign.Start();
                break;
            case SendRenewal renewal:
                _campaign!.Renew(renewal.Sent);
                break;
            case Lead lead:
                LeadUntil(lead.Deadline);
                break;
            case StopWork stop:
                EndLeadership(stop.Reason);
                break;
            case Forfeit:
                _deadline = MonotonicTime.Zero;
                _leadership!.Forfeit();
                break;
            case CampaignEnded ended:
                EndCampaign(ended.Reason);
                break;
            case Release:
                _leadership?.Forfeit();
                _campaign!.Release(_options.LeaseDuration.AtLeast(LeaseTerms.DefaultDuration));
                _releases = Task.WhenAll(_releases, _campaign.Released);
                break;
        }
    }

    private void LeadUntil(MonotonicTime deadline)
    {
        _deadline = deadline;
        _lateness = TimeSpan.Zero;
        if (_options.IsDebugged) ExpectRenewal(_campaign!.Id);
        if (_leadership is not null)
        {
            TimeSpan left = _leadership.Left;
            _journal.Extended(_number, left, isLate: left < _longest / 3);
            _leadership.Extend(deadline);
            if (_leadership.Left > _longest) _longest = _leadership.Left;
            return;
        }

        FencingToken token = FencingToken.Create(_election, _number, _options.CandidateId);
        _journal.Writes.NewestToken = token;
        _leadership = new Leadership(this, token with { Writes = _journal.Writes }, _clock, _runtime, deadline)
        {
            ReadLeader = cancellationToken => _runtime.Run(() => _backend.GetLeaderAsync(cancellationToken)),
        };
        _longest = _leadership.Left;
        _journal.Elected(_leadership, _clock.Now - _began);
        _outcome.TrySetResult(_leadership);
    }

    private void ExpectRenewal(CampaignId campaign)
    {
        TimeSpan age = _clock.Now - _confirmed;
        if (_runtime.LimitTime is RunningTime running) age = age.AtMost(running.SincePause);
        TimeSpan left = _options.Terms.Validity(_options.LeaseDuration) - age;
        _usualDeadline?.Dispose();
        _usualDeadline = _runtime.StartTimer(left.AtLeast(TimeSpan.Zero), () => Ended(campaign, EndReason.DeadlinePassed));
    }

    private void EndLeadership(EndReason end)
    {
        LossReason reason = end switch
        {
            EndReason.Resigned => LossReason.Resigned,
            EndReason.HandedOver => LossReason.HandedOver,
            EndReason.DeadlinePassed => IsPause(_lateness) ? LossReason.Paused : LossReason.DeadlinePassed,
            EndReason.LeaseGone => LossReason.LeaseGone,
            EndReason.Failed => _isStalled ? LossReason.Stalled : LossReason.Refused,
            _ => LossReason.Removed,
        };
        _leadership!.End(reason);
        _journal.LeadershipEnded(_number, reason, _leadership.Cause);
        // Stop watching now, because the owner may never dispose of the leadership.
        if (!reason.IsGivenBack()) _campaign!.Stop();
    }

    private void EndCampaign(EndReason reason)
    {
        if (reason == EndReason.Resigned) return;
        if (_fatal is null) _ = _runtime.Run(TryAgainAsync);
        else _outcome.TrySetException(_fatal);
    }

    private async Task TryAgainAsync()
    {
        try
        {
            await _backoff.PauseAsync(CancellationToken.None);
            Step((_, effects) =>
            {
                if (!_outcome.Task.IsCompleted) _holder.Campaign(effects);
            });
        }
        catch (Exception exception)
        {
            _outcome.TrySetException(exception); // Nobody else would ever complete it.
        }
    }

    /// <summary>
    /// The caller no longer waits for the campaign. If the candidate has already won, the caller must end that
    /// leadership.
    /// </summary>
    private void Abandon()
    {
        lock (_gate)
        {
            if (_outcome.TrySetCanceled()) Step(_holder.Resign);
        }
    }

    private async Task<bool> IsDrainedAsync(Leadership leadership)
    {
        try
        {
            await leadership.DrainedAsync().WaitAsync(_options.DrainTimeout, _clock.Time);
        }
        catch (TimeoutException)
        {
            _journal.DrainTimedOut(leadership.Token.Number, _options.DrainTimeout);
            return false;
        }
        catch (Exception exception)
        {
            _journal.LostCallbackThrew(leadership.Token.Number, exception);
        }

        return true;
    }
}
