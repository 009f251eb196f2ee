using Tenure.Store;

namespace Tenure.Server.Recipes;

/// <summary>
/// Lets this member's calls read and write a key one at a time, in their order. Otherwise only one conditional write
/// of each round would succeed, and the number of log entries would grow with the square of the calls. The limit of
/// open calls bounds the queue. A semaphore would continue on the thread pool, which the simulator does not have.
/// </summary>
internal sealed class KeyGate
{
    private readonly Lock _lock = new();
    private readonly Dictionary<Bytes, LinkedList<TaskCompletionSource>> _queues = [];

    public async ValueTask<IDisposable> EnterAsync(Bytes key, CancellationToken cancellationToken)
    {
        LinkedListNode<TaskCompletionSource> own = new(new TaskCompletionSource());
        lock (_lock)
        {
            if (!_queues.TryGetValue(key, out LinkedList<TaskCompletionSource>? queue))
            {
                _queues[key] = queue = [];
                own.Value.SetResult();
            }

            queue.AddLast(own);
        }

        try
        {
            await own.Value.Task.WaitAsync(cancellationToken);
            return new Turn(() => Leave(key, own));
        }
        catch (OperationCanceledException)
        {
            Leave(key, own);
            throw;
        }
    }

    private void Leave(Bytes key, LinkedListNode<TaskCompletionSource> own)
    {
        TaskCompletionSource? first;
        lock (_lock)
        {
            _queues[key].Remove(own);
            first = _queues[key].First?.Value;
            if (first is null) _queues.Remove(key);
        }

        first?.TrySetResult();
    }

    private sealed class Turn(Action leave) : IDisposable
    {
        public void Dispose() => leave();
    }
}
