using Tenure.Cli.Processes;

namespace Tenure.Lab.Compare.Services;

/// <summary>A leader that is about to be lost, and the candidate that waits behind it on each service.</summary>
internal sealed class Succession : IAsyncDisposable
{
    private readonly LostLeader _lost;
    private readonly Child _leader;
    private readonly ServiceElection _next;
    private readonly Task<TimeSpan> _etcd;
    private readonly Task<TimeSpan> _zooKeeper;
    private long _lostAt;

    public Succession(LostLeader lost, Child leader, ServiceElection next, CancellationToken cancellationToken)
    {
        (_lost, _leader, _next) = (lost, leader, next);
        _etcd = SucceedAsync(next.Etcd, cancellationToken);
        _zooKeeper = SucceedAsync(next.ZooKeeper, cancellationToken);
    }

    /// <summary>Takes the leader away, and returns how long nobody led on each service.</summary>
    public async Task<Vacancy> LoseLeaderAsync()
    {
        Volatile.Write(ref _lostAt, TimeProvider.System.GetTimestamp());
        _leader.Send(_lost.Signal);
        return new Vacancy(_lost, await _etcd, await _zooKeeper);
    }

    public async ValueTask DisposeAsync()
    {
        await _leader.DisposeAsync();
        _next.Dispose();
    }

    private async Task<TimeSpan> SucceedAsync(LeaderElection election, CancellationToken cancellationToken)
    {
        await using Leadership leadership = await election.CampaignAsync(cancellationToken);
        return TimeProvider.System.GetElapsedTime(Volatile.Read(ref _lostAt));
    }
}

/// <summary>How long nobody led after one way to lose a leader.</summary>
internal sealed record Vacancy(LostLeader Lost, TimeSpan Etcd, TimeSpan ZooKeeper);
