namespace Tenure.Groups;

/// <summary>Polls the names of <c>RunForEachName</c>. After a failure it keeps the last list, so running work is not disturbed.</summary>
internal sealed class NameList(
    Func<CancellationToken, Task<IEnumerable<string>>> source, TimeSpan interval, ElectionRuntime runtime, GroupJournal journal)
{
    public const int MaxNames = 100_000;
    public const int MaxNameLength = 128;

    private static readonly TimeSpan MinTimeout = TimeSpan.FromMinutes(1);

    private readonly Mailbox<object> _refreshes = new(capacity: 1);
    private volatile string[]? _current;
    private long _begunReads;
    private long _currentRead;

    /// <summary>The valid names, sorted. It is a new array only after a change, and null before the first list.</summary>
    public string[]? Current => _current;

    /// <summary>How many reads have begun.</summary>
    public long BegunReads => Volatile.Read(ref _begunReads);

    /// <summary>The number of the last read that has succeeded. <see cref="Current"/> is at least as new.</summary>
    public long CurrentRead => Volatile.Read(ref _currentRead);

    public bool Contains(string name) => Array.BinarySearch(_current ?? [], name, StringComparer.Ordinal) >= 0;

    /// <summary>Enumerates a source's result, but not further than is needed to refuse it.</summary>
    public static string[] Collect(IEnumerable<string>? names) =>
        [.. (names ?? throw new InvalidOperationException("The list of names is null.")).Take(MaxNames + 1)];

    /// <summary>Starts polling. The task completes when there is a first list.</summary>
    public Task Start(Action changed, CancellationToken over)
    {
        TaskCompletionSource first = new();
        runtime.StartWork(() => PollAsync(
            () =>
            {
                changed();
                first.TrySetResult();
            },
            over));
        return first.Task;
    }

    public void Refresh() => _refreshes.Post(null);

    private static bool IsValid(string? name) => FencingToken.IsName(name) && name.Length <= MaxNameLength && OptionRules.IsUnicode(name);

    /// <summary>Many collations ignore case and trailing spaces. The works of two such names then select the same rows.</summary>
    private static (string, string)? FindAlike(string[] names)
    {
        Dictionary<string, string> seen = new(names.Length, StringComparer.OrdinalIgnoreCase);
        foreach (string name in names)
        {
            if (!seen.TryAdd(name.TrimEnd(), name)) return (seen[name.TrimEnd()], name);
        }

        return null;
    }

    private async Task PollAsync(Action changed, CancellationToken over)
    {
        Backoff backoff = new(interval, runtime);
        try
        {
            while (true)
            {
                long read = Interlocked.Increment(ref _begunReads);
                string[]? names = await TryReadAsync(over);
                if (names is not null && (_current is null || !names.SequenceEqual(_current)))
                {
                    _current = names;
                    changed();
                    journal.NamesAlike(FindAlike(names));
                }

                if (names is not null) Volatile.Write(ref _currentRead, read);
                if (names is null) await backoff.PauseAsync(over);
                else await _refreshes.ReceiveAsync(interval, runtime.Time, over);
            }
        }
        catch (OperationCanceledException)
        {
            // The member has left.
        }
    }

    private async Task<string[]?> TryReadAsync(CancellationToken over)
    {
        using TimeoutScope timeout = runtime.StartTimeout(interval.AtLeast(MinTimeout), over);
        try
        {
            string[] names = Collect(await source(timeout.Token).WaitAsync(timeout.Token));
            if (names.Length > MaxNames) throw new InvalidOperationException($"The list has more than {MaxNames} names.");
            journal.NamesRead(invalid: [.. names.Where(name => !IsValid(name))]);
            return [.. names.Where(IsValid).Distinct().Order(StringComparer.Ordinal)];
        }
        catch (Exception exception)
        {
            over.ThrowIfCancellationRequested();
            journal.NamesFailed(timeout.IsExpired ? new TimeoutException("The source did not respond.") : exception);
            return null;
        }
    }
}
