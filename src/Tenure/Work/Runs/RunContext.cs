namespace Tenure;

/// <summary>
/// One call of the user's code under a leadership. Tenure passes it as an argument, and <see cref="RunFlow"/> carries it across
/// that code. A command asks for its run when it executes: see docs/dev/adr/0097.
/// </summary>
internal sealed class RunContext(Leadership leadership)
{
    private volatile bool _hasLetGo;
    private volatile bool _hasFailed;
    private volatile bool _isReplaced;
    private bool _wasStopped;
    private bool _hasOutlastedLease;
    private Action<RunContext>? _ending;

    /// <summary>The run of the calling code, unless that has let go.</summary>
    public static RunContext? Current => RunFlow.Current?.Run is { HasLetGo: false } run ? run : null;

    /// <summary>The same for a log's provider, which writes outside the run, but may record whose line it has got.</summary>
    public static RunContext? Shown =>
        RunFlow.Current?.Suppression is { IsOfFramework: true, Run: { HasLetGo: false } left } ? left : Current;

    public Leadership Leadership => leadership;

    public FencingToken Token => leadership.Token;

    /// <summary>Null for a leadership that no host serves, such as one of a candidate without a host.</summary>
    public WorkServices? Services => WorkServices.Of(Token);

    /// <summary>Null for a request, and for a leadership that the application has entered.</summary>
    public WorkRun? Caller { get; init; }

    /// <summary>The run's own scope; null if it gets no services from Tenure.</summary>
    public WorkScope? Scope { get; set; }

    /// <summary>The tick or the seed; null in other work.</summary>
    public IEffect? Effect { get; private set; }

    public bool HasLetGo => _hasLetGo;

    public bool HasEnded => _hasLetGo || _hasFailed;

    /// <summary>Whether its end has rolled back its code's transaction. A task that goes on in that would commit only the rest.</summary>
    public bool HasCutTransaction { get; set; }

    /// <summary>Rises with each command that a driver shows.</summary>
    public int SentCommands { get; set; }

    public bool IsOver => _hasFailed || leadership.Remaining == TimeSpan.Zero;

    /// <summary>Whether its writes are refused without a read of the fence: see <see cref="FinishRule"/>.</summary>
    public bool IsStopped => IsOver && FindFence() is null;

    /// <summary>Returns true only once.</summary>
    public bool IsFirstStop() => !Interlocked.Exchange(ref _wasStopped, true);

    public void Begin(IEffect effect)
    {
        Effect = effect;
        leadership.LatestEffect = this;
    }

    /// <summary>Ends a tick or a seed. What it has left running is ordinary code after a success, and is refused otherwise.</summary>
    public void End(bool hasSucceeded)
    {
        _hasLetGo = hasSucceeded && !HasCutTransaction;
        if (!_hasLetGo) _ending?.Invoke(this);
        _hasFailed = !_hasLetGo;
        Interlocked.CompareExchange(ref leadership.LatestEffect, null, this);
    }

    /// <summary>Calls back when the run fails, or when its leadership ends, and then before its code is cancelled.</summary>
    /// <remarks>Only the first call counts. A leadership has many requests, which therefore share one registration.</remarks>
    public void WhenEnding(Action<RunContext> callback)
    {
        if (_ending is not null || Interlocked.CompareExchange(ref _ending, callback, null) is not null) return;
        if (Caller is null && !Token.Host(leadership).Features.Get<RequestWatch>().IsFirst()) return;
        leadership.WhenLost(() =>
        {
            if (!HasEnded) callback(this);
        });
    }

    /// <summary>Refuses a run that is over, unless it may finish. Only the check in its transaction makes a write safe.</summary>
    /// <param name="refused">Begins the message, as in "Shop cannot write".</param>
    /// <param name="readsFence">False if another call precedes the write.</param>
    /// <exception cref="System.Data.Common.DbException">The fence cannot be read.</exception>
    public void ThrowIfOver(string refused, bool readsFence = true)
    {
        if (!IsOver) return;
        if (FindFence() is not { } fence) throw Refuse(refused);
        if (!readsFence) return;
        if (!fence.StillHas(Token))
        {
            _isReplaced = true;
            throw Refuse(refused);
        }

        if (!Interlocked.Exchange(ref _hasOutlastedLease, true)) Services!.Candidate.Context.Log.LeaderFinishes(Token.Scope, Token.Number);
    }

    /// <summary>Logs the refusal of a run that is over, and returns the exception to throw.</summary>
    public FenceRefusedException Refuse(string refused)
    {
        bool isLeftBehind = _hasFailed || (Scope?.IsDisposed == true && Current == this);
        string message = _hasFailed
            ? $"{refused}: it belongs to a run of '{Token.Scope}' that has failed or was cancelled, or has left a transaction open."
            : $"{refused}: it belongs to the leadership {Token}, which is over.";
        message += isLeftBehind
            ? " Await each task that a run starts. Start a loop that outlives the run inside Leadership.Suppress()."
            : " Let this error end the work.";
        // Nobody observes the exception of a task that was left behind.
        if (isLeftBehind) Services?.FailedWrites.Add(leadership, message, isTransient: true);
        return FenceRefusedException.By("sql", FenceProblem.LeaseEnded, Token, new FenceStatus(Token.Scope, null), message);
    }

    private IMainFence? FindFence() => _hasFailed || _isReplaced ? null : FinishRule.FindFence(this);

    private sealed class RequestWatch
    {
        private bool _isSet;

        public bool IsFirst() => !Interlocked.Exchange(ref _isSet, true);
    }
}
