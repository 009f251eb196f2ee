using System.Runtime.InteropServices;

namespace Tenure.Raft;

/// <summary>
/// The replicated log in memory. <see cref="Journal"/> knows which part of it is durable. The log begins after
/// <see cref="Base"/>, and a snapshot replaces everything before that. The terms never fall along the log, and the
/// searches below rely on this.
/// </summary>
internal sealed class RaftLog
{
    /// <summary>The approximate size of an entry's term, index and kind in a message.</summary>
    public const int EntryOverheadBytes = 16;

    private readonly List<Entry> _entries;
    private readonly ConfigurationHistory _configurations;

    /// <summary>A running total of the entries' memory, at the base and after each entry.</summary>
    private readonly List<long> _totals = [0];

    public RaftLog(LogBase start, IReadOnlyList<Entry> entries)
    {
        Base = start.Last;
        _configurations = new ConfigurationHistory(start);
        _entries = new List<Entry>(entries.Count);
        foreach (Entry entry in entries) Append(entry);
    }

    private RaftLog(RaftLog other)
    {
        Base = other.Base;
        _configurations = other._configurations.Copy();
        _entries = [.. other._entries];
        _totals = [.. other._totals];
    }

    /// <summary>The last position that is in the snapshot and no longer in the log.</summary>
    public LogPosition Base { get; private set; }

    public LogPosition Last => _entries.Count == 0 ? Base : _entries[^1].Position;

    /// <summary>The configuration in effect, which is the newest in the log.</summary>
    public Configuration Configuration => _configurations.Newest;

    public LogIndex ConfigurationIndex => _configurations.NewestIndex;

    public Entry this[LogIndex index] => _entries[Offset(index)];

    /// <summary>Creates a copy. Entries never change, so both logs share their data.</summary>
    public RaftLog Copy() => new(this);

    public void Describe(ref StateHash hash)
    {
        Base.Describe(ref hash);
        _configurations.Describe(ref hash);
        hash.Add((ulong)_entries.Count);
        foreach (ref readonly Entry entry in CollectionsMarshal.AsSpan(_entries)) entry.Describe(ref hash);
    }

    /// <summary>The memory of the entries in the log that come after an index.</summary>
    public long BytesAfter(LogIndex index) => _totals[^1] - _totals[Offset(LogIndex.Larger(index, Base.Index).Next)];

    /// <summary>The lowest index, not below the base, after which the entries take at most this much memory.</summary>
    public LogIndex LowestWithin(long bytes)
    {
        int found = _totals.BinarySearch(_totals[^1] - bytes);
        return new LogIndex(Base.Index.Value + (ulong)(found < 0 ? ~found : found));
    }

    public Configuration ConfigurationAt(LogIndex index) => _configurations.At(index);

    /// <summary>The position of an entry in the log, or of the base.</summary>
    public LogPosition PositionAt(LogIndex index) => index == Base.Index ? Base : this[index].Position;

    /// <summary>
    /// Whether a leader's log with this position is the same as this one up to there. Everything in a snapshot is
    /// committed, and a leader has all committed entries.
    /// </summary>
    public bool Agrees(LogPosition position) =>
        position.Index < Base.Index || (position.Index <= Last.Index && PositionAt(position.Index) == position);

    public void Append(ReadOnlySpan<Entry> entries)
    {
        foreach (Entry entry in entries) Append(entry);
    }

    public void TruncateFrom(LogIndex first)
    {
        Invariant.Holds(first > Base.Index && first <= Last.Index);
        int offset = Offset(first);
        _totals.RemoveRange(offset + 1, _entries.Count - offset);
        _entries.RemoveRange(offset, _entries.Count - offset);
        _configurations.TruncateFrom(first);
    }

    /// <summary>Removes the entries up to this index, including it.</summary>
    public void Compact(LogIndex through)
    {
        LogPosition last = PositionAt(through);
        _configurations.Compact(through);
        _totals.RemoveRange(0, Offset(through.Next));
        _entries.RemoveRange(0, Offset(through.Next));
        Base = last;
    }

    /// <summary>Removes everything, because a snapshot replaces it.</summary>
    public void Restart(LogBase start)
    {
        _totals.RemoveRange(1, _entries.Count);
        _entries.Clear();
        _configurations.Restart(start);
        Base = start.Last;
    }

    /// <summary>
    /// The last index at or before <paramref name="index"/> whose term is not above <paramref name="term"/>. The log no longer
    /// knows the terms before its base. So it returns an index up to the base unchanged.
    /// </summary>
    public LogIndex LastNotAbove(Term term, LogIndex index)
    {
        if (index <= Base.Index) return index;

        ulong low = Base.Index.Value;
        ulong high = LogIndex.Smaller(index, Last.Index).Value;
        while (low < high)
        {
            ulong middle = low + (high - low + 1) / 2;
            if (this[new LogIndex(middle)].Term <= term) low = middle;
            else high = middle - 1;
        }

        return new LogIndex(low);
    }

    /// <summary>Entries from <paramref name="first"/> on, as many as fit into the limit, but at least one if there is one.</summary>
    public Entry[] From(LogIndex first, int maxBytes)
    {
        if (first > Last.Index) return [];

        ReadOnlySpan<Entry> entries = CollectionsMarshal.AsSpan(_entries)[Offset(first)..];
        long bytes = SizeOf(entries[0]);
        int count = 1;
        while (count < entries.Length && (bytes += SizeOf(entries[count])) <= maxBytes) count++;
        return entries[..count].ToArray();
    }

    private static long SizeOf(in Entry entry) => (long)entry.Data.Length + EntryOverheadBytes;

    private int Offset(LogIndex index) => checked((int)(index.Value - Base.Index.Value - 1));

    private void Append(in Entry entry)
    {
        Invariant.Holds(entry.Index == Last.Index.Next);
        Invariant.Holds(entry.Term >= Last.Term);
        _entries.Add(entry);
        _totals.Add(_totals[^1] + entry.MemoryBytes);
        _configurations.Append(entry);
    }
}
