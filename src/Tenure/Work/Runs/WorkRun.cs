using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>
/// Runs the user's code under a leadership, by the same rules for every kind of work:
/// <list type="number">
/// <item>Fences are raised first, each within a time limit.</item>
/// <item>The code starts only while the leadership has time left: on the thread pool, with
/// <see cref="Leadership.Current"/>, and in a scope that carries the leadership.</item>
/// <item>A loss or a stop cancels it. If it then does not end in time, the health check reports it as overdue.</item>
/// <item>Each constructor in its scope has a time limit. After that, the work is given up.</item>
/// <item>When it has ended, its outcome is reported and its token is cancelled. Only then is its scope disposed of.</item>
/// <item>However it ends, the caller gets a <see cref="WorkOutcome"/> and no exception.</item>
/// </list>
/// </summary>
/// <remarks>A process can have many thousands of runs. So a run keeps no timer while its work runs, and locks itself.</remarks>
internal sealed class WorkRun : IDisposable
{
    private static readonly TimeSpan CreationLimit = TimeSpan.FromMinutes(1);

    private readonly LeaderElection _election;
    private readonly IDrainPolicy? _policy;
    private readonly WorkCancellation? _cancellation;
    private readonly bool _isPart;
    private ITimer? _drainTimer;
    private bool _isOverdue;
    private bool _isDisposed;
    private bool _isGivenUp;
    private bool _outlastsReturn;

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

    private WorkRun(WorkRun whole, IDrainPolicy policy)
        : this(whole._election, whole.Leadership, policy)
    {
        _cancellation = new WorkCancellation(_election.Context, Leadership);
        _isPart = true;
    }

    public Leadership Leadership { get; }

    /// <summary>That of the latest call; null before the first.</summary>
    public RunContext? Context { get; private set; }

    /// <summary>Learns how work with a scope has ended. A run that only its leadership cancels needs one for such work.</summary>
    public IEndPolicy? EndPolicy { get; set; }

    /// <summary>Whether the work has to end.</summary>
    public bool IsCancelled => _cancellation?.IsCancelled ?? Leadership.Lost.IsCancellationRequested;

    /// <summary>Whether the work has failed, or its owner has cancelled it, as after a timeout.</summary>
    public bool IsAborted { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>Whether the work's filters and constructors have ended before any cancellation.</summary>
    public bool HasStartedInTime { get; set; }

    private CancellationToken Token => _cancellation?.Token ?? Leadership.Lost;

    /// <summary>Raises the fences, so that the work's first read sees all writes of former leaders, and then runs the work.</summary>
    public async Task<WorkOutcome> RaiseAndExecuteAsync(IWorkSite site, Func<WorkScope, CancellationToken, Task> work)
    {
        IReadOnlyList<IFence> fences = site.FencesOf(Leadership.Token.Scope);
        WorkOutcome raise = await ExecuteAsync(token => TimedRaise.RaiseAsync(fences, Leadership.Token, _election.Runtime, token));
        return raise is WorkOutcome.Returned ? await ExecuteCoreAsync(site.Scopes, work) : raise;
    }

    /// <summary>Runs work whose fences have been raised, in a scope of its own. Its end cancels the run.</summary>
    public Task<WorkOutcome> ExecuteAsync(IWorkScopeFactory scopes, Func<WorkScope, CancellationToken, Task> work) =>
        ExecuteCoreAsync(scopes, work);

    /// <summary>Runs work that needs no services.</summary>
    public Task<WorkOutcome> ExecuteAsync(Func<CancellationToken, Task> work) => ExecuteCoreAsync(scopes: null, (_, token) => work(token));

    /// <summary>Cancels the work of a run that was created with a stop, and waits for the callbacks of its token.</summary>
    public Task CancelAsync()
    {
        IsAborted = true;
        return _cancellation?.CancelAsync() ?? throw new InvalidOperationException("Only the end of its leadership cancels this run.");
    }

    /// <summary>Creates runs that are cancelled with this one, and that can also end one by one.</summary>
    /// <param name="count">At least one.</param>
    /// <param name="policy">Applies to a part only after a call of its <see cref="BeginDrain"/>.</param>
    public WorkRun[] Split(int count, IDrainPolicy policy)
    {
        WorkRun[] parts = [.. Enumerable.Range(0, count).Select(_ => new WorkRun(this, policy))];
        Token.Register(() => CancelParts(parts));
        return parts;
    }

    /// <summary>Gives up the work unless the result is disposed of in time. Otherwise it would keep its lease, and never start.</summary>
    public ITimer LimitCreation(Type service) => _election.Runtime.StartTimer(CreationLimit, () => GiveUp(service));

    /// <summary>Call it after a constructor. Another replica may have taken over while that blocked.</summary>
    public void ThrowIfGivenUp()
    {
        HasStartedInTime &= !IsCancelled;
        if (Volatile.Read(ref _isGivenUp)) throw new OperationCanceledException("The work was created too late.", Token);
    }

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

        if (!_outlastsReturn) _cancellation?.Dispose();
    }

