namespace Tenure.Store;

/// <summary>A lease in the store. The store does not know when it expires. Only the leader's grantor knows that.</summary>
/// <param name="RemainingSeconds">Its checkpoint: the most time that its holder can still count on. 0 if it has none.</param>
internal sealed record Lease(LeaseId Id, long TtlSeconds, long RemainingSeconds = 0)
{
    public bool HasCheckpoint => RemainingSeconds != 0;

    /// <summary>The time that a new leader must give the lease.</summary>
    public long OwedSeconds => HasCheckpoint ? RemainingSeconds : TtlSeconds;
}

/// <summary>The leases and their attached keys.</summary>
internal readonly record struct LeaseView(
    PersistentTree<LeaseId, Lease, LeaseOrder> Leases,
    PersistentTree<Attachment, Nothing, AttachmentOrder> Attachments)
{
    public static readonly LeaseView Empty = new(
        PersistentTree<LeaseId, Lease, LeaseOrder>.Empty,
        PersistentTree<Attachment, Nothing, AttachmentOrder>.Empty);

    public Lease? Find(LeaseId id) => Leases.TryFind(id, out Lease? lease) ? lease : null;

    /// <summary>Returns all leases, in the order of their ids.</summary>
    public List<Lease> All() => [.. Scan()];

    /// <summary>Returns the first key of a lease that is not before <paramref name="from"/>, or null.</summary>
    public Bytes? FirstKeyOf(LeaseId lease, Bytes from)
    {
        var scan = Attachments.From(new Attachment(lease, from));
        return scan.MoveNext() && scan.Key.Lease == lease ? scan.Key.Key : (Bytes?)null;
    }

    /// <summary>Returns the keys of one lease, in key order.</summary>
    public List<Bytes> KeysOf(LeaseId lease) => [.. ScanKeysOf(lease)];

    /// <summary>Returns the leases one by one. Nobody may edit them meanwhile.</summary>
    public IEnumerable<Lease> Scan()
    {
        var scan = Leases.From(new LeaseId(long.MinValue));
        while (scan.MoveNext()) yield return scan.Value;
    }

    /// <summary>Returns the keys of one lease one by one. Nobody may edit them meanwhile.</summary>
    public IEnumerable<Bytes> ScanKeysOf(LeaseId lease)
    {
        var scan = Attachments.From(new Attachment(lease, Bytes.Empty));
        while (scan.MoveNext() && scan.Key.Lease == lease) yield return scan.Key.Key;
    }
}
