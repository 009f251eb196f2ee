using Tenure.Node.Loop;
using Tenure.Raft;

namespace Tenure.Node.Snapshots;

/// <summary>
/// A task for the snapshots on the disk. The tasks are done one after another outside the loop, and the result of each
/// goes back to the core as an event.
/// </summary>
internal abstract record SnapshotTask
{
    /// <summary>The most bytes of a snapshot in one frame.</summary>
    public const int MaxPartBytes = 256 << 10;

    /// <exception cref="IOException">The disk has failed, and the node must stop.</exception>
    public abstract NodeEvent CarryOut(SnapshotFolder folder);
}

/// <param name="KeepFrom">Snapshots from this one on are still being sent to other members.</param>
internal sealed record SaveSnapshot(NodeSnapshot Snapshot, LogIndex KeepFrom) : SnapshotTask
{
    public override NodeEvent CarryOut(SnapshotFolder folder) => new SnapshotSaved(IsWritten: folder.Save(Snapshot, KeepFrom));
}

/// <summary>Checks a snapshot that could not be sent, or that its receiver has discarded.</summary>
internal sealed record CheckSnapshot(LogPosition Snapshot) : SnapshotTask
{
    public override NodeEvent CarryOut(SnapshotFolder folder) => new SnapshotChecked(Snapshot, folder.Check(Snapshot.Index));
}

/// <summary>Reads the next part for a member.</summary>
internal sealed record ReadSnapshotPart(NodeId To, LogPosition Snapshot, long Offset) : SnapshotTask
{
    public override NodeEvent CarryOut(SnapshotFolder folder) =>
        folder.ReadPart(Snapshot, Offset, MaxPartBytes) is var (bytes, total)
            ? new SnapshotPartRead(To, Snapshot, Offset, bytes, total)
            : new SnapshotPartRead(To, Snapshot, Offset, default, 0);
}

/// <summary>Stores a part from another member.</summary>
internal sealed record ReceiveSnapshotPart(NodeId From, LogPosition Snapshot, long Offset, ReadOnlyMemory<byte> Bytes, long Total)
    : SnapshotTask
{
    public override NodeEvent CarryOut(SnapshotFolder folder)
    {
        (long next, NodeSnapshot? whole) = folder.ReceivePart(Snapshot, Offset, Bytes, Total, From);
        return new SnapshotPartReceived(From, Snapshot, next, whole, folder.ReceivedFault);
    }
}
