using Tenure.Raft;

namespace Tenure.Node.Observation;

/// <summary>A change of this member's role, term or leader.</summary>
/// <param name="At">The time by this member's own clock.</param>
internal readonly record struct RoleRecord(DateTimeOffset At, RoleChange Change);

/// <summary>Something at this member that can explain why the cluster lost its leader.</summary>
/// <param name="At">When it was over, by this member's own clock.</param>
/// <param name="Length">How long it took, or by how much the clock jumped.</param>
internal readonly record struct Incident(DateTimeOffset At, IncidentKind Kind, TimeSpan Length);

/// <summary>Something that the core has dropped, refused or given up. The driver must report it.</summary>
/// <param name="Peer">The other member that it concerns.</param>
internal readonly record struct CoreIncident(IncidentKind Kind, NodeId Peer, string Reason = "");

/// <summary>Metrics contain these names, so they never change.</summary>
internal enum IncidentKind : byte
{
    /// <summary>The process or its machine was paused, or too busy.</summary>
    StoodStill,

    /// <summary>The disk took longer than a heartbeat interval for one sync of the log.</summary>
    DiskSlow,

    /// <summary>The machine's clock was set, or the machine was suspended.</summary>
    ClockJumped,

    // The remaining kinds are only logged and counted.
    DiskStalled,

    /// <summary>The leader hands over, because it cannot make progress.</summary>
    NoProgress,

    /// <summary>The leader had no room for forwarded proposals.</summary>
    ProposalsDropped,

    /// <summary>The leader has given up a transfer of a snapshot.</summary>
    SnapshotAbandoned,

    /// <summary>A snapshot from the leader was damaged.</summary>
    SnapshotRejected,

    /// <summary>This member's own snapshot was damaged.</summary>
    SnapshotDamaged,

    /// <summary>A change of the members was refused, because a voter is not alive.</summary>
    ChangeRefused,

    /// <summary>Work in the background has failed, such as a compaction.</summary>
    TaskFailed,

    /// <summary>Writes of this member's clients wait, because they arrive faster than the cluster completes them.</summary>
    WritesSlowed,

    /// <summary>A write was refused, because too many were waiting.</summary>
    WritesRefused,

    /// <summary>This member takes seconds to get and apply what is committed.</summary>
    MemberLags,
}
