using Tenure.Node;
using Tenure.Node.Integrity;
using Tenure.Node.Loop;
using Tenure.Node.Members;
using Tenure.Node.Snapshots;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Simulator.Hosts;

/// <summary>Settings that are the same for all members of a simulated cluster.</summary>
internal sealed record NodeSettings
{
    public required ulong ClusterId { get; init; }

    public required IReadOnlyList<Member> Members { get; init; }

    /// <summary>The number of spare machines that may be added. Their ids follow those of the members.</summary>
    public int Spares { get; init; }

    public required Func<NodeId, RaftOptions> RaftOptions { get; init; }

    /// <summary>The segments are small, so that a new one begins every few seconds.</summary>
    public long SegmentBytes { get; init; } = 16 << 10;

    /// <summary>Whether users may be enabled in this run. Then all commands have their callers from the start.</summary>
    public bool HasUsers { get; init; }

    /// <summary>Whether members compare their hashes, and mark the ends of their logs while they run.</summary>
    public bool ChecksIntegrity { get; init; }

    public HashCheckOptions HashChecks =>
        ChecksIntegrity ? HashCheckOptions.Default with { Interval = TimeSpan.FromSeconds(1) } : HashCheckOptions.Off;

    /// <summary>When a member writes checkpoints of leases, by the run's seed and the member's id.</summary>
    public Func<ulong, NodeId, TimeSpan?> Checkpoints { get; init; } = SimulatedCheckpoints.IntervalOf;

    /// <summary>A simulated store is small, so an entry may count as long with far fewer keys than in production.</summary>
    public int MaxCost { get; init; } = LongEntry.MinCost;

    public SnapshotPolicy Snapshots { get; init; } = SnapshotPolicy.Default;

    /// <summary>
    /// A recovery applies committed entries if the log is longer than this. It is less than in production, where that takes
    /// a log from an older version or a crash during a snapshot.
    /// </summary>
    public long ReplayedAbove => Snapshots.Bytes / 4;

    public TimeSpan MinSync { get; init; } = TimeSpan.FromMicroseconds(200);

    public TimeSpan MaxSync { get; init; } = TimeSpan.FromMilliseconds(5);

    /// <summary>How long a batch of events takes. Events that arrive in the meantime belong to the next batch.</summary>
    public TimeSpan MinTurn { get; init; } = TimeSpan.FromMicroseconds(10);

    public TimeSpan MaxTurn { get; init; } = TimeSpan.FromMicroseconds(200);

    public static Member[] NumberedMembers(int count) =>
        [.. Enumerable.Range(1, count).Select(id => new Member(new NodeId((ulong)id), $"n{id}", [$"http://n{id}:2380"], []))];

    /// <summary>The first snapshot of a member with an empty disk.</summary>
    /// <param name="joins">Whether the member was added later. As in production, it then learns all members from the leader.</param>
    public NodeSnapshot FirstSnapshot(bool joins) =>
        new(LogPosition.Start, MemberTable.OfFirst(joins ? [] : Members).ToBytes(), StoreRoot.Empty);
}
