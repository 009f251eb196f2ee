using Tenure.Protocols;

namespace Tenure;

/// <summary>Polls a list that the application supplies, such as its tenants. After a failure, the last list stays in use.</summary>
/// <param name="source">Returns the list.</param>
/// <param name="maxCount">A longer list is a failure.</param>
/// <param name="interval">The time between two reads.</param>
/// <param name="runtime">The clock.</param>
internal abstract class ListPoller<T>(
    Func<CancellationToken, Task<IEnumerable<T>>> source, int maxCount, TimeSpan interval, ElectionRuntime runtime)
{
    protected static readonly TimeSpan SlowRead = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan MinTimeout = TimeSpan.FromMinutes(1);

    private readonly Mailbox<object> _refreshes = new(capacity: 1);
    private long _begunReads;
    private long _currentRead;

    /// <summary>How many reads have begun.</summary>
    public long BegunReads => Volatile.Read(ref _begunReads);

    /// <summary>The number of the last read that has succeeded, and left no removal in doubt.</summary>
    public long CurrentRead => Volatile.Read(ref _currentRead);

    /// <summary>Decides which names of a read apply.</summary>
    protected abstract RemovalHold Hold { get; }

    protected TimeSpan Interval => interval;

    protected MonotonicTime Now => runtime.Clock.Now;

    /// <summary>Enumerates a source's result, but not further than is needed to refuse it.</summary>
    public static T[] Collect(IEnumerable<T>? items, int maxCount) =>
        [.. (items ?? throw new ListRefusedException("The list of names is null.")).Take(maxCount + 1)];

    public void Start(CancellationToken over) => runtime.StartWork(() => PollAsync(over));

    public void Refresh() => _refreshes.Post(null);

    /// <summary>Completes "the source …". The message of the application's exception may hold a secret.</summary>
    protected static string Describe(Exception failure) => failure is ListRefusedException
        ? $"failed: {failure.Message.TrimEnd('.')}"
        : $"failed with {failure.GetType().DisplayName()}";

    protected virtual void OnReading()
    {
    }

    /// <summary>Returns false if a removal is in doubt. An exception counts as a failure of the read.</summary>
    protected abstract bool OnRead(T[] items);

    /// <summary>The read has lasted for <see cref="SlowRead"/>, and goes on.</summary>
    protected abstract void OnSlow();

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
                TimeSpan pause = hasFailed ? backoff.NextPause().AtLeast(minPause) : Hold.UntilNextRead(Now) ?? interval;
                await _refreshes.ReceiveAsync(pause, runtime.Time, over);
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
        try
        {
            T[] items = await ReadAsync(over);
            if (items.Length > maxCount) throw new ListRefusedException($"The list has more than {maxCount} names.");
            if (OnRead(items)) Volatile.Write(ref _currentRead, read);
            return true;
        }
        catch (Exception exception)
        {
            over.ThrowIfCancellationRequested();
            SourceFailedException? failure = exception as SourceFailedException;
            OnFailed(failure?.InnerException ?? exception);

            // Disposals that hang must not pile up faster than reads that hang.
            if (failure is not null) await failure.Disposal.WaitAsync(MinTimeout, runtime.Time, over).SuppressThrowing();
            return false;
        }
    }

    /// <summary>
    /// The source, its result's enumerator and its token's callbacks can all block, so none of them runs in this
    /// method. A read that never returns is left behind, at most one in a minute.
    /// </summary>
    private async Task<T[]> ReadAsync(CancellationToken over)
    {
        // Never disposed of: that would drop the callbacks which the cancellation has left to the thread pool.
        CancellationTokenSource abandoned = new();
        Mailbox<Task<T[]>> ended = new(capacity: 1);
        runtime.StartWork(async () =>
        {
            Task<T[]> call = CallSourceAsync(abandoned.Token);
            await call.SuppressThrowing();
            ended.Post(call);
        });

        Task<T[]>? result = null;
        try
        {
            result = await ended.ReceiveAsync(SlowRead, runtime.LimitTime, over);
            if (result is null) OnSlow();
            result ??= await ended.ReceiveAsync(interval.AtLeast(MinTimeout) - SlowRead, runtime.LimitTime, over);
            return await (result ?? throw new TimeoutException("The source did not respond."));
        }
        finally
        {
            if (result is null) _ = runtime.CancelWorkAsync(abandoned);
        }
    }

    private Task<T[]> CallSourceAsync(CancellationToken cancellationToken) =>
        Untraced.RunAsync(async () => Collect(await source(cancellationToken), maxCount));
}

/// <summary>A source has returned a list that cannot be used.</summary>
internal sealed class ListRefusedException(string message) : InvalidOperationException(message);
