using Tenure.Node.Leases;
using Tenure.Node.Peers;
using Tenure.Protocols;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Loop;

/// <summary>
/// The leases of a member. The leader renews them, ends them and writes their checkpoints. It responds to a question
/// after a quorum has confirmed that it leads. Any other member forwards a question, and repeats it until there is a response.
/// </summary>
internal sealed class LeaseHandler(
    RaftOptions options,
    TimeSpan? checkpointInterval,
    RaftNode raft,
    Effects effects,
    AppliedState applied,
    ApplyQueue unapplied,
    ReadHandler reads,
    Outbox outbox)
{
    /// <summary>
    /// The maximum number of pending questions. A further one is refused, and the client is notified that there are too many
    /// requests.
    /// </summary>
    private const int Capacity = 32_768;

    /// <summary>
    /// The most questions that are forwarded and have no response. Further ones wait here, because each is a frame, and
    /// a connection drops frames when its queue is full.
    /// </summary>
    private const int MaxForwarded = 2048;

    /// <summary>The most leases that one round revokes. The rest follows in the next round.</summary>
    private const int MaxExpiriesAtOnce = 1000;

    private readonly Dictionary<ulong, ClientLeaseQuestion> _open = [];

    /// <summary>The open questions that wait for a leader or for room, oldest first.</summary>
    private readonly Queue<ClientLeaseQuestion> _unrouted = new();

    /// <summary>When each open question was last forwarded.</summary>
    private readonly Dictionary<ulong, MonotonicTime> _forwarded = [];

    /// <summary>It exists while the grantor is active.</summary>
    private Checkpointer? _checkpointer;

    /// <summary>The leases from earlier terms that are still to be restarted. All at once could cost a new leader its term.</summary>
    private IEnumerator<Lease>? _inheritance;
    private MonotonicTime _inheritedAt;

    public Grantor Grantor { get; } = new(options.ElectionTimeoutMax);

    public MonotonicTime NextDeadline => _inheritance is null ? Grantor.NextDeadline : _inheritedAt;

    private bool IsLeader => raft.Role == Role.Leader;

    public bool HasOpen => _open.Count > 0;

    public void Add(ClientLeaseQuestion question)
    {
        if (_open.Count >= Capacity)
        {
            question.Fail(NodeFailure.TooManyRequests);
            return;
        }

        NoteArrival(question.Query);
        _open.Add(question.Number, question);
        _unrouted.Enqueue(question);
    }

    /// <summary>Handles the passing of time. Call it once in every batch.</summary>
    public void Advance(MonotonicTime now)
    {
        Grantor.Observe(now);
        InheritSome(now);
        if (Grantor.NextDeadline > now) return;
        List<LeaseId> due = Grantor.CollectDue(now, MaxExpiriesAtOnce);
        if (due.Count > 0) reads.Add(new ExpiryConfirmation(due, Grantor, Revoke));
    }

    /// <summary>Passes on what has collected. Call it before a quorum round may begin, and after one has ended.</summary>
    public void HandOver(MonotonicTime now)
    {
        while (raft.Leader != NodeId.None && _forwarded.Count < MaxForwarded && _unrouted.TryDequeue(out ClientLeaseQuestion? question))
            if (!question.IsCompleted) Route(question, now);

        // The protocol may be in a later term, of which this handler has not been notified yet.
        if (applied.Last.Term == raft.Term && _checkpointer?.Next(applied.Root, now) is { } command && TryPropose([command], now))
            _checkpointer.Proposed();
    }

    public void Became(RoleChange change)
    {
        if (change.Role != Role.Leader)
        {
            Grantor.Demote();
            _checkpointer = null;
            _inheritance = null;
        }

        _forwarded.Clear();
        _unrouted.Clear();
        foreach (ClientLeaseQuestion question in _open.Values.OrderBy(question => question.Deadline.Ticks)) _unrouted.Enqueue(question);
    }

    /// <summary>Call it for every entry. With the first one of its own term, a leader knows all leases.</summary>
    public void Applied(in Entry entry, MonotonicTime now)
    {
        if (entry.Kind != EntryKind.NoOp || !IsLeader || entry.Term != raft.Term) return;
        Grantor.Promote([], now);
        _checkpointer = new Checkpointer(checkpointInterval, Grantor, now);
        _inheritance = applied.Root.ScanLeases().GetEnumerator();
        InheritSome(now);
    }

    public void Applied(in AppliedCommand command, MonotonicTime now)
    {
        switch (command)
        {
            case { Result: LeaseGrantResult granted }:
                Grantor.Add(granted.Lease, granted.TtlSeconds, now);
                _checkpointer?.Restarted(granted.Lease);
                break;
            case { Result: LeaseRevokeResult, Command: LeaseRevokeCommand revoked }:
                Grantor.Remove(revoked.Lease);
                _checkpointer?.Remove(revoked.Lease);
                break;
            case { Command: LeaseCheckpointCommand written }:
                _checkpointer?.Applied(written, applied.Root, now);
                break;
        }
    }

    /// <summary>A request of another member. If this member no longer leads when it could respond, it does not respond.</summary>
    public void HandleRequest(NodeId member, LeaseQuestionFrame question)
    {
        NoteArrival(question.Query);
        if (IsLeader) reads.Add(new PendingResponse(this, member, question));
    }

    /// <summary>The leader has responded. A second response to the same question has no effect.</summary>
    public void HandleResponse(LeaseResponseFrame frame)
    {
        if (Close(frame.Question) is not { } question) return;
        LeaseResponse? found = frame.Remaining < 0 ? null : new LeaseResponse(frame.Granted, frame.Remaining);
        if (frame.IsRefused) question.Fail(NodeFailure.PermissionDenied);
        else question.Succeed(new LeaseQueryResult(found, frame.Revision));
    }

    /// <summary>Fails the questions whose time is over, and forwards those again whose response is late.</summary>
    public void Expire(MonotonicTime now)
    {
        foreach (ClientLeaseQuestion over in _open.Values.Where(question => question.Deadline <= now).ToArray())
            Close(over.Number)?.Fail(NodeFailure.TimedOut);
        while (_unrouted.TryPeek(out ClientLeaseQuestion? oldest) && oldest.IsCompleted) _unrouted.Dequeue();
        if (raft.Leader == NodeId.None) return;
        foreach ((ulong late, _) in _forwarded.Where(sent => now - sent.Value >= options.ElectionTimeoutMin / 2).ToArray())
            Route(_open[late], now);
    }

    public void FailAll(NodeFailure failure)
    {
        foreach (ulong number in _open.Keys.ToArray()) Close(number)?.Fail(failure);
        _unrouted.Clear();
    }

    private void InheritSome(MonotonicTime now)
    {
        _inheritedAt = now;
        for (int count = 0; count < Grantor.MaxInBatch && _inheritance is not null; count++)
        {
            if (_inheritance.MoveNext()) Inherit(_inheritance.Current.Id, now);
            else _inheritance = null;
        }
    }

    /// <summary>The lease may have been renewed, revoked or granted anew since the term began.</summary>
    private void Inherit(LeaseId id, MonotonicTime now)
    {
        if (Grantor.Knows(id) || applied.Root.FindLease(id) is not { } lease) return;
        Grantor.Inherit([lease], now);
        _checkpointer!.Inherited(lease);
    }

    private bool Revoke(IReadOnlyList<LeaseId> leases, MonotonicTime now) =>
        TryPropose(leases.Select(lease => new LeaseRevokeCommand(lease)), now);

    /// <summary>
    /// Proposes commands, but only in the present term. A new leader grants all leases again, so a lease that
    /// expired for this leader must not be revoked or shortened in a later term.
    /// </summary>
    private bool TryPropose(IEnumerable<Command> commands, MonotonicTime now)
    {
        ReadOnlyMemory<byte>[] envelopes = [.. commands.Select(command => Envelope.OfLeader(raft.Id, command))];
        return raft.TryPropose(envelopes, now, effects);
    }

    private void Route(ClientLeaseQuestion question, MonotonicTime now)
    {
        LeaseQuestionFrame frame = new(question.Number, question.Query);
        if (IsLeader)
        {
            reads.Add(new PendingResponse(this, raft.Id, frame));
            return;
        }

        _forwarded[question.Number] = now;
        outbox.Send(raft.Leader, frame);
    }

    private ClientLeaseQuestion? Close(ulong number)
    {
        _forwarded.Remove(number);
        return _open.Remove(number, out ClientLeaseQuestion? question) ? question : null;
    }

    private bool IsAllowed(LeaseQuery query) => query.Caller is not { } caller || query.RefusalBy(applied.Root.For(caller)) is null;

    private void NoteArrival(LeaseQuery query)
    {
        if (Grantor.IsActive && query.Kind == LeaseQuestionKind.KeepAlive && IsAllowed(query)) Grantor.RenewalArrived(query.Lease);
    }

    /// <summary>Responds to a question that the entries which are not applied yet cannot affect.</summary>
    private bool TryRespondEarly(PendingResponse pending, MonotonicTime now)
    {
        LeaseQuery query = pending.Frame.Query;
        // With an entry of its own term, a leader knows all committed ones.
        if (!IsLeader || unapplied.LastTerm != raft.Term) return false;
        if (unapplied.ChangesRules() || unapplied.GrantsOrRevokes(query.Lease) || !IsAllowed(query)) return false;
        if (query.Kind == LeaseQuestionKind.KeyExists) return TryConfirmKey(pending);
        if (!Grantor.IsActive) return TryRespondBeforePromotion(pending);
        Respond(pending, now);
        return true;
    }

    private bool TryConfirmKey(PendingResponse pending)
    {
        if (applied.Root.Find(pending.Frame.Query.Key) is not { } present || unapplied.MayDelete(present)) return false;
        Send(pending, default(LeaseResponse));
        return true;
    }

    /// <summary>
    /// This leader or a later one will restart the lease, and without a checkpoint with its full time. So a renewal needs no
    /// record, and need not wait for a long entry of an earlier term.
    /// </summary>
    private bool TryRespondBeforePromotion(PendingResponse pending)
    {
        LeaseQuery query = pending.Frame.Query;
        if (applied.Root.FindLease(query.Lease) is not { HasCheckpoint: false } lease || unapplied.WritesCheckpoints()) return false;
        if (query.Kind == LeaseQuestionKind.KeepAlive) outbox.Operations.Renewed();
        Send(pending, new LeaseResponse(lease.TtlSeconds, lease.TtlSeconds));
        return true;
    }

    private void Respond(PendingResponse pending, MonotonicTime now)
    {
        // This member has lost the leadership. The question goes to the new leader.
        if (_checkpointer is null) return;
        LeaseQuery query = pending.Frame.Query;
        if (!IsAllowed(query))
        {
            Send(pending, found: null, isRefused: true);
            return;
        }

        if (query.Kind == LeaseQuestionKind.KeyExists)
        {
            Send(pending, applied.Root.Find(query.Key) is null ? null : default(LeaseResponse));
            return;
        }

        LeaseId lease = query.Lease;
        Inherit(lease, now);
        bool isRenewal = query.Kind == LeaseQuestionKind.KeepAlive;
        LeaseResponse? time = isRenewal ? Grantor.KeepAlive(lease, now) : Grantor.TimeToLive(lease, now);
        if (isRenewal && time is not null)
        {
            _checkpointer.Restarted(lease);
            if (applied.Root.FindLease(lease) is { HasCheckpoint: true })
            {
                _checkpointer.Clear(lease, pending.Confirmed);
                return;
            }

            outbox.Operations.Renewed();
        }

        Send(pending, time);
    }

    private void Send(PendingResponse pending, LeaseResponse? found, bool isRefused = false)
    {
        LeaseResponseFrame response =
            new(pending.Frame.Question, found?.GrantedSeconds ?? 0, found?.RemainingSeconds ?? -1, applied.Root.Revision)
            {
                IsRefused = isRefused,
            };
        if (pending.Member == raft.Id) HandleResponse(response);
        else outbox.Send(pending.Member, response);
    }

    /// <summary>A question to which this member responds as soon as it is confirmed as the leader.</summary>
    private sealed class PendingResponse(LeaseHandler handler, NodeId member, LeaseQuestionFrame frame) : Confirmation
    {
        public NodeId Member => member;

        public LeaseQuestionFrame Frame => frame;

        public override void Confirmed(MonotonicTime now) => handler.Respond(this, now);

        public override bool TryFinishEarly(MonotonicTime now) => handler.TryRespondEarly(this, now);

        /// <summary>Nothing to do, because the requesting member has its own deadline.</summary>
        public override void Failed(NodeFailure failure)
        {
        }
    }
}
