namespace Tenure;

/// <summary>
/// Runs the user's code under a leadership, by the same rules for every kind of work:
/// <list type="number">
/// <item>Fences are raised first, each within a time limit.</item>
/// <item>The code starts only while the leadership has time left: on the thread pool, with
/// <see cref="Leadership.Current"/>, and in a scope that carries the leadership.</item>
/// <item>A loss or a stop cancels it. If it then does not end in time, the health check reports it as overdue.</item>
/// <item>However it ends, the caller gets a <see cref="WorkOutcome"/> and no exception.</item>
/// </list>
/// </summary>
/// <remarks>A process can have many thousands of runs. So a run has no timer until it is cancelled, and locks itself.</remarks>
internal sealed class WorkRun : IDisposable
{
    private readonly LeaderElection _election;
    private readonly IDrainPolicy? _policy;
    private readonly WorkCancellation? _cancellation;
    private ITimer? _drainTimer;
    private bool _isOverdue;
    private bool _isDisposed;

    /// <summary>Creates a run that only the end of its leadership cancels. Its owner then calls <see cref="BeginDrain"/>.</summary>
    /// <param name="election">The candidate whose health check reports the work.</param>
    /// <param name="leadership">The caller resigns after the run.</param>
    /// <param name="policy">Null if something else limits the wait, such as an enclosing run.</param>
    public WorkRun(LeaderElection election, Leadership leadership, IDrainPolicy? policy)
    {
        _election = election;
        _policy = policy;
        Leadership = leadership;
    }

    /// <summary>Creates a run that can also be cancelled while the lease is still renewed.</summary>
    /// <param name="finishTime">
    /// How long the work may go on after a stop or a handover before it is cancelled in the background. With null, it
    /// is cancelled within the callbacks of the stop or the handover.
    /// </param>
    /// <param name="stopping">Requests the stop.</param>
    /// <inheritdoc cref="WorkRun(LeaderElection, Leadership, IDrainPolicy)"/>
    public WorkRun(
        LeaderElection election,
        Leadership leadership,
        IDrainPolicy? policy,
        TimeSpan? finishTime,
        CancellationToken stopping)
        : this(election, leadership, policy) =>
        _cancellation = new WorkCancellation(election.Context, leadership, finishTime, BeginDrain, stopping);

    public Leadership Leadership { get; }

    /// <summary>Whether the work has to end.</summary>
    public bool IsCancelled => _cancellation?.IsCancelled ?? Leadership.Lost.IsCancellationRequested;

    private CancellationToken Token => _cancellation?.Token ?? Leadership.Lost;

    /// <summary>Raises the fences, so that the work's first read sees all writes of former leaders, and then runs the work.</summary>
    public async Task<WorkOutcome> RaiseAndExecuteAsync(HostedElection hosted, Func<WorkScope, CancellationToken, Task> work)
    {
        WorkOutcome raise = await ExecuteAsync(token => FenceRaise.RaiseAsync(hosted.Fences, Leadership.Token, _election.Runtime, token));
        return raise is WorkOutcome.Returned ? await ExecuteAsync(hosted.WorkServices, work) : raise;
    }

    /// <summary>Runs work whose fences have been raised, in a scope of its own. Calls may overlap.</summary>
    public Task<WorkOutcome> ExecuteAsync(IWorkScopeFactory scopes, Func<WorkScope, CancellationToken, Task> work) =>
        ExecuteCoreAsync(scopes, work);

    /// <summary>Runs work that needs no services.</summary>
    public Task<WorkOutcome> ExecuteAsync(Func<CancellationToken, Task> work) => ExecuteCoreAsync(scopes: null, (_, token) => work(token));

    /// <summary>Cancels the work of a run that was created with a stop, and waits for the callbacks of its token.</summary>
    public Task CancelAsync() =>
        _cancellation?.CancelAsync() ?? throw new InvalidOperationException("Only the end of its leadership cancels this run.");

    /// <summary>Starts the time within which the cancelled work must end. Only the first call counts.</summary>
    public void BeginDrain()
    {
        lock (this)
        {
            if (_policy is null || _isDisposed || _drainTimer is not null) return;
            _drainTimer = _election.Runtime.StartTimer(_policy.BeginDrain(), ReportOverdue);
        }
    }

    /// <summary>The work has ended. This also cancels its token, because it may have left tasks running that watch it.</summary>
    public void Dispose()
    {
        lock (this)
        {
            if (_isDisposed) return;
            _isDisposed = true;
            _drainTimer?.Dispose();
            if (_isOverdue) _election.Health.HungWorkEnded();
        }

        _cancellation?.Dispose();
    }

    private async Task<WorkOutcome> ExecuteCoreAsync(IWorkScopeFactory? scopes, Func<WorkScope, CancellationToken, Task> work)
    {
        // The work may block before its first await.
        await _election.Runtime.SwitchToThreadPool();

        // The process may have been paused since the caller's last check.
        if (Leadership.Remaining == TimeSpan.Zero) return new WorkOutcome.Cancelled(Thrown: null);
        Leadership.Current = Leadership;
        try
        {
            await using WorkScope? scope = scopes?.CreateScope(Leadership);
            await work(scope!, Token);
        }
        catch (OperationCanceledException exception) when (IsCancelled)
        {
            return new WorkOutcome.Cancelled(exception);
        }
        catch (Exception exception)
        {
            return WorkOutcome.Of(exception);
        }

        return new WorkOutcome.Returned();
    }

    private void ReportOverdue()
    {
        lock (this)
        {
            if (_isDisposed) return;
            _isOverdue = true;
            _election.Health.WorkHangs(_policy!.OverdueMessage);
        }

        _policy.OnOverdue();
    }
}
