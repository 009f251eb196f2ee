using Tenure.Node.Watches;

namespace Tenure.Server.Watches;

/// <summary>Counts the Watch calls of a member, and their events.</summary>
internal sealed class WatchCounts
{
    private long _streams;
    private long _events;

    public long Streams => Volatile.Read(ref _streams);

    public long Events => Volatile.Read(ref _events);

    public void Opened() => Interlocked.Increment(ref _streams);

    public void Closed() => Interlocked.Decrement(ref _streams);

    /// <summary>
    /// Counts the events of a response, and returns the response to send. The length of a long one is not known, and finding it
    /// would read all events once more. So they are counted when the sender first reads them to their end.
    /// </summary>
    public WatchResult Count(WatchResult response)
    {
        if (response is not WatchChanges changes) return response;
        if (changes.Events is not IReadOnlyCollection<WatchEvent> listed) return changes with { Events = CountOnce(changes.Events) };
        Interlocked.Add(ref _events, listed.Count);
        return response;
    }

    private IEnumerable<WatchEvent> CountOnce(IEnumerable<WatchEvent> events)
    {
        bool isCounted = false;
        return Read();

        IEnumerable<WatchEvent> Read()
        {
            long count = 0;
            foreach (WatchEvent happened in events)
            {
                count++;
                yield return happened;
            }

            if (!isCounted) Interlocked.Add(ref _events, count);
            isCounted = true;
        }
    }
}
