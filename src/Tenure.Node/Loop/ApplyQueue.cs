using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Loop;

/// <summary>
/// The committed entries that are not applied yet. Usually a batch applies all of them. While any remain, the loop takes only
/// urgent events, which bring no entries, so the queue stays within the limits of the log.
/// </summary>
internal sealed class ApplyQueue
{
    private readonly Queue<Entry> _entries = new();

    /// <summary>The last entry that grants or revokes each lease, as far as the entries have been examined.</summary>
    private readonly Dictionary<LeaseId, LogIndex> _leases = [];
    private LogIndex _lastRuleChange;
    private LogIndex _examined;
    private LogIndex _last;

    public bool IsEmpty => _entries.Count == 0;

    public void Add(List<Entry> committed)
    {
        if (committed.Count == 0) return;
        if (IsEmpty) _leases.Clear();
        foreach (Entry entry in committed) _entries.Enqueue(entry);
        _last = committed[^1].Index;
    }

    public bool TryTake(out Entry entry) => _entries.TryDequeue(out entry);

    /// <summary>A snapshot contains all entries.</summary>
    public void Clear() => _entries.Clear();

    /// <summary>Whether an entry changes the users, their rights, or the members.</summary>
    public bool ChangesRules()
    {
        Examine();
        return Contains(_lastRuleChange);
    }

    public bool GrantsOrRevokes(LeaseId lease)
    {
        Examine();
        return Contains(_leases.GetValueOrDefault(lease));
    }

    private bool Contains(LogIndex index) => _entries.TryPeek(out Entry first) && index >= first.Index;

    /// <summary>Reads each entry at most once, and only if something wants to overtake it.</summary>
    private void Examine()
    {
        if (_examined == _last) return;
        foreach (Entry entry in _entries.Where(entry => entry.Index > _examined))
        {
            Command? command = CommandOf(entry);
            if (command is LeaseGrantCommand grant) _leases[grant.Lease] = entry.Index;
            if (command is LeaseRevokeCommand revoke) _leases[revoke.Lease] = entry.Index;
            if (command is AccessCommand || entry.Kind == EntryKind.Configuration) _lastRuleChange = entry.Index;
        }

        _examined = _last;
    }

    private static Command? CommandOf(Entry entry)
    {
        if (entry.Kind != EntryKind.Command || !Envelope.TryOpen(entry.Data, out Envelope envelope)) return null;
        if (envelope.Kind != EnvelopeKind.StoreCommand || !CommandCodec.TryRead(envelope.Content, out Command? command, out _)) return null;
        return command is CallerCommand called ? called.Command : command;
    }
}
