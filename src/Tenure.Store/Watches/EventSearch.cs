namespace Tenure.Store;

/// <summary>
/// Finds the events of one watch without reading those of other keys. The log consists of blocks of 32,768 events, these of
/// blocks of 1,024, and these of blocks of 32. The first search that needs a complete block sorts its positions by key, and
/// all later ones use a binary search. So writers pay nothing for this index (ADR 74).
/// </summary>
internal sealed class EventSearch(EventLog events, KeyRange range, ChangeKinds kinds)
{
    /// <summary>Reading so many events costs no more than a binary search.</summary>
    private const int MaxReadOneByOne = 8;

    /// <summary>How many events were read or sorted so far.</summary>
    public long Cost { get; private set; }

    public EventLog Events => events;

    /// <summary>Returns the positions of the watch's events, in order. The end is exclusive.</summary>
    public IEnumerable<int> Find(int start, int end)
    {
        // A watch that wants every event needs no index.
        for (; start < end && Matches(start); start++) yield return start;
        if (start + 1 >= end) yield break;
        foreach (int position in Find(start + 1, end, EventLog.LargeBlock)) yield return position;
    }

    private IEnumerable<int> Find(int start, int end, int blockLength)
    {
        if (blockLength == 1 || end - start <= MaxReadOneByOne) return Enumerable.Range(start, end - start).Where(Matches);
        int smaller = blockLength / EventLog.SmallBlock;
        return end - start <= smaller ? Find(start, end, smaller) : FindInBlocks(start, end, blockLength);
    }

    private IEnumerable<int> FindInBlocks(int start, int end, int blockLength)
    {
        List<int> few = [];
        for (int block = events.StartOfBlock(start, blockLength); block < end; block += blockLength)
        {
            int first = Math.Max(start, block);
            int after = Math.Min(end, block + blockLength);
            bool isComplete = block >= 0 && block + blockLength <= events.Count;
            bool hasFew = isComplete && TryListFew(block, blockLength, few);
            foreach (int position in hasFew ? few : Find(first, after, blockLength / EventLog.SmallBlock))
            {
                if (position >= first && position < after) yield return position;
            }
        }
    }

    /// <summary>Lists the watch's events in a block, unless they are so many that they pay for a search of each of its parts.</summary>
    private bool TryListFew(int block, int blockLength, List<int> few)
    {
        // Two threads may sort a block at once. Both get a valid order, and publish it only when it is complete.
        ushort[] order = events.OrderOfBlock(block, blockLength) ??= Sort(block, blockLength);
        few.Clear();
        if (kinds.HasFlag(ChangeKinds.Puts)) AddFew(block, order, isTombstone: false, few);
        if (kinds.HasFlag(ChangeKinds.Deletions)) AddFew(block, order, isTombstone: true, few);
        few.Sort();
        return few.Count <= EventLog.SmallBlock;
    }

    private void AddFew(int block, ushort[] order, bool isTombstone, List<int> few)
    {
        SortKey wanted = new(isTombstone, range.Start);
        int low = 0;
        for (int high = order.Length; low < high;)
        {
            int middle = (low + high) >>> 1;
            if (Read(block + order[middle]).CompareTo(wanted) < 0) low = middle + 1;
            else high = middle;
        }

        for (; low < order.Length && few.Count <= EventLog.SmallBlock; low++)
        {
            SortKey found = Read(block + order[low]);
            if (found.IsTombstone != isTombstone || !range.IsBeforeEnd(found.Key)) return;
            few.Add(block + order[low]);
        }
    }

    private ushort[] Sort(int block, int blockLength)
    {
        var keys = new SortKey[blockLength];
        ushort[] order = new ushort[blockLength];
        for (int offset = 0; offset < blockLength; offset++)
        {
            keys[offset] = Read(block + offset);
            order[offset] = (ushort)offset;
        }

        Array.Sort(keys, order);
        return order;
    }

    private bool Matches(int position) => range.Contains(Read(position).Key) && kinds.Include(events[position]);

    private SortKey Read(int position)
    {
        Cost++;
        KeyValue change = events[position];
        return new(change.IsTombstone, change.Key);
    }

    /// <summary>Puts come before deletions, so that a watch with a filter skips the other kind, too.</summary>
    private readonly record struct SortKey(bool IsTombstone, Bytes Key) : IComparable<SortKey>
    {
        public int CompareTo(SortKey other) =>
            IsTombstone == other.IsTombstone ? Key.CompareTo(other.Key) : IsTombstone.CompareTo(other.IsTombstone);
    }
}
