namespace Tenure.Store;

/// <summary>
/// Reads a range's changes from the event log. The result lists no more events than were requested. One revision may delete
/// a million keys, and a list of them for each watcher would not fit in memory.
/// </summary>
internal static class ChangeScan
{
    /// <summary>
    /// How many events one call covers, whether they belong to the range or not. Otherwise the first watcher that is far
    /// behind would block its thread until the whole log is indexed.
    /// </summary>
    public const int MaxEventsScanned = 65_536;

    /// <summary>
    /// Does the part of a <see cref="Run"/> that exceeds its limit, because a revision is never divided: each step searches one
    /// block, and leaves its index for the run. The values mean nothing.
    /// </summary>
    public static IEnumerable<bool> Prepare(EventSearch search, Revision from)
    {
        int start = search.Events.FirstFrom(from) + MaxEventsScanned;
        int end = start < search.Events.Count ? EndOfRevision(search.Events, start - 1) : start;
        for (; start < end; start += EventLog.LargeBlock) yield return search.Find(start, Math.Min(end, start + EventLog.LargeBlock)).Any();
    }

    public static ChangesResult Run(EventSearch search, Revision current, Revision from, int maxEvents)
    {
        if (from > current) return new(false, [], from);
        EventLog events = search.Events;
        int first = events.FirstFrom(from);
        int end = Math.Min(events.Count, first + MaxEventsScanned);
        // A revision is never divided.
        if (end > first) end = EndOfRevision(events, end - 1);
        List<KeyValue> found = [];
        IEnumerable<KeyValue> changes = found;
        foreach (int position in search.Find(first, end))
        {
            found.Add(events[position]);
            if (found.Count < maxEvents) continue;
            end = EndOfRevision(events, position);
            changes = WithRest(found, search, position + 1, end);
            break;
        }

        return new(false, changes, end < events.Count ? events[end].ModRevision : current.Next);
    }

    /// <summary>Returns the first revision from <paramref name="from"/> on that may change a key. Its history knows that.</summary>
    public static Revision SkipQuiet(in Keyspace keyspace, Revision from, Bytes key)
    {
        // A history may have lost a deletion at the compact revision, which only the events still have.
        if (from <= keyspace.CompactRevision || from >= keyspace.Revision) return from;
        return keyspace.Keys.TryFind(key, out KeyHistory history) && history.Latest.ModRevision >= from
            ? history[history.CountThrough(from.Previous)].ModRevision
            : keyspace.Revision.Next;
    }

    /// <summary>The further events of the last revision are read from the log in each enumeration.</summary>
    private static IEnumerable<KeyValue> WithRest(List<KeyValue> found, EventSearch search, int start, int end) =>
        found.Concat(search.Find(start, end).Select(position => search.Events[position]));

    /// <summary>Returns the position after the last event of the same revision. Most revisions have only one.</summary>
    private static int EndOfRevision(EventLog events, int index)
    {
        Revision revision = events[index].ModRevision;
        return index + 1 == events.Count || events[index + 1].ModRevision != revision ? index + 1 : events.FirstFrom(revision.Next);
    }
}
