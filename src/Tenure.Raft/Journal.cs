namespace Tenure.Raft;

/// <summary>
/// Mediates between the state in memory and the disk. It collects the changes of one call, and returns them as one atomic
/// <see cref="Write"/> at the end. So a term never becomes durable without its vote. A message that must wait for the
/// disk finds out here which write it needs.
/// </summary>
internal sealed class Journal
{
    /// <summary>
    /// Writes that are not durable yet, oldest first. The driver limits their number: it passes in no new work while
    /// its disk is behind.
    /// </summary>
    private readonly List<PendingWrite> _pending;

    private WriteId _last = WriteId.None;
    private WriteId _durable = WriteId.None;
    private WriteId _hardState = WriteId.None;
    private HardState _saved;

    private bool _staged;
    private LogPosition? _restartAt;
    private LogIndex? _truncateFrom;
    private Entry[] _entries = [];

    public Journal(HardState saved, LogIndex durableIndex)
    {
        _pending = [];
        _saved = saved;
        DurableIndex = durableIndex;
    }

    private Journal(Journal other)
    {
        _pending = [.. other._pending];
        _last = other._last;
        _durable = other._durable;
        _hardState = other._hardState;
        _saved = other._saved;
        DurableIndex = other.DurableIndex;
    }

    /// <summary>The log is durable up to this index, as far as <see cref="Written"/> has reported.</summary>
    public LogIndex DurableIndex { get; private set; }

    /// <summary>The write that a message needs if it depends on the present term and vote.</summary>
    public WriteId AfterHardState => _hardState > _durable ? _hardState : WriteId.None;

    private WriteId Next => new(_last.Value + 1);

    /// <summary>The last index of the log with the present changes; zero if they do not extend it.</summary>
    private LogIndex StagedIndex => _entries.Length > 0 ? _entries[^1].Index : _restartAt?.Index ?? LogIndex.Zero;

    /// <summary>Creates a copy. Call it only between two calls, when there are no collected changes.</summary>
    public Journal Copy()
    {
        Invariant.Holds(!_staged);
        return new Journal(this);
    }

    /// <summary>
    /// Adds the state. Writes are counted from the last durable one, because their absolute number has no effect.
    /// </summary>
    public void Describe(ref StateHash hash)
    {
        hash.Add((ulong)_pending.Count);
        foreach (PendingWrite write in _pending)
        {
            hash.Add(write.Id.Value - _durable.Value);
            hash.Add(write.LastIndex.Value);
        }

        hash.Add(_last.Value - _durable.Value);
        hash.Add(_hardState > _durable ? _hardState.Value - _durable.Value : 0);
        _saved.Describe(ref hash);
        hash.Add(DurableIndex.Value);
    }

    /// <summary>The write that a message needs if it says that this node has the log up to <paramref name="index"/>.</summary>
    public WriteId AfterEntry(LogIndex index)
    {
        if (index <= DurableIndex) return WriteId.None;

        foreach (PendingWrite write in _pending)
            if (write.LastIndex >= index) return write.Id;

        Invariant.Holds(index <= StagedIndex);
        return Next;
    }

    public void StageHardState()
    {
        _staged = true;
        _hardState = Next;
    }

    public void StageEntries(Entry[] entries)
    {
        _staged = true;
        _entries = _entries.Length == 0 ? entries : [.. _entries, .. entries];
    }

    public void StageTruncation(LogIndex first)
    {
        Invariant.Holds(_entries.Length == 0);
        _staged = true;
        _truncateFrom = first;
        Void(above: first.Previous);
    }

    /// <summary>A snapshot replaces the log. The driver has already made the snapshot durable.</summary>
    /// <param name="kept">The last index at which the old log agrees with the snapshot.</param>
    public void StageRestart(LogPosition at, LogIndex kept)
    {
        Invariant.Holds(_entries.Length == 0 && _truncateFrom is null);
        _staged = true;
        _restartAt = at;
        Void(above: kept);
    }

    /// <summary>
    /// Returns the collected changes as a write. The commit index is part of it. If only the commit index changed, it
    /// waits for <see cref="FlushCommit"/>.
    /// </summary>
    public void Flush(HardState state, Effects effects)
    {
        if (!_staged) return;

        Emit(state, mustSync: true, effects);
        _staged = false;
        _restartAt = null;
        _truncateFrom = null;
        _entries = [];
    }

    public bool IsCommitUnsaved(HardState state) => _saved != state;

    public void FlushCommit(HardState state, Effects effects)
    {
        if (!_staged && IsCommitUnsaved(state)) Emit(state, mustSync: false, effects);
    }

    public void Written(WriteId through)
    {
        Invariant.Holds(through <= _last);
        if (through <= _durable) return;

        _durable = through;
        int done = 0;
        while (done < _pending.Count && _pending[done].Id <= through)
        {
            DurableIndex = LogIndex.Larger(DurableIndex, _pending[done].LastIndex);
            done++;
        }

        _pending.RemoveRange(0, done);
    }

    private void Emit(HardState state, bool mustSync, Effects effects)
    {
        _last = Next;
        _saved = state;
        effects.Writes.Add(new Write(_last, state, _restartAt, _truncateFrom, _entries, mustSync));
        if (StagedIndex > LogIndex.Zero) _pending.Add(new PendingWrite(_last, StagedIndex));
    }

    /// <summary>
    /// Some writes that are not durable yet may contain entries that were removed since. When those writes complete,
    /// that says nothing about the entries that replaced them.
    /// </summary>
    private void Void(LogIndex above)
    {
        DurableIndex = LogIndex.Smaller(DurableIndex, above);
        for (int i = 0; i < _pending.Count; i++)
            _pending[i] = _pending[i] with { LastIndex = LogIndex.Smaller(_pending[i].LastIndex, above) };
    }

    private readonly record struct PendingWrite(WriteId Id, LogIndex LastIndex);
}
