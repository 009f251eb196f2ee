using System.Data.Common;

namespace Tenure;

/// <summary>
/// Reports a transaction that has been idle since before a takeover, and blocks others. A paused replica leaves one behind on a
/// connection that is not fenced. Nothing proves whose it is, so it is not ended.
/// </summary>
internal sealed class AbandonedLocks(LeaderElection election, IMainFence fence) : IWorkloadMonitor
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(20);

    private readonly Lock _gate = new();
    private volatile ElectionProblem? _problem;
    private long _takeover;
    private bool _isWatching;

    /// <summary>Costs one query, unless there is such a transaction. No later one can have been idle for as long.</summary>
    public static void Watch(LeaderElection election, IMainFence fence) =>
        election.Context.Family.Share(() => new AbandonedLocks(election, fence)).OnTakeover();

    public WorkloadStatus GetStatus() => new(_problem is { } problem ? [problem] : []);

    private void OnTakeover()
    {
        lock (_gate)
        {
            _takeover = election.Runtime.Time.GetTimestamp();
            if (!_isWatching) election.Runtime.StartWork(WatchAsync);
            _isWatching = true;
        }
    }

    private async Task WatchAsync()
    {
        using IDisposable untraced = Untraced.Start();
        while (true)
        {
            await election.Runtime.DelayAsync(Interval, CancellationToken.None);
            long takeover = Volatile.Read(ref _takeover);
            bool mayBeLeft = election.Journal.IsHosted && await CheckAsync(election.Runtime.Time.GetElapsedTime(takeover));
            lock (_gate)
            {
                _isWatching = mayBeLeft || takeover != _takeover;
                if (!_isWatching) return;
            }
        }
    }

    /// <summary>Returns whether another check is needed.</summary>
    private async Task<bool> CheckAsync(TimeSpan sinceTakeover)
    {
        IdleSession? session = null;
        try
        {
            using TimeoutScope timeout = election.Runtime.StartTimeout(QueryTimeout, CancellationToken.None);
            session = await fence.FindIdleSessionAsync(sinceTakeover.AtLeast(Interval), timeout.Token);
        }
        catch (Exception exception)
        {
            // Any other error lasts, as when the user may not list the sessions.
            if (exception is OperationCanceledException or DbException { IsTransient: true }) return true;
        }

        if (session is { Blocks: true }) Report(session.Name);
        else _problem = null;
        return session is not null;
    }

    private void Report(string session)
    {
        _problem = new(ElectionProblem.WorkFailing, $"{session} has kept its locks since before the takeover, and blocks other sessions");
        election.Health.SetMonitor(this);
        election.Context.Failures.For(session).LocksAbandoned(election.Name, session);
    }
}
