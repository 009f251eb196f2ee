using System.Collections.Concurrent;
using Tenure.Store;

namespace Tenure.Node.Watches;

/// <summary>
/// The watches of one client. It gets requests and wake-ups, and returns responses. The driver calls one method at a
/// time, and sends each response before it takes the next. So a slow client costs no more reads than it can receive.
/// </summary>
/// <param name="node">The node with the changes.</param>
/// <param name="news">Called when <see cref="ProcessWoken"/> has something to do. It may be called on any thread, and
/// must return at once.</param>
internal sealed class WatchStream(IClusterNode node, Action news) : IDisposable
{
    /// <summary>The most events to collect at once, so that a watch that is far behind does not block the others.</summary>
    private const int MaxEventsAtOnce = 1000;

    /// <summary>A watch that is further behind, in events of any keys, is catching up, and may have to index the log.</summary>
    private const int MaxShortRead = 4096;

    /// <summary>
    /// A response with more events keeps no list of them, so that many watchers of a large revision need no memory.
    /// </summary>
    private const int MaxListedEvents = 32;

    /// <summary>
    /// The approximate size of the events in one response. A revision is never divided, so a transaction arrives as a
    /// whole.
    /// </summary>
    private const int TargetLength = 1024 * 1024;

    /// <summary>The most memory for the watches themselves: about 250,000 with short keys. Further ones are refused.</summary>
    private const int MaxBytes = 128 << 20;

    private readonly SortedDictionary<long, KeyWatch> _watches = [];

    /// <summary>
    /// The watches to check. Each is in the queue only once, so the queue is not longer than the number of watches.
    /// </summary>
    private readonly ConcurrentQueue<KeyWatch> _woken = new();

    /// <summary>All watches share one delegate.</summary>
    private Action<KeyWatch>? _queue;

    private long _nextId;

    /// <summary>Whether the client requested progress and still waits for the response, because a watch was not ready.</summary>
    private bool _owesProgress;

    /// <summary>The watch that the response waits for. Until it has begun, nobody needs to check the others.</summary>
    private KeyWatch? _awaited;

    /// <summary>The memory that the watches take, in bytes.</summary>
    public long Size { get; private set; }

    public IEnumerable<WatchResult> Create(WatchRequest request)
    {
        StoreRoot root = node.Root;
        Revision now = root.Revision;
        if (root.Rights.RefuseRead(request.Range) is { } forbidden)
        {
            yield return new WatchForbidden(null, forbidden, now);
            yield break;
        }

        WatchRefusal? refusal = request.Range.IsEmpty ? WatchRefusal.EmptyRange
            : request.From < Revision.None ? WatchRefusal.NegativeRevision
            : request.Id != 0 && _watches.ContainsKey(request.Id) ? WatchRefusal.DuplicateId
            : Size + SizeOf(request) > MaxBytes ? WatchRefusal.TooMany
            : null;
        if (refusal is { } reason)
        {
            yield return new WatchRefused(reason, now);
            yield break;
        }

        long id = ChooseId(request.Id);
        yield return new WatchCreated(id, now);
        KeyWatch watch = new(id, request, request.From == Revision.None ? now.Next : request.From, _queue ??= Queue);
        _watches.Add(id, watch);
        Size += SizeOf(request);
        // The node wakes the watch once at the start, so changes since `now` are not missed.
        watch.Registration = node.Watch(request.Range, watch, seesPast: request.From != Revision.None);
    }

    public IEnumerable<WatchResult> Cancel(long id)
    {
        if (!_watches.TryGetValue(id, out KeyWatch? watch)) yield break;
        End(watch);
        if (_owesProgress) news();
        yield return new WatchCancelled(id, node.Root.Revision);
    }

