using Tenure.Node.Leases;
using Tenure.Protocols;
using Tenure.Store;

namespace Tenure.Simulator.Search.Leases;

/// <summary>
/// The state of the grantor's side: the real grantor, and a simple replacement for the store, with the leases in the
/// order in which they were granted. The owner of the first lease is the leader.
/// </summary>
internal sealed class GrantorSnapshot
{
    private GrantorSnapshot(Grantor grantor, List<LeaseId> alive, List<LeaseId> ever, int sent) =>
        (Grantor, Alive, Ever, Sent) = (grantor, alive, ever, sent);

    public Grantor Grantor { get; set; }

    /// <summary>The present leases, oldest first.</summary>
    public List<LeaseId> Alive { get; }

    /// <summary>All leases that were ever granted. An id is never used again.</summary>
    public List<LeaseId> Ever { get; }

    /// <summary>The set of the grantor's messages.</summary>
    public int Sent { get; set; }

    public static GrantorSnapshot Start()
    {
        var grantor = new Grantor(LeaseClocks.ElectionTimeout);
        grantor.Promote([], MonotonicTime.Zero);
        return new GrantorSnapshot(grantor, [], [], NumberedSets.Empty);
    }

    public GrantorSnapshot Copy() => new(Grantor.Copy(), [.. Alive], [.. Ever], Sent);

    /// <summary>
    /// Returns a digest of 128 bits from two different calculations, so that two different states never count as the
    /// same.
    /// </summary>
    public UInt128 Digest() => new(Digest(salt: 1), Digest(salt: 2));

    private ulong Digest(ulong salt)
    {
        var hash = StateHash.RelativeTo(MonotonicTime.Zero);
        hash.Add(salt);
        Grantor.Describe(ref hash);
        foreach (List<LeaseId> leases in (List<LeaseId>[])[Alive, Ever])
        {
            hash.Add((ulong)leases.Count);
            foreach (LeaseId lease in leases) hash.Add((ulong)lease.Value);
        }

        hash.Add((ulong)Sent);
        return hash.Value;
    }
}
