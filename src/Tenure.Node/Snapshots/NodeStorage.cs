using Tenure.Node.Disk;
using Tenure.Node.Log;

namespace Tenure.Node.Snapshots;

/// <summary>The content of a node's directory: its snapshots, and the log after the newest one.</summary>
internal sealed record NodeStorage(SnapshotFolder Snapshots, WriteAheadLog Log, NodeSnapshot Snapshot, RecoveredLog Recovered)
{
    /// <summary>False if <see cref="Snapshot"/> includes entries that the recovery has applied, and so is not on the disk.</summary>
    public bool IsSnapshotSaved { get; init; } = true;

    /// <summary>Recovers all durable data.</summary>
    /// <param name="disk">The node's directory.</param>
    /// <param name="identity">The expected identity of the directory.</param>
    /// <param name="first">The first snapshot of a member that has never run. It is stored like any snapshot, so the
    /// flags of the first start count only once.</param>
    /// <param name="salt">A random number that must stay secret: see <see cref="LogFrame"/>.</param>
    /// <param name="segmentBytes">The length of a segment of the log.</param>
    /// <param name="maxLogBytes">If the entries take more memory than this, the committed ones are applied.</param>
    /// <exception cref="NodeStartException">The directory belongs to another member, has another version, is damaged,
    /// or does not fit into memory.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    public static NodeStorage Open(
        IDisk disk, LogIdentity identity, NodeSnapshot first, uint salt, long segmentBytes = WriteAheadLog.DefaultSegmentBytes,
        long maxLogBytes = long.MaxValue)
    {
        try
        {
            return Recover(disk, identity, first, salt, segmentBytes, maxLogBytes);
        }
        catch (OutOfMemoryException)
        {
            throw new NodeStartException($"cannot load the data directory: {MemoryBudget.TooSmall}");
        }
    }

    private static NodeStorage Recover(IDisk disk, LogIdentity identity, NodeSnapshot first, uint salt, long segmentBytes, long maxLogBytes)
    {
        // A process that was killed may have left names that the kernel knows but the disk does not. The following
        // steps rely on these names.
        disk.SyncDirectory();
        LogIdentity? known = WriteAheadLog.IdentityIn(disk);
        known?.MustBe(identity);
        LogEndMark mark = LogEndMark.Open(disk, identity);
        (SnapshotFolder snapshots, NodeSnapshot? newest) = SnapshotFolder.Open(disk, identity.ClusterId);
        // If the log belongs to another member or version, refuse it before anything is written to the directory.
        if (newest is null && known is null) snapshots.Save(first, keepFrom: first.Last.Index);
        var replay = new LogReplay(newest ?? first, maxLogBytes);
        // Unoptimized code keeps variables alive, and with this one all that the replay compacts.
        newest = null;

        (WriteAheadLog log, RecoveredLog recovered) =
            WriteAheadLog.Open(disk, identity, replay.Last, segmentBytes, salt, replay.Advance, mark);
        try
        {
            replay.CheckMemory(recovered);
        }
        catch (OutOfMemoryException)
        {
            log.Dispose();
            throw;
        }

        log.WritesAhead = true;
        return new NodeStorage(snapshots, log, replay.Snapshot, recovered) { IsSnapshotSaved = !replay.HasApplied };
    }
}
