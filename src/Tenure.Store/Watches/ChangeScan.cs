namespace Tenure.Store;

/// <summary>
/// Reads a range's changes from the event log. The result only refers to a part of the log. One revision may delete a
/// million keys, and a list of them for each watcher would not fit in memory.
/// </summary>
internal static class ChangeScan
{
    /// <summary>
    /// How many events one call reads, whether they belong to the range or not. Otherwise a watcher that is far behind
    /// on a quiet key would block its thread for the whole log.
    /// </summary>
    public const int MaxEventsScanned = 65_536;

    public static ChangesResult Run(EventLog events, Revision current, Revision from, KeyRange range, int maxEvents)
    {
        int first = events.FirstFrom(from);
        int end = first;
        int? firstFound = null;
        for (int found = 0; end < events.Count && found < maxEvents && end - first < MaxEventsScanned; end++)
        {
            if (!range.Contains(events[end].Key)) continue;
            firstFound ??= end;
            found++;
        }

        // A revision is never divided.
        int start = firstFound ?? end;
        if (end > first) end = EndOfRevision(events, end - 1);
        IEnumerable<ChangeGroup> groups = start < end ? Groups(events, start, end, range) : [];
        if (end < events.Count) return new(false, groups, events[end].ModRevision);
        return new(false, groups, from > current ? from : current.Next);
    }

    /// <summary>
    /// Finds the revisions of a single key in its history. With a scan, the work would grow with the product of watchers and
    /// writes.
    /// </summary>
    public static ChangesResult OfKey(EventLog events, in Keyspace keyspace, Revision from, KeyRange key, int maxEvents)
    {
        Revision next = from > keyspace.Revision ? from : keyspace.Revision.Next;
        if (!keyspace.Keys.TryFind(key.Start, out KeyHistory history)) return new(false, [], next);
        int first = history.CountThrough(from.Previous);
        int end = first + Math.Min(history.Count - first, maxEvents);
        return new(false, Groups(events, history, first, end, key), end < history.Count ? history[end].ModRevision : next);
    }

    /// <summary>The changes come from the events, because a history keeps only the last change of a transaction.</summary>
    private static IEnumerable<ChangeGroup> Groups(EventLog events, KeyHistory history, int first, int end, KeyRange key)
    {
        for (int version = first; version < end; version++)
        {
            Revision revision = history[version].ModRevision;
            int start = events.FirstFrom(revision);
            yield return new(revision, Changes(events, start, EndOfRevision(events, start), key));
        }
    }

    private static IEnumerable<ChangeGroup> Groups(EventLog events, int start, int end, KeyRange range)
    {
        while (start < end)
        {
            int next = start + 1;
            if (range.Contains(events[start].Key))
            {
                next = EndOfRevision(events, start);
                yield return new(events[start].ModRevision, Changes(events, start, next, range));
            }

            start = next;
        }
    }

    private static IEnumerable<KeyValue> Changes(EventLog events, int start, int end, KeyRange range)
    {
        for (int index = start; index < end; index++)
        {
            if (range.Contains(events[index].Key)) yield return events[index];
        }
    }

    /// <summary>Returns the position after the last event of the same revision. Most revisions have only one.</summary>
    private static int EndOfRevision(EventLog events, int index)
    {
        Revision revision = events[index].ModRevision;
        return index + 1 == events.Count || events[index + 1].ModRevision != revision ? index + 1 : events.FirstFrom(revision.Next);
    }
}