    private async Task<WorkOutcome> ExecuteCoreAsync(IWorkScopeFactory? scopes, Func<WorkScope, CancellationToken, Task> work)
    {
        // The work may block before its first await.
        await _election.Runtime.SwitchToThreadPool();

        // The process may have been paused since the caller's last check.
        if (Leadership.Remaining == TimeSpan.Zero) return new WorkOutcome.Cancelled(Thrown: null);
        // Code without services is Tenure's own, or makes no use of a database.
        RunContext context = Context = new(Leadership) { Caller = this };
        RunFlow.Begin(context, isExempt: scopes is null);
        WorkScope? scope = null;
        WorkOutcome outcome;
        try
        {
            scope = scopes?.CreateScope(context);
            scope?.Run = this;
            await work(scope!, Token);
            outcome = new WorkOutcome.Returned();
        }
        catch (OperationCanceledException exception) when (IsCancelled || _isGivenUp)
        {
            outcome = new WorkOutcome.Cancelled(exception);
        }
        catch (Exception exception)
        {
            outcome = WorkOutcome.Of(exception);
            IsAborted = true;
        }

        return scope is null ? outcome : await EndAsync(scope, outcome);
    }

    /// <summary>A disposal often waits for a task that ends with the token, and it may hang for any other reason.</summary>
    private async Task<WorkOutcome> EndAsync(WorkScope scope, WorkOutcome outcome)
    {
        scope.Run = null;
        bool hasFinished = outcome is WorkOutcome.Returned && !IsCancelled;
        if (EndPolicy is not null) await EndPolicy.OnEndedAsync(outcome);
        // Tasks that such a part has left running may go on with the other parts, because nothing is taken from them.
        _outlastsReturn = _isPart && hasFinished && scope.HasNothingToDispose;
        if (_cancellation is not null && !_outlastsReturn) await _cancellation.CancelAsync();

        // The work may have ended within a callback of its token. A disposal that blocks there would hold up the other callbacks.
        await _election.Runtime.SwitchToThreadPool();
        await scope.DisposeAsync(OnDisposalThrew);
        return outcome;

        void OnDisposalThrew(Exception exception)
        {
            // HttpClient reports its timeout as a cancellation.
            bool isCancellation = exception is OperationCanceledException { InnerException: not TimeoutException };
            if (isCancellation && !hasFinished) return;
            ILogger log = _election.Context.Failures.For(exception);
            if (isCancellation) log.DisposalCancelled(Leadership.Token.Scope, exception);

            // The disposal may have been the work's last write. The caller reports the outcome.
            if (outcome is WorkOutcome.Returned or WorkOutcome.Cancelled) outcome = WorkOutcome.Of(exception);
            else if (!isCancellation) log.DisposalThrew(Leadership.Token.Scope, exception);
        }
    }

    /// <summary>
    /// Cancels all parts at once, and waits for their callbacks. Each part has its own thread, so that a callback that blocks cannot hide
    /// a loss from the other parts.
    /// </summary>
    private void CancelParts(WorkRun[] parts)
    {
        TaskCompletionSource[] others = [.. parts.Skip(1).Select(CancelInBackground)];
        parts[0]._cancellation!.CancelInCallback();
        foreach (TaskCompletionSource other in others) other.Task.Wait();

        // The task of RunBlocking would need the thread pool to complete.
        TaskCompletionSource CancelInBackground(WorkRun part)
        {
            TaskCompletionSource cancelled = new();
            _ = _election.Runtime.RunBlocking(() =>
            {
                part._cancellation!.CancelInCallback();
                cancelled.SetResult();
            });
            return cancelled;
        }
    }

    private void GiveUp(Type service)
    {
        // The creations of a service and of its dependencies expire together.
        if (Interlocked.Exchange(ref _isGivenUp, true)) return;
        ElectionContext context = _election.Context;
        string name = service.DisplayName();
        context.Failures.For(name).CreationHangs(Leadership.Token.Scope, name, CreationLimit, Leadership.Token.Number);
        if (EndPolicy?.TryGiveUp($"a timeout of the creation of {name}") != true) Leadership.Stall(CreationLimit);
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
