using System.Threading.Channels;
using Google.Protobuf;
using Tenure.Node;
using Tenure.Node.Leases;
using Tenure.Node.Watches;
using Tenure.Raft;
using Tenure.Server.Tests.Client;
using Tenure.Store;
using Tenure.Wire.Grpc;

namespace Tenure.Server.Tests.Recipes;

/// <summary>
/// The real services on a store that all members share. A call runs on the test's thread until it has to wait. The
/// test decides when a delayed command is applied.
/// </summary>
internal sealed class StandInMember(SharedStore store) : IClusterNode
{
    private readonly Channel<DelayedCommand> _delayed = Channel.CreateUnbounded<DelayedCommand>();

    public bool DelaysCommands { get; set; }

    /// <summary>Reads and renewals wait for this, and succeed even if they are cancelled meanwhile, as they may in a race.</summary>
    public Task Quorum { get; set; } = Task.CompletedTask;

    /// <summary>Runs whenever a service has got a root or a result, and before it can use that.</summary>
    public Action? Meanwhile { get; set; }

    /// <summary>The root of a member that lags, until its next read with a quorum.</summary>
    public StoreRoot? Stale { get; set; }

    public StoreRoot Root => Overtaken(Stale ?? store.Root);

    public bool IsRootRecent { get; init; } = true;

    public Revision WokenThrough => Root.Revision;

    public NodeStatus Status => new(1, default, Role.Follower, default, default, default, default, 0);

    public IReadOnlyList<Member> Members => [];

    private DirectApi Api => field ??= new(this, TimeSpan.FromSeconds(1));

    public async Task<GrpcStatus> CallAsync(string method, IMessage request, CancellationToken cancellationToken)
    {
        try
        {
            return (await Api.CallAsync(method, request.ToByteArray(), cancellationToken)
                .WaitAsync(TestDeadline.Length, CancellationToken.None)).Status;
        }
        catch (OperationCanceledException)
        {
            return new GrpcStatus(GrpcStatusCode.DeadlineExceeded, "given up");
        }
    }

    public Task<DelayedCommand> NextCommandAsync() =>
        _delayed.Reader.ReadAsync().AsTask().WaitAsync(TestDeadline.Length);

    public async ValueTask<CommandResult> ProposeAsync(Command command, CancellationToken cancellationToken)
    {
        if (!DelaysCommands) return Overtaken(store.Apply(command));
        DelayedCommand delayed = new(store, command);
        _delayed.Writer.TryWrite(delayed);
        return await delayed.Result.WaitAsync(cancellationToken);
    }

    public async ValueTask<StoreRoot> ReadAsync(CancellationToken cancellationToken)
    {
        await Quorum;
        Stale = null;
        return Root;
    }

    public IDisposable Watch(KeyRange range, IWatcher watcher, bool seesPast = false) => store.Watch(watcher);

    public ValueTask<StoreRoot> ReadOrFallBackAsync(CancellationToken cancellationToken) => ReadAsync(cancellationToken);

    public async ValueTask<LeaseQueryResult> QueryLeaseAsync(LeaseQuery query, CancellationToken cancellationToken)
    {
        await Quorum;
        StoreRoot root = store.Root;
        return Overtaken(new LeaseQueryResult(root.FindLease(query.Lease) is null ? null : new LeaseResponse(60, 60), root.Revision));
    }

    public ValueTask MoveLeaderAsync(NodeId target, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public ValueTask DefragmentAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

    public ValueTask<IReadOnlyList<Member>> ChangeMembersAsync(
        MemberChange request, CancellationToken cancellationToken) => throw new NotSupportedException();

    private T Overtaken<T>(T decided)
    {
        Meanwhile?.Invoke();
        return decided;
    }
}

/// <summary>A command on its way to the leader.</summary>
internal sealed class DelayedCommand(SharedStore store, Command command)
{
    private readonly TaskCompletionSource<CommandResult> _result = new();

    public Task<CommandResult> Result => _result.Task;

    public void Apply() => _result.SetResult(store.Apply(command));

    public void TimeOut() => _result.SetException(new NodeException(NodeFailure.TimedOut));
}

/// <summary>A store that wakes all watchers after each command.</summary>
internal sealed class SharedStore
{
    private readonly Lock _lock = new();
    private readonly StoreMachine _store = new();
    private readonly List<IWatcher> _watchers = [];

    public StoreRoot Root => _store.Root;

    public CommandResult Apply(Command command)
    {
        lock (_lock)
        {
            CommandResult result = _store.Apply(command);
            foreach (IWatcher watcher in _watchers) watcher.Wake(new WakeUp(Root.Revision, Root));
            return result;
        }
    }

    public IDisposable Watch(IWatcher watcher)
    {
        lock (_lock) _watchers.Add(watcher);
        watcher.Wake(new WakeUp(Revision.First, Root));
        return new Registration(this, watcher);
    }

    private sealed class Registration(SharedStore store, IWatcher watcher) : IDisposable
    {
        public void Dispose()
        {
            lock (store._lock) store._watchers.Remove(watcher);
        }
    }
}
