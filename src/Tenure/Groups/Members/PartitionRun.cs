using Tenure.Protocols.Groups;

namespace Tenure.Groups;

/// <summary>
/// One leadership of one partition, from the raise of its fences to the end of its work. It has no lease, and no timer until
/// it is cancelled. It is over when its work and its callbacks have returned, or when its deadline has passed.
/// However the work ends, the member restarts the partition while it owns it.
/// </summary>
internal sealed class PartitionRun : ILeadershipOwner, IDrainPolicy
{
    private readonly PartitionRuns _runs;
    private readonly Partition _partition;
    private readonly WorkRun _work;
    private ITimer? _deadlineTimer;
    private OpenRequests? _requests;
    private volatile bool _hasStarted;
    private bool _isFinished;
    private WorkResult _result;

    public PartitionRun(PartitionRuns runs, WorkKey key, long token)
    {
        _runs = runs;
        Key = key;
        _partition = new Partition(Election.Name, key.Partition, key.Name) { Run = this };
        FencingToken own = FencingToken.Create(_partition.ToString(), token, runs.Seat.Token.Holder);
        Leadership = new Leadership(this, own with { Writes = Election.Journal.Writes }, runs.Seat);
        _work = new WorkRun(Election, Leadership, policy: this);
    }

    public WorkKey Key { get; }

    public Leadership Leadership { get; }

    public bool HasStarted => _hasStarted;

    string IDrainPolicy.OverdueMessage => "the work of a partition was cancelled, but is still running";

    private LeaderElection Election => _runs.Runner.Election;

    private GroupJournal Journal => _runs.Runner.Journal;

    /// <summary>Starts the work, unless the leadership has ended while its fences were raised.</summary>
    public void Start()
    {
        lock (_runs.Gate)
        {
            if (Leadership.LossReason is not null) return;
            _hasStarted = true;
        }

        Journal.Started(Leadership.Token);
        Election.Runtime.StartWork(RunAsync);
    }

    /// <summary>Admits a request, unless the leadership has ended. The run is not over until the request has left.</summary>
    public OpenRequests? TryEnter()
    {
        lock (_runs.Gate) return Leadership.LossReason is null ? (_requests ??= new(Leadership, _runs.Seat.Lost)).Enter() : null;
    }

    /// <summary>Ends the run because a fence could not be raised, or because its work has thrown.</summary>
    /// <param name="failure">Null if the failure has been reported.</param>
    public void Fail(WorkOutcome? failure)
    {
        if (failure is not null) Journal.Failed(Leadership, failure);
        End(LossReason.Resigned, WorkResult.Failed);
    }

    /// <summary>Cancels the work. Only the first call counts.</summary>
    public void End(LossReason reason, WorkResult result = WorkResult.Returned)
    {
        lock (_runs.Gate)
        {
            if (Leadership.LossReason is not null) return;
            _result = result;
            Leadership.End(reason);
            if (_hasStarted)
            {
                _work.BeginDrain();
                return;
            }

            // Its raise may still be under way. If the next owner's is quicker, the refusal is no sign of a restore.
            Leadership.Forfeit();
            _runs.Remove(this, result);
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
        End(LossReason.Stalled, WorkResult.Resigned);
    }

    /// <summary>The work itself may wait for this, so it waits only for the callbacks. The partition moves after the work.</summary>
    async Task ILeadershipOwner.ResignAsync(Leadership leadership)
    {
        CallerContext.Leave();
        End(LossReason.Resigned, WorkResult.Resigned);
        await leadership.DrainedAsync().SuppressThrowing();
    }

    /// <summary>Stalled work has had its time.</summary>
    TimeSpan IDrainPolicy.BeginDrain() => Leadership.LossReason == LossReason.Stalled ? TimeSpan.Zero : Election.Options.DrainTimeout;

    /// <summary>
    /// The work may have read how much time it has, and may rely on that. So its deadline stops following the seat's, and the
    /// partition is free only after it.
    /// </summary>
    void IDrainPolicy.OnOverdue()
    {
        lock (_runs.Gate)
        {
            if (_isFinished) return;
            Journal.Overdue(Leadership.Token);
            TimeSpan left = Leadership.Freeze();
            TimeSpan untilFree = left > TimeSpan.Zero ? left + Election.Options.Terms.Margin : TimeSpan.Zero;
            _deadlineTimer = Election.Runtime.StartTimer(untilFree, () => _runs.Remove(this, _result));
        }
    }

    private async Task RunAsync()
    {
        WorkOutcome outcome = await _runs.Runner.Work.RunAsync(_work, _partition);
        bool stillOwns = Leadership.LossReason is null && Leadership.Left > TimeSpan.Zero;
        if (outcome is WorkOutcome.Returned && stillOwns) Journal.Returned(Leadership.Token);
        if (outcome is WorkOutcome.Refused or WorkOutcome.Failed) Fail(outcome);

        // The work may have left tasks running that watch its token.
        End(LossReason.Resigned);
        if (_requests is not null) await _requests.CloseAsync();
        await FinishAsync();
    }

    private async Task FinishAsync()
    {
        try
        {
            await Leadership.DrainedAsync();
        }
        catch (Exception exception)
        {
            Journal.Failed(Leadership, WorkOutcome.Of(exception));
        }

        lock (_runs.Gate)
        {
            Leadership.Forfeit();
            _isFinished = true;
            _work.Dispose();
            _deadlineTimer?.Dispose();
            Journal.Ended(Leadership);
        }

        _runs.Remove(this, _result);
    }
}
