namespace Tenure;

/// <summary>
/// Closes the <see cref="ReserveRecord"/> again and again while a campaign waits. The reads get rarer, down to one in each lease, as
/// long as nothing suggests that a reserve has opened it.
/// </summary>
internal sealed class ReserveRequest : IDisposable
{
    /// <summary>A campaign without a rival has won by then, and needs no read.</summary>
    private static readonly TimeSpan FirstRead = TimeSpan.FromSeconds(1);

    private readonly LeaderElection _election;
    private readonly ITimer _timer;
    private TimeSpan _pause;
    private LeaderInfo? _leader;

    public ReserveRequest(LeaderElection election)
    {
        _election = election;
        // The losers of a burst of jobs would all read in vain.
        _pause = election.Context.IsShortLived ? election.Options.Terms.RenewEvery : FirstRead.AtMost(election.Options.LeaseDuration);
        _timer = election.Runtime.Time.CreateTimer(_ => OnTimer(), state: null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _timer.Change(_pause, Timeout.InfiniteTimeSpan);
        election.Monitor.LeaderPolled += OnLeader;
    }

    public void Dispose()
    {
        _election.Monitor.LeaderPolled -= OnLeader;
        _timer.Dispose();
    }

    private void OnTimer()
    {
        _election.Reserves.StartClosing();
        // The reserves cannot see a candidate that is cut off, so one of them may lead when it is back.
        bool isCutOff = _election.Health.ServiceError is not null;
        _pause = (_pause * 2).AtMost(isCutOff ? _election.Options.Terms.RenewEvery : _election.Options.LeaseDuration);
        _timer.Change(_election.Backend.Capabilities.UntilPoll(_pause, _election.Runtime.Clock), Timeout.InfiniteTimeSpan);
    }

    /// <summary>Each new leader may be a reserve.</summary>
    private void OnLeader(LeaderInfo leader)
    {
        if (leader != _leader) _election.Reserves.StartClosing();
        _leader = leader;
    }
}
