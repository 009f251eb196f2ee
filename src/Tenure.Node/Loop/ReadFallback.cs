using Tenure.Protocols;
using Tenure.Raft;

namespace Tenure.Node.Loop;

/// <summary>
/// Serves reads that may go without a quorum, when there is none (ADR 19). Until then they wait for a confirmation like
/// any other read. Only a member that has been current since its start responds from its own state: any other one may
/// have missed that users were enabled, or that a password has changed.
/// </summary>
/// <param name="started">When the member started, and so since when it has had no leader.</param>
internal sealed class ReadFallback(ReadHandler reads, AppliedState applied, TimeSpan electionTimeout, MonotonicTime started)
{
    /// <summary>For how many election timeouts a read waits for a leader before it is refused, as during a cluster's start.</summary>
    private const int TimeoutsUntilRefusal = 3;

    /// <summary>The reads that also wait in the <see cref="ReadHandler"/>, which limits their number.</summary>
    private readonly List<(ClientRead Read, MonotonicTime RequestedAt)> _waiting = [];

    /// <summary>Since when this member has known no leader; never while it knows one.</summary>
    private MonotonicTime _leaderlessSince = started;

    /// <summary>
    /// After a read has waited in vain, the next ones are refused at once for as long again, unless a leader appears. So a
    /// tool with many requests is not delayed by each of them.
    /// </summary>
    private MonotonicTime _refusesUntil = MonotonicTime.LongAgo;

    public bool HasOpen => _waiting.Count > 0;

    public void LeaderIs(NodeId leader, MonotonicTime now)
    {
        if (leader == NodeId.None) _leaderlessSince = MonotonicTime.Earlier(_leaderlessSince, now);
        else (_leaderlessSince, _refusesUntil) = (MonotonicTime.Never, MonotonicTime.LongAgo);
    }

    public void Add(ClientRead read, MonotonicTime now)
    {
        if (TryFallBack(read, now)) return;
        if (now < _refusesUntil) read.Fail(NodeFailure.RulesUnknown);
        else reads.Add(new ReadConfirmation(read, applied));
        if (!read.IsCompleted) _waiting.Add((read, now));
    }

    public void Expire(MonotonicTime now)
    {
        TimeSpan wait = TimeoutsUntilRefusal * electionTimeout;
        foreach ((ClientRead read, MonotonicTime requestedAt) in _waiting)
        {
            if (read.IsCompleted || TryFallBack(read, now) || now < _leaderlessSince + wait || now < requestedAt + wait) continue;
            read.Fail(NodeFailure.RulesUnknown);
            _refusesUntil = now + wait;
        }

        _waiting.RemoveAll(waiting => waiting.Read.IsCompleted);
    }

    /// <summary>A member also has no leader for a moment in each election, and after a pause. That does not count.</summary>
    private bool TryFallBack(ClientRead read, MonotonicTime now)
    {
        if (now < _leaderlessSince + electionTimeout || !reads.WasCurrent) return false;
        read.Succeed(applied.Root);
        return true;
    }
}
