using System.Diagnostics;

namespace Tenure.AspNetCore;

/// <summary>
/// Reads the leader or the group for requests that wait. What the host knows can be a poll behind, and is no longer
/// updated once the host stops. However many requests wait, there is one read at a time.
/// </summary>
internal sealed class DirectRead<T>(Func<CancellationToken, Task<T?>> read, Func<T, long> numberOf)
    where T : class
{
    private readonly PacedCall _call = new(PacedCall.ReadPause);

    /// <summary>A result expires, because numbers fall if the backend is restored from a backup.</summary>
    private readonly TimeSpan _maxAge = TimeSpan.FromSeconds(5);

    private volatile Result? _last;

    /// <summary>Returns the last result if it is newer than what the host knows.</summary>
    public T? OrNewer(T? known)
    {
        if (_last is not { Value: { } value } last || Stopwatch.GetElapsedTime(last.Timestamp) > _maxAge) return known;
        return known is null || numberOf(value) > numberOf(known) ? value : known;
    }

    public void Request() => _ = _call.RequestAsync(ReadAsync);

    private async Task ReadAsync(CancellationToken timeout)
    {
        T? value = await read(timeout).WaitAsync(timeout);
        _last = new Result(value, Stopwatch.GetTimestamp());
    }

    private sealed record Result(T? Value, long Timestamp);
}
