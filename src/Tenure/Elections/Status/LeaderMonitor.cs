namespace Tenure;

/// <summary>
/// Keeps track of who leads while this candidate does not. A waiting campaign may send nothing for hours, and backends retry
/// their watches in silence. So the monitor polls the leader once in each renewal interval, which also shows whether the
/// service can be reached. Once a caller has queried the leader, the monitor also observes the election, so that it
/// learns of a change at once.
/// </summary>
internal sealed class LeaderMonitor(ElectionContext context, IElectionBackend backend, ElectionHealth health)
    : ILeaderStatus, IDisposable
{
    /// <summary>Most campaigns without a rival have won by then, and need no poll.</summary>
    private static readonly TimeSpan FirstPoll = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _disposed = new();
    private readonly CancellationTokenSource _observed = new();
    private readonly Pulse _doubt = new(context.Runtime);
    private volatile Report? _last;
    private volatile bool _isCutOff;
    private int _isPolling;
    private int _isObserving;

    /// <summary>Fires when the backend has not responded for a lease. Null until somebody wants to be notified of that.</summary>
    private ITimer? _silence;

    private LeaderWatchers? _watchers;

    /// <summary>Raised after each poll that finds a leader.</summary>
    public event Action<LeaderInfo>? LeaderPolled;

    /// <summary>The host sets it before it offers this as an <see cref="ILeaderStatus"/>.</summary>
    public Func<CancellationToken, Task<IReadOnlyList<CandidateInfo>>>? ListCandidates { private get; set; }

    public bool IsLeader => health.Leadership is not null;

    public LeaderInfo? Leader
    {
        get
        {
            if (health.Leadership is { Token: var own }) return new LeaderInfo(own.Holder, own.Number);
            // The service lists this candidate until it has released its lease, or until the lease has expired.
            return _last is { Leader: { } leader } last && leader.TokenNumber != health.LastToken
                && Age(last) < context.Options.LeaseDuration ? leader : null;
        }
    }

    /// <summary>The token of the last leader that the observation has reported, or 0.</summary>
    public long LastObservedToken { get; private set; }

    /// <summary>Whether the backend has not responded for a lease. It is known only after <see cref="WatchForSilence"/>.</summary>
    public bool IsCutOff => _isCutOff;

    /// <summary>Is cancelled by the first <see cref="StartObserving"/>.</summary>
    public CancellationToken Observed => _observed.Token;

    /// <summary>Is cancelled when <see cref="IsLeader"/> or <see cref="Leader"/> next changes.</summary>
    public CancellationToken NextChange => Watchers.NextChange;

    /// <summary>Is cancelled when this candidate's leadership next ends, or the candidate is next cut off.</summary>
    public CancellationToken NextDoubt => _doubt.Next;

    private LeaderWatchers Watchers => LazyInitializer.EnsureInitialized(ref _watchers, () => new(ReadState, context.Runtime));

    public IAsyncEnumerable<LeaderState> WatchAsync(CancellationToken cancellationToken = default) =>
        Watchers.WatchAsync(cancellationToken);

    public async Task<bool> StepDownAsync(CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        if (health.Leadership is not { } leadership) return false;
        await leadership.StepDownAsync(context, cancellationToken);
        return true;
    }

    public Task<IReadOnlyList<CandidateInfo>> GetCandidatesAsync(CancellationToken cancellationToken = default) =>
        ListCandidates!(cancellationToken);

    /// <summary>Whether this is the candidate's own leadership, which the backend may list after its end.</summary>
    public bool HasEnded(LeaderInfo? leader) =>
        health.LastLeadership is { LossReason: not null, Token: var own } && leader == new LeaderInfo(own.Holder, own.Number);

    public void StartPolling()
    {
        if (Interlocked.Exchange(ref _isPolling, 1) == 0) _ = context.Runtime.Run(PollAsync);
    }

    public ILeaderStatus StartObserving()
    {
        if (Interlocked.Exchange(ref _isObserving, 1) == 1) return this;
        WatchForSilence();
        Watchers.Publish();
        _ = context.Runtime.Run(ObserveAsync);
        _ = context.Runtime.CancelAsync(_observed);
        return this;
    }

    public void WatchForSilence()
    {
        if (_silence is not null) return;
        ITimer timer = context.Runtime.Time.CreateTimer(_ => OnSilence(), null, context.Options.LeaseDuration, Timeout.InfiniteTimeSpan);
        if (Interlocked.CompareExchange(ref _silence, timer, null) is not null) timer.Dispose();
        StartPolling();
    }

    /// <summary>This candidate's leadership has begun or ended.</summary>
    public void OnOwnChange(bool hasEnded)
    {
        // What was reported before the victory is about an earlier leader.
        if (!hasEnded) _last = null;
        OnContact();
        if (hasEnded) _doubt.Raise();
    }

    public void Dispose()
    {
        _ = context.Runtime.CancelAsync(_disposed);
        _silence?.Dispose();
        _watchers?.Close();
    }

    private LeaderState ReadState() => health.Leadership is { Token: var own }
        ? new(IsLeader: true, new LeaderInfo(own.Holder, own.Number))
        : new(IsLeader: false, Leader);

    private void OnContact()
    {
        _isCutOff = false;
        _silence?.Change(context.Options.LeaseDuration, Timeout.InfiniteTimeSpan);
        _watchers?.Publish();
    }

    private void OnSilence()
    {
        if (IsLeader) return;
        (_last, _isCutOff) = (null, true);
        _watchers?.Publish();
        _doubt.Raise();
    }

    private async Task PollAsync()
    {
        TimeSpan interval = context.Options.Terms.RenewEvery;
        TimeSpan delay = interval.AtMost(FirstPoll);
        while (await context.Runtime.TryDelayAsync(delay, _disposed.Token))
        {
            // After a campaign was given up, only a poll can show that its error is over.
            bool isNeeded = health.IsCampaigning || health.ServiceError is { IsFatal: false } || _silence is not null;
            if (!IsLeader && isNeeded) await PollOnceAsync();
            // A leader begins or ceases to wait for a group of its name without a signal.
            _watchers?.Publish();
            delay = backend.Capabilities.UntilPoll(interval, context.Runtime.Clock);
        }
    }

    private async Task PollOnceAsync()
    {
        Report? before = _last;
        try
        {
            LeaderInfo? leader = await context.Runtime.WithTimeoutAsync(
                context.Options.LeaseDuration, backend.GetLeaderAsync, _disposed.Token);
            health.PollSucceeded(leader);
            context.Family.Outage.OnResponse(context.Runtime.Time);
            // What the observer has reported since the request was sent may be newer than the response.
            Interlocked.CompareExchange(ref _last, new Report(leader, context.Runtime.Time.GetTimestamp()), before);
            OnContact();
            if (leader is not null) LeaderPolled?.Invoke(leader);
        }
        catch (Exception exception)
        {
            context.Family.Outage.OnFailure();
            if (!IsLeader) health.PollFailed(exception.Message);
        }
    }

    private async Task ObserveAsync()
    {
        do
        {
            try
            {
                await foreach (LeaderInfo? leader in backend.ObserveAsync(_disposed.Token))
                {
                    LastObservedToken = leader?.TokenNumber ?? LastObservedToken;
                    _last = new Report(leader, context.Runtime.Time.GetTimestamp());
                    OnContact();
                }
            }
            catch (Exception)
            {
                // The polls report the error, and keep the leader current in the meantime.
            }
        }
        while (await context.Runtime.TryDelayAsync(context.Options.RetryDelay, _disposed.Token));
    }

    private TimeSpan Age(Report report) => context.Runtime.Time.GetElapsedTime(report.At);

    /// <summary>A class, so that two equal reports differ.</summary>
    private sealed class Report(LeaderInfo? leader, long at)
    {
        public LeaderInfo? Leader => leader;

        public long At => at;
    }
}
