using Tenure.Raft;

namespace Tenure.Node.Log;

/// <summary>The log that a node finds when it starts. It does not keep entries that the snapshot contains.</summary>
/// <param name="snapshot">The end of the newest snapshot.</param>
internal sealed class RecoveredLog(LogPosition snapshot = default)
{
    private readonly List<Entry> _entries = [];
    private LogIndex _first = LogIndex.Zero.Next;

    /// <summary>The first index after the last gap; null if there was none.</summary>
    private LogIndex? _resumedAt;

    public HardState State { get; set; }

    /// <summary>The position before the first entry, where the snapshot or the entries that were taken end.</summary>
    public LogPosition Base { get; private set; } = snapshot;

    /// <summary>The memory that the entries take.</summary>
    public long Bytes { get; private set; }

    /// <summary>All entries after <see cref="Base"/>, without a gap.</summary>
    public IReadOnlyList<Entry> Entries => _entries;

    /// <summary>The index of the next entry.</summary>
    public LogIndex Next => new(_first.Value + (ulong)_entries.Count);

    /// <summary>The length of an incomplete write at the end of the log, which was removed.</summary>
    public long TornBytes { get; set; }

    /// <summary>The first damage that the recovery has passed without a loss, as a sentence without its period.</summary>
    public string? SkippedDamage { get; set; }

    /// <summary>Whether frames were lost, and no record has named an index since.</summary>
    public bool IsInGap { get; private set; }

    /// <summary>
    /// Whether lost frames matter. They may have contained later entries, or another entry than the snapshot's last one.
    /// The latter is ruled out if that entry was committed, or if the next one comes from the same leader.
    /// </summary>
    public bool NeedsLostFrames =>
        IsInGap
        || (_resumedAt == _first && _first > Base.Index && State.Commit < Base.Index
            && _entries.Count > 0 && _entries[0].Term != Base.Term);

    /// <summary>Notes that frames were lost here. They may have replaced any entry so far, so none is kept.</summary>
    public void BeginGap()
    {
        RestartAt(Next);
        IsInGap = true;
    }

    /// <summary>Ends a gap, if there is one. Returns false if the snapshot lacks some of the earlier entries.</summary>
    public bool TryResumeAt(LogIndex next)
    {
        if (!IsInGap) return true;
        if (next > Base.Index.Next) return false;
        RestartAt(next);
        _resumedAt = next;
        return true;
    }

    public bool TryAppend(in Entry entry)
    {
        if (!TryResumeAt(entry.Index)) return false;
        if (entry.Index != Next) return false;
        if (entry.Index < Base.Index)
        {
            _first = entry.Index.Next;
            return true;
        }

        _entries.Add(entry);
        Bytes += entry.MemoryBytes;
        return true;
    }

    /// <summary>Removes the committed entries and returns them. No later frame can replace them.</summary>
    public Entry[] TakeCommitted()
    {
        LogIndex through = LogIndex.Smaller(State.Commit, Next.Previous);
        if (through <= Base.Index || !Reaches(Base)) return [];
        Entry[] taken = [.. _entries[Offset(Base.Index.Next)..Offset(through.Next)]];
        Remove(0, Offset(through.Next));
        (Base, _first) = (taken[^1].Position, through.Next);
        return taken;
    }

    /// <summary>
    /// Removes entries from this index on. The index may be before the first remaining entry, if earlier segments were
    /// deleted.
    /// </summary>
    public bool TryTruncate(LogIndex from)
    {
        if (from == LogIndex.Zero || !TryResumeAt(from) || from > Next) return false;
        if (from <= _first) RestartAt(from);
        else Remove(Offset(from), _entries.Count - Offset(from));
        return true;
    }

    /// <summary>Removes all entries, and sets the index of the next one.</summary>
    public void RestartAt(LogIndex next)
    {
        Remove(0, _entries.Count);
        _first = next;
        IsInGap = false;
    }

    /// <summary>
    /// Makes the log continue after the snapshot. If the log contains the snapshot's last entry, all later entries stay,
    /// because others may have been notified that they are here (Ongaro's dissertation, §5). Otherwise the log is behind
    /// the cluster or differs from it, and is removed completely. Returns false if entries between the snapshot and the
    /// log are missing.
    /// </summary>
    public bool TryFollow(out bool isKept)
    {
        LogPosition snapshot = Base;
        isKept = Reaches(snapshot);
        if (_first > snapshot.Index.Next) return false;
        Remove(0, isKept ? Offset(snapshot.Index.Next) : _entries.Count);
        _first = snapshot.Index.Next;
        // A complete snapshot may have arrived just before a crash, from a term that this member had not learned of.
        if (State.Term < snapshot.Term) State = new HardState(snapshot.Term, NodeId.None, snapshot.Index);
        State = State with { Commit = LogIndex.Larger(State.Commit, snapshot.Index) };
        return true;
    }

    /// <summary>Whether the entries continue the snapshot: either directly, or because they contain its last entry.</summary>
    private bool Reaches(LogPosition snapshot) =>
        _first == snapshot.Index.Next
        || (_first <= snapshot.Index && snapshot.Index < Next && _entries[Offset(snapshot.Index)].Term == snapshot.Term);

    private void Remove(int offset, int count)
    {
        for (int i = 0; i < count; i++) Bytes -= _entries[offset + i].MemoryBytes;
        _entries.RemoveRange(offset, count);
    }

    private int Offset(LogIndex index) => (int)(index.Value - _first.Value);
}
