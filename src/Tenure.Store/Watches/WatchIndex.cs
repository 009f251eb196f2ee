using System.Runtime.InteropServices;

namespace Tenure.Store;

/// <summary>
/// Finds the watchers that a group of changes concerns. It only determines whom to wake. Each watcher then reads the changes
/// from a root with its own cursor (<see cref="StoreRoot.Changes"/>), so there is no queue here. Only one loop uses
/// this class.
/// </summary>
/// <remarks>
/// Watchers of the same range share an entry. Single keys, which waiting candidates watch, are found by their hash.
/// Ranges are checked one by one. There are only as many as there are different prefixes, and one check is a binary
/// search in the changed keys.
/// </remarks>
internal sealed class WatchIndex<TWatcher>
    where TWatcher : notnull
{
    /// <summary>
    /// So many changed keys are sorted together, so that a large delete does not check each range for each key.
    /// </summary>
    private const int MaxChangesAtOnce = 8192;

    private readonly Dictionary<Bytes, HashSet<TWatcher>> _keys = [];
    private readonly Dictionary<KeyRange, HashSet<TWatcher>> _ranges = [];
    private readonly List<Bytes> _changed = [];

    /// <summary>The number of watches.</summary>
    public int Count { get; private set; }

    /// <summary>
    /// Adds a watcher of a range. A watcher may watch several ranges. Returns false if it already watches this one.
    /// </summary>
    public bool Add(KeyRange range, TWatcher watcher)
    {
        bool added = range.IsSingleKey ? Add(_keys, range.Start.Detached(), watcher) : Add(_ranges, range, watcher);
        if (added) Count++;
        return added;
    }

    /// <summary>Returns false if the watcher does not watch this range.</summary>
    public bool Remove(KeyRange range, TWatcher watcher)
    {
        bool removed = range.IsSingleKey ? Remove(_keys, range.Start, watcher) : Remove(_ranges, range, watcher);
        if (removed) Count--;
        return removed;
    }

    /// <summary>Adds to <paramref name="concerned"/> every watcher of a range with one of the changed keys.</summary>
    public void Collect(IEnumerable<KeyValue> changes, ISet<TWatcher> concerned)
    {
        if (Count == 0) return;
        foreach (KeyValue change in changes)
        {
            if (_keys.TryGetValue(change.Key, out HashSet<TWatcher>? watchers)) concerned.UnionWith(watchers);
            if (_ranges.Count == 0) continue;
            _changed.Add(change.Key);
            if (_changed.Count == MaxChangesAtOnce) CollectRanges(concerned);
        }

        if (_changed.Count > 0) CollectRanges(concerned);
    }

    /// <summary>Adds every watcher to <paramref name="concerned"/>.</summary>
    public void CollectAll(ISet<TWatcher> concerned)
    {
        foreach (HashSet<TWatcher> watchers in _keys.Values.Concat(_ranges.Values)) concerned.UnionWith(watchers);
    }

    private void CollectRanges(ISet<TWatcher> concerned)
    {
        _changed.Sort();
        foreach ((KeyRange range, HashSet<TWatcher> watchers) in _ranges)
        {
            int found = _changed.BinarySearch(range.Start);
            int first = found < 0 ? ~found : found;
            if (first < _changed.Count && range.IsBeforeEnd(_changed[first])) concerned.UnionWith(watchers);
        }

        _changed.Clear();
    }

    private static bool Add<TRange>(Dictionary<TRange, HashSet<TWatcher>> index, TRange range, TWatcher watcher)
        where TRange : notnull
    {
        ref HashSet<TWatcher>? watchers = ref CollectionsMarshal.GetValueRefOrAddDefault(index, range, out _);
        return (watchers ??= []).Add(watcher);
    }

    private static bool Remove<TRange>(Dictionary<TRange, HashSet<TWatcher>> index, TRange range, TWatcher watcher)
        where TRange : notnull
    {
        if (!index.TryGetValue(range, out HashSet<TWatcher>? watchers) || !watchers.Remove(watcher)) return false;
        if (watchers.Count == 0) index.Remove(range);
        return true;
    }
}
