using Tenure.Node.Observation;
using Tenure.Protocols;
using Tenure.Raft;

namespace Tenure.Node.Loop;

/// <summary>
/// Moves the leadership: for clients, which wait until this member sees the new leader, and when this member cannot make
/// progress.
/// </summary>
internal sealed class TransferHandler(RaftNode raft, Effects effects, LiveVoterCheck liveVoters, Outbox outbox, TimeSpan electionTimeout)
{
    /// <summary>A voter that does not respond is usually down. After this time it counts, because a successor may reach it.</summary>
    public static readonly TimeSpan SilentVoterTimeout = TimeSpan.FromSeconds(30);

    private readonly List<ClientTransfer> _open = [];
    private MonotonicTime _nextAttempt = MonotonicTime.LongAgo;
    private MonotonicTime _refusesLeasesUntil = MonotonicTime.LongAgo;
    private MonotonicTime _neededSince;
    private LiveVoterCheck.Probe? _probe;

    public bool HasOpen => _open.Count > 0;

    /// <summary>The protocol gives up after one election timeout, and this member must also learn of the new leader.</summary>
    private TimeSpan Timeout => 3 * electionTimeout;

    public void Begin(ClientTransfer transfer, MonotonicTime now)
    {
        transfer.Deadline = now + Timeout;
        if (raft.Role != Role.Leader) transfer.Fail(NodeFailure.NotLeader);
        else if (transfer.Term is { } term && term != raft.Term) transfer.Fail(NodeFailure.NotLeader);
        else if (transfer.Target == raft.Id) transfer.Succeed(true);
        else if ((transfer.Target ?? raft.Successor(now)) is { } target && raft.TryTransfer(target, now, effects)) _open.Add(transfer);
        else transfer.Fail(NodeFailure.BadTransferee);
    }

    /// <summary>
    /// Lets an embedded candidate rely on the followers to elect nobody else for an election timeout. A transfer releases them
    /// from that promise, so it waits until then. Returns false if one is due.
    /// </summary>
    public bool TryHoldForLease(MonotonicTime now)
    {
        if (now < _refusesLeasesUntil) return false;
        _nextAttempt = now + electionTimeout;
        return true;
    }

    /// <summary>Hands over to the voter that is furthest along. Attempts are spaced, because each one suspends writes.</summary>
    public void HandOverIf(bool isNeeded, MonotonicTime now)
    {
        if (!isNeeded) (_neededSince, _probe) = (now, null);
        if (!isNeeded || raft.Successor(now) is not { } successor || !CouldWin(successor, now)) return;
        _refusesLeasesUntil = now + Timeout;
        if (now < _nextAttempt || !raft.TryTransfer(successor, now, effects)) return;
        (_nextAttempt, _probe) = (now + Timeout, null);
        outbox.Incidents.Add(new CoreIncident(IncidentKind.NoProgress, successor));
    }

    public void LeaderIs(NodeId leader)
    {
        bool isAnother = leader != NodeId.None && leader != raft.Id;
        foreach (ClientTransfer done in _open.Where(transfer => transfer.Target is null ? isAnother : transfer.Target == leader))
            done.Succeed(true);
        _open.RemoveAll(transfer => transfer.IsCompleted);
    }

    public void Expire(MonotonicTime now)
    {
        foreach (ClientTransfer over in _open.Where(transfer => transfer.Deadline <= now)) over.Fail(NodeFailure.TransferTimedOut);
        _open.RemoveAll(transfer => transfer.Deadline <= now);
    }

    public void FailAll(NodeFailure failure)
    {
        foreach (ClientTransfer transfer in _open) transfer.Fail(failure);
        _open.Clear();
    }

    /// <summary>
    /// Whether a quorum has just stored an entry, and so could store its votes. Otherwise a transfer would only end this
    /// leadership, under which reads and renewals of leases still work.
    /// </summary>
    private bool CouldWin(NodeId successor, MonotonicTime now)
    {
        if ((_probe ??= liveVoters.Begin(now)) is not { } probe) return false;
        bool countsSilent = now >= _neededSince + SilentVoterTimeout;
        VoterSet alive = default;
        foreach (ClusterMember member in raft.Configuration.Members)
        {
            // A voter that waits for a snapshot cannot show that it is alive, because that snapshot is on this member's disk.
            bool isPresumed = raft.IsSilent(member.Id, now) ? countsSilent : raft.NeedsSnapshot(member.Id);
            if (isPresumed || liveVoters.HasStored(member.Id, probe)) alive = alive.With(raft.Configuration.IndexOf(member.Id));
        }

        if (!liveVoters.HasStored(successor, probe) || !raft.Configuration.IsQuorum(alive)) return false;
        // An old acknowledgement says nothing about the present.
        if (now >= probe.Deadline) _probe = null;
        return _probe is not null;
    }
}
