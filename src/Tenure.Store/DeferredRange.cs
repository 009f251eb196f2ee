namespace Tenure.Store;

/// <summary>
/// A read that has not been evaluated: the keys as they were at its place in the command, and the query. Applying an
/// entry only creates this, so a read costs nothing on the members that nobody queried, or in a replay. The query's
/// revision has been checked, so evaluating it cannot fail. Any thread may evaluate it, any number of times.
/// </summary>
/// <param name="Keyspace">The keys. Their tree must be frozen.</param>
internal sealed record DeferredRange(Keyspace Keyspace, RangeQuery Query) : CommandResult(Keyspace.Revision)
{
    /// <summary>Returns the deferred read, or a <see cref="CommandFailure"/> if its revision cannot be read.</summary>
    public static CommandResult Of(in Keyspace keyspace, RangeQuery query) =>
        query.Revision > Revision.None && keyspace.CheckReadable(query.Revision) is { } error
            ? new CommandFailure(keyspace.Revision, error)
            : new DeferredRange(keyspace, query);

    /// <summary>Whether <see cref="KeyValues"/> has to collect and sort the keys before it returns the first.</summary>
    public bool IsSorted => !Query.CountOnly && (Query.Target != SortTarget.Key || Query.Order == SortOrder.Descend);

    private Revision At => Query.Revision <= Revision.None ? Keyspace.Revision : Query.Revision;

    private int Limit => Query.Limit is > 0 and < int.MaxValue ? (int)Query.Limit : int.MaxValue - 1;

    /// <inheritdoc cref="Keyspace.ScanCost"/>
    public int ScanCost(int max) => Keyspace.ScanCost(Query.Range, max, At);

    public override RangeResult Evaluated()
    {
        if (Query.Range.IsSingleKey)
        {
            if (Keyspace.FindAt(Query.Range.Start, At) is not { } only) return new(Revision, [], false, 0);
            return new(Revision, Query.CountOnly || !RangeSelection.Passes(Query, only) ? [] : [Shown(only)], false, 1);
        }

        List<KeyValue> found = [];
        (long count, bool more) = Evaluate(found.Add);
        return new(Revision, found, more, count);
    }

    /// <summary>
    /// Passes each key of the result to <paramref name="visit"/>, and returns the rest of the result.
    /// </summary>
    public (long Count, bool More) Evaluate(Action<KeyValue> visit)
    {
        long selected = 0;
        foreach (KeyValue version in Select(Limit + 1))
        {
            if (++selected <= Limit) visit(Shown(version));
        }

        bool more = selected > Limit;
        bool sawAll = !more && !Query.CountOnly && !RangeSelection.HasFilters(Query);
        return (sawAll ? selected : Keyspace.Count(Query.Range, At), more);
    }

    /// <summary>
    /// Returns the keys of the result one by one. Unless <see cref="IsSorted"/>, this needs no memory.
    /// </summary>
    public IEnumerable<KeyValue> KeyValues() => Select(Limit + 1).Take(Limit).Select(Shown);

    /// <summary>One key more than the limit shows whether there are more.</summary>
    private IEnumerable<KeyValue> Select(int wanted) =>
        Query.CountOnly ? [] : RangeSelection.Select(Keyspace.Scan(Query.Range, At), Query, wanted, IsSorted);

    private KeyValue Shown(KeyValue version) =>
        Query.KeysOnly && !version.Value.IsEmpty ? version with { Value = Bytes.Empty } : version;
}