    /// <summary>
    /// Reports the progress of the whole stream. First, every watch is brought up to that revision, because the client
    /// assumes that it has seen everything before. If a watch has not begun yet, the response waits for it. There is no
    /// response while a watch wants to begin after the next revision. Its client would go on from the reported revision
    /// after a broken connection, and get older changes than it requested.
    /// </summary>
    /// <remarks>
    /// All watches read the same root. If one sent a later change, the client would go back to the reported revision, and
    /// get this change twice.
    /// </remarks>
    public IEnumerable<WatchResult> RespondWithProgress()
    {
        if (_awaited is not { HasBegun: false }) _awaited = _watches.Values.LastOrDefault(watch => !watch.HasBegun);
        _owesProgress = _awaited is not null;
        if (_owesProgress) yield break;

        Revision next = node.Root.Revision.Next;
        if (_watches.Values.Any(watch => watch.Request.From > next)) yield break;
        (KeyWatch Watch, StoreRoot? Woken)[] checks = [.. _watches.Values.Select(watch => (watch, watch.BeginPoll(node)))];
        StoreRoot now = node.Root;
        foreach (WatchResult response in checks.SelectMany(check => CatchUp(check.Watch, check.Woken, now))) yield return response;

        // A compaction came between the beginning of a read and the root. The next read gets past it.
        _owesProgress = _watches.Values.Any(watch => watch.Next <= now.Revision);
        if (_owesProgress) news();
        else yield return new WatchProgress(null, now.Revision);
    }

    /// <summary>
    /// Returns the changes of all watches that were woken. It ends after one turn for each watch, so that requests get
    /// their turn, too. If there is more, the stream is woken again.
    /// </summary>
    public IEnumerable<WatchResult> ProcessWoken()
    {
        for (int turns = _watches.Count; _woken.TryDequeue(out KeyWatch? watch);)
        {
            watch.Dequeued();
            // A watch that has ended may still be in the queue. It would wake the stream forever if there is no other watch.
            if (watch.HasEnded) continue;
            foreach (WatchResult response in Advance(watch)) yield return response;
            if (!watch.HasSeenAll && !watch.HasEnded && watch.Next <= node.Root.Revision) watch.Queue();
            if (--turns == 0) break;
        }

        if (!_woken.IsEmpty) news();
        if (!_owesProgress) yield break;
        foreach (WatchResult response in RespondWithProgress()) yield return response;
    }

    /// <summary>Reports its progress to each quiet watch that requested it.</summary>
    public IEnumerable<WatchResult> ReportProgress()
    {
        foreach (KeyWatch watch in _watches.Values.Where(watch => watch.Request.WantsProgress && watch.HasBegun).ToArray())
        {
            bool isQuiet = !watch.WasActive;
            if (isQuiet)
                foreach (WatchResult response in Advance(watch)) yield return response;
            isQuiet &= !watch.WasActive && !watch.HasEnded;
            watch.WasActive = false;

            // A watch that begins in the future or is far behind has no progress to report.
            Revision seen = watch.Next.Previous;
            if (isQuiet && watch.HasSeenAll && seen <= node.Root.Revision) yield return new WatchProgress(watch.Id, seen);
        }
    }

    /// <summary>
    /// Returns how far each allowed watch is complete, before the server ends the stream. A client would otherwise resume a
    /// quiet watch from its last event, which may be compacted. The stream cannot be used afterwards.
    /// </summary>
    public IEnumerable<WatchProgress> FinalPositions()
    {
        foreach (KeyWatch watch in _watches.Values.Where(watch => watch.HasSeenAll))
        {
            if (!watch.IsReading) watch.BeginPoll(node);
            StoreRoot root = node.Root;
            Revision seen = watch.Next.Previous;
            if (seen <= root.Revision && root.Rights.RefuseRead(watch.Request.Range) is null) yield return new(watch.Id, seen);
        }
    }

    public void Dispose()
    {
        foreach (KeyWatch watch in _watches.Values.ToArray()) End(watch);
    }

    /// <summary>Returns all changes for a watch that one read can find, or its end.</summary>
    private IEnumerable<WatchResult> CatchUp(KeyWatch watch, StoreRoot? woken, StoreRoot newest)
    {
        Revision before;
        do
        {
            before = watch.Next;
            foreach (WatchResult response in Advance(watch, woken, newest)) yield return response;
        }
        while (before < watch.Next && watch.Next <= newest.Revision);
    }

    /// <summary>Begins a read, and returns the next changes for a watch, or its end.</summary>
    private IEnumerable<WatchResult> Advance(KeyWatch watch) => Advance(watch, watch.BeginPoll(node), node.Root);

