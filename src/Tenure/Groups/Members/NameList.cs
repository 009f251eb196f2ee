namespace Tenure.Groups;

/// <summary>Polls the names of <c>RunForEachName</c>. After a failure it keeps the last list, so running work is not disturbed.</summary>
internal sealed class NameList(
    Func<CancellationToken, Task<IEnumerable<string>>> source, TimeSpan interval, ElectionRuntime runtime, GroupJournal journal)
    : ListPoller<string>(source, MaxNames, interval, runtime)
{
    public const int MaxNames = 100_000;
    public const int MaxNameLength = 128;

    private readonly TaskCompletionSource _first = new();
    private volatile string[]? _current;
    private Action? _changed;

    /// <summary>The valid names, sorted. It is a new array only after a change, and null before the first list.</summary>
    public string[]? Current => _current;

    public bool Contains(string name) => Array.BinarySearch(_current ?? [], name, StringComparer.Ordinal) >= 0;

    public static string[] Collect(IEnumerable<string>? names) => Collect(names, MaxNames);

    /// <summary>Starts polling. The task completes when there is a first list.</summary>
    public Task Start(Action changed, CancellationToken over)
    {
        _changed = changed;
        Start(over);
        return _first.Task;
    }

    protected override void OnRead(string[] items)
    {
        journal.NamesRead(invalid: [.. items.Where(name => !IsValid(name))]);
        string[] names = [.. items.Where(IsValid).Distinct().Order(StringComparer.Ordinal)];
        if (_current is not null && names.SequenceEqual(_current)) return;
        _current = names;
        _changed!();
        _first.TrySetResult();
        journal.NamesAlike(FindAlike(names));
    }

    protected override void OnFailed(Exception exception) => journal.NamesFailed(exception);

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
}
