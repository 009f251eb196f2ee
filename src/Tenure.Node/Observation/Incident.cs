using Tenure.Raft;

namespace Tenure.Node.Observation;

/// <summary>A change of this member's role, term or leader.</summary>
/// <param name="At">The time by this member's own clock.</param>
internal readonly record struct RoleRecord(DateTimeOffset At, RoleChange Change);

/// <summary>Something at this member that can explain why the cluster lost its leader.</summary>
/// <param name="At">When it was over, by this member's own clock.</param>
/// <param name="Length">How long it took, or by how much the clock jumped.</param>
internal readonly record struct Incident(DateTimeOffset At, IncidentKind Kind, TimeSpan Length);

internal enum IncidentKind : byte
{
    /// <summary>The process or its machine was paused, or too busy.</summary>
    StoodStill,

    /// <summary>The disk took longer than a heartbeat interval for one sync of the log.</summary>
    DiskSlow,

    /// <summary>The machine's clock was set, or the machine was suspended.</summary>
    ClockJumped,
}
