using System.Buffers;
using Tenure.Node;
using Tenure.Node.Loop;
using Tenure.Node.Members;
using Tenure.Node.Peers;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Simulator.Hosts;

/// <summary>
/// The open requests of clients at a process. In production this is the work of the server above the node. Here there
/// is not a network protocol.
/// </summary>
/// <param name="hasUsers">Whether commands need a caller.</param>
/// <param name="firstNumber">The first number in this life. It must differ from all numbers of earlier lives.</param>
internal sealed class RequestTable(NodeId self, ulong firstNumber, Func<StoreRoot> root, bool hasUsers)
{
    private readonly List<OpenRequest> _open = [];
    private ulong _lastNumber = firstNumber;

    /// <summary>Returns the event for the loop, or null if there was a response at once.</summary>
    public NodeEvent? Begin(NodeCall call, Action<NodeReply> onReply)
    {
        switch (call)
        {
            case ProposeCall propose:
                Command command = hasUsers ? new CallerCommand(Caller.Server, propose.Command) : propose.Command;
                return Open(
                    Proposal(EnvelopeKind.StoreCommand, into => CommandCodec.Write(into, command)), result =>
                        new CommandReply(result!.Evaluated()), onReply);
            case AttributesCall attributes:
                // Only a member with a client URL counts as started, and without such members no voter can be removed.
                MemberAttributes published = new(attributes.Name, [$"http://{attributes.Name}:2379"]);
                return Open(
                    Proposal(EnvelopeKind.MemberAttributes, into => published.Write(into, self)),
                    _ => new AttributesReply(),
                    onReply);
            case ReadCall { IsLinearizable: true } read:
                return Open(new ClientRead(), confirmed => new CommandReply(confirmed.Range(read.Query)), onReply);
            case ReadCall read:
                onReply(new CommandReply(root().Range(read.Query)));
                return null;
            case KeepAliveCall keep:
                return Open(
                    new ClientLeaseQuestion(NextNumber(), new(LeaseQuestionKind.KeepAlive, keep.Lease)), response =>
                        new LeaseReply(response.Found), onReply);
            case TimeToLiveCall query:
                return Open(
                    new ClientLeaseQuestion(NextNumber(), new(LeaseQuestionKind.TimeToLive, query.Lease)), response =>
                        new LeaseReply(response.Found), onReply);
            case TransferCall transfer:
                return Open(new ClientTransfer(transfer.Target), _ => new TransferReply(), onReply);
            case MembershipCall change:
                return Open(
                    new ClientMemberChange(NextNumber(), change.Change, Caller.Server),
                    members => new MembershipReply(members),
                    onReply);
            default:
                throw new ArgumentException($"{call.GetType().Name} is not a call of a client.", nameof(call));
        }
    }

    /// <summary>Sends all responses that are ready after a batch.</summary>
    public void ReplyToCompleted()
    {
        int kept = 0;
        for (int i = 0; i < _open.Count; i++)
        {
            if (_open[i].Reply() is { } reply) _open[i].OnReply(reply);
            else _open[kept++] = _open[i];
        }

        _open.RemoveRange(kept, _open.Count - kept);
    }

    /// <summary>Breaks all connections, because the process ends.</summary>
    public void BreakAll()
    {
        foreach (OpenRequest open in _open) open.OnReply(new BrokenReply());
        _open.Clear();
    }

    private ClientProposal Proposal(EnvelopeKind kind, Action<IBufferWriter<byte>> content)
    {
        ulong number = NextNumber();
        return new ClientProposal(number, Envelope.Seal(kind, self, number, content));
    }

    private ClientRequest<T> Open<T>(ClientRequest<T> request, Func<T, NodeReply> reply, Action<NodeReply> onReply)
    {
        _open.Add(new OpenRequest(
            () => request.Response switch
            {
                { IsCompletedSuccessfully: true } done => reply(done.Result),
                { IsFaulted: true, Exception.InnerException: NodeException failed } => new FailureReply(failed.Failure),
                _ => null,
            },
            onReply));
        return request;
    }

    public ulong NextNumber() => ++_lastNumber == Envelope.NoResponse ? ++_lastNumber : _lastNumber;

    private readonly record struct OpenRequest(Func<NodeReply?> Reply, Action<NodeReply> OnReply);
}
