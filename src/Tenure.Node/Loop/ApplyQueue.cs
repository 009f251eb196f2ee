using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Loop;

/// <summary>
/// The committed entries that are not applied yet. Usually a batch applies all of them. Otherwise the loop takes only urgent
/// events, which bring no entries, and beside a <see cref="LongEntry"/> it takes entries only until the log is full.
/// </summary>
internal sealed class ApplyQueue
{
    /// <summary>Beyond so many deletions of ranges, each key counts as deleted, because comparing them all would take too long.</summary>
    private const int MaxRanges = 1024;

    private readonly Queue<Entry> _entries = new();

    /// <summary>The last entry that grants or revokes each lease, as far as the entries have been examined.</summary>
    private readonly Dictionary<LeaseId, LogIndex> _leases = [];

    /// <summary>The keys that the examined entries may delete, or attach to a lease. Some of these entries may be applied.</summary>
    private readonly HashSet<Bytes> _keys = [];
    private readonly HashSet<KeyRange> _ranges = [];
    private LogIndex _lastRuleChange;
    private LogIndex _lastCheckpoints;
    private LogIndex _examined;
    private LogIndex _last;

    /// <summary>When this entry is applied, the findings are dropped. So they stay few, also if the queue is never empty.</summary>
    private LogIndex _keptThrough;

    public bool IsEmpty => _entries.Count == 0;

    /// <summary>The next entry. It stays here until it is applied, so that nothing overtakes it unexamined.</summary>
    public Entry First => _entries.Peek();

    /// <summary>The term of the last committed entry.</summary>
    public Term LastTerm { get; private set; }

    public void Add(List<Entry> committed)
    {
        if (committed.Count == 0) return;
        foreach (Entry entry in committed) _entries.Enqueue(entry);
        _last = committed[^1].Index;
        LastTerm = committed[^1].Term;
    }

    public void RemoveFirst()
    {
        LogIndex applied = _entries.Dequeue().Index;
        if (applied < _keptThrough) return;
        _leases.Clear();
        _keys.Clear();
        _ranges.Clear();
        _examined = applied;
        _keptThrough = _last;
    }

    /// <summary>A snapshot contains all entries.</summary>
    public void Clear() => _entries.Clear();

    /// <summary>Whether an entry changes the users, their rights, or the members.</summary>
    public bool ChangesRules()
    {
        Examine();
        return Contains(_lastRuleChange);
    }

    public bool WritesCheckpoints()
    {
        Examine();
        return Contains(_lastCheckpoints);
    }

    public bool GrantsOrRevokes(LeaseId lease)
    {
        Examine();
        return Contains(_leases.GetValueOrDefault(lease));
    }

    /// <summary>Whether a key that exists in the applied state may be gone after these entries.</summary>
    public bool MayDelete(KeyValue present) =>
        GrantsOrRevokes(present.Lease)
        || _keys.Contains(present.Key)
        || _ranges.Count > MaxRanges
        || _ranges.Any(range => range.Contains(present.Key));

    private bool Contains(LogIndex index) => _entries.TryPeek(out Entry first) && index >= first.Index;

    /// <summary>Reads each entry at most twice, and only if something wants to overtake it.</summary>
    private void Examine()
    {
        if (_examined == _last) return;
        foreach (Entry entry in _entries.Where(entry => entry.Index > _examined))
        {
            Command? command = CommandOf(entry);
            if (command is LeaseGrantCommand grant) _leases[grant.Lease] = entry.Index;
            if (command is LeaseRevokeCommand revoke) _leases[revoke.Lease] = entry.Index;
            if (command is AccessCommand || entry.Kind == EntryKind.Configuration) _lastRuleChange = entry.Index;
            if (command is LeaseCheckpointCommand) _lastCheckpoints = entry.Index;
            if (command is Operation operation) NoteKeys(operation);
        }

        _examined = _last;
    }

    private void NoteKeys(Operation operation)
    {
        switch (operation)
        {
            case DeleteRangeCommand { Range.IsSingleKey: true } delete:
                _keys.Add(delete.Range.Start);
                break;
            case DeleteRangeCommand delete:
                _ranges.Add(delete.Range);
                break;
            case PutCommand put when put.Lease != LeaseId.None:
                _keys.Add(put.Key);
                break;
            case TransactionCommand transaction:
                foreach (Operation part in transaction.Success.Concat(transaction.Failure)) NoteKeys(part);
                break;
        }
    }

    private static Command? CommandOf(Entry entry)
    {
        if (entry.Kind != EntryKind.Command || !Envelope.TryOpen(entry.Data, out Envelope envelope)) return null;
        if (envelope.Kind != EnvelopeKind.StoreCommand || !CommandCodec.TryRead(envelope.Content, out Command? command, out _)) return null;
        return command.WithoutCaller();
    }
}
