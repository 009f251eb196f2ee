using System.Buffers;

namespace Tenure.Store;

/// <summary>Writes a root as chunks in the format of <see cref="SnapshotCodec"/>.</summary>
internal sealed class SnapshotWriter
{
    private readonly ArrayBufferWriter<byte> _chunk = new(SnapshotCodec.ChunkLength + (SnapshotCodec.ChunkLength / 4));
    private readonly FieldWriter _fields;
    private readonly StoreRoot _root;
    private readonly Keyspace _keyspace;
    private readonly EventLog _events;
    private readonly LeaseView _leases;

    public SnapshotWriter(StoreRoot root, in Keyspace keyspace, EventLog events, in LeaseView leases)
    {
        _fields = new FieldWriter(_chunk);
        _root = root;
        _keyspace = keyspace;
        _events = events;
        _leases = leases;
    }

    /// <summary>Returns the chunks. Each is valid only until the next one is requested.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> Chunks()
    {
        foreach (SnapshotRecord _ in Records())
        {
            if (_chunk.WrittenCount < SnapshotCodec.ChunkLength) continue;
            yield return _chunk.WrittenMemory;
            _chunk.ResetWrittenCount();
        }
        if (_chunk.WrittenCount > 0) yield return _chunk.WrittenMemory;
    }

    /// <summary>Writes one record in each step.</summary>
    private IEnumerable<SnapshotRecord> Records()
    {
        yield return Begin();
        foreach (Lease lease in _leases.All()) yield return Lease(lease);
        var scan = _keyspace.Keys.From(Bytes.Empty);
        while (scan.MoveNext())
        {
            if (BaseOf(scan.Value) is { } version) yield return Version(SnapshotRecord.Base, version);
        }
        for (int i = _events.FirstFrom(_keyspace.CompactRevision); i < _events.Count; i++)
            yield return Version(SnapshotRecord.Change, _events[i]);
        foreach (Alarm alarm in _root.Alarms.All) yield return Alarm(alarm);
        if (!_root.Access.IsEmpty) yield return Access(_root.Access);
        foreach (AccessRole role in _root.Access.Roles.Values) yield return Role(role);
        foreach (AccessUser user in _root.Access.Users.Values) yield return User(user);
        foreach (Lease lease in _leases.Scan().Where(lease => lease.HasCheckpoint)) yield return Checkpoint(lease);
        yield return End();
    }

    /// <summary>Returns the oldest readable version, if it is not among the changes. There is at most one.</summary>
    private KeyValue? BaseOf(KeyHistory history)
    {
        int obsolete = history.CountObsolete(_keyspace.CompactRevision);
        if (obsolete == history.Count) return null;
        return history[obsolete] is var oldest && oldest.ModRevision < _keyspace.CompactRevision ? oldest : null;
    }

    private SnapshotRecord Begin()
    {
        _fields.Byte((byte)SnapshotRecord.Begin);
        _fields.Byte(
            _leases.Scan().Any(lease => lease.HasCheckpoint) ? SnapshotCodec.Version
            : _root.Alarms.IsEmpty && _root.Access.IsEmpty ? SnapshotCodec.KeysOnly
            : SnapshotCodec.WithoutCheckpoints);
        _fields.Number(_keyspace.Revision.Value);
        _fields.Number(_keyspace.CompactRevision.Value);
        return SnapshotRecord.Begin;
    }

    private SnapshotRecord Lease(Lease lease)
    {
        _fields.Byte((byte)SnapshotRecord.Lease);
        _fields.Number(lease.Id.Value);
        _fields.Number(lease.TtlSeconds);
        return SnapshotRecord.Lease;
    }

    private SnapshotRecord Version(SnapshotRecord record, KeyValue version)
    {
        _fields.Byte((byte)record);
        _fields.Bytes(version.Key);
        _fields.Bytes(version.Value);
        _fields.Number(version.CreateRevision.Value);
        _fields.Number(version.ModRevision.Value);
        _fields.Number(version.Version);
        _fields.Number(version.Lease.Value);
        return record;
    }

    private SnapshotRecord Alarm(Alarm alarm)
    {
        _fields.Byte((byte)SnapshotRecord.Alarm);
        _fields.Byte((byte)alarm.Kind);
        _fields.Number((long)alarm.Member);
        return SnapshotRecord.Alarm;
    }

    private SnapshotRecord Access(AccessRules access)
    {
        _fields.Byte((byte)SnapshotRecord.Access);
        _fields.Byte((byte)(access.IsEnabled ? 1 : 0));
        _fields.Number(access.Revision);
        _fields.Bytes(access.TokenKey.Value);
        return SnapshotRecord.Access;
    }

    private SnapshotRecord Role(AccessRole role)
    {
        _fields.Byte((byte)SnapshotRecord.Role);
        _fields.Bytes(role.Name);
        _fields.Number(role.Permissions.Count);
        foreach (KeyPermission permission in role.Permissions)
        {
            _fields.Byte((byte)permission.Access);
            _fields.Bytes(permission.Range.Start);
            _fields.Bytes(permission.Range.End);
        }

        return SnapshotRecord.Role;
    }

    private SnapshotRecord User(AccessUser user)
    {
        _fields.Byte((byte)SnapshotRecord.User);
        _fields.Bytes(user.Name);
        _fields.Bytes(user.Password.Value);
        _fields.Byte((byte)(user.HasNoPassword ? 1 : 0));
        _fields.Number(user.Since);
        _fields.Number(user.Roles.Count);
        foreach (Bytes role in user.Roles) _fields.Bytes(role);
        return SnapshotRecord.User;
    }

    private SnapshotRecord Checkpoint(Lease lease)
    {
        _fields.Byte((byte)SnapshotRecord.Checkpoint);
        _fields.Number(lease.Id.Value);
        _fields.Number(lease.RemainingSeconds);
        return SnapshotRecord.Checkpoint;
    }

    private SnapshotRecord End()
    {
        _fields.Byte((byte)SnapshotRecord.End);
        _fields.Number((long)_root.Hash());
        return SnapshotRecord.End;
    }
}
