namespace Tenure.Store;

/// <summary>
/// A set of keys that grows by whole ranges. A transaction may have tens of thousands of deletes and puts, so neither
/// may scan all of the others.
/// </summary>
internal sealed class KeyRangeSet
{
    /// <summary>In key order. They do not overlap, and none is empty or a single key in etcd's notation.</summary>
    private readonly List<KeyRange> _ranges = [];

    public IReadOnlyList<KeyRange> Ranges => _ranges;

    public bool Contains(Bytes key) => FirstEndingAfter(key) is var index && index < _ranges.Count && _ranges[index].Start <= key;

    /// <summary>Adds a range. Returns its parts that were not in the set, in key order.</summary>
    public List<KeyRange> Add(KeyRange range)
    {
        List<KeyRange> added = [];
        if (range.IsEmpty) return added;
        if (range.IsSingleKey) range = range with { End = After(range.Start) };

        int first = FirstEndingAfter(range.Start);
        int end = first;
        KeyRange? rest = range;
        for (; rest is { } open && end < _ranges.Count && open.IsBeforeEnd(_ranges[end].Start); end++)
        {
            KeyRange known = _ranges[end];
            if (open.Start < known.Start) added.Add(open with { End = known.Start });
            rest = !known.IsUnbounded && open.IsBeforeEnd(known.End) ? open with { Start = known.End } : null;
        }

        if (rest is { } last) added.Add(last);
        Bytes start = first < end && _ranges[first].Start < range.Start ? _ranges[first].Start : range.Start;
        KeyRange joined = new(start, rest is null ? _ranges[end - 1].End : range.End);
        if (first == end) _ranges.Insert(first, joined);
        else _ranges[first] = joined;
        if (end > first + 1) _ranges.RemoveRange(first + 1, end - first - 1);
        return added;
    }

    public void Remove(Bytes key)
    {
        if (!Contains(key)) return;
        int index = FirstEndingAfter(key);
        KeyRange around = _ranges[index];
        KeyRange above = around with { Start = After(key) };
        if (above.IsEmpty) _ranges.RemoveAt(index);
        else _ranges[index] = above;
        if (around.Start < key) _ranges.Insert(index, around with { End = key });
    }

    private static Bytes After(Bytes key) => new([.. key.Span, 0]);

    private int FirstEndingAfter(Bytes key)
    {
        int low = 0;
        int high = _ranges.Count;
        while (low < high)
        {
            int middle = (low + high) >>> 1;
            if (_ranges[middle].IsBeforeEnd(key)) high = middle;
            else low = middle + 1;
        }

        return low;
    }
}
