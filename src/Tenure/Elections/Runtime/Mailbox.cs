namespace Tenure;

/// <summary>Passes the events of a watch to one waiting caller. Unlike a channel, it needs no thread pool.</summary>
/// <param name="capacity">How many events may wait. The oldest are dropped first, because the newest describe the
/// present state.</param>
internal sealed class Mailbox<T>(int capacity)
    where T : class
{
    private readonly Lock _gate = new();
    private readonly Queue<T?> _pending = [];
    private TaskCompletionSource? _waiter;

    /// <param name="message">Null wakes the caller without an event, as a timeout does.</param>
    public void Post(T? message)
    {
        lock (_gate)
        {
            if (_pending.Count == capacity) _pending.Dequeue();
            _pending.Enqueue(message);
            _waiter?.TrySetResult();
        }
    }

    /// <summary>Returns the next event, or null after the timeout.</summary>
    public async Task<T?> ReceiveAsync(TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        (bool isCancelled, T? message) = await TryReceiveAsync(timeout, time, cancellationToken);
        return isCancelled ? throw new OperationCanceledException(cancellationToken) : message;
    }

    /// <summary>For a wait that usually ends with its cancellation, which would cost an exception each time.</summary>
    public async Task<(bool IsCancelled, T? Message)> TryReceiveAsync(
        TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        TaskCompletionSource waiter = new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            if (_pending.Count > 0) waiter.SetResult();
            _waiter = waiter;
        }

        TimeSpan due = timeout.RoundUpToMilliseconds();
        using (time.CreateTimer(_ => waiter.TrySetResult(), null, due, Timeout.InfiniteTimeSpan))
        using (cancellationToken.UnsafeRegister(_ => waiter.TrySetResult(), null))
            await waiter.Task;

        if (cancellationToken.IsCancellationRequested) return (true, null);
        lock (_gate) return (false, _pending.TryDequeue(out T? next) ? next : null);
    }
}
