namespace Tenure.Store;

/// <summary>
/// The whole store at one moment. It never changes, so every thread can read it without a lock while further commands
/// are applied. A root is also a snapshot.
/// </summary>
internal sealed class StoreRoot
{
    public static readonly StoreRoot Empty = new(
        new Keyspace(PersistentTree<Bytes, KeyHistory, KeyOrder>.Empty, Revision.First, Revision.NeverCompacted),
        EventLog.Empty,
        LeaseView.Empty,
        AlarmList.Empty,
        AccessRules.Empty,
        keysSize: 0);

    private readonly Keyspace _keyspace;
    private readonly EventLog _events;
    private readonly LeaseView _leases;
    private readonly long _keysSize;

    public StoreRoot(in Keyspace keyspace, EventLog events, in LeaseView leases, AlarmList alarms, AccessRules access, long keysSize)
    {
        _keyspace = keyspace;
        _events = events;
        _leases = leases;
        Alarms = alarms;
        Access = access;
        _keysSize = keysSize;
    }

    public Revision Revision => _keyspace.Revision;

    public AlarmList Alarms { get; }

    public AccessRules Access { get; }

    /// <summary>What the reader of this root may do. The server gives each caller a root of its own, see <see cref="For"/>.</summary>
    public AccessRights Rights { get; private init; } = AccessRights.All;

    /// <summary>How much the store holds, in bytes, as <see cref="StoreSize"/> counts it.</summary>
    public long Size => _keysSize + _events.HiddenSize + StoreSize.OfLeases(_leases.Leases.Count);

    /// <summary>
    /// How many bytes this member's store has let go of since the process started. The difference between two roots is
    /// the most that the older one keeps in memory beside the newer.
    /// </summary>
    public long FreedSize { get; init; }

    /// <summary>How many keys exist at the latest revision.</summary>
    public long KeyCount { get; init; }

    /// <summary>How many keys have a lease.</summary>
    public int AttachedKeyCount => _leases.Attachments.Count;

    /// <summary>How many changes there were after the compact revision.</summary>
    public int HistoryLength => _events.Count - _events.FirstFrom(new Revision(CompactRevision.Value + 1));

    /// <summary>The compact revision. Reads below it are refused. It is <see cref="Revision.NeverCompacted"/> at first.</summary>
    public Revision CompactRevision => _keyspace.CompactRevision;

    /// <summary>
    /// Returns a <see cref="RangeResult"/>, or a <see cref="CommandFailure"/> if the revision is in the future or
    /// compacted, or if the reader may not see the keys.
    /// </summary>
    public CommandResult Range(RangeQuery query) => Read(query).Evaluated();

    /// <summary>Does the same, but returns a <see cref="DeferredRange"/>, for a range that may be large.</summary>
    public CommandResult Read(RangeQuery query) =>
        Rights.RefuseRead(query.Range) is { } refusal ? new CommandFailure(Revision, refusal) : DeferredRange.Of(_keyspace, query);

    /// <summary>
    /// Returns about how many keys a command visits when it is applied. It stops counting above <paramref name="max"/>.
    /// </summary>
    public int ApplyCost(Command command, int max)
    {
        if (command is DeleteRangeCommand delete) return Math.Max(1, _keyspace.ScanCost(delete.Range, max));
        if (command is LeaseRevokeCommand revoke) return _leases.ScanKeysOf(revoke.Lease).Take(max + 1).Count();
        if (command is not TransactionCommand transaction) return 1;
        int cost = 0;
        for (int i = 0; i < transaction.Comparisons.Count && cost <= max; i++)
            cost += Math.Max(1, _keyspace.ScanCost(transaction.Comparisons[i].Range, max - cost));
        for (int i = 0; i < transaction.Success.Count && cost <= max; i++) cost += ApplyCost(transaction.Success[i], max - cost);
        for (int i = 0; i < transaction.Failure.Count && cost <= max; i++) cost += ApplyCost(transaction.Failure[i], max - cost);
        return cost;
    }

    /// <summary>Returns how many of the present keys the deletes of a command cover, in all its branches.</summary>
    public long CountDeleted(Command command) => CountDeleted(command, new KeyRangeSet());

    /// <summary>Executes a transaction that only reads.</summary>
    public CommandResult Read(TransactionCommand transaction)
    {
        Invariant.Holds(transaction.OnlyReads());
        return Refuse(transaction) is { } refusal ? new CommandFailure(Revision, refusal) : new TransactionRun(Thaw()).Run(transaction);
    }

    /// <summary>Returns the key's current version, or null.</summary>
    public KeyValue? Find(Bytes key)
    {
        Demand(Rights.RefuseRead(KeyRange.Single(key)));
        return _keyspace.Find(key);
    }

    /// <summary>Returns null if the lease does not exist.</summary>
    public Lease? FindLease(LeaseId id) => _leases.Find(id);

    /// <summary>Returns all leases, in the order of their ids.</summary>
    public IReadOnlyList<Lease> Leases() => [.. ScanLeases()];

    /// <summary>Returns the keys that are deleted with the lease, in key order.</summary>
    public IReadOnlyList<Bytes> AttachedKeys(LeaseId lease) => [.. ScanAttachedKeys(lease)];

    /// <summary>Returns the same as <see cref="Leases"/>, one by one.</summary>
    public IEnumerable<Lease> ScanLeases()
    {
        Demand(Rights.RefuseUnauthenticated());
        return _leases.Scan();
    }

    /// <summary>
    /// Returns the same as <see cref="AttachedKeys"/>, one by one. The enumeration fails at a key that the reader may
    /// not see.
    /// </summary>
    public IEnumerable<Bytes> ScanAttachedKeys(LeaseId lease)
    {
        foreach (Bytes key in _leases.ScanKeysOf(lease))
        {
            Demand(Rights.RefuseRead(KeyRange.Single(key)));
            yield return key;
        }
    }

