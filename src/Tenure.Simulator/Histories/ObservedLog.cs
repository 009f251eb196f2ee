namespace Tenure.Simulator.Histories;

/// <summary>
/// One member's log, calculated from its writes, and the part that its disk has confirmed. It does not depend on what
/// the member's own code says.
/// </summary>
internal sealed class ObservedLog
{
    private readonly List<LoggedEntry> _entries = [];
    private readonly Queue<PendingWrite> _pending = new();
    private ulong _baseIndex;
    private ulong _baseTerm;

    public ulong LastIndex => _baseIndex + (ulong)_entries.Count;

    /// <summary>Everything up to this index is durable.</summary>
    public ulong DurableIndex { get; private set; }

    /// <summary>Returns the term of an entry; 0 if it is not known.</summary>
    public ulong TermAt(ulong index) =>
        index == _baseIndex ? _baseTerm
        : index > _baseIndex && index <= LastIndex ? _entries[(int)(index - _baseIndex - 1)].Term
        : 0;

    /// <summary>Whether the log contains this entry. An entry that a snapshot has replaced counts as present.</summary>
    public bool Holds(ulong index, ulong term) => index <= _baseIndex || TermAt(index) == term;

    /// <summary>Whether this log's snapshot ends in an entry that the earlier log has with another term.</summary>
    public bool Supersedes(ObservedLog earlier) => earlier.TermAt(_baseIndex) is not 0 and var term && term < _baseTerm;

    public bool HoldsDurably(ulong index, ulong term) => index <= DurableIndex && Holds(index, term);

    /// <summary>
    /// A write was passed to the disk. The log is cut off from <paramref name="truncateFrom"/> on (0 for none), and
    /// then grows.
    /// </summary>
    public void Write(ulong write, ulong truncateFrom, ReadOnlySpan<LoggedEntry> entries)
    {
        if (truncateFrom > 0)
        {
            CutFrom(truncateFrom);
            DurableIndex = Math.Min(DurableIndex, truncateFrom - 1);
        }

        foreach (LoggedEntry entry in entries) _entries.Add(entry);
        _pending.Enqueue(new PendingWrite(write, truncateFrom, LastIndex));
    }

    /// <summary>The disk has confirmed all writes up to this one.</summary>
    public void Durable(ulong through)
    {
        while (_pending.TryPeek(out PendingWrite write) && write.Number <= through)
        {
            _pending.Dequeue();
            DurableIndex = write.LastIndex;
        }

        // Entries that a later write has removed were confirmed, but no longer belong to the log.
        foreach (PendingWrite write in _pending)
            if (write.TruncateFrom > 0) DurableIndex = Math.Min(DurableIndex, write.TruncateFrom - 1);
    }

    /// <summary>
    /// The member starts from its disk, or a snapshot replaces the beginning of its log. The log contains only these
    /// entries, and they are durable.
    /// </summary>
    public void Restart(ulong baseIndex, ulong baseTerm, ReadOnlySpan<LoggedEntry> entries)
    {
        (_baseIndex, _baseTerm) = (baseIndex, baseTerm);
        _entries.Clear();
        _pending.Clear();
        foreach (LoggedEntry entry in entries) _entries.Add(entry);
        DurableIndex = LastIndex;
    }

    private void CutFrom(ulong index)
    {
        if (index <= _baseIndex || index > LastIndex) return;
        int kept = (int)(index - _baseIndex - 1);
        _entries.RemoveRange(kept, _entries.Count - kept);
    }

    private readonly record struct PendingWrite(ulong Number, ulong TruncateFrom, ulong LastIndex);
}
