using Tenure.Store;

namespace Tenure.Server.Connections;

/// <summary>
/// Limits what the long responses of all clients hold together. A response that finds no room waits for its turn, and
/// takes the room of a client that has stopped reading. A client also loses its connection if its old root keeps so
/// much compacted history in memory that the store no longer fits beside it.
/// </summary>
/// <param name="maxBytes">The memory for parts and for sorting.</param>
/// <param name="storeBytes">The store's share of the memory. Old roots may use what the store leaves of it, and half as
/// much again.</param>
/// <param name="root">Returns the newest root.</param>
/// <param name="drop">Closes a client's connection. The flag says whether the reason is its old root.</param>
internal sealed class ResponseMemory(
    long maxBytes, long storeBytes, Func<StoreRoot> root, TimeProvider time, Action<ClientConnection, bool> drop)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();

    /// <summary>The oldest root comes first. There is at most one entry for each open call.</summary>
    private readonly LinkedList<Entry> _entries = new();

    private readonly LinkedList<Entry> _waiting = new();
    private long _bytes;
    private ITimer? _timer;

    /// <summary>Waits until there is room. It does nothing if the call already has some.</summary>
    public ValueTask ReserveAsync(ResponseHold hold, long bytes, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            Entry entry = Enter(hold);
            if (entry.Bytes > 0) return ValueTask.CompletedTask;
            // One response must get through whatever it needs, and leave room for others.
            entry.Wanted = Math.Min(bytes, maxBytes / 2);
            if (_waiting.Count == 0 && TryAdmit(entry)) return ValueTask.CompletedTask;
            entry.Admitted = new(TaskCreationOptions.RunContinuationsAsynchronously);
            entry.Turn = _waiting.AddLast(entry);
            return new(entry.Admitted.Task.WaitAsync(cancellationToken));
        }
    }

    /// <summary>Notes that a call keeps the present root in memory, unless it already keeps an older one.</summary>
    public void HoldRoot(ResponseHold hold)
    {
        if (hold.Entry is not null) return;
        lock (_gate) Enter(hold);
    }

    /// <summary>Notes that a call waits for its client. Returns the present timestamp.</summary>
    public long Block(ResponseHold hold)
    {
        HoldRoot(hold);
        return time.GetTimestamp();
    }

    public void Release(ResponseHold hold)
    {
        lock (_gate)
        {
            Entry entry = hold.Entry!;
            hold.Entry = null;
            _entries.Remove(entry.Place!);
            if (entry.Turn?.List is not null) _waiting.Remove(entry.Turn);
            _bytes -= entry.Bytes;
            while (_waiting.First?.Value is { } next && TryAdmit(next))
            {
                _waiting.RemoveFirst();
                next.Admitted!.SetResult();
            }
        }
    }

    private Entry Enter(ResponseHold hold)
    {
        if (hold.Entry is { } known) return known;
        Entry entry = new(hold, new OldRoot(root(), hold.KeepsLaterRoots));
        _timer ??= time.CreateTimer(_ => Check(), null, CheckInterval, CheckInterval);
        entry.Place = _entries.AddLast(entry);
        return hold.Entry = entry;
    }

    private bool TryAdmit(Entry entry)
    {
        if (_bytes + entry.Wanted > maxBytes) return false;
        _bytes += entry.Bytes = entry.Wanted;
        return true;
    }

    private void Check()
    {
        try
        {
            while (TakeOldestRoot() is { } oldest) drop(oldest, true);
            foreach (ClientConnection stalled in TakeStalled()) drop(stalled, false);
        }
        catch (OutOfMemoryException)
        {
            // On a timer's thread, it would end the process. The next check follows in a moment.
        }
    }

    /// <summary>Returns null if the old roots fit.</summary>
    private ClientConnection? TakeOldestRoot()
    {
        lock (_gate)
        {
            StoreRoot now = root();
            Entry[] open = [.. _entries.Where(entry => !entry.Hold.Client.IsDropped)];
            if (open is not [var oldest, ..]) return null;
            long kept = OldRoot.KeptBy(Array.ConvertAll(open, entry => entry.Root), now);
            if (kept <= (storeBytes / 2) + Math.Max(0, Math.Max(storeBytes, oldest.Root.Size) - now.Size)) return null;
            oldest.Hold.Client.IsDropped = true;
            return oldest.Hold.Client;
        }
    }

    /// <summary>
    /// Returns the clients that have stopped reading for longest, as many as the waiting responses need.
    /// </summary>
    private List<ClientConnection> TakeStalled()
    {
        lock (_gate)
        {
            if (_entries.Count == 0)
            {
                _timer?.Dispose();
                _timer = null;
            }

            List<ClientConnection> taken = [];
            long needed = _waiting.Where(entry => !entry.Hold.Client.IsDropped).Sum(entry => entry.Wanted);
            if (needed == 0) return taken;
            ILookup<ClientConnection, Entry> holders = _entries.Where(entry => entry.Bytes > 0).ToLookup(entry => entry.Hold.Client);
            needed -= holders.Where(held => held.Key.IsDropped).Sum(held => held.Sum(entry => entry.Bytes));
            foreach (Entry entry in holders.SelectMany(held => held).OrderBy(entry => entry.Hold.BlockedSince))
            {
                if (needed <= 0) break;
                (ClientConnection client, long since) = (entry.Hold.Client, entry.Hold.BlockedSince);
                if (client.IsDropped || since == 0 || time.GetElapsedTime(since) < ClientConnections.StallTimeout) continue;
                client.IsDropped = true;
                taken.Add(client);
                needed -= holders[client].Sum(held => held.Bytes);
            }

            return taken;
        }
    }

    /// <summary>A call, with the store's figures at the time when it began to wait or to send.</summary>
    internal sealed class Entry(ResponseHold hold, OldRoot root)
    {
        public ResponseHold Hold => hold;

        public OldRoot Root => root;

        public long Wanted { get; set; }

        public long Bytes { get; set; }

        public LinkedListNode<Entry>? Place { get; set; }

        public LinkedListNode<Entry>? Turn { get; set; }

        public TaskCompletionSource? Admitted { get; set; }
    }
}
