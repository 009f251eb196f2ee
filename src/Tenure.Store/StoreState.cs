namespace Tenure.Store;

/// <summary>
/// The store while a command works on it. Everything that one command writes gets the same revision, the next one.
/// <see cref="EndCommand"/> completes the command.
/// </summary>
internal sealed class StoreState
{
    private readonly List<KeyValue> _changes = [];

    public StoreState(in Keyspace keyspace, EventLog events, in LeaseView leases)
    {
        Keys = new TreeEditor<Bytes, KeyHistory, KeyOrder>(keyspace.Keys);
        Leases = new LeaseTable(leases);
        Events = events;
        CompactRevision = keyspace.CompactRevision;
        Sealed = keyspace.Revision;
    }

    public TreeEditor<Bytes, KeyHistory, KeyOrder> Keys { get; }

    public LeaseTable Leases { get; }

    public EventLog Events { get; set; }

    public required AlarmList Alarms { get; set; }

    public required AccessRules Access { get; set; }

    /// <inheritdoc cref="StoreRoot.Size"/>
    public required long KeysSize { get; set; }

    /// <inheritdoc cref="StoreRoot.KeyCount"/>
    public required long KeyCount { get; set; }

    /// <inheritdoc cref="StoreRoot.FreedSize"/>
    public long FreedSize { get; set; }

    public Revision CompactRevision { get; set; }

    /// <summary>
    /// The latest revision that a reader inside the command sees. It is the command's own revision as soon as the
    /// command has written something.
    /// </summary>
    public Revision Visible => _changes.Count > 0 ? Sealed.Next : Sealed;

    /// <summary>The keys as the command sees them, including its own changes.</summary>
    public Keyspace Keyspace => new(Keys.Current, Visible, CompactRevision);

    /// <summary>The revision of the last command that has written something.</summary>
    private Revision Sealed { get; set; }

    /// <summary>Returns the same as <see cref="Keyspace"/>, but it stays valid while the command goes on.</summary>
    public Keyspace Freeze() => new(Keys.Freeze(), Visible, CompactRevision);

    /// <summary>Writes a key and returns its previous version, or null. The put must have been checked before.</summary>
    public KeyValue? Put(PutCommand put)
    {
        // The key stays in memory as long as it has versions. So it needs its own array, and must not keep the buffer
        // of the first command.
        Bytes key = put.Key.Detached();
        ref KeyHistory slot = ref Keys.Slot(key, out bool existed);
        KeyValue? previous = existed && !slot.Latest.IsTombstone ? slot.Latest : null;
        Invariant.Holds(previous is not null || !(put.IgnoreValue || put.IgnoreLease));

        var next = new KeyValue(
            existed ? slot.Latest.Key : key,
            put.IgnoreValue ? previous!.Value : put.Value.Trimmed(),
            previous?.CreateRevision ?? Sealed.Next,
            Sealed.Next,
            (previous?.Version ?? 0) + 1,
            put.IgnoreLease ? previous!.Lease : put.Lease);
        slot = existed ? With(slot, next) : new KeyHistory(next, null);
        if (!existed) KeysSize += StoreSize.Of(next);
        if (previous is null) KeyCount++;
        Leases.Move(next.Key, previous?.Lease ?? LeaseId.None, next.Lease);
        _changes.Add(next);
        return previous;
    }

    /// <summary>Deletes the keys of a range, and returns their last versions in key order.</summary>
    public List<KeyValue> Delete(KeyRange range)
    {
        List<KeyValue> deleted = Keyspace.Collect(range);
        foreach (KeyValue version in deleted)
        {
            ref KeyHistory slot = ref Keys.Slot(version.Key, out _);
            var tombstone = KeyValue.Tombstone(version.Key, Sealed.Next);
            slot = With(slot, tombstone);
            Leases.Move(version.Key, version.Lease, LeaseId.None);
            _changes.Add(tombstone);
            KeyCount--;
        }
        return deleted;
    }

    /// <summary>Goes on at a later revision without a change.</summary>
    public void SkipTo(Revision revision)
    {
        Invariant.Holds(_changes.Count == 0 && revision > Sealed);
        Sealed = revision;
    }

    private KeyHistory With(in KeyHistory history, KeyValue next)
    {
        KeysSize += StoreSize.Of(next);
        // The history forgets an earlier version of the same revision, but watchers still get it.
        if (history.Latest.ModRevision == next.ModRevision)
            (KeysSize, Events) = (KeysSize - StoreSize.Of(history.Latest), Events.WithHidden(history.Latest));
        return history.With(next);
    }

    /// <summary>Ends the command. Its changes become the next revision.</summary>
    public void EndCommand()
    {
        if (_changes.Count == 0) return;
        Sealed = Sealed.Next;
        Events = Events.Append(_changes);
        _changes.Clear();
    }

    /// <summary>Returns a root with all commands so far. Later changes copy the nodes that they share with it.</summary>
    public StoreRoot Seal()
    {
        EndCommand();
        return new StoreRoot(
            new Keyspace(Keys.Freeze(), Sealed, CompactRevision),
            Events,
            Leases.Freeze(),
            Alarms,
            Access,
            KeysSize)
        { FreedSize = FreedSize, KeyCount = KeyCount };
    }
}
