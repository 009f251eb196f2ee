using Tenure.Node;
using Tenure.Protocols;
using Tenure.Protocols.Leases;
using Tenure.Raft;
using Tenure.Raft.ClusterLeader;
using Tenure.Store;

namespace Tenure.Embedded;

/// <summary>
/// Drives one <see cref="CandidateSeat"/> for the campaigns of this process. Each event becomes one step of the seat,
/// and steps run one at a time. A loop executes what the seat requests.
/// </summary>
internal sealed class ClusterCandidates : IAsyncDisposable
{
    private readonly ClusterNode _node;
    private readonly EmbeddedOptions _options;
    private readonly PeerTimeouts _timeouts;
    private readonly ElectionRuntime _runtime;
    private readonly NodeId _self;
    private readonly Lock _gate = new();
    private readonly CandidateSeat _seat = new();
    private readonly ChangeSignal _changed = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly IDisposable _watch;
    private readonly ITimer _leaseEnd;
    private Task _loop = Task.CompletedTask;

    /// <summary>The member to which the last handover failed. It may be connected although its disk stalls, so others come first.</summary>
    private NodeId _failedSuccessor = NodeId.None;

    private ClusterCandidates(ClusterNode node, EmbeddedOptions options, PeerTimeouts timeouts, ElectionRuntime runtime)
    {
        _node = node;
        _options = options;
        _timeouts = timeouts;
        _runtime = runtime;
        _self = node.Status.Member;
        _leaseEnd = runtime.Time.CreateTimer(_ => Step(_ => _seat.Tick(Now)), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _watch = node.Watch(CandidateRecords.All, _changed);
        node.StatusChanged += _changed.Raise;
    }

    /// <summary>
    /// Completes with the next change of the role, the term or the candidates. Read this property before you inspect
    /// them, so that you miss no change.
    /// </summary>
    public Task Changed => _changed.Next;

    /// <summary>
    /// How long the cluster elects nobody else after a quorum has acknowledged this member as leader. The members of the quorum
    /// give no vote in that time.
    /// </summary>
    public TimeSpan Lease => _timeouts.ShortestOf(_node.Members);

    private MonotonicTime Now => _runtime.Clock.Now;

    public static ClusterCandidates Start(ClusterNode node, EmbeddedOptions options, PeerTimeouts timeouts, ElectionRuntime runtime)
    {
        ClusterCandidates candidates = new(node, options, timeouts, runtime);
        candidates._loop = runtime.Run(candidates.RunAsync);
        _ = runtime.Run(candidates.CloseWithNodeAsync);
        return candidates;
    }

    /// <inheritdoc cref="CandidateSeat.TryTake"/>
    /// <exception cref="LeaderElectionException">The member has stopped.</exception>
    public bool TryTakeSeat(CampaignId campaign, string election, string candidate) => Step(view => _seat.IsClosed
        ? throw new LeaderElectionException(
            $"The embedded member '{_options.Name}' has stopped, so it cannot join an election",
            _node.IsRemoved || NodeSupervisor.IsTemporary(_node.Failure))
        : _seat.TryTake(campaign, election, candidate, view));

    /// <inheritdoc cref="CandidateSeat.TermOf"/>
    public Term? TermOf(CampaignId campaign) => Step(view => _seat.TermOf(campaign, view));

    /// <inheritdoc cref="CandidateSeat.IsLeading"/>
    public bool IsLeading(CampaignId campaign) => Step(view => _seat.IsLeading(campaign, view));

    /// <inheritdoc cref="CandidateSeat.TryExtend"/>
    public bool TryExtend(CampaignId campaign) => Step(_ => _seat.TryExtend(campaign, Now + Lease));

    /// <inheritdoc cref="CandidateSeat.Claim"/>
    public Term? Claim(CampaignId campaign) => Step(view => _seat.Claim(campaign, view));

    /// <summary>Whether the store has the present record of this member's candidate.</summary>
    public bool IsPublished() => Step(view => view.Published == _seat.Record);

    /// <inheritdoc cref="CandidateSeat.Leave"/>
    public void Leave(CampaignId campaign) => Step(_ => _seat.Leave(campaign));

    /// <inheritdoc cref="CandidateSeat.IsSettled"/>
    public bool IsSettled() => Step(_seat.IsSettled);

    /// <summary>Ends the present leadership, waits for the end of its lease, and deletes this member's record.</summary>
    public async Task CloseAsync()
    {
        Step(_ => _seat.Close());
        using CancellationTokenSource late = new(Lease + _options.ElectionTimeout, _runtime.Time);
        await FreeAsync(late.Token);
    }

    public async ValueTask DisposeAsync()
    {
        if (!_seat.IsClosed) await CloseAsync();
        // A failure frees the seat at once. But the others elect a leader when the port closes, so the lease must end first.
        if (_node.Failure is not null || _node.IsRemoved) await _runtime.DelayAsync(Lease, CancellationToken.None);
        _node.StatusChanged -= _changed.Raise;
        await _stop.CancelAsync();
        await _loop;
        _watch.Dispose();
        await _leaseEnd.DisposeAsync();
    }

    private async Task CloseWithNodeAsync()
    {
        await _node.Completion.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Step(_ => _seat.Close());
    }

    private async Task FreeAsync(CancellationToken late)
    {
        while (!late.IsCancellationRequested)
        {
            Task changed = Changed;
            if (Step(view => _seat.Record is null && (view.Published is null || _node.Status.IsUnavailable))) return;
            await changed.WaitAsync(late).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task RunAsync()
    {
        Backoff backoff = new(_runtime);
        while (!_stop.IsCancellationRequested)
        {
            Task changed = Changed;
            try
            {
                if (await CarryOutAsync(Step(_seat.Next))) continue;
                backoff.Reset();
                await changed.WaitAsync(_stop.Token);
            }
            catch (NodeException exception) when (exception.Failure != NodeFailure.Stopped)
            {
                await PauseAsync(backoff, changed);
            }
            catch (Exception exception) when (exception is NodeException or OperationCanceledException)
            {
                return;
            }
        }
    }

    /// <summary>
    /// Executes what the seat requests. Returns false if the seat requests nothing more until something changes.
    /// </summary>
    private async Task<bool> CarryOutAsync(CandidateTask? task)
    {
        switch (task)
        {
            case Notify notify:
                await _node.ProposeAsync(CandidateRecords.ToWrite(_self, notify.Record), _stop.Token);
                if (notify.Record is null) Step(_ => _seat.Deleted());
                return true;
            case HandOver { Successors: [] }:
                _failedSuccessor = NodeId.None;
                throw new NodeException(NodeFailure.BadTransferee);
            case HandOver handOver:
                // The longest waiter comes first, because a process that has only just started is slow to take over.
                int choice = _failedSuccessor == NodeId.None ? 0 : _runtime.Random.Next(handOver.Successors.Count);
                await HandOverAsync(handOver.Successors[choice], handOver.Term);
                return false;
            default:
                return false;
        }
    }

    private async Task HandOverAsync(NodeId successor, Term term)
    {
        _failedSuccessor = NodeId.None;
        try
        {
            await _node.MoveLeaderAsync(successor, term, _stop.Token);
        }
        catch (NodeException exception) when (exception.Failure == NodeFailure.TransferTimedOut)
        {
            _node.Observer.TaskFailed($"hand the leadership over to member {successor}", exception);
            _failedSuccessor = successor;
            throw;
        }
    }

    /// <summary>Waits, but not after the next change: the change may make the next attempt succeed.</summary>
    private async Task PauseAsync(Backoff backoff, Task changed)
    {
        using CancellationTokenSource cut = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        Task pause = backoff.PauseAsync(cut.Token);
        await Task.WhenAny(pause, changed);
        await cut.CancelAsync();
        await pause.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private void Step(Action<ClusterView> happened) => Step(view =>
    {
        happened(view);
        return true;
    });

    /// <summary>Runs one step, and wakes everybody who waits for a change if the step made one.</summary>
    private T Step<T>(Func<ClusterView, T> happened)
    {
        T result;
        bool isNews;
        lock (_gate)
        {
            CandidateSeat before = _seat with { };
            result = happened(ReadView());
            isNews = _seat != before;
            _leaseEnd.FireAt(_seat.LeaseEnd, _runtime.Clock);
        }

        if (isNews) _changed.Raise();
        return result;
    }

    private ClusterView ReadView()
    {
        StoreRoot root = _node.Root;
        NodeStatus status = _node.Status;
        return new ClusterView(
            Leads: status.Role == Role.Leader ? status.Term : null,
            Published: CandidateRecords.Of(_self, root),
            Waiting: [.. CandidateRecords.In(root, _node).Select(entry => entry.Member).Where(member => member != _self)],
            Connected: [.. _node.Connected.Where(member => member != _failedSuccessor).Where(_node.Table.Configuration.IsLastingVoter)]);
    }
}
