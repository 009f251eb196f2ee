using Tenure.Node.Observation;
using Tenure.Node.Peers;
using Tenure.Protocols;
using Tenure.Raft;

namespace Tenure.Node.Loop;

/// <summary>Passes proposals on: a leader appends its own and those of other members, and a follower forwards its own.</summary>
/// <param name="maxBytes">The memory limit for the proposals of other members.</param>
internal sealed class ProposalRouter(
    RaftNode raft, Effects effects, ProposalHandler proposals, SnapshotHandler snapshots, Outbox outbox, long maxBytes)
{
    private readonly ForwardedProposals _forwarded = new(maxBytes);

    /// <summary>Where the log ended when proposals were last handed over.</summary>
    private LogIndex _handedThrough;

    private bool IsLeader => raft.Role == Role.Leader;

    public void Receive(NodeId from, ProposalFrame frame)
    {
        if (!_forwarded.TryAdd(frame)) outbox.Incidents.Add(new CoreIncident(IncidentKind.ProposalsDropped, from));
    }

    public void HandOver(MonotonicTime now)
    {
        if (IsLeader && !snapshots.HasRoomForProposals) return;
        // Until the previous entries are durable here or committed, new ones would only wait for the disks. So they
        // collect, and then share one message to each follower (ADR 40). They do not wait for later entries, because
        // the revocations of leases may follow each other without a pause.
        if (IsLeader && raft.IsInFlight(_handedThrough)) return;
        _forwarded.Propose(raft, now, effects);
        if (raft.Leader == NodeId.None || raft.IsHandingOver) return;
        while (proposals.HandOver(raft.Term, now) is { Length: > 0 } envelopes)
        {
            if (IsLeader) Invariant.Holds(raft.TryPropose(envelopes, now, effects));
            else outbox.Send(raft.Leader, new ProposalFrame(raft.Term, envelopes));
        }

        _handedThrough = raft.LastPosition.Index;
    }
}
