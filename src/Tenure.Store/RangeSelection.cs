namespace Tenure.Store;

/// <summary>Filters, sorts and limits the keys of a range.</summary>
internal static class RangeSelection
{
    /// <summary>Returns the first <paramref name="wanted"/> keys of the result.</summary>
    /// <param name="found">The keys of the range, in key order.</param>
    public static IEnumerable<KeyValue> Select(IEnumerable<KeyValue> found, RangeQuery query, int wanted, bool isSorted)
    {
        // If a query names a target without an order or a filter, only the first keys are sorted, as in etcd.
        if (HasFilters(query)) found = Filtered(found, query);
        else if (query.Order == SortOrder.None && isSorted) found = found.Take(wanted);
        return isSorted ? Sorted(found, query, wanted) : wanted == int.MaxValue ? found : found.Take(wanted);
    }

    public static bool HasFilters(RangeQuery query) =>
        query.MinModRevision != Revision.None || query.MaxModRevision != Revision.None ||
        query.MinCreateRevision != Revision.None || query.MaxCreateRevision != Revision.None;

    public static bool Passes(RangeQuery query, KeyValue kv) =>
        IsBetween(kv.ModRevision, query.MinModRevision, query.MaxModRevision) &&
        IsBetween(kv.CreateRevision, query.MinCreateRevision, query.MaxCreateRevision);

    private static IEnumerable<KeyValue> Filtered(IEnumerable<KeyValue> found, RangeQuery query) => found.Where(kv => Passes(query, kv));

    private static bool IsBetween(Revision revision, Revision min, Revision max) =>
        (min == Revision.None || revision >= min) && (max == Revision.None || revision <= max);

    /// <summary>
    /// Sorts the keys. Equal ones stay in key order. At most twice the wanted number is in memory at a time.
    /// </summary>
    private static IEnumerable<KeyValue> Sorted(IEnumerable<KeyValue> found, RangeQuery query, int wanted)
    {
        int direction = query.Order == SortOrder.Descend ? -1 : 1;
        Comparison<KeyValue> order = (left, right) =>
            Compare(left, right, query.Target) is not 0 and var byTarget ? direction * Math.Sign(byTarget) : left.Key.CompareTo(right.Key);
        List<KeyValue> best = [];
        KeyValue? worst = null;
        foreach (KeyValue version in found)
        {
            if (worst is not null && order(version, worst) > 0) continue;
            best.Add(version);
            if (best.Count >= 2L * wanted) SortAndCut();
        }

        SortAndCut();
        foreach (KeyValue version in best) yield return version;

        void SortAndCut()
        {
            best.Sort(order);
            if (best.Count <= wanted) return;
            best.RemoveRange(wanted, best.Count - wanted);
            worst = best[^1];
        }
    }

    private static int Compare(KeyValue left, KeyValue right, SortTarget target) => target switch
    {
        SortTarget.Version => left.Version.CompareTo(right.Version),
        SortTarget.CreateRevision => left.CreateRevision.CompareTo(right.CreateRevision),
        SortTarget.ModRevision => left.ModRevision.CompareTo(right.ModRevision),
        SortTarget.Value => left.Value.CompareTo(right.Value),
        _ => left.Key.CompareTo(right.Key),
    };
}
