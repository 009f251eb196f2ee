using System.Runtime.CompilerServices;
using Tenure.Takeover;

namespace Tenure;

/// <summary>
/// The clock, the scheduler and the random numbers that the library uses. In production they belong to the machine, and
/// none of them needs the thread pool. A simulator passes its own, so that the same code runs on simulated time, in an
/// order that a seed decides.
/// </summary>
/// <remarks>
/// A plain <c>await</c> continues on the scheduler. These go through the thread pool, so a renewal must avoid them:
/// <c>ConfigureAwait</c> without <c>ContinueOnCapturedContext</c>; a delay or timeout without <see cref="Time"/>;
/// asynchronous sockets; channels; and <c>WaitAsync</c> or <c>WhenAny</c> on a task that was created with
/// <c>RunContinuationsAsynchronously</c>, or on a delay that is cancelled.
/// </remarks>
/// <param name="time">The clock for all deadlines and pauses.</param>
/// <param name="tasks">Runs background tasks and their continuations.</param>
/// <param name="random">Draws pauses and lease ids.</param>
internal partial class ElectionRuntime(TimeProvider time, TaskScheduler tasks, Random random)
{
    private const TaskCreationOptions ForOthersCode =
        TaskCreationOptions.DenyChildAttach | TaskCreationOptions.HideScheduler | TaskCreationOptions.RunContinuationsAsynchronously;

    public TimeProvider Time => time;

    /// <summary>The clock of time limits. In a debugged process, the time at a breakpoint does not count.</summary>
    public TimeProvider LimitTime { get => field ?? time; set; }

    /// <summary>
    /// The clock that measures leaderships. All of them share one clock. If two clocks read the wall clock at different
    /// moments, they would disagree about the elapsed time when somebody changes the wall clock.
    /// </summary>
    public ElapsedClock Clock { get; } = new(time);

    public Random Random => random;

    public virtual IBeaconNetwork Beacons => TcpBeaconNetwork.Instance;

    public virtual PeerWatches Peers => PeerWatches.OfProcess;

    /// <summary>
    /// The machine's runtime with the given clock. Many hosts register the system's clock as a service. This
    /// method replaces it by the clock that also counts suspended time.
    /// </summary>
    public static ElectionRuntime Of(TimeProvider? time) =>
        new(time is null || time == TimeProvider.System ? MachineTime.Instance : time, DedicatedScheduler.Elections, Random.Shared);

    /// <summary>
    /// Returns a unique id. In a simulation, it is the same in each run with the same seed; that of
    /// <see cref="Guid.NewGuid"/> would differ.
    /// </summary>
    public virtual Guid NewGuid()
    {
        Span<byte> bytes = stackalloc byte[16];
        Random.NextBytes(bytes);
        return new Guid(bytes);
    }

    /// <summary>
    /// Starts work in the background, without the context of the caller. Otherwise a logging scope or the activity of a
    /// request would stay the parent of everything that the leadership does, for days.
    /// </summary>
    public Task Run(Func<Task> work) =>
        Detached(() => Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.DenyChildAttach, tasks).Unwrap());

    /// <inheritdoc cref="Run(Func{Task})"/>
    public Task<T> Run<T>(Func<Task<T>> work) =>
        Detached(() => Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.DenyChildAttach, tasks).Unwrap());

    /// <inheritdoc cref="Run(Func{Task})"/>
    public Task Run(Action work) =>
        Detached(() => Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.DenyChildAttach, tasks));

    /// <inheritdoc cref="Run(Func{Task})"/>
    public Task<T> Run<T>(Func<T> work) =>
        Detached(() => Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.DenyChildAttach, tasks));

    /// <summary>
    /// Runs work that may block, such as I/O or users' code, on a thread of its own. The work sees the default task
    /// scheduler. The task completes on the caller's scheduler, so <c>WaitAsync</c> and <c>WhenAny</c> are safe on it.
    /// </summary>
    public virtual Task<T> RunBlocking<T>(Func<T> work) => OnCallersScheduler(StartBlocking(work));

    /// <inheritdoc cref="RunBlocking{T}"/>
    public Task RunBlocking(Action work) => RunBlocking(() =>
    {
        work();
        return true;
    });

    /// <summary>Starts the user's asynchronous work on the thread pool, without the context of the caller.</summary>
    /// <remarks>The work must handle its own exceptions. It gets no task, which would take memory for as long as it runs.</remarks>
    public virtual void StartWork(Func<Task> work) =>
        ThreadPool.UnsafeQueueUserWorkItem(static start => _ = start(), work, preferLocal: false);

    /// <summary>Continues the calling method on the thread pool, with its context, so that it can call the user's code.</summary>
    public virtual ConfiguredTaskAwaitable SwitchToThreadPool() => Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);

    /// <summary>
    /// Cancels the source at once, and leaves its callbacks to the thread pool. Unlike <see cref="CancelAsync"/>, this is cheap
    /// enough for thousands of sources at a time. If the source is disposed of before the task ends, they may never run.
    /// </summary>
    public virtual Task CancelWorkAsync(CancellationTokenSource source) => source.CancelAsync();

    /// <summary>Writes to the user's log, which may block. The work sees the default task scheduler.</summary>
    public virtual void RunLog(Action work) =>
        _ = Detached(() => Task.Factory.StartNew(work, CancellationToken.None, ForOthersCode, DedicatedScheduler.Logs));

    /// <summary>
    /// Cancels the source, and runs the callbacks in the background, so that they do not run inside the caller. The
    /// framework's own method leaves them to the thread pool, so a linked token would stay uncancelled while the pool
    /// is starved.
    /// </summary>
    public virtual Task CancelAsync(CancellationTokenSource source)
    {
        if (source.IsCancellationRequested) return Task.CompletedTask;
        Task<bool> callbacks = StartBlocking(() =>
        {
            source.Cancel();
            return true;
        });

        // Callers rely on the token's state. Cancel sets it before the first callback, so this wait is short.
        for (SpinWait spin = default; !source.IsCancellationRequested && !callbacks.IsCompleted;) spin.SpinOnce();
        return OnCallersScheduler(callbacks);
    }

    private static async Task<T> OnCallersScheduler<T>(Task<T> task)
    {
        CallerContext.Leave();
        return await task;
    }

    private static Task<T> StartBlocking<T>(Func<T> work) =>
        Detached(() => Task.Factory.StartNew(work, CancellationToken.None, ForOthersCode, DedicatedScheduler.Blocking));

    private static T Detached<T>(Func<T> start)
    {
        if (ExecutionContext.IsFlowSuppressed()) return start();
        using AsyncFlowControl nothing = ExecutionContext.SuppressFlow();
        return start();
    }
}
