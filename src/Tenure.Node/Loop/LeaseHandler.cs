using Tenure.Node.Leases;
using Tenure.Node.Peers;
using Tenure.Protocols;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Loop;

/// <summary>
/// Handles questions about leases, from clients of this member and from other members for their clients. The leader
/// responds to them after a quorum has confirmed that it leads. Any other member forwards a question, and repeats it until
/// there is a response.
/// </summary>
internal sealed class LeaseHandler(
    RaftOptions options,
    CheckpointPolicy? checkpoints,
    RaftNode raft,
    Effects effects,
    AppliedState applied,
    ReadHandler reads,
    Outbox outbox)
{
    /// <summary>
    /// The maximum number of pending questions. A further one is refused, and the client is notified that there are too many
    /// requests.
    /// </summary>
    private const int Capacity = 16_384;

    /// <summary>The most leases that one round revokes. The rest follows in the next round.</summary>
    private const int MaxExpiriesAtOnce = 1000;

    private readonly Dictionary<ulong, ClientLeaseQuestion> _open = [];
    private readonly Queue<ClientLeaseQuestion> _unrouted = new();

    public Grantor Grantor { get; } = new(options.ElectionTimeoutMax);

    public CheckpointPolicy? Checkpoints => checkpoints;

    public MonotonicTime NextDeadline => Grantor.NextDeadline;

    private bool IsLeader => raft.Role == Role.Leader;

    public bool HasOpen => _open.Count > 0;

    public void Add(ClientLeaseQuestion question)
    {
        if (_open.Count >= Capacity)
        {
            question.Fail(NodeFailure.TooManyRequests);
            return;
        }

        _open.Add(question.Number, question);
        _unrouted.Enqueue(question);
    }

    /// <summary>Handles the passing of time. Call it once in every batch.</summary>
    public void Advance(MonotonicTime now)
    {
        Grantor.Observe(now);
        if (Grantor.NextDeadline > now) return;
        List<LeaseId> due = Grantor.CollectDue(now, MaxExpiriesAtOnce);
        if (due.Count > 0) reads.Add(new ExpiryConfirmation(due, Grantor, Revoke));
    }

    /// <summary>Passes on what has collected. Call it before a quorum round may begin, and after one has ended.</summary>
    public void HandOver(MonotonicTime now)
    {
        while (_unrouted.TryDequeue(out ClientLeaseQuestion? question))
            if (question.Deadline > now) Route(question, raft.Id, raft.Leader);
    }

    public void Became(RoleChange change)
    {
        if (change.Role != Role.Leader) Grantor.Demote();
        RouteAgain();
    }

    /// <summary>Call it for every entry. With the first one of its own term, a leader knows all leases.</summary>
    public void Applied(in Entry entry, MonotonicTime now)
    {
        if (entry.Kind == EntryKind.NoOp && IsLeader && entry.Term == raft.Term) Grantor.Promote(applied.Root.Leases(), now);
    }

    public void Applied(in AppliedCommand command, MonotonicTime now)
    {
        if (command.Result is LeaseGrantResult granted) Grantor.Add(granted.Lease, granted.TtlSeconds, now);
        else if (command is { Result: LeaseRevokeResult, Command: LeaseRevokeCommand revoked }) Grantor.Remove(revoked.Lease);
    }

    /// <summary>A request of another member. If this member no longer leads when it could respond, it does not respond.</summary>
    public void HandleRequest(NodeId member, LeaseQuestionFrame question)
    {
        if (!IsLeader) return;
        reads.Add(new PendingResponse(Grantor, question.Kind, new LeaseId(question.Lease), response => outbox.Send(
            member, new LeaseResponseFrame(question.Question, response?.GrantedSeconds ?? 0, response?.RemainingSeconds ?? -1))));
    }

    /// <summary>The leader has responded. A second response to the same question has no effect.</summary>
    public void HandleResponse(LeaseResponseFrame frame) => HandleResponse(
        frame.Question,
        frame.Remaining < 0 ? null : new LeaseResponse(frame.Granted, frame.Remaining));

    public void Expire(MonotonicTime now)
    {
        foreach (ClientLeaseQuestion over in _open.Values.Where(question => question.Deadline <= now || question.IsCompleted).ToArray())
        {
            _open.Remove(over.Number);
            over.Fail(NodeFailure.TimedOut);
        }

        if (!IsLeader) RouteAgain();
    }

    public void FailAll(NodeFailure failure)
    {
        foreach (ClientLeaseQuestion question in _open.Values) question.Fail(failure);
        _open.Clear();
    }

    /// <summary>
    /// Proposes revocations, but only in the present term. A new leader grants all leases again, so a lease that
    /// expired for this leader must not be revoked in a later term.
    /// </summary>
    private bool Revoke(IReadOnlyList<LeaseId> leases, MonotonicTime now)
    {
        ReadOnlyMemory<byte>[] envelopes = [.. leases.Select(lease => Envelope.Seal(
            EnvelopeKind.StoreCommand, raft.Id, Envelope.NoResponse, into => CommandCodec.Write(into, new LeaseRevokeCommand(lease))))];
        return raft.TryPropose(envelopes, now, effects);
    }

    /// <summary>Sends every open question again, because the leader has changed or a response is late.</summary>
    private void RouteAgain()
    {
        _unrouted.Clear();
        foreach (ClientLeaseQuestion question in _open.Values) _unrouted.Enqueue(question);
    }

    private void Route(ClientLeaseQuestion question, NodeId self, NodeId leader)
    {
        if (leader == self)
            reads.Add(new PendingResponse(Grantor, question.Kind, question.Lease, response => HandleResponse(question.Number, response)));
        else if (leader != NodeId.None)
            outbox.Send(leader, new LeaseQuestionFrame(question.Number, question.Kind, question.Lease.Value));
    }

    private void HandleResponse(ulong number, LeaseResponse? response)
    {
        if (_open.Remove(number, out ClientLeaseQuestion? question)) question.Succeed(response);
    }

    /// <summary>A question that this member responds as soon as it is confirmed as the leader.</summary>
    private sealed class PendingResponse(Grantor grantor, LeaseQuestionKind kind, LeaseId lease, Action<LeaseResponse?> response)
        : Confirmation
    {
        public override void Confirmed(MonotonicTime now)
        {
            // This member has lost the leadership. The other member will turn to the new leader.
            if (!grantor.IsActive) return;
            response(kind == LeaseQuestionKind.KeepAlive ? grantor.KeepAlive(lease, now) : grantor.TimeToLive(lease, now));
        }

        /// <summary>Nothing to do, because the requesting member has its own deadline.</summary>
        public override void Failed(NodeFailure failure)
        {
        }
    }
}
