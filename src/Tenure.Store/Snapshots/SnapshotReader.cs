using System.Diagnostics.CodeAnalysis;

namespace Tenure.Store;

/// <summary>
/// Builds a root from chunks. It allocates memory only for data that has really arrived, whatever the input claims. It
/// returns the root only if the digest is the writer's.
/// </summary>
internal sealed class SnapshotReader
{
    private readonly StoreBuilder _store = new();
    private AlarmList _alarms = AlarmList.Empty;
    private AccessRules _access = AccessRules.Empty;
    private SnapshotRecord _last = SnapshotRecord.None;
    private Revision _revision;
    private Revision _compactRevision;
    private Revision _lastChange;
    private ulong _hash;

    /// <inheritdoc cref="StoreBuilder.Size"/>
    public long Size => _store.Size;

    /// <summary>Reads the next chunk, and copies its keys and values. After a failure the reader is useless.</summary>
    public bool TryAdd(ReadOnlyMemory<byte> chunk, [NotNullWhen(false)] out string? reason)
    {
        var fields = new FieldReader(new Bytes(chunk), "snapshot");
        while (!fields.IsAtEnd) Record(ref fields);
        _store.KeepChanges();
        reason = fields.Failure;
        return reason is null;
    }

    /// <summary>Returns the root after all chunks were read.</summary>
    public bool TryFinish([NotNullWhen(true)] out StoreRoot? root, [NotNullWhen(false)] out string? reason)
    {
        root = _store.Build(_revision, _compactRevision, _alarms, _access);
        reason = _last != SnapshotRecord.End ? "This is not a complete snapshot: its end is missing."
            : root.Hash() != _hash ? "This snapshot is damaged: its content does not match its digest."
            : null;
        if (reason is not null) root = null;
        return root is not null;
    }

    private void Record(ref FieldReader fields)
    {
        var record = (SnapshotRecord)fields.Byte();
        bool isRepeatable = record is not (SnapshotRecord.Begin or SnapshotRecord.Access or SnapshotRecord.End);
        bool isInOrder = _last switch
        {
            SnapshotRecord.None => record == SnapshotRecord.Begin,
            SnapshotRecord.End => false,
            _ => record == SnapshotRecord.End || record > _last || (record == _last && isRepeatable),
        };
        if (!isInOrder) fields.Fail($"a record {(byte)record} cannot follow a record {(byte)_last}");
        _last = record;
        switch (record)
        {
            case SnapshotRecord.Begin: Begin(ref fields); break;
            case SnapshotRecord.Lease: _store.Grant(new Lease(new(fields.Number()), fields.Number())); break;
            case SnapshotRecord.Base: Base(Version(ref fields), ref fields); break;
            case SnapshotRecord.Change: Change(Version(ref fields), ref fields); break;
            case SnapshotRecord.Alarm: _alarms = _alarms.With(Alarm(ref fields)); break;
            case SnapshotRecord.Access: Access(ref fields); break;
            case SnapshotRecord.Role: Role(ref fields); break;
            case SnapshotRecord.User: User(ref fields); break;
            case SnapshotRecord.Checkpoint: _store.SetRemaining(new(fields.Number()), fields.Number()); break;
            case SnapshotRecord.End: _hash = (ulong)fields.Number(); break;
            default: fields.Fail($"a record {(byte)record} does not exist"); break;
        }
    }

    private void Begin(ref FieldReader fields)
    {
        byte version = fields.Byte();
        if (version is < SnapshotCodec.KeysOnly or > SnapshotCodec.Version)
            fields.Fail($"its format has version {version}, but this build reads {SnapshotCodec.KeysOnly} to {SnapshotCodec.Version}");
        _revision = new(fields.Number());
        _compactRevision = new(fields.Number());
    }

    private static Alarm Alarm(ref FieldReader fields)
    {
        var kind = (AlarmKind)fields.Choice((byte)AlarmKind.Restored);
        return new((ulong)fields.Number(), kind);
    }

    private void Access(ref FieldReader fields)
    {
        bool isEnabled = fields.Choice(1) == 1;
        _access = new AccessRules { IsEnabled = isEnabled, Revision = fields.Number(), TokenKey = new(fields.Bytes().Detached()) };
    }

    private void Role(ref FieldReader fields)
    {
        Bytes name = fields.Bytes().Detached();
        var permissions = new KeyPermission[fields.Count(3)];
        for (int i = 0; i < permissions.Length; i++)
        {
            var access = (KeyAccess)fields.Choice((byte)KeyAccess.ReadWrite);
            permissions[i] = new(new KeyRange(fields.Bytes().Detached(), fields.Bytes().Detached()), access);
        }

        _access = _access with { Roles = _access.Roles.SetItem(name, new AccessRole(name, permissions)) };
    }

    private void User(ref FieldReader fields)
    {
        Bytes name = fields.Bytes().Detached();
        Secret password = new(fields.Bytes().Detached());
        bool hasNoPassword = fields.Choice(1) == 1;
        long since = fields.Number();
        var roles = new Bytes[fields.Count(1)];
        for (int i = 0; i < roles.Length; i++) roles[i] = fields.Bytes().Detached();
        _access = _access with { Users = _access.Users.SetItem(name, new AccessUser(name, password, hasNoPassword, since, roles)) };
    }

    private static KeyValue Version(ref FieldReader fields) => new(
        fields.Bytes().Detached(),
        fields.Bytes().Detached(),
        new(fields.Number()),
        new(fields.Number()),
        fields.Number(),
        new(fields.Number()));

    private void Base(KeyValue version, ref FieldReader fields)
    {
        if (version.IsTombstone || version.ModRevision >= _compactRevision) fields.Fail($"revision {version.ModRevision} cannot be a base");
        else _store.AddBase(version);
    }

    private void Change(KeyValue change, ref FieldReader fields)
    {
        bool isInOrder = change.ModRevision >= _compactRevision && change.ModRevision >= _lastChange && change.ModRevision <= _revision;
        if (!isInOrder) fields.Fail($"revision {change.ModRevision} does not follow revision {_lastChange}");
        else _store.AddChange(change, _compactRevision);
        _lastChange = change.ModRevision;
    }
}