    /// <param name="woken">What the beginning of the read has returned.</param>
    /// <param name="newest">A root that was taken after that.</param>
    private IEnumerable<WatchResult> Advance(KeyWatch watch, StoreRoot? woken, StoreRoot newest)
    {
        StoreRoot root = woken is not null && watch.Next < newest.CompactRevision ? woken : newest;
        // The rules may have changed since the watch began.
        StoreRoot rules = node.Root;
        if (rules.Rights.RefuseRead(watch.Request.Range) is { } forbidden)
        {
            End(watch);
            yield return new WatchForbidden(watch.Id, forbidden, rules.Revision);
            yield break;
        }

        // There was a compaction after the last read, and nothing has woken the watch. The next read reports what it
        // has missed.
        if (watch.HasSeenAll && watch.Next < root.CompactRevision) yield break;

        if (root.HasMoreChanges(watch.Next, MaxShortRead))
        {
            yield return new LongReadAhead();
            foreach (bool _ in root.PrepareChanges(watch.Next, watch.Request.Range, watch.Kinds)) yield return new LongReadAhead();
        }

        ChangesResult changes = root.Changes(watch.Next, watch.Request.Range, MaxEventsAtOnce, watch.Kinds);
        if (changes.IsCompacted)
        {
            End(watch);
            yield return new WatchCompacted(watch.Id, root.CompactRevision);
            yield break;
        }

        // Each response contains the revision up to which it is complete. There is none without changes of interest.
        List<WatchEvent> events = [];
        (int count, long length, Revision last) = (0, 0, Revision.None);
        foreach (KeyValue change in changes.Events)
        {
            if (length >= TargetLength && change.ModRevision != last)
            {
                yield return Response(watch, root, changes, events, last);
                (events, count, length) = ([], 0, 0);
            }

            WatchEvent happened = EventOf(watch, root, change);
            if (events.Count <= MaxListedEvents) events.Add(happened);
            length += change.Key.Length + change.Value.Length + (happened.Previous?.Value.Length ?? 0);
            last = change.ModRevision;
            // This is the last revision of the read, so the rest of it cannot change where a response ends.
            if (++count > MaxEventsAtOnce) break;
        }

        if (count > 0) yield return Response(watch, root, changes, events, length >= TargetLength ? last : changes.Next.Previous);
        watch.Advance(changes.Next, newest.Revision);
    }

    /// <param name="first">The first events of the response. If they are too many for a list, there may be more.</param>
    private static WatchChanges Response(KeyWatch watch, StoreRoot root, ChangesResult changes, List<WatchEvent> first, Revision through)
    {
        watch.WasActive = true;
        IEnumerable<WatchEvent> events =
            first.Count > MaxListedEvents ? Events(watch, root, changes, first[0].Change.ModRevision, through) : first;
        return new(watch.Id, through, events, watch.Request.TakesParts);
    }

    private static IEnumerable<WatchEvent> Events(KeyWatch watch, StoreRoot root, ChangesResult changes, Revision from, Revision through)
    {
        foreach (KeyValue change in changes.Events)
        {
            if (change.ModRevision > through) yield break;
            if (change.ModRevision >= from) yield return EventOf(watch, root, change);
        }
    }

    private static WatchEvent EventOf(KeyWatch watch, StoreRoot root, KeyValue change)
    {
        // If one transaction deletes a key and puts it again, the key begins anew. As in etcd, such a put has no
        // previous version.
        bool follows = change.CreateRevision != change.ModRevision;
        return new(change, watch.Request.WantsPrevious && follows ? root.Previous(change) : null);
    }

    private static int SizeOf(WatchRequest request) => 500 + request.Range.Start.Length + request.Range.End.Length;

    private void Queue(KeyWatch watch)
    {
        _woken.Enqueue(watch);
        news();
    }

    private long ChooseId(long wanted)
    {
        if (wanted != 0) return wanted;
        while (_watches.ContainsKey(_nextId)) _nextId++;
        return _nextId++;
    }

    private void End(KeyWatch watch)
    {
        _watches.Remove(watch.Id);
        watch.HasEnded = true;
        if (_awaited == watch) _awaited = null;
        Size -= SizeOf(watch.Request);
        watch.Registration?.Dispose();
    }
}
