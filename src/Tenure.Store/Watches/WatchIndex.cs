using System.Runtime.InteropServices;

namespace Tenure.Store;

/// <summary>
/// Finds the watchers that a group of changes concerns. It only determines whom to wake. Each watcher then reads the changes
/// from a root with its own cursor (<see cref="StoreRoot.Changes"/>), so there is no queue here. Only one loop uses
/// this class.
/// </summary>
/// <remarks>
/// Watchers of the same range share an entry. Single keys, which waiting candidates watch, are found by their hash.
/// Ranges are found in a <see cref="RangeTree{TValue}"/>. An entry is collected once, however many changes concern it.
/// </remarks>
internal sealed class WatchIndex<TWatcher>
    where TWatcher : notnull
{
    /// <summary>So many changed keys are sorted together, and share one search for their ranges.</summary>
    private const int MaxChangesAtOnce = 8192;

    private readonly Dictionary<KeyRange, Entry> _entries = [];
    private readonly RangeTree<Entry> _ranges = new();
    private readonly List<Entry> _found = [];
    private readonly List<Bytes> _changed = [];
    private long _round;

    /// <summary>The number of watches.</summary>
    public int Count { get; private set; }

    /// <summary>
    /// Adds a watcher of a range. A watcher may watch several ranges. Returns false if it already watches this one.
    /// </summary>
    public bool Add(KeyRange range, TWatcher watcher)
    {
        if (!_entries.TryGetValue(range, out Entry? entry))
        {
            range = new(range.Start.Detached(), range.End.Detached());
            entry = new(watcher);
            _entries.Add(range, entry);
            if (!range.IsSingleKey) _ranges.Add(range, entry);
        }
        else if (!entry.Add(watcher))
        {
            return false;
        }

        Count++;
        return true;
    }

    /// <summary>Returns false if the watcher does not watch this range.</summary>
    public bool Remove(KeyRange range, TWatcher watcher)
    {
        if (!_entries.TryGetValue(range, out Entry? entry) || !entry.Contains(watcher)) return false;
        Count--;
        if (entry.RemoveUnlessLast(watcher)) return true;
        _entries.Remove(range);
        if (!range.IsSingleKey) _ranges.Remove(range);
        return true;
    }

    /// <summary>
    /// Adds to <paramref name="concerned"/> every watcher of a range with one of the changed keys, once for each such range.
    /// </summary>
    public void Collect(IEnumerable<KeyValue> changes, ICollection<TWatcher> concerned, ChangeKinds kinds = ChangeKinds.All)
    {
        _round++;
        foreach (KeyValue change in changes)
        {
            if (!kinds.Include(change)) continue;
            if (_entries.TryGetValue(KeyRange.Single(change.Key), out Entry? entry)) CollectOnce(entry, concerned);
            if (_ranges.IsEmpty) continue;
            _changed.Add(change.Key);
            if (_changed.Count == MaxChangesAtOnce) CollectRanges(concerned);
        }

        if (_changed.Count > 0) CollectRanges(concerned);
    }

    /// <summary>Adds every watcher to <paramref name="concerned"/>.</summary>
    public void CollectAll(ICollection<TWatcher> concerned)
    {
        _round++;
        foreach (Entry entry in _entries.Values) CollectOnce(entry, concerned);
    }

    private void CollectRanges(ICollection<TWatcher> concerned)
    {
        _changed.Sort();
        _ranges.Find(CollectionsMarshal.AsSpan(_changed), _found);
        foreach (Entry entry in _found) CollectOnce(entry, concerned);
        _found.Clear();
        _changed.Clear();
    }

    private void CollectOnce(Entry entry, ICollection<TWatcher> concerned)
    {
        if (entry.CollectedIn == _round) return;
        entry.CollectedIn = _round;
        entry.CopyTo(concerned);
    }

    /// <summary>The watchers of one range. Most have only one, and a set for it would be three more objects for the collector.</summary>
    private sealed class Entry(TWatcher first)
    {
        private TWatcher? _only = first;
        private HashSet<TWatcher>? _several;

        public long CollectedIn { get; set; }

        public bool Contains(TWatcher watcher) => _several?.Contains(watcher) ?? watcher.Equals(_only);

        public bool Add(TWatcher watcher)
        {
            if (_several is null) (_several, _only) = ([_only!], default);
            return _several.Add(watcher);
        }

        public bool RemoveUnlessLast(TWatcher watcher) => _several is { Count: > 1 } && _several.Remove(watcher);

        public void CopyTo(ICollection<TWatcher> watchers)
        {
            if (_several is null) watchers.Add(_only!);
            else foreach (TWatcher watcher in _several) watchers.Add(watcher);
        }
    }
}