    /// <summary>Why the reader may not use the lease, or null.</summary>
    public StoreError? RefuseLease(LeaseId lease) => Rights.RefuseLease(lease, _leases);

    /// <summary>Why the reader may not request the command now, or null. The store decides again when it applies the command.</summary>
    public StoreError? Refuse(Command command) => Rights.Refuse(command, _leases);

    /// <summary>
    /// Returns the same store as a caller may see it. What the caller may not read fails with an <see cref="AccessException"/>,
    /// unless the result can say so itself.
    /// </summary>
    public StoreRoot For(Caller caller) =>
        Access.IsEnabled
            ? new StoreRoot(_keyspace, _events, _leases, Alarms, Access, _keysSize)
            { Rights = AccessRights.Of(caller, Access), KeyCount = KeyCount }
            : this;

    /// <summary>
    /// Returns the events in <paramref name="range"/> from revision <paramref name="from"/> on. The scan ends when it has found
    /// <paramref name="maxEvents"/> events or scanned <see cref="ChangeScan.MaxEventsScanned"/>. It never splits a revision:
    /// one that alone exceeds a limit is still returned whole. A watcher continues from <see cref="ChangesResult.Next"/>.
    /// </summary>
    public ChangesResult Changes(Revision from, KeyRange range, int maxEvents, ChangeKinds kinds = ChangeKinds.All)
    {
        Demand(Rights.RefuseRead(range));
        if (from < CompactRevision) return new ChangesResult(true, [], from);
        return ChangeScan.Run(new EventSearch(_events, range, kinds), Revision, FirstOfInterest(from, range), maxEvents);
    }

    /// <inheritdoc cref="ChangeScan.Prepare"/>
    public IEnumerable<bool> PrepareChanges(Revision from, KeyRange range, ChangeKinds kinds) =>
        from < CompactRevision ? [] : ChangeScan.Prepare(new EventSearch(_events, range, kinds), FirstOfInterest(from, range));

    /// <summary>Whether there are more than so many changes from a revision on, of any keys.</summary>
    public bool HasMoreChanges(Revision from, int count) => _events.Count > count && _events[_events.Count - count - 1].ModRevision >= from;

    /// <summary>Returns all changes from a revision on, as far as they are not compacted.</summary>
    public IEnumerable<KeyValue> AllChanges(Revision from)
    {
        Demand(Rights.RefuseRead(KeyRange.All));
        for (int index = _events.FirstFrom(from); index < _events.Count; index++) yield return _events[index];
    }

    /// <summary>Returns the version that a change replaced or deleted. Null if there was none, or if it is compacted.</summary>
    public KeyValue? Previous(KeyValue change)
    {
        Revision before = change.ModRevision.Previous;
        return _keyspace.CheckReadable(before) is null ? _keyspace.FindAt(change.Key, before) : null;
    }

    /// <summary>
    /// Returns a digest of all contents, including leases. It is equal on members that have applied the same commands.
    /// </summary>
    public ulong Hash()
    {
        Demand(Rights.RefuseAdministration());
        return ContentHash.Compute(_keyspace, _leases, Alarms, Access);
    }

    /// <summary>
    /// Returns a digest of the keys with their versions up to a revision, which must be readable. It is equal on members with
    /// the same compact revision.
    /// </summary>
    public uint HashKeys(Revision through)
    {
        Demand(Rights.RefuseAdministration());
        return ContentHash.ComputeKeys(_keyspace, through);
    }

    /// <summary>
    /// Returns the same keys and leases at a later revision. Everything before is compacted, so watchers and readers notice
    /// that they have missed something. The only alarm is <see cref="Alarm.Restored"/>. The result is only for
    /// <see cref="Chunks"/>.
    /// </summary>
    public StoreRoot RaisedTo(Revision revision)
    {
        Invariant.Holds(revision > Revision);
        // A holder may have renewed its lease after this root.
        LeaseTable leases = new(_leases);
        foreach (Lease lease in _leases.Scan()) leases.SetRemaining(lease.Id, 0);
        return new(
            new Keyspace(_keyspace.Keys, revision, revision),
            _events,
            leases.Freeze(),
            AlarmList.Empty.With(Alarm.Restored),
            Access,
            _keysSize);
    }

    /// <summary>
    /// Returns the whole state as chunks for a <see cref="SnapshotReader"/>. Each chunk is valid only until the next
    /// one is requested. This may take a long time, and the root does not change.
    /// </summary>
    public IEnumerable<ReadOnlyMemory<byte>> Chunks()
    {
        Demand(Rights.RefuseAdministration());
        return new SnapshotWriter(this, _keyspace, _events, _leases).Chunks();
    }

    /// <summary>
    /// Creates a state that continues from this root. Only one of them may write, because successive states share arrays.
    /// </summary>
    public StoreState Thaw() =>
        new(_keyspace, _events, _leases) { Alarms = Alarms, Access = Access, KeysSize = _keysSize, KeyCount = KeyCount };

    private Revision FirstOfInterest(Revision from, KeyRange range) =>
        range.IsSingleKey ? ChangeScan.SkipQuiet(_keyspace, from, range.Start) : from;

    private long CountDeleted(Command command, KeyRangeSet counted) => command switch
    {
        DeleteRangeCommand delete => counted.Add(delete.Range).Sum(range => _keyspace.Count(range, Revision)),
        TransactionCommand transaction =>
            transaction.Success.Concat(transaction.Failure).Sum(operation => CountDeleted(operation, counted)),
        _ => 0,
    };

    private static void Demand(StoreError? refusal)
    {
        if (refusal is { } error) throw new AccessException(error);
    }
}
