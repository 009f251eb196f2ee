using Tenure.Protocols;
using Tenure.Protocols.Leases;

namespace Tenure;

/// <summary>The time in which one candidate leads, from its victory until it resigns or loses. Dispose of it to resign.</summary>
/// <remarks>
/// Send <see cref="Token"/> with every write. A process can be paused for any time between a check of
/// <see cref="Remaining"/> and the write that follows. Only a fence at the resource can then refuse the late write.
/// </remarks>
public sealed partial class Leadership : IAsyncDisposable
{
    private readonly ILeadershipOwner _owner;

    /// <summary>For a leadership without a lease of its own, the one that has the lease. Its deadline is also this one's.</summary>
    private readonly Leadership? _parent;

    private readonly ElapsedClock _clock;
    private readonly MonotonicTime _began;
    private readonly ElectionRuntime _runtime;
    private readonly CancellationTokenSource _lost = new();
    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task? _resigned;
    private object? _resigning;
    private Task _callbacks = Task.CompletedTask;

    private long _deadline;
    private int _reason;
    private MonotonicTime _ended;
    private TimeSpan _stalled;

    internal Leadership(
        ILeadershipOwner owner, FencingToken token, ElapsedClock clock, ElectionRuntime runtime, MonotonicTime deadline)
    {
        _owner = owner;
        _clock = clock;
        _began = clock.Now;
        _runtime = runtime;
        Token = token;
        token.WonFor ??= new(this);
        Extend(deadline);
    }

    internal Leadership(ILeadershipOwner owner, FencingToken token, Leadership parent)
        : this(owner, token, parent._clock, parent._runtime, MonotonicTime.Never) => _parent = parent;

    /// <summary>The number to send with every write. A fence uses it to refuse writes after this leadership is over.</summary>
    public FencingToken Token { get; }

    /// <summary>
    /// How long this candidate may still act as the leader. Each read takes the time from the clock, so the first read
    /// after a pause longer than the lease returns zero. While the candidate resigns, this is the time left for its
    /// work to end.
    /// </summary>
    public TimeSpan Remaining
    {
        get
        {
            TimeSpan remaining = Left;
            if (remaining > TimeSpan.Zero) return remaining;
            // The timer may be late after a pause, but this read already knows.
            if (!_lost.IsCancellationRequested) _owner.Wake();
            return TimeSpan.Zero;
        }
    }

    /// <summary>
    /// Cancelled when the candidate resigns or loses the leadership. After a missed renewal this happens before another
    /// candidate can get the lease. Callbacks run on a background task. A callback that blocks delays only the release
    /// of the lease.
    /// </summary>
    public CancellationToken Lost
    {
        get
        {
            LostRead?.Invoke();
            return _lost.Token;
        }
    }

    /// <summary>Why the leadership ended; null while it lasts. The value is set before <see cref="Lost"/> is cancelled.</summary>
    public LossReason? LossReason => Volatile.Read(ref _reason) is var reason and not 0 ? (LossReason)reason : null;

    /// <summary>
    /// Throws unless the lease holds by the clock. Call it directly before each effect that no fence protects, such as a mail or a
    /// payment. After a pause of the process, your code can run before its cancellation token is cancelled, but this call already throws.
    /// </summary>
    /// <remarks>A pause can still begin after the call. During a handover or a shutdown, the lease still holds.</remarks>
    /// <exception cref="FenceRefusedException">The lease has expired, or was taken away or released.</exception>
    public void ThrowIfExpired()
    {
        if (Remaining > TimeSpan.Zero) return;
        string message = $"The leadership {Token} is over. Let this error end the work.";
        throw new FenceRefusedException(FenceProblem.LeaseEnded, Token, new FenceStatus(Token.Scope, null), message);
    }

    /// <summary>
    /// Resigns. This method cancels <see cref="Lost"/>, waits until all callbacks have returned, and then lets another
    /// candidate lead. Until then the candidate renews its lease, but no longer than
    /// <see cref="LeaderElectionOptions.DrainTimeout"/>. After that limit the lease is not released, and others wait
    /// until it expires. End your work before you call this method, or in a callback that waits for the work to end.
    /// </summary>
    /// <remarks>If a host runs the works of this leadership, the call is the same as <see cref="ILeaderStatus.StepDownAsync"/>.</remarks>
    /// <param name="cancellationToken">Stops the wait, but not the resignation.</param>
    public Task ResignAsync(CancellationToken cancellationToken = default) => Host is { } host
        ? StepDownAsync(host, cancellationToken)
        : LazyInitializer.EnsureInitialized(ref _resigned, ref _resigning, ReleaseAsync).WaitAsync(cancellationToken);

    /// <summary>Resigns, or cleans up after a loss.</summary>
    public ValueTask DisposeAsync()
    {
        OnDisposing();
        return new(ResignAsync());
    }

    /// <summary>
    /// Ends this leadership with <see cref="LossReason.Stalled"/> if the work does not call
    /// <see cref="Watchdog.ReportProgress"/> for the given time. The lease is then no longer renewed, so another candidate
    /// takes over even if the work never returns. This one then goes last. Each loop of the work can have its own watchdog.
    /// </summary>
    /// <param name="timeout">The longest time without progress, up to 30 days.</param>
    /// <returns>The watchdog. Dispose of it to stop watching.</returns>
    public Watchdog StartWatchdog(TimeSpan timeout)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(timeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(timeout, TimeSpan.FromDays(30));
        return new Watchdog(timeout, _runtime.LimitTime, () => Stall(timeout), _lost.Token);
    }

