using Tenure.Protocols.Groups;

namespace Tenure.Groups;

/// <summary>
/// One leadership of one partition, from the raise of its fences to the end of its work. It has no lease, and no timer until
/// it is cancelled. It is over when its work and its callbacks have returned, or when its deadline has passed.
/// However the work ends, the member restarts the partition while it owns it.
/// </summary>
/// <remarks>
/// If the group serves requests, each call of the work has a child leadership with the same token. A failure ends only that
/// child, and the run is paused until the member resumes or ends it.
/// </remarks>
internal sealed class PartitionRun : ILeadershipOwner, IDrainPolicy, IEndPolicy
{
    private readonly PartitionRuns _runs;
    private readonly Partition _partition;
    private readonly WorkRun _work;

    /// <summary>The present call of the work, if it has a leadership of its own.</summary>
    private volatile WorkRun? _call;

    /// <summary>How the present call has ended, while its disposal and its callbacks still run.</summary>
    private volatile WorkOutcome? _outcome;

    private ITimer? _deadlineTimer;
    private OpenRequests? _requests;
    private volatile bool _hasStarted;
    private bool _isFinished;
    private WorkResult _result;
    private string? _error;

    public PartitionRun(PartitionRuns runs, WorkKey key, long token)
    {
        _runs = runs;
        Key = key;
        _partition = new Partition(Election.Name, key.Partition, key.Name) { Run = this };
        FencingToken own = FencingToken.Create(_partition.ToString(), token, runs.Seat.Token.Holder);
        Leadership = new Leadership(this, own with { Writes = Election.Journal.Writes }, runs.Seat);
        // A request or a caller of PartitionGroup can get the leadership before its work has a scope.
        runs.Runner.Work.Services?.Serve(Leadership);
        _work = new WorkRun(Election, Leadership, policy: this);
    }

    public WorkKey Key { get; }

    public Leadership Leadership { get; }

    /// <summary>The leadership of the work while it runs, and otherwise that of the requests.</summary>
    public Leadership Current => _call?.Leadership is { LossReason: null } own ? own : Leadership;

    public bool HasStarted => _hasStarted;

    public bool IsPaused { get; private set; }

    string IDrainPolicy.OverdueMessage =>
        $"the work of {Journal.Subject(Leadership.Token)} was cancelled, but is still running";

    private LeaderElection Election => _runs.Runner.Election;

    private GroupJournal Journal => _runs.Runner.Journal;

    /// <summary>Starts the work, unless the leadership has ended while its fences were raised.</summary>
    public void Start()
    {
        lock (_runs.Gate)
        {
            if (Leadership.LossReason is not null) return;
            if (_runs.Runner.Work.ServesRequests) _call = new(Election, new Leadership(this, Leadership.Token, Leadership), policy: this);
            _hasStarted = true;
            IsPaused = false;
            _runs.Progressed(Key, WorkProgress.Started);
        }

        Journal.Started(Leadership.Token);
        Election.Runtime.StartWork(RunAsync);
    }

    /// <summary>
    /// Restarts the work after its pause: with the same token while a request is open, and otherwise with a new one. A new token would
    /// make the fences refuse open requests, and waiting for them would delay new ones.
    /// </summary>
    public void Resume()
    {
        if (_requests is { IsIdle: false }) Start();
        else End(LossReason.Resigned, WorkResult.Renewed);
    }

    /// <summary>Admits a request, unless the leadership has ended. The run is not over until the request has left.</summary>
    public OpenRequests? TryEnter(TimeSpan drainTimeout)
    {
        lock (_runs.Gate)
            return Leadership.LossReason is null ? (_requests ??= new(Election, Leadership, drainTimeout, _runs.Seat)).Enter() : null;
    }

    /// <summary>Ends the run because a fence could not be raised, or because its work has thrown.</summary>
    /// <param name="failure">Null if the failure has been reported.</param>
    public void Fail(WorkOutcome? failure)
    {
        if (failure is not null) Journal.Failed(Leadership, failure);
        End(LossReason.Resigned, WorkResult.Failed, failure?.Thrown?.GetType().DisplayName() ?? nameof(FenceException));
    }

    /// <summary>Cancels the work. Only the first call counts.</summary>
    public void End(LossReason reason, WorkResult result = WorkResult.Returned, string? error = null)
    {
        lock (_runs.Gate)
        {
            if (Leadership.LossReason is not null) return;
            _result = result;
            _error = error;
            Leadership.End(reason);
            if (_call is { Leadership.LossReason: null } call) call.Leadership.End(reason);
            if (_hasStarted)
            {
                _work.BeginDrain();
                _requests?.Close();
                if (result is WorkResult.Resigned or WorkResult.Failed) _runs.Progressed(Key, WorkProgress.Ending, error);
                if (IsPaused) Election.Runtime.StartWork(FinishAsync);
                return;
            }

            // Its raise may still be under way. If the next owner's is quicker, the refusal is no sign of a restore.
            Leadership.Forfeit();
            _runs.Remove(this, result, error);
        }
    }

    public Task SetFollowersAsync(Guid[] followers, CancellationToken cancellationToken)
    {
        if (_runs.Runner.Settings.Layout.Kind != GroupKind.Replicas)
            throw new InvalidOperationException(
                $"Group '{Election.Name}' has no replicas; set {nameof(GroupOptions.HasReplicas)} for all members.");
        if (followers.Append(_runs.Runner.Replica).Distinct().Count() > GroupLayout.MaxInSync)
            throw new ArgumentException(
                $"Partition '{_partition}' can have {GroupLayout.MaxInSync - 1} followers at most.", nameof(followers));
        return _runs.Followers.SetAsync(this, followers, cancellationToken);
    }

