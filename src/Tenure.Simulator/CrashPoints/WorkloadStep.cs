using Tenure.Raft;

namespace Tenure.Simulator.CrashPoints;

/// <summary>What a member can do with its disk.</summary>
internal abstract record WorkloadStep;

/// <summary>One group commit.</summary>
internal sealed record Commit(Write[] Writes) : WorkloadStep;

/// <summary>Saves a snapshot, and then deletes the segments that it replaces.</summary>
internal sealed record Save(LogPosition Snapshot) : WorkloadStep;

/// <summary>Receives a snapshot from another member in parts.</summary>
/// <param name="IsRestarted">Whether the member restarts before the snapshot replaces its log.</param>
internal sealed record Receive(LogPosition Snapshot, bool IsRestarted) : WorkloadStep;
