using Tenure.Store;

namespace Tenure.Node.Watches;

/// <summary>
/// One watch of a stream, with its range and its position. It has no queue of events. They are read from the store when
/// the stream has room for them. Only the driver of the stream may use this class, except for <see cref="IWatcher"/>.
/// </summary>
/// <param name="id">The client's id for the watch.</param>
/// <param name="queue">Called when the stream must check this watch. It is called only once until the stream has
/// taken the watch from its queue.</param>
internal sealed class KeyWatch(long id, WatchRequest request, Revision from, Action<KeyWatch> queue) : IWatcher
{
    /// <summary>
    /// The wake-up since the last read, or null. It keeps at most one root in memory, however slow the client is.
    /// </summary>
    private WakeUp? _wakeUp;

    private int _isQueued;
    private bool _wasEverWoken;

    public long Id => id;

    public WatchRequest Request => request;

    public ChangeKinds Kinds =>
        (request.WantsPuts ? ChangeKinds.Puts : ChangeKinds.None) | (request.WantsDeletions ? ChangeKinds.Deletions : ChangeKinds.None);

    /// <summary>The first revision that was not read yet.</summary>
    public Revision Next { get; private set; } = from;

    /// <summary>
    /// Whether the last read reached the newest revision, and the node knows the watch. In that case every later change
    /// of interest wakes it. Other changes do not matter to it, even if they are compacted.
    /// </summary>
    public bool HasSeenAll { get; private set; }

    /// <summary>
    /// Whether the watch may read changes. A watch that needs earlier changes must wait until the node has woken it. By
    /// then, this member knows what the cluster has forgotten.
    /// </summary>
    public bool HasBegun => request.From == Revision.None || _wasEverWoken || Volatile.Read(ref _wakeUp) is not null;

    /// <summary>Whether a read has taken the wake-up, and has not finished. Another one would take the watch for quiet.</summary>
    public bool IsReading { get; private set; }

    /// <summary>Whether the client got a message about this watch since the last progress report.</summary>
    public bool WasActive { get; set; }

    public bool HasEnded { get; set; }

    /// <summary>The registration at the node. It is disposed of when the watch ends.</summary>
    public IDisposable? Registration { get; set; }

    public bool IsBehind(Revision revision) => (HasSeenAll && !IsReading ? Volatile.Read(ref _wakeUp)?.Since : Next) < revision;

    public void Wake(WakeUp wakeUp)
    {
        Remember(wakeUp);
        Queue();
    }

    /// <summary>Asks the stream to check this watch soon, even without a change.</summary>
    public void Queue()
    {
        if (Interlocked.Exchange(ref _isQueued, 1) == 0) queue(this);
    }

    /// <summary>The stream has taken the watch from its queue.</summary>
    public void Dequeued() => Interlocked.Exchange(ref _isQueued, 0);

    /// <summary>
    /// Marks the beginning of a read. Later changes wake the watch again. Returns the root of the wake-up, if the watch may
    /// fall back on it after a compaction.
    /// </summary>
    /// <param name="node">The node. First we read how far it has woken all watchers, then we take the wake-up, and only
    /// then may the caller read its root. In another order, a change in between could be missed without waking the watch.</param>
    public StoreRoot? BeginPoll(IClusterNode node)
    {
        Revision wokenThrough = node.WokenThrough;
        WakeUp? wakeUp = Interlocked.Exchange(ref _wakeUp, null);
        _wasEverWoken |= wakeUp is not null;
        IsReading = true;
        if (wakeUp is { IsGap: true }) HasSeenAll = false;
        if (!HasSeenAll) return null;

        Revision quietBelow = wakeUp?.Since ?? wokenThrough.Next;
        if (quietBelow > Next) Next = quietBelow;
        return wakeUp?.Root;
    }

    /// <summary>Everything before <paramref name="next"/> was read.</summary>
    /// <param name="newest">The revision of the newest root at this check.</param>
    public void Advance(Revision next, Revision newest)
    {
        Next = next;
        IsReading = false;
        HasSeenAll = next > newest && _wasEverWoken;
    }

    /// <summary>
    /// Remembers a wake-up. The first one since the last read has the starting revision. The newest root is the best
    /// one, as long as it has forgotten nothing since then.
    /// </summary>
    private void Remember(WakeUp wakeUp)
    {
        while (true)
        {
            WakeUp? known = Volatile.Read(ref _wakeUp);
            if (known is not null && wakeUp.Root.CompactRevision > known.Since) return;
            WakeUp both = known is null ? wakeUp : known with { Root = wakeUp.Root };
            if (Interlocked.CompareExchange(ref _wakeUp, both, known) == known) return;
        }
    }
}
