using System.Buffers;
using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Tenure.Store;

/// <summary>
/// A digest of the store's visible content. Versions that no reader can see any more do not count, whether the sweep
/// has removed them or not.
/// </summary>
internal sealed class ContentHash : IDisposable
{
    /// <summary>The digest gets its input in large pieces, because each call costs as much as many short fields.</summary>
    private const int PieceLength = 1 << 16;

    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private readonly ArrayBufferWriter<byte> _piece = new(PieceLength);

    private ContentHash()
    {
    }

    public static ulong Compute(in Keyspace keyspace, in LeaseView leases, AlarmList alarms, AccessRules access)
    {
        using var hash = new ContentHash();
        hash.Add(keyspace.Revision.Value);
        hash.Add(keyspace.CompactRevision.Value);
        hash.AddKeys(keyspace, keyspace.Revision);
        hash.AddLeases(leases);
        foreach (Alarm alarm in alarms.All)
        {
            hash.Add((long)alarm.Kind);
            hash.Add((long)alarm.Member);
        }

        if (!access.IsEmpty) hash.AddAccess(access);
        hash.HandOver();
        return BinaryPrimitives.ReadUInt64LittleEndian(hash._hash.GetHashAndReset());
    }

    /// <summary>Returns a digest of the versions up to a revision, without leases and alarms.</summary>
    public static uint ComputeKeys(in Keyspace keyspace, Revision through)
    {
        using var hash = new ContentHash();
        hash.AddKeys(keyspace, through);
        hash.HandOver();
        return BinaryPrimitives.ReadUInt32LittleEndian(hash._hash.GetHashAndReset());
    }

    public void Dispose() => _hash.Dispose();

    private void AddKeys(in Keyspace keyspace, Revision through)
    {
        var scan = keyspace.Keys.From(Bytes.Empty);
        while (scan.MoveNext())
        {
            KeyHistory history = scan.Value;
            for (int i = history.CountObsolete(keyspace.CompactRevision); i < history.Count && history[i].ModRevision <= through; i++)
                Add(history[i]);
        }
    }

    private void AddLeases(in LeaseView leases)
    {
        foreach (Lease lease in leases.All())
        {
            Add(lease.Id.Value);
            Add(lease.TtlSeconds);
            if (lease.HasCheckpoint) Add(lease.RemainingSeconds);
        }
        var scan = leases.Attachments.From(new Attachment(new LeaseId(long.MinValue), Bytes.Empty));
        while (scan.MoveNext())
        {
            Add(scan.Key.Lease.Value);
            Add(scan.Key.Key);
        }
    }

    private void AddAccess(AccessRules access)
    {
        Add(access.IsEnabled ? 1 : 0);
        Add(access.Revision);
        Add(access.TokenKey.Value);
        foreach (AccessRole role in access.Roles.Values)
        {
            Add(role.Name);
            Add(role.Permissions.Count);
            foreach (KeyPermission permission in role.Permissions)
            {
                Add(permission.Range.Start);
                Add(permission.Range.End);
                Add((long)permission.Access);
            }
        }

        foreach (AccessUser user in access.Users.Values)
        {
            Add(user.Name);
            Add(user.Password.Value);
            Add(user.HasNoPassword ? 1 : 0);
            Add(user.Since);
            Add(user.Roles.Count);
            foreach (Bytes role in user.Roles) Add(role);
        }
    }

    private void Add(KeyValue version)
    {
        Add(version.Key);
        Add(version.Value);
        Add(version.CreateRevision.Value);
        Add(version.ModRevision.Value);
        Add(version.Version);
        Add(version.Lease.Value);
    }

    private void Add(Bytes bytes)
    {
        Add(bytes.Length);
        _piece.Write(bytes.Span);
    }

    private void Add(long number)
    {
        if (_piece.WrittenCount > PieceLength / 2) HandOver();
        BinaryPrimitives.WriteInt64LittleEndian(_piece.GetSpan(sizeof(long)), number);
        _piece.Advance(sizeof(long));
    }

    private void HandOver()
    {
        _hash.AppendData(_piece.WrittenSpan);
        _piece.ResetWrittenCount();
    }
}
