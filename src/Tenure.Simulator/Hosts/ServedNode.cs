using Tenure.Node;
using Tenure.Node.Leases;
using Tenure.Node.Loop;
using Tenure.Node.Watches;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Simulator.Hosts;

/// <summary>A simulated member for the services of the server above it.</summary>
internal sealed class ServedNode(NodeProcess process, NodeSettings settings) : IClusterNode
{
    public StoreRoot Root => process.Core.Root;

    public bool IsRootRecent => process.Core.IsRootRecent(process.Now);

    public Revision WokenThrough => process.Core.WokenThrough;

    public NodeStatus Status => process.Core.ToStatus(settings.ClusterId, logBytes: 0);

    public IReadOnlyList<Member> Members => process.Core.Members.Members;

    public async ValueTask<CommandResult> ProposeAsync(Command command, CancellationToken cancellationToken)
    {
        ulong number = process.NextNumber();
        Command addressed = Root.Access.Address(command);
        ReadOnlyMemory<byte> envelope =
            Envelope.Seal(EnvelopeKind.StoreCommand, process.Core.Id, number, into => CommandCodec.Write(into, addressed));
        return (await RequestAsync(new ClientProposal(number, envelope) { IsPlainPut = command.IsPlainPut() }, cancellationToken))!;
    }

    public async ValueTask<StoreRoot> ReadAsync(CancellationToken cancellationToken) =>
        await RequestAsync(new ClientRead(), cancellationToken);

    public async ValueTask<StoreRoot> ReadOrFallBackAsync(CancellationToken cancellationToken) =>
        await RequestAsync(new ClientRead { MayFallBack = true }, cancellationToken);

    public async ValueTask<LeaseQueryResult> QueryLeaseAsync(LeaseQuery query, CancellationToken cancellationToken) =>
        await RequestAsync(new ClientLeaseQuestion(process.NextNumber(), query), cancellationToken);

    public async ValueTask MoveLeaderAsync(NodeId target, CancellationToken cancellationToken) =>
        await RequestAsync(new ClientTransfer(target), cancellationToken);

    public async ValueTask DefragmentAsync(CancellationToken cancellationToken) =>
        await RequestAsync(new ClientDefragment(), cancellationToken);

    public async ValueTask<IReadOnlyList<Member>> ChangeMembersAsync(MemberChange request, CancellationToken cancellationToken) =>
        await RequestAsync(new ClientMemberChange(process.NextNumber(), request.Change, request.Caller), cancellationToken);

    public IDisposable Watch(KeyRange range, IWatcher watcher, bool seesPast = false)
    {
        process.Post(new WatchAdded(range, watcher, seesPast));
        return new Watching(process, range, watcher);
    }

    private Task<T> RequestAsync<T>(ClientRequest<T> request, CancellationToken cancellationToken)
    {
        process.Post(request);
        return ResponseAsync(request).WaitAsync(cancellationToken);
    }

    /// <summary>
    /// Waits for the response of a request. The request's own task completes outside the process, and a direct
    /// continuation would run on the thread pool. An await continues in the process.
    /// </summary>
    private static async Task<T> ResponseAsync<T>(ClientRequest<T> request) => await request.Response;

    private sealed class Watching(NodeProcess process, KeyRange range, IWatcher watcher) : IDisposable
    {
        private bool _isOver;

        public void Dispose()
        {
            if (_isOver) return;
            _isOver = true;
            process.Post(new WatchRemoved(range, watcher));
        }
    }
}
