using System.Diagnostics;

namespace Tenure.AspNetCore;

/// <summary>
/// Lets all viewers share their reads of the store. Only a request starts a read, and a failed read replaces the last
/// value, so that an outage never shows as old health. Any thread may use it.
/// </summary>
/// <param name="clock">The clock of the ticks, which may be a test's. Ages are measured by the machine's.</param>
internal sealed class ReadCache(TimeProvider clock)
{
    /// <summary>
    /// How many jobs or seats one request reads at a time, so that it leaves connections for the work.
    /// </summary>
    public const int MaxConcurrentReads = 8;

    public static readonly TimeSpan Live = TimeSpan.FromSeconds(1);
    public static readonly TimeSpan Recent = TimeSpan.FromSeconds(5);
    public static readonly TimeSpan Lasting = TimeSpan.FromSeconds(30);

    /// <summary>A full cache starts empty again.</summary>
    private const int MaxEntries = 5000;

    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly Dictionary<(Type, object), Entry> _entries = [];

    public DateTimeOffset Now => clock.GetUtcNow();

    /// <param name="key">Identifies the read among those of its type.</param>
    /// <param name="maxAge">How old a successful read may be.</param>
    /// <param name="read">Reads from the store.</param>
    public Task<Reading<T>> GetAsync<T>(object key, TimeSpan maxAge, Func<CancellationToken, Task<T>> read)
    {
        lock (_gate)
        {
            if (_entries.GetValueOrDefault((typeof(T), key)) is { Read: Task<Reading<T>> known } entry)
            {
                if (!known.IsCompleted || entry.Age < (known.Result.Error is null ? maxAge : Live)) return known;
            }

            if (_entries.Count >= MaxEntries) _entries.Clear();
            Task<Reading<T>> started = Task.Run(() => ReadAsync(read));
            _entries[(typeof(T), key)] = new Entry(started, Stopwatch.GetTimestamp());
            return started;
        }
    }

    public void RemoveOlderThan(TimeSpan age)
    {
        lock (_gate)
        {
            foreach (var (key, _) in _entries.Where(entry => entry.Value.Age > age && entry.Value.Read.IsCompleted)) _entries.Remove(key);
        }
    }

    public void Clear()
    {
        lock (_gate) _entries.Clear();
    }

    /// <summary>Reads with the same limit, and shares nothing.</summary>
    public async Task<Reading<T>> ReadAsync<T>(Func<CancellationToken, Task<T>> read)
    {
        using Activity untraced = Untraced.Start();
        using CancellationTokenSource timeout = new(ReadTimeout);
        DateTimeOffset sent = Now;
        try
        {
            return new Reading<T>(await read(timeout.Token).WaitAsync(timeout.Token), sent, Error: null);
        }
        catch (Exception exception)
        {
            Exception error = timeout.IsCancellationRequested
                ? new TimeoutException($"The backend has not responded within {ReadTimeout.TotalSeconds} s")
                : exception;
            return new Reading<T>(default, sent, error);
        }
    }

    private sealed record Entry(Task Read, long Started)
    {
        public TimeSpan Age => Stopwatch.GetElapsedTime(Started);
    }
}

/// <summary>The result of a read, and when it was sent.</summary>
internal sealed record Reading<T>(T? Value, DateTimeOffset At, Exception? Error)
{
    /// <summary>Whether the store has failed, and not refused one record. A user may also type a name that the store forbids.</summary>
    public bool IsOutage =>
        Error is not (null or ArgumentException or NotSupportedException or LeaderElectionException { IsTransient: false });
}
