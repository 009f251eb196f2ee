using Tenure.Protocols;

namespace Tenure.Groups;

/// <summary>Polls the names of <c>RunForEachName</c>. After a failure it keeps the last list, so running work is not disturbed.</summary>
internal sealed class NameList(
    Func<CancellationToken, Task<IEnumerable<string>>> source, TimeSpan interval, ElectionRuntime runtime, GroupJournal journal)
    : ListPoller<string>(source, MaxNames, interval, runtime)
{
    public const int MaxNames = 100_000;
    public const int MaxNameLength = 128;

    private static readonly TimeSpan MaxPauseWhileHolding = TimeSpan.FromSeconds(10);

    private readonly TaskCompletionSource _first = new();
    private volatile string[]? _current;
    private volatile bool _isStale;
    private Action? _changed;

    /// <summary>The valid names, sorted. It is a new array only after a change, and null before the first list.</summary>
    public string[]? Current => _current;

    /// <summary>Whether the last read has failed or left a removal in doubt, or the present one takes too long.</summary>
    public bool IsStale => _isStale;

    protected override RemovalHold Hold => field ??= new(Interval.AtMost(MaxPauseWhileHolding));

    public bool Contains(string name) => Array.BinarySearch(_current ?? [], name, StringComparer.Ordinal) >= 0;

    public static string[] Collect(IEnumerable<string>? names) => Collect(names, MaxNames);

    /// <summary>Starts polling. The task completes when there is a first list.</summary>
    /// <param name="changed">Called after <see cref="Current"/> or <see cref="IsStale"/> has changed.</param>
    /// <param name="over">Ends the polls.</param>
    public Task Start(Action changed, CancellationToken over)
    {
        _changed = changed;
        Start(over);
        return _first.Task;
    }

    protected override bool OnRead(string[] items)
    {
        string[] valid = [.. items.Where(IsValid).Order(StringComparer.Ordinal)];
        string[] present = _current ?? [];
        bool wasHolding = Hold.IsHolding;
        string[] names = [.. Hold.Apply(present, [.. valid.Distinct()], MaxNames, Now).Order(StringComparer.Ordinal)];
        if (Hold.IsHolding)
        {
            journal.NamesHeldBack(present.Length, isNew: !wasHolding);
        }
        else
        {
            journal.NamesRead(invalid: [.. items.Where(name => !IsValid(name))]);
            journal.NamesRepeated(valid.Where((name, index) => index > 0 && name == valid[index - 1]).FirstOrDefault());
        }

        // A list with names in doubt is stale: it would attract the partitions of members that have already removed them.
        bool isNew = _current is null || !names.SequenceEqual(_current);
        Publish(isNew ? names : _current, isStale: Hold.IsHolding);
        _first.TrySetResult();
        return !Hold.IsHolding;
    }

    protected override void OnSlow()
    {
        journal.NamesSlow(SlowRead);
        Publish(_current, isStale: true);
    }

    protected override void OnFailed(Exception exception)
    {
        journal.NamesFailed(exception, Describe(exception));
        Publish(_current, isStale: true);
    }

    private void Publish(string[]? names, bool isStale)
    {
        if (names == _current && isStale == _isStale) return;
        _current = names;
        _isStale = isStale;
        _changed!();
    }

    private static bool IsValid(string? name) => FencingToken.IsName(name) && name.Length <= MaxNameLength && OptionRules.IsUnicode(name);
}
