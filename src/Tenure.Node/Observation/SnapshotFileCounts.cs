namespace Tenure.Node.Observation;

/// <summary>What the thread for snapshots has done, and how long it took. Any thread may read it. The buckets are etcd's.</summary>
internal sealed class SnapshotFileCounts
{
    /// <summary>This member's own snapshots, from the first byte until they are durable.</summary>
    public Histogram Saves { get; } = new(Histogram.Doubling(0.001, 14));

    public Histogram SyncsOfSaved { get; } = new(Histogram.Doubling(0.001, 14));

    /// <summary>The snapshots from other members, from the first byte until they are synced.</summary>
    public Histogram Receipts { get; } = new(Histogram.Doubling(0.1, 10));

    public Histogram SyncsOfReceived { get; } = new(Histogram.Doubling(0.001, 14));

    public Transfers Received { get; } = new();

    /// <summary>Whether a received snapshot is being read into memory.</summary>
    public bool IsLoading { get; set; }
}
