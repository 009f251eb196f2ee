using System.Diagnostics;

namespace Tenure.AspNetCore;

/// <summary>A read of the backend that any client can cause, so callers share it.</summary>
internal sealed class SharedRead<T>(Func<CancellationToken, Task<T>> read)
{
    /// <summary>With the pause, it is shorter than the sender's wait.</summary>
    private readonly TimeSpan _timeout = TimeSpan.FromSeconds(3);

    private readonly Lock _gate = new();
    private Task<T>? _next;
    private long _lastBegan;

    /// <summary>Returns the result of a read that begins after this call.</summary>
    public Task<T> ReadAsync()
    {
        lock (_gate)
        {
            // The read is shared, and must not keep the context of one request.
            using (ExecutionContext.SuppressFlow()) return _next ??= Task.Run(ReadNextAsync);
        }
    }

    private async Task<T> ReadNextAsync()
    {
        await Task.Delay((PacedCall.ReadPause - Stopwatch.GetElapsedTime(_lastBegan)).AtLeast(TimeSpan.Zero));
        lock (_gate)
        {
            _next = null;
            _lastBegan = Stopwatch.GetTimestamp();
        }

        using Activity untraced = Untraced.Start();
        using CancellationTokenSource timeout = new(_timeout);
        return await read(timeout.Token).WaitAsync(timeout.Token);
    }
}
