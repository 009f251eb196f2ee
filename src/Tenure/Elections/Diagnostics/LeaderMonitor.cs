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
    private volatile Report? _last;
    private int _isPolling;
    private int _isObserving;

    /// <summary>Raised after each poll that finds a leader.</summary>
    public event Action<LeaderInfo>? LeaderPolled;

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

    public void StartPolling()
    {
        if (Interlocked.Exchange(ref _isPolling, 1) == 0) _ = context.Runtime.Run(PollAsync);
    }

    public ILeaderStatus StartObserving()
    {
        StartPolling();
        if (Interlocked.Exchange(ref _isObserving, 1) == 0) _ = context.Runtime.Run(ObserveAsync);
        return this;
    }

    public void Dispose() => _ = context.Runtime.CancelAsync(_disposed);

    private async Task PollAsync()
    {
        TimeSpan interval = context.Options.Terms.RenewEvery;
        TimeSpan delay = interval.AtMost(FirstPoll);
        while (await context.Runtime.TryDelayAsync(delay, _disposed.Token))
        {
            // After a campaign was given up, only a poll can show that its error is over.
            bool isNeeded = health.IsCampaigning || health.ServiceError is { IsFatal: false } || Volatile.Read(ref _isObserving) == 1;
            if (!IsLeader && isNeeded) await PollOnceAsync();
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
            // What the observer has reported since the request was sent may be newer than the response.
            Interlocked.CompareExchange(ref _last, new Report(leader, context.Runtime.Time.GetTimestamp()), before);
            if (leader is not null) LeaderPolled?.Invoke(leader);
        }
        catch (Exception exception)
        {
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
                    _last = new Report(leader, context.Runtime.Time.GetTimestamp());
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
