namespace Tenure.Store;

/// <summary>
/// Builds a store from versions that already have their revisions: from a snapshot, or from another server. First come the
/// versions from before the compact revision, at most one of each key, and then all changes since, in their order.
/// </summary>
internal sealed class StoreBuilder
{
    private readonly TreeEditor<Bytes, KeyHistory, KeyOrder> _keys = new(PersistentTree<Bytes, KeyHistory, KeyOrder>.Empty);
    private readonly LeaseTable _leases = new(LeaseView.Empty);
    private readonly List<KeyValue> _changes = [];
    private EventLog _events = EventLog.Empty;

    /// <summary>The size of the versions and leases that were added so far.</summary>
    public long Size { get; private set; }

    public void Grant(Lease lease)
    {
        _leases.Grant(lease);
        Size += StoreSize.OfLeases(1);
    }

    /// <inheritdoc cref="LeaseTable.SetRemaining"/>
    public void SetRemaining(LeaseId lease, long seconds) => _leases.SetRemaining(lease, seconds);

    /// <summary>Adds a version that no watcher sees.</summary>
    public void AddBase(KeyValue version) => Add(version);

    public void AddChange(KeyValue change, Revision compactRevision)
    {
        _changes.Add(Add(change));
        // Nobody can read this tombstone, and no later compaction would remove it before the key changes again.
        if (change.IsTombstone && change.ModRevision <= compactRevision) _keys.Remove(change.Key);
    }

    /// <summary>Hands the latest changes to the event log. It is best to do this for many changes at once.</summary>
    public void KeepChanges()
    {
        _events = _events.Append(_changes);
        _changes.Clear();
    }

    public StoreRoot Build(Revision revision, Revision compactRevision, AlarmList alarms, AccessRules access)
    {
        KeepChanges();
        var keyspace = new Keyspace(_keys.Freeze(), revision, compactRevision);
        return new StoreRoot(keyspace, _events, _leases.Freeze(), alarms, access, StoreSize.Of(keyspace) + StoreSize.Of(access))
        { KeyCount = keyspace.Count(KeyRange.All, revision) };
    }

    /// <summary>
    /// Returns the version as it is stored. It shares its key and an equal value with the version before, as it may have
    /// in the store that it comes from. Otherwise a store could be too large to be loaded again.
    /// </summary>
    private KeyValue Add(KeyValue version)
    {
        ref KeyHistory slot = ref _keys.Slot(version.Key, out bool existed);
        KeyValue? previous = existed ? slot.Latest : null;
        if (previous is not null)
            version = version with { Key = previous.Key, Value = version.Value == previous.Value ? previous.Value : version.Value };
        if (previous?.ModRevision == version.ModRevision) _events = _events.WithHidden(previous);
        slot = existed ? slot.With(version) : new KeyHistory(version, null);
        _leases.Move(version.Key, previous?.Lease ?? LeaseId.None, version.Lease);
        Size += StoreSize.Of(version);
        return version;
    }
}
