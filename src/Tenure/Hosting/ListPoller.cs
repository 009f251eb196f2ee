namespace Tenure;

/// <summary>Polls a list that the application supplies, such as its tenants. After a failure, the last list stays in use.</summary>
/// <param name="source">Returns the list.</param>
/// <param name="maxCount">A longer list is a failure.</param>
/// <param name="interval">The time between two reads.</param>
/// <param name="runtime">The clock.</param>
internal abstract class ListPoller<T>(
    Func<CancellationToken, Task<IEnumerable<T>>> source, int maxCount, TimeSpan interval, ElectionRuntime runtime)
{
    private static readonly TimeSpan MinTimeout = TimeSpan.FromMinutes(1);

    private readonly Mailbox<object> _refreshes = new(capacity: 1);
    private long _begunReads;
    private long _currentRead;

    /// <summary>How many reads have begun.</summary>
    public long BegunReads => Volatile.Read(ref _begunReads);

    /// <summary>The number of the last read that has succeeded, and was applied.</summary>
    public long CurrentRead => Volatile.Read(ref _currentRead);

    /// <summary>Enumerates a source's result, but not further than is needed to refuse it.</summary>
    public static T[] Collect(IEnumerable<T>? items, int maxCount) =>
        [.. (items ?? throw new InvalidOperationException("The list of names is null.")).Take(maxCount + 1)];

    public void Start(CancellationToken over) => runtime.StartWork(() => PollAsync(over));

    public void Refresh() => _refreshes.Post(null);

    protected virtual void OnReading()
    {
    }

    /// <summary>An exception counts as a failure of the read.</summary>
    protected abstract void OnRead(T[] items);

    protected abstract void OnFailed(Exception exception);

    private async Task PollAsync(CancellationToken over)
    {
        // The source's own libraries log each failure, EF Core with two stack traces.
        TimeSpan minPause = (interval / 10).AtMost(Backoff.DefaultMaxPause);
        Backoff backoff = new(interval, runtime);
        try
        {
            while (true)
            {
                bool hasFailed = !await TryReadAsync(over);
                await _refreshes.ReceiveAsync(hasFailed ? backoff.NextPause().AtLeast(minPause) : interval, runtime.Time, over);
                if (hasFailed) backoff.Begin();
            }
        }
        catch (OperationCanceledException)
        {
            // The host stops.
        }
    }

    private async Task<bool> TryReadAsync(CancellationToken over)
    {
        long read = Interlocked.Increment(ref _begunReads);
        OnReading();
        using TimeoutScope timeout = runtime.StartTimeout(interval.AtLeast(MinTimeout), over);
        try
        {
            T[] items = Collect(await source(timeout.Token).WaitAsync(timeout.Token), maxCount);
            if (items.Length > maxCount) throw new InvalidOperationException($"The list has more than {maxCount} names.");
            OnRead(items);
            Volatile.Write(ref _currentRead, read);
            return true;
        }
        catch (Exception exception)
        {
            over.ThrowIfCancellationRequested();
            OnFailed(timeout.IsExpired ? new TimeoutException("The source did not respond.") : exception);
            return false;
        }
    }
}
