using Tenure.Node.Observation;
using Tenure.Protocols;
using Tenure.Raft;

namespace Tenure.Node.Loop;

/// <summary>
/// Moves the leadership: for clients, which wait until this member sees the new leader, and when this member cannot make
/// progress.
/// </summary>
internal sealed class TransferHandler(RaftNode raft, Effects effects, Outbox outbox, TimeSpan electionTimeout)
{
    private readonly List<ClientTransfer> _open = [];
    private MonotonicTime _nextAttempt = MonotonicTime.LongAgo;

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
    /// An embedded candidate may now rely on the followers to elect nobody else for an election timeout. A transfer would
    /// release them from that promise.
    /// </summary>
    public void HoldForLease(MonotonicTime now) => _nextAttempt = now + electionTimeout;

    /// <summary>Hands over to the voter that is furthest along. Attempts are spaced, because each one suspends writes.</summary>
    public void HandOver(MonotonicTime now)
    {
        if (now < _nextAttempt || raft.Successor(now) is not { } successor || !raft.TryTransfer(successor, now, effects)) return;
        _nextAttempt = now + Timeout;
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
}
