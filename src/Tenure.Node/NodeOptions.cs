using System.Net;
using Tenure.Node.Integrity;
using Tenure.Node.Members;
using Tenure.Node.Peers;
using Tenure.Node.Snapshots;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node;

/// <summary>The settings of one member.</summary>
internal sealed record NodeOptions
{
    public required string DataDirectory { get; init; }

    public required ulong ClusterId { get; init; }

    public required NodeId Id { get; init; }

    /// <summary>
    /// All members of a new cluster, including this one, and the client URLs of this one. For a member that joins or
    /// has run before, only its own entry counts. It learns the others from the cluster and from its directory.
    /// </summary>
    public required IReadOnlyList<Member> Members { get; init; }

    /// <summary>Whether the cluster already exists. The member then learns the other members from it.</summary>
    public bool IsJoining { get; init; }

    /// <summary>The addresses where this node listens for other members; none if it will always be alone.</summary>
    public IReadOnlyList<IPEndPoint> ListenForPeers { get; init; } = [];

    /// <summary>The certificates for connections between members; by default these are not encrypted.</summary>
    public PeerStreams PeerStreams { get; init; } = PeerStreams.Plain;

    /// <summary>Null unless the member is an embedded one.</summary>
    public PeerHooks? PeerHooks { get; init; }

    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    public TimeSpan ElectionTimeoutMin { get; init; } = TimeSpan.FromMilliseconds(300);

    public TimeSpan ElectionTimeoutMax { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <inheritdoc cref="RaftOptions.Tuning"/>
    public TimeoutTuning? Tuning { get; init; }

    /// <inheritdoc cref="RaftOptions.EffectiveHeartbeatInterval"/>
    public TimeSpan EffectiveHeartbeatInterval => ToRaftOptions().EffectiveHeartbeatInterval;

    /// <summary>
    /// Whether a leader counts as dead before its timeout if its connection has closed and its port refuses new ones.
    /// If this is off, members always hold back their votes for a shortest election timeout after their last contact with a leader.
    /// </summary>
    public bool ActOnRefusedConnections { get; init; } = true;

    /// <summary>A segment of the write-ahead log is closed when it is longer than this.</summary>
    public long SegmentBytes { get; init; } = Log.WriteAheadLog.DefaultSegmentBytes;

    public SnapshotPolicy Snapshots { get; init; } = SnapshotPolicy.Default;

    public MemoryBudget Memory { get; init; } = MemoryBudget.OfProcess;

    /// <summary>The policy that is in effect.</summary>
    public SnapshotPolicy FittedSnapshots => Snapshots.Within(Memory);

    public HashCheckOptions HashChecks { get; init; } = HashCheckOptions.Off;

    /// <summary>How often this member, while it leads, stores the remaining time of each lease; null for never.</summary>
    public TimeSpan? LeaseCheckpointInterval { get; init; }

    /// <summary>Whether a change of the members is refused if it would leave no live majority.</summary>
    public bool ChecksReconfiguration { get; init; } = true;

    public Member Self => Members.Single(member => member.Id == Id);

    /// <summary>
    /// The first snapshot of a member with an empty directory. Nothing is applied. In a new cluster it contains all
    /// members. A member that joins knows nobody, so it does not campaign before the log gives it the members.
    /// </summary>
    public NodeSnapshot ToFirstSnapshot() =>
        new(LogPosition.Start, MemberTable.OfFirst(IsJoining ? [] : Members).ToBytes(), StoreRoot.Empty);

    /// <summary>Converts these options for the protocol.</summary>
    public RaftOptions ToRaftOptions() => new()
    {
        Id = Id,
        HeartbeatInterval = HeartbeatInterval,
        ElectionTimeoutMin = ElectionTimeoutMin,
        ElectionTimeoutMax = ElectionTimeoutMax,
        Tuning = Tuning,
        ActOnRefusedConnections = ActOnRefusedConnections,
        HoldsVotesBack = !ActOnRefusedConnections,
        MaxInflightBytes = Memory.LogBytes / 8,
    };

    /// <exception cref="NodeStartException">Two options contradict each other. The message names the rule.</exception>
    public void Validate()
    {
        if (HeartbeatInterval <= TimeSpan.Zero)
            throw new NodeStartException($"heartbeat interval {Milliseconds(HeartbeatInterval)} must be above zero");
        if (ElectionTimeoutMin > ElectionTimeoutMax)
            throw new NodeStartException(
                $"shortest election timeout {Milliseconds(ElectionTimeoutMin)} must not be above the longest, "
                + $"{Milliseconds(ElectionTimeoutMax)}");

        // A follower must miss several heartbeats before it assumes that its leader is dead.
        if (ElectionTimeoutMax < 5 * HeartbeatInterval)
            throw new NodeStartException(
                $"election timeout {Milliseconds(ElectionTimeoutMax)} must be at least five times the heartbeat "
                + $"interval {Milliseconds(HeartbeatInterval)}");
        if (ElectionTimeoutMax > TimeSpan.FromSeconds(50))
            throw new NodeStartException($"election timeout {Milliseconds(ElectionTimeoutMax)} must not be above 50000 ms");
        if (Members.All(member => member.Id != Id))
            throw new NodeStartException($"member {Id} is not among the members of the cluster");
    }

    private static string Milliseconds(TimeSpan span) => $"{span.TotalMilliseconds:0} ms";
}
