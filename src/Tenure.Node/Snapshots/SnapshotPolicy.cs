namespace Tenure.Node.Snapshots;

/// <summary>When a member takes a snapshot, and how much of the log it keeps in memory.</summary>
/// <param name="Entries">Take a snapshot after this many entries, as with etcd's <c>--snapshot-count</c>.</param>
/// <param name="Bytes">Or when the entries since the last one take this much memory, if that comes first. If the store is so
/// large that the snapshot must wait, the entries leave the memory all the same.</param>
internal sealed record SnapshotPolicy(ulong Entries, long Bytes)
{
    public static readonly SnapshotPolicy Default = new(100_000, 256 << 20);

    /// <summary>Up to this size, a store is cheap to write, and its snapshots wait for nothing else.</summary>
    public long SmallStoreBytes { get; init; } = 16 << 20;

    /// <summary>
    /// How many entries before a snapshot stay in memory, so that a follower that is a little behind needs no snapshot.
    /// </summary>
    public ulong KeptEntries => Entries / 20;

    /// <summary>The most memory for these entries.</summary>
    public long KeptBytes => Bytes / 2;

    /// <summary>
    /// The most memory for entries that are kept for a follower while it receives an older snapshot. If more is written
    /// meanwhile, the follower gets a newer snapshot instead.
    /// </summary>
    public long MaxCatchUpBytes => Bytes * 3 / 2;

    /// <summary>A leader appends no proposals while this much is uncommitted, or not yet on its own disk.</summary>
    public long MaxPendingBytes => Bytes / 2;

    /// <summary>While a snapshot is being written, the log grows only to this size.</summary>
    public long MaxLogBytes => Bytes * 3;

    /// <summary>
    /// Whether a snapshot is due after these entries. It rewrites the whole store, so it waits until they are half as large.
    /// Snapshots then cost about twice the log, and a restart reads no more log than that (ADR 91).
    /// </summary>
    public bool IsDue(ulong entries, long bytes, long storeBytes) =>
        (entries >= Entries || bytes >= Bytes) && bytes >= (storeBytes - SmallStoreBytes) / 2;

    /// <summary>Returns this policy, with fewer bytes if the log would not fit into its share otherwise.</summary>
    public SnapshotPolicy Within(MemoryBudget memory) => this with { Bytes = Math.Min(Bytes, memory.LogBytes / 3) };
}
