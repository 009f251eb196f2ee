using Tenure.Raft;

namespace Tenure.Node.Snapshots;

/// <summary>
/// A snapshot from the leader is complete, but does not fit into memory beside the old store. The node stops, and loads
/// only the snapshot when it starts again.
/// </summary>
internal sealed class SnapshotTooLargeException(LogPosition last)
    : Exception($"The snapshot at {last} does not fit into memory beside the present store.")
{
    public LogPosition Last => last;
}
