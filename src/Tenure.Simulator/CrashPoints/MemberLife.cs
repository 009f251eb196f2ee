using Tenure.Node;
using Tenure.Node.Log;
using Tenure.Node.Snapshots;
using Tenure.Raft;
using Tenure.Simulator.Disk;

namespace Tenure.Simulator.CrashPoints;

/// <summary>
/// The storage of a member in one life. It opens, recovers and works. A crash is possible between any two disk
/// operations.
/// </summary>
internal sealed class MemberLife
{
    /// <summary>The segments are so short that the workload fills many of them.</summary>
    private const long SegmentBytes = 4096;

    /// <summary>How many entries the log keeps before a snapshot, for members that are behind.</summary>
    private const ulong KeptEntries = 3;

    private const int PartBytes = 700;

    private static readonly LogIdentity Identity = new(SnapshotContents.ClusterId, new NodeId(1));

    private readonly SimulatedDisk _disk;
    private readonly List<CrashPoint>? _points;

    /// <param name="disk">The disk. This life changes it.</param>
    /// <param name="allowed">The states that the recovery may find.</param>
    /// <param name="story">What happened before.</param>
    /// <param name="points">A list for the crash points, or null if nobody needs them.</param>
    public MemberLife(SimulatedDisk disk, ExpectedState[] allowed, string story, List<CrashPoint>? points)
    {
        (_disk, Allowed, Story, _points) = (disk, allowed, story, points);
        if (points is not null) disk.Done = Note;
    }

    public string Story { get; }

    /// <summary>The states that a recovery may find now.</summary>
    public ExpectedState[] Allowed { get; private set; }

    /// <summary>Whether the member may refuse to start, because durable data is damaged.</summary>
    public bool MayRefuse { get; init; }

    /// <summary>The number of the first operation whose crash points are wanted.</summary>
    public int FirstPoint { get; init; }

    public bool HasRefused { get; private set; }

    /// <summary>Opens the storage and executes the steps. It ends if the disk fails.</summary>
    /// <param name="steps">The steps after the recovery.</param>
    /// <returns>The error, or null.</returns>
    public CrashPointViolation? Run(Func<ExpectedState, IReadOnlyList<WorkloadStep>> steps)
    {
        try
        {
            NodeStorage storage = Open();
            foreach (WorkloadStep step in steps(Allowed[0])) storage = Take(step, storage);
            Close(storage);
            return null;
        }
        catch (CrashPointException exception)
        {
            return exception.Violation;
        }
        catch (IOException) when (_disk.Fault is not null)
        {
            return null;
        }
        catch (NodeStartException exception)
        {
            HasRefused = true;
            return MayRefuse ? null : new CrashPointViolation("recovery", $"The member does not start: {exception.Message}.", Story);
        }
        catch (Exception exception)
        {
            return new CrashPointViolation("invariant", $"{exception.GetType().Name}: {exception.Message}", Story);
        }
    }

    /// <summary>
    /// Opens the storage. Other members may rely on the recovered state from now on, so it must still be there after
    /// the next crash.
    /// </summary>
    private NodeStorage Open()
    {
        NodeStorage storage = NodeStorage.Open(_disk, Identity, SnapshotContents.At(LogPosition.Start), salt: 0x5A17, SegmentBytes);
        if (Array.Find(Allowed, expected => expected.IsIn(storage)) is not { } found)
            throw new CrashPointException(CrashPointViolation.Between(Allowed, storage, Story));
        Acknowledge(found, "recovered");
        return storage;
    }

    private NodeStorage Take(WorkloadStep step, NodeStorage storage)
    {
        switch (step)
        {
            case Commit commit:
                Promise(Allowed[0].After(commit.Writes));
                storage.Log.Append(commit.Writes);
                break;
            case Save save:
                // Each mark multiplies what a crash can leave, so the workload has only a few.
                storage.Log.MarkEnd();
                Promise(Allowed[0].AfterSaving(save.Snapshot));
                storage.Snapshots.Save(SnapshotContents.At(save.Snapshot), keepFrom: save.Snapshot.Index);
                break;
            case Receive receive:
                Promise(ExpectedState.Behind(receive.Snapshot));
                ReceiveParts(storage.Snapshots, receive.Snapshot);
                break;
        }

        Acknowledge(Allowed[1], "acknowledged");
        if (step is Save saved)
            storage.Log.ReleaseBefore(new LogIndex(saved.Snapshot.Index.Value - Math.Min(KeptEntries, saved.Snapshot.Index.Value)));
        if (step is not Receive { IsRestarted: true }) return storage;
        Close(storage);
        return Open();
    }

    private static void ReceiveParts(SnapshotFolder folder, LogPosition snapshot)
    {
        byte[] file = SnapshotContents.FileOf(snapshot);
        for (int at = 0; at < file.Length; at += PartBytes)
            folder.ReceivePart(snapshot, at, file.AsMemory(at, Math.Min(PartBytes, file.Length - at)), file.Length);
    }

    private static void Close(NodeStorage storage)
    {
        storage.Log.Dispose();
        storage.Snapshots.Dispose();
    }

    /// <summary>Until the write is acknowledged, a recovery may find the state before it or after it.</summary>
    private void Promise(ExpectedState next) => Allowed = [Allowed[0], next];

    private void Acknowledge(ExpectedState durable, string what)
    {
        Allowed = [durable];
        Note(what);
    }

    private void Note(DiskOperation operation)
    {
        if (operation.Changes) Note($"{operation}");
    }

    private void Note(string what)
    {
        if (_disk.Operations < FirstPoint) return;
        _points?.Add(new CrashPoint(_disk.Copy(MinChoices.Instance), Allowed, $"{Story} → {_disk.Operations} {what}"));
    }
}
