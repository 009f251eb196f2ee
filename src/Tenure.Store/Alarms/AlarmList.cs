namespace Tenure.Store;

/// <summary>The alarms of the cluster, by kind and member. A list never changes; each change creates a new one.</summary>
internal sealed class AlarmList
{
    public static readonly AlarmList Empty = new([]);

    private readonly Alarm[] _alarms;

    private AlarmList(Alarm[] alarms)
    {
        _alarms = alarms;
        HasNoSpace = alarms.Any(alarm => alarm.Kind == AlarmKind.NoSpace);
        HasCorrupt = alarms.Any(alarm => alarm.Kind == AlarmKind.Corrupt);
        AwaitsRise = Contains(Alarm.Restored);
    }

    public bool HasNoSpace { get; }

    public bool HasCorrupt { get; }

    /// <inheritdoc cref="AlarmKind.Restored"/>
    public bool AwaitsRise { get; }

    public bool IsEmpty => _alarms.Length == 0;

    public IReadOnlyList<Alarm> All => _alarms;

    public bool Contains(Alarm alarm) => _alarms.Contains(alarm);

    public AlarmList With(Alarm alarm) => new([.. _alarms.Append(alarm).Order()]);

    public AlarmList Without(Alarm alarm) => _alarms.Length == 1 ? Empty : new([.. _alarms.Where(other => other != alarm)]);

    /// <summary>Returns why the store refuses a command while the alarms last, or null.</summary>
    /// <remarks>
    /// What frees space stays possible: deletions, compactions and the end of leases. As in etcd, a transaction counts as a
    /// write if it contains a put anywhere, whether that put would run or not. A lease ends under every alarm, because the
    /// leader proposes its end only once. Checkpoints change too, because renewals wait for that.
    /// </remarks>
    public StoreError? Refuse(Command command)
    {
        if (HasCorrupt && command is not (AlarmCommand or RangeQuery or LeaseRevokeCommand or LeaseCheckpointCommand))
            return StoreError.Corrupt;
        return HasNoSpace && StoreSize.Needed(command) > 0 ? StoreError.NoSpace : null;
    }
}
