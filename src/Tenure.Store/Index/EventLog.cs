using System.Collections.Immutable;

namespace Tenure.Store;

/// <summary>
/// All changes since the compact revision, in their order, for watchers. Successive logs share their chunks, and each
/// uses only its own part. Only one machine appends, and always to its latest log.
/// </summary>
internal sealed class EventLog
{
    /// <summary>How many events one array contains.</summary>
    public const int ChunkLength = SmallBlock * SmallBlock;

    /// <summary>The length of the smallest blocks of an <see cref="EventSearch"/>, and the factor to the next length.</summary>
    public const int SmallBlock = 32;

    public const int LargeBlock = SmallBlock * ChunkLength;

    public static readonly EventLog Empty = new([], 0, 0, [], 0);

    private readonly Chunk[] _chunks;

    /// <summary>How many events were removed before the first. Blocks keep their places when that number grows.</summary>
    private readonly long _removed;

    private readonly int _start;

    /// <summary>The puts that their own transaction has deleted, oldest first.</summary>
    private readonly ImmutableQueue<KeyValue> _hidden;

    private EventLog(Chunk[] chunks, long removed, int count, ImmutableQueue<KeyValue> hidden, long hiddenSize)
    {
        (_hidden, HiddenSize) = (hidden, hiddenSize);
        _chunks = chunks;
        _removed = removed;
        _start = (int)(removed % ChunkLength);
        Count = count;
    }

    public int Count { get; }

    /// <summary>The size of the values that only this log keeps in memory, because no key's history has them.</summary>
    public long HiddenSize { get; }

    public KeyValue this[int index] => _chunks[(_start + index) / ChunkLength].Events[(_start + index) % ChunkLength];

    /// <summary>Where the block with this event begins. The result is negative if its first events were removed.</summary>
    public int StartOfBlock(int index, int blockLength) => index - (int)((_removed + index) % blockLength);

    /// <summary>The place for the sorted positions of a complete block. All logs that have the block share it.</summary>
    public ref ushort[]? OrderOfBlock(int block, int blockLength)
    {
        (int chunk, int offset) = Math.DivRem(_start + block, ChunkLength);
        return ref _chunks[chunk].Orders[blockLength switch { LargeBlock => 0, ChunkLength => 1, _ => 2 + (offset / SmallBlock) }];
    }

    public EventLog Append(List<KeyValue> events)
    {
        Chunk[] chunks = WithRoomFor(events.Count);
        int end = _start + Count;
        foreach (KeyValue change in events)
        {
            (chunks[end / ChunkLength] ??= new(new KeyValue[ChunkLength])).Events[end % ChunkLength] = change;
            end++;
        }
        return new(chunks, _removed, Count + events.Count, _hidden, HiddenSize);
    }

    /// <summary>Notes that a key's history has dropped a version for a later one of the same revision.</summary>
    public EventLog WithHidden(KeyValue version) =>
        version.IsTombstone ? this : new(_chunks, _removed, Count, _hidden.Enqueue(version), HiddenSize + StoreSize.Of(version));

    /// <summary>
    /// Returns the log without its oldest events. This visits the list of chunks and copies one chunk, so that the
    /// removed events do not stay in memory. It is best to remove a whole chunk at a time.
    /// </summary>
    public EventLog WithoutFirst(int count)
    {
        int start = _start + count;
        Chunk[] chunks = _chunks[(start / ChunkLength)..];
        start %= ChunkLength;
        if (start > 0)
        {
            chunks[0] = new([.. chunks[0].Events]);
            chunks[0].Events.AsSpan(0, start).Clear();
        }
        (ImmutableQueue<KeyValue> hidden, long hiddenSize) = (_hidden, HiddenSize);
        for (; count > 0 && !hidden.IsEmpty && hidden.Peek().ModRevision <= this[count - 1].ModRevision; hidden = hidden.Dequeue())
            hiddenSize -= StoreSize.Of(hidden.Peek());
        return new(chunks, _removed + count, Count - count, hidden, hiddenSize);
    }

    /// <summary>The position of the first event at or after <paramref name="revision"/>.</summary>
    public int FirstFrom(Revision revision)
    {
        int low = 0;
        int high = Count;
        while (low < high)
        {
            int middle = (low + high) >>> 1;
            if (this[middle].ModRevision < revision) low = middle + 1;
            else high = middle;
        }
        return low;
    }

    private Chunk[] WithRoomFor(int more)
    {
        int needed = (_start + Count + more + ChunkLength - 1) / ChunkLength;
        if (needed <= _chunks.Length) return _chunks;
        var chunks = new Chunk[Math.Max(needed, _chunks.Length * 2)];
        _chunks.CopyTo(chunks, 0);
        return chunks;
    }

    private sealed class Chunk(KeyValue[] events)
    {
        public KeyValue[] Events => events;

        /// <summary>The orders of the blocks that begin here: a large one, the chunk itself, and its small ones.</summary>
        public ushort[]?[] Orders { get; } = new ushort[2 + SmallBlock][];
    }
}