    void ILeadershipOwner.Wake() => _ = _runs.Seat.Remaining;

    void ILeadershipOwner.HandOver() => End(LossReason.HandedOver, WorkResult.Resigned);

    void ILeadershipOwner.Stall(TimeSpan timeout)
    {
        if (Leadership.LossReason is null) Journal.Stalled(Leadership.Token, timeout);
        End(LossReason.Stalled, WorkResult.Resigned, nameof(LossReason.Stalled));
    }

    /// <summary>The work itself may wait for this, so it waits only for the callbacks. The partition moves after the work.</summary>
    async Task ILeadershipOwner.ResignAsync(Leadership leadership)
    {
        CallerContext.Leave();
        if (leadership.LossReason is null) End(LossReason.Resigned, WorkResult.Resigned);
        await leadership.DrainedAsync().SuppressThrowing();
    }

    /// <summary>Stalled work has had its time.</summary>
    TimeSpan IDrainPolicy.BeginDrain() => Leadership.LossReason == LossReason.Stalled ? TimeSpan.Zero : Election.Options.DrainTimeout;

    /// <summary>
    /// Ends a run that has ignored its cancellation, and frees the partition at its deadline. The work may have read how much time it
    /// has, and may rely on that. So its deadline stops following the seat's, and the partition is free only after it.
    /// </summary>
    void IDrainPolicy.OnOverdue()
    {
        lock (_runs.Gate)
        {
            if (_isFinished || _deadlineTimer is not null) return;
            // The disposal or a callback of a call that has ended may be what hangs.
            if (_outcome is WorkOutcome.Failed) End(LossReason.Resigned, WorkResult.Failed, _outcome.Thrown!.GetType().DisplayName());
            else End(LossReason.Resigned);
            Journal.Overdue(Leadership.Token);
            TimeSpan left = Leadership.Freeze();
            TimeSpan untilFree = left > TimeSpan.Zero ? left + Election.Options.Terms.Margin : TimeSpan.Zero;
            _deadlineTimer = Election.Runtime.StartTimer(untilFree, () => _runs.Remove(this, _result, _error));
        }
    }

    /// <summary>The callbacks of an earlier cancellation may wait for the work's end, so only those of this one are awaited.</summary>
    async Task IEndPolicy.OnEndedAsync(WorkOutcome outcome)
    {
        Leadership own = (_call ?? _work).Leadership;
        bool wasCancelled = own.LossReason is not null;
        Conclude(outcome);
        if (!wasCancelled) await own.DrainedAsync().SuppressThrowing();
    }

    private async Task RunAsync()
    {
        WorkRun? call = _call;
        WorkRun run = call ?? _work;
        run.EndPolicy = this;
        WorkOutcome outcome = await _runs.Runner.Work.RunAsync(run, _partition);
        if (!ReferenceEquals(outcome, _outcome)) Conclude(outcome);
        if (call is not null) await EndCallAsync(call);
        _outcome = null;
        if (!TryPause(outcome)) await FinishAsync();
    }

    /// <summary>Reports the outcome, and cancels the work's token, because it may have left tasks running that watch it.</summary>
    private void Conclude(WorkOutcome outcome)
    {
        _outcome = outcome;
        WorkRun? call = _call;
        bool stillOwns = Leadership.LossReason is null && Leadership.Left > TimeSpan.Zero;
        if (outcome is WorkOutcome.Returned && stillOwns) Journal.Returned(Leadership.Token);
        bool keepsServing = call is not null && stillOwns && outcome is WorkOutcome.Returned or WorkOutcome.Failed;
        if (keepsServing && outcome is WorkOutcome.Failed) Journal.Failed(Leadership, outcome);
        else if (outcome is WorkOutcome.Refused or WorkOutcome.Failed) Fail(outcome);

        if (!keepsServing) End(LossReason.Resigned);
        lock (_runs.Gate)
        {
            if (call is not { Leadership.LossReason: null }) return;
            call.Leadership.End(LossReason.Resigned);
            call.BeginDrain();
        }
    }

    private async Task EndCallAsync(WorkRun call)
    {
        await WaitForCallbacksAsync(call.Leadership);
        call.Leadership.Forfeit();
        call.Dispose();
    }

    private bool TryPause(WorkOutcome outcome)
    {
        lock (_runs.Gate)
        {
            if (Leadership.LossReason is not null) return false;
            IsPaused = true;
            _runs.Paused(
                Key, outcome is WorkOutcome.Failed ? WorkResult.Failed : WorkResult.Returned, outcome.Thrown?.GetType().DisplayName());
            return true;
        }
    }

    private async Task WaitForCallbacksAsync(Leadership leadership)
    {
        try
        {
            await leadership.DrainedAsync();
        }
        catch (Exception exception)
        {
            Journal.Failed(leadership, WorkOutcome.Of(exception));
        }
    }

    private async Task FinishAsync()
    {
        if (_requests is not null) await _requests.Drained;
        await WaitForCallbacksAsync(Leadership);
        lock (_runs.Gate)
        {
            Leadership.Forfeit();
            _isFinished = true;
            _work.Dispose();
            _deadlineTimer?.Dispose();
            Journal.Ended(Leadership);
        }

        _runs.Remove(this, _result, _error);
    }
}
