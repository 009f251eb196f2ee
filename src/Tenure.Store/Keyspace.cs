namespace Tenure.Store;

/// <summary>The keys with their versions, and the range of revisions that can be read.</summary>
/// <param name="Revision">The latest visible revision. Inside a transaction that has already written, this is its own
/// revision.</param>
internal readonly record struct Keyspace(
    PersistentTree<Bytes, KeyHistory, KeyOrder> Keys,
    Revision Revision,
    Revision CompactRevision)
{
    /// <summary>Returns the key's current version, or null.</summary>
    public KeyValue? Find(Bytes key) => FindAt(key, Revision);

    /// <summary>Returns the key's version at a revision, or null.</summary>
    public KeyValue? FindAt(Bytes key, Revision revision) =>
        Keys.TryFind(key, out KeyHistory history) ? history.At(revision) : null;

    /// <summary>Returns why a revision cannot be read, or null if it can.</summary>
    public StoreError? CheckReadable(Revision revision)
    {
        if (revision > Revision) return StoreError.FutureRevision;
        return revision < CompactRevision ? StoreError.Compacted : null;
    }

    /// <summary>Returns the keys of a range at a revision, in key order. Nobody may edit the tree meanwhile.</summary>
    public IEnumerable<KeyValue> Scan(KeyRange range, Revision revision)
    {
        if (range.IsSingleKey)
        {
            if (FindAt(range.Start, revision) is { } single) yield return single;
            yield break;
        }

        var scan = Keys.From(range.Start, node => range.IsBeforeEnd(node.LastKey) && KeyTally.IsDeleted(node, revision));
        while (scan.MoveNext() && range.IsBeforeEnd(scan.Key))
        {
            if (scan.Value.At(revision) is { } version) yield return version;
        }
    }

    /// <summary>Returns how many keys a range has at a revision.</summary>
    public long Count(KeyRange range, Revision revision)
    {
        long count = 0;
        var scan = Keys.From(range.Start, node =>
        {
            if (!range.IsBeforeEnd(node.LastKey) || KeyTally.Of(node).Newest > revision) return false;
            count += KeyTally.Of(node).Live;
            return true;
        });
        while (scan.MoveNext() && range.IsBeforeEnd(scan.Key))
        {
            if (scan.Value.At(revision) is not null) count++;
        }

        return count;
    }

    /// <summary>
    /// Returns how many keys a scan of the range visits, including deleted ones that no earlier reader has tallied. It stops
    /// counting above <paramref name="max"/>, so it is cheap whatever the range is.
    /// </summary>
    /// <param name="revision">The revision of the scan; by default the latest.</param>
    public int ScanCost(KeyRange range, int max, Revision revision = default)
    {
        if (range.IsSingleKey) return 1;
        int cost = 0;
        Revision at = revision > Revision.None ? revision : Revision;
        var scan = Keys.From(range.Start, node => node.Tally is { Live: 0 } tally && tally.Newest <= at && range.IsBeforeEnd(node.LastKey));
        while (cost <= max && scan.MoveNext() && range.IsBeforeEnd(scan.Key)) cost++;
        return cost;
    }

    /// <summary>Returns all current keys of a range, in key order.</summary>
    public List<KeyValue> Collect(KeyRange range) =>
        range.IsSingleKey ? Find(range.Start) is { } single ? [single] : [] : [.. Scan(range, Revision)];
}