    /// <summary>
    /// Called in each read of <see cref="Lost"/>. A job must know whether a handover can cut its work short.
    /// </summary>
    internal Action? LostRead { get; set; }

    /// <summary>
    /// Since when no user's code has run. Any workload that knows all code under its leadership may set it. A late resignation
    /// is then not reported as an overlap. Null means that code may be running.
    /// </summary>
    internal MonotonicTime? IdleSince { get; set; }

    /// <summary>The candidate of the host that runs this leadership's works, while they run. Only the host may release the lease.</summary>
    internal ElectionContext? Host { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Why another candidate should lead next. The first reason counts, because it may cause the others.</summary>
    internal GiveUp? GaveUp { get; set; }

    /// <summary>How long the leadership has made progress.</summary>
    internal TimeSpan Worked => _clock.Now - _began - SinceEnd - _stalled;

    /// <summary>Set it before the leadership ends.</summary>
    internal EndCause? Cause { get; set; }

    /// <summary>Notifies a waiting successor that the work has ended: see <see cref="DepositionNotice"/>.</summary>
    internal Func<Task>? ConfirmDeposition { get; set; }

    /// <summary>The leadership that has the lease: this one, or a partition's seat.</summary>
    internal Leadership Root => _parent?.Root ?? this;

    /// <summary>Asks the backend who leads the election. Null without a lease of its own.</summary>
    internal Func<CancellationToken, Task<LeaderInfo?>>? ReadLeader { get; init; }

    /// <summary>The time until the deadline, negative after it. Reading it has no side effect.</summary>
    internal TimeSpan Left => Deadline - _clock.Now;

    /// <summary>The time since <see cref="Lost"/> was cancelled; zero before that.</summary>
    internal TimeSpan SinceEnd => LossReason is null ? TimeSpan.Zero : _clock.Now - _ended;

    private MonotonicTime Deadline =>
        MonotonicTime.Earlier(new(Volatile.Read(ref _deadline)), _parent?.Deadline ?? MonotonicTime.Never);

    /// <summary>Puts this leadership under a registration with another name. Call it at most once, before the first raise.</summary>
    internal void Admit(TokenOrigin origin) => Token.SetOrigin(origin);

    /// <summary>Registers a callback of the library, which does not count as a read of <see cref="Lost"/>.</summary>
    internal void WhenLost(Action callback) => _lost.Token.UnsafeRegister(_ => callback(), state: null);

    internal void Extend(MonotonicTime deadline) => Volatile.Write(ref _deadline, deadline.Ticks);

    /// <summary>
    /// Makes the deadline stop following the parent's. Returns the longest time that its work may still rely on, even if
    /// this leadership was forfeited.
    /// </summary>
    internal TimeSpan Freeze()
    {
        Extend(Deadline);
        return _parent!.Left;
    }

    /// <summary>Sets the remaining time to zero, because the lease was given back or taken away.</summary>
    internal void Forfeit() => Extend(MonotonicTime.Zero);

    /// <summary>
    /// Asks the work to end. Only the owner knows when it has ended, and resigns then. Until then the lease is renewed, up to the
    /// drain timeout.
    /// </summary>
    internal void HandOver(EndCause? cause = null)
    {
        // A request that follows a loss must not replace the log's line about that loss.
        if (cause is not null && LossReason is null) Cause = cause;
        _owner.HandOver();
    }

    /// <inheritdoc cref="ILeaderStatus.StepDownAsync"/>
    internal async Task StepDownAsync(ElectionContext context, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        if (LossReason is null)
        {
            GaveUp ??= GiveUp.SteppedDown;
            HandOver();
        }

        // The owner reports a work that does not end in time, and a callback that throws.
        Task end = IsCallersOwn() ? _callbacks : _released.Task;
        await end.WaitAsync(context.Options.DrainTimeout, _runtime.Time, cancellationToken).SuppressThrowing();
        cancellationToken.ThrowIfCancellationRequested();
    }

    /// <summary>Ends the leadership like a watchdog with this timeout.</summary>
    internal void Stall(TimeSpan timeout)
    {
        if (LossReason is null)
        {
            GaveUp ??= GiveUp.Failed;
            _stalled = timeout;
        }

        _owner.Stall(timeout);
    }

    /// <summary>Ends the leadership and starts the callbacks in the background: see <see cref="DrainedAsync"/>.</summary>
    internal void End(LossReason reason)
    {
        _ended = _clock.Now;
        Volatile.Write(ref _reason, (int)reason);
        if (!reason.IsGivenBack()) Forfeit();
        _callbacks = _parent is null ? _runtime.CancelAsync(_lost) : _runtime.CancelWorkAsync(_lost);
    }

    /// <summary>Completes when all callbacks have returned, and fails if one of them threw.</summary>
    internal Task DrainedAsync() => _callbacks;

    private async Task ReleaseAsync()
    {
        CallerContext.Leave();
        try
        {
            await _owner.ResignAsync(this);
        }
        finally
        {
            _released.SetResult();
        }
    }

    /// <summary>Whether the calling code is a work or a routed request of this leadership, whose end the release waits for.</summary>
    private partial bool IsCallersOwn();

    partial void OnDisposing();
}
