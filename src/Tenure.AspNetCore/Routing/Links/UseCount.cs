namespace Tenure.AspNetCore;

/// <summary>Counts the users of something that must not end before they have left.</summary>
internal sealed class UseCount
{
    private readonly Lock _gate = new();
    private readonly TaskCompletionSource _unused = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _count;
    private bool _isClosed;

    public int Count => Volatile.Read(ref _count);

    public bool TryEnter()
    {
        lock (_gate)
        {
            if (_isClosed) return false;
            _count++;
            return true;
        }
    }

    public void Leave()
    {
        lock (_gate)
        {
            _count--;
            if (_isClosed && _count == 0) _unused.TrySetResult();
        }
    }

    /// <summary>Refuses further users. The task completes when all have left.</summary>
    public Task CloseAsync()
    {
        lock (_gate)
        {
            _isClosed = true;
            if (_count == 0) _unused.TrySetResult();
            return _unused.Task;
        }
    }
}
