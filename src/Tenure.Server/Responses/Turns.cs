using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace Tenure.Server.Responses;

/// <summary>
/// Keeps bulk work out of the thread pool's queue, where a renewal would wait behind all of it. Await this before each short
/// step of such work. While the pool has anything else to do, the steps wait here, and only a few workers are in the pool's
/// queue for all of them. A turn lasts until its caller next waits. A long step belongs on the <see cref="ScanRunner"/>.
/// </summary>
/// <remarks>It is no task scheduler, because Kestrel's own continuations would then wait here, too (ADR 74).</remarks>
/// <param name="isPoolIdle">Whether nothing waits in the pool's queue.</param>
/// <param name="post">Puts a worker at the end of that queue.</param>
internal sealed class Turns(int maxWorkers, TimeProvider time, Func<bool> isPoolIdle, Action<IThreadPoolWorkItem> post)
    : INotifyCompletion, IThreadPoolWorkItem
{
    /// <summary>After this time, a caller yields to the next one here.</summary>
    public static readonly TimeSpan TurnLength = TimeSpan.FromMilliseconds(1);

    /// <summary>After this time, a worker yields to the rest of the pool.</summary>
    public static readonly TimeSpan RoundLength = TimeSpan.FromMilliseconds(5);

    [ThreadStatic]
    private static (Turns? Owner, long Began) _current;

    /// <summary>A call waits at most once for each direction, so the limit on open calls is also the limit of this queue.</summary>
    private readonly Queue<Action> _waiting = new();

    private int _workers;

    /// <summary>For watches with a few new events. One may be a change of leader, so they do not wait behind a backlog.</summary>
    public static Turns Events { get; } = OnThreadPool();

    /// <summary>For watches that are far behind, or have many events to send.</summary>
    public static Turns Backlogs { get; } = OnThreadPool();

    /// <summary>For other large requests and responses.</summary>
    public static Turns Messages { get; } = OnThreadPool();

    /// <summary>Whether the caller may take its next step without waiting.</summary>
    public bool IsCompleted =>
        _current.Owner is null ? isPoolIdle() : _current.Owner == this && time.GetElapsedTime(_current.Began) < TurnLength;

    public Turns GetAwaiter() => this;

    public void GetResult() => Debug.Assert(_current.Owner is null || _current.Owner == this, "No step runs in another queue's turn.");

    public void OnCompleted(Action continuation)
    {
        lock (_waiting)
        {
            _waiting.Enqueue(continuation);
            if (_workers == maxWorkers) return;
            _workers++;
        }

        post(this);
    }

    void IThreadPoolWorkItem.Execute()
    {
        long began = time.GetTimestamp();
        while (TakeOrRetire() is { } step)
        {
            _current = (this, time.GetTimestamp());
            step();
            _current = default;
            if (time.GetElapsedTime(began) < RoundLength) continue;
            post(this);
            return;
        }
    }

    private static Turns OnThreadPool() => new(
        Math.Max(1, Environment.ProcessorCount - 1),
        TimeProvider.System,
        () => ThreadPool.PendingWorkItemCount == 0,
        worker => ThreadPool.UnsafeQueueUserWorkItem(worker, preferLocal: false));

    private Action? TakeOrRetire()
    {
        lock (_waiting)
        {
            if (!_waiting.TryDequeue(out Action? step)) _workers--;
            return step;
        }
    }
}
