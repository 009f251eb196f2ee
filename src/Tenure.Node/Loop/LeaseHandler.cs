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
internal sealed class LeaseHandler(Grantor grantor, ReadHandler reads, Outbox outbox)
{
    /// <summary>
    /// The maximum number of pending questions. A further one is refused, and the client is notified that there are too many
    /// requests.
    /// </summary>
    private const int Capacity = 16_384;

    private readonly Dictionary<ulong, ClientLeaseQuestion> _open = [];

    public bool HasOpen => _open.Count > 0;

    public void Add(ClientLeaseQuestion question, NodeId self, NodeId leader)
    {
        if (_open.Count >= Capacity)
        {
            question.Fail(NodeFailure.TooManyRequests);
            return;
        }

        _open.Add(question.Number, question);
        Route(question, self, leader);
    }

    /// <summary>Sends every open question again, because the leader has changed or a response is late.</summary>
    public void RouteAll(NodeId self, NodeId leader)
    {
        foreach (ClientLeaseQuestion question in _open.Values) Route(question, self, leader);
    }

    /// <summary>A request of another member. If this member no longer leads when it could respond, it does not respond.</summary>
    public void HandleRequest(NodeId member, LeaseQuestionFrame question) => reads.Add(new PendingResponse(
        grantor,
        question.Kind,
        new LeaseId(question.Lease),
        response => outbox.Send(
            member,
            new LeaseResponseFrame(question.Question, response?.GrantedSeconds ?? 0, response?.RemainingSeconds ?? -1))));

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
    }

    public void FailAll(NodeFailure failure)
    {
        foreach (ClientLeaseQuestion question in _open.Values) question.Fail(failure);
        _open.Clear();
    }

    private void Route(ClientLeaseQuestion question, NodeId self, NodeId leader)
    {
        if (leader == self)
            reads.Add(new PendingResponse(grantor, question.Kind, question.Lease, response => HandleResponse(question.Number, response)));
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
