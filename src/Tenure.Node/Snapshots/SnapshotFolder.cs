using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Tenure.Node.Disk;
using Tenure.Node.Members;
using Tenure.Node.Observation;
using Tenure.Raft;

namespace Tenure.Node.Snapshots;

/// <summary>
/// The snapshots in a node's directory: its own, those that it sends, and one that it receives. A snapshot gets its
/// name when all of it is durable. Older ones are deleted only after that. Only one thread may use this class at a
/// time.
/// </summary>
internal sealed class SnapshotFolder : IDisposable
{
    private const string UnfinishedSuffix = ".snap.new";
    private const string ReceivedName = "received" + UnfinishedSuffix;

    private readonly IDisk _disk;
    private readonly ulong _clusterId;

    /// <summary>The file that is being received, and its snapshot.</summary>
    private IDiskFile? _received;
    private LogPosition _receiving;
    private long _receivingSince;

    /// <summary>The files of two members may differ, even if they end with the same entry.</summary>
    private (NodeId Sender, long Total) _source;

    /// <summary>The end of the newest durable snapshot; null if there is none.</summary>
    private LogIndex? _newest;

    private bool _isNewestDamaged;

    private SnapshotFolder(IDisk disk, ulong clusterId) => (_disk, _clusterId) = (disk, clusterId);

    /// <summary>Returns how large a received store may be to be loaded now.</summary>
    public Func<long> RoomInMemory { private get; set; } = () => long.MaxValue;

    public SnapshotFileCounts Counts { get; } = new();

    /// <summary>Why the last call of <see cref="ReceivePart"/> has discarded the complete file; null if it has not.</summary>
    public string? ReceivedFault { get; private set; }

    /// <summary>Finds the newest snapshot. It deletes older ones and incomplete ones from before a crash.</summary>
    /// <exception cref="NodeStartException">The newest snapshot is damaged. It was durable once, and the log before its
    /// end may already be deleted.</exception>
    public static (SnapshotFolder Folder, NodeSnapshot? Newest) Open(IDisk disk, ulong clusterId)
    {
        var folder = new SnapshotFolder(disk, clusterId);
        folder.DeleteUnfinished();
        if (folder.Indexes() is not [.., var newest]) return (folder, null);

        string newestName = SnapshotHeader.FileName(newest);
        if (!folder.TryRead(newestName, out NodeSnapshot? snapshot, out string? fault))
            throw SnapshotHeader.Unreadable(newestName, fault);
        folder._newest = newest;
        folder.DeleteBefore(newest);
        return (folder, snapshot);
    }

    /// <summary>Returns the present and former members in the newest snapshot; null if they cannot be read.</summary>
    public static MemberTable? MembersIn(IDisk disk)
    {
        if (disk.Files().LastOrDefault(name => SnapshotHeader.IndexIn(name) is not null) is not { } newest) return null;
        using IDiskFile file = disk.Open(newest);
        return SnapshotFile.ReadMembers(file) is { } members ? MemberTable.TryRead(members) : null;
    }

    /// <summary>
    /// Writes the snapshot, and returns when it is durable. Then it has deleted the snapshots that end before
    /// <paramref name="keepFrom"/>. It keeps the later ones, because the member may still be sending them to others.
    /// </summary>
    /// <exception cref="IOException">The disk has failed.</exception>
    /// <returns>False if nothing was written, because a newer snapshot has arrived from another member.</returns>
    public bool Save(NodeSnapshot snapshot, LogIndex keepFrom)
    {
        if (!IsWorthKeeping(snapshot.Last.Index)) return false;
        long began = Stopwatch.GetTimestamp();
        string name = SnapshotHeader.FileName(snapshot.Last.Index);
        string unfinished = Path.ChangeExtension(name, null) + UnfinishedSuffix;
        using (IDiskFile file = _disk.Create(unfinished))
        {
            SnapshotFile.Write(file, _clusterId, snapshot);
            Sync(file, Counts.SyncsOfSaved);
        }

        Publish(unfinished, snapshot.Last);
        Counts.Saves.Add(Stopwatch.GetElapsedTime(began));
        DeleteBefore(LogIndex.Smaller(keepFrom, snapshot.Last.Index));
        return true;
    }

    /// <summary>
    /// Returns a part of a snapshot's file and the length of the file. Returns null if the snapshot no longer exists.
    /// </summary>
    public (ReadOnlyMemory<byte> Bytes, long Total)? ReadPart(LogPosition snapshot, long offset, int max)
    {
        string name = SnapshotHeader.FileName(snapshot.Index);
        if (!_disk.Files().Contains(name)) return null;
        using IDiskFile file = _disk.Open(name);
        byte[] bytes = new byte[(int)Math.Clamp(file.Length - offset, 0, max)];
        file.Read(offset, bytes);
        return (bytes, file.Length);
    }

    /// <summary>
    /// Stores a part from another member. The first part of another file starts that file. Any other part must continue
    /// where the last one ended, or it is ignored. So a sender that starts again after an outage learns where to resume.
    /// </summary>
    /// <returns>How much of the file is here, and the snapshot when all of it is here and durable.</returns>
    /// <exception cref="IOException">The disk has failed.</exception>
    /// <exception cref="SnapshotTooLargeException">The snapshot is durable, but was not loaded.</exception>
    public (long Next, NodeSnapshot? Whole) ReceivePart(
        LogPosition snapshot, long offset, ReadOnlyMemory<byte> bytes, long total, NodeId sender = default)
    {
        ReceivedFault = null;
        if (_received is null || _receiving != snapshot || _source != (sender, total))
        {
            if (offset != 0) return (0, null);
            BeginReceiving(snapshot, sender, total);
        }

        if (offset != _received.Length) return (_received.Length, null);

        _received.Append(bytes.Span);
        long next = _received.Length;
        if (next < total) return (next, null);

        Sync(_received, Counts.SyncsOfReceived);
        Counts.Receipts.Add(Stopwatch.GetElapsedTime(_receivingSince));
        Counts.IsLoading = true;
        NodeSnapshot? whole = FinishReceiving();
        Counts.IsLoading = false;
        if (whole is null) Counts.Received.With(sender).Ended();
        else Counts.Received.With(sender).Completed(Stopwatch.GetElapsedTime(_receivingSince));
        return (whole is null ? 0 : next, whole);
    }

    /// <summary>
    /// Returns what is wrong with a snapshot's file; null if it is intact, or if a newer snapshot has replaced it. A damaged
    /// file stays until <see cref="Save"/> replaces it, so that a restart never takes the directory for an empty one.
    /// </summary>
    public string? Check(LogIndex last)
    {
        string name = SnapshotHeader.FileName(last);
        string? fault = _disk.Files().Contains(name) ? FaultOf(name) : last == _newest ? "the file is missing" : null;
        if (fault is null) return null;
        _isNewestDamaged |= last == _newest;
        return $"{name}: {fault}";
    }

    public void Dispose() => _received?.Dispose();

    /// <summary>Deletes half-written snapshots. One that did not fit would keep the disk full.</summary>
    public void DeleteUnfinished()
    {
        _received?.Dispose();
        _received = null;
        foreach (string name in _disk.Files().Where(name => name.EndsWith(UnfinishedSuffix, StringComparison.Ordinal))) _disk.Delete(name);
    }

    private static void Sync(IDiskFile file, Histogram durations)
    {
        long began = Stopwatch.GetTimestamp();
        file.Sync();
        durations.Add(Stopwatch.GetElapsedTime(began));
    }

    [MemberNotNull(nameof(_received))]
    private void BeginReceiving(LogPosition snapshot, NodeId sender, long total)
    {
        if (_received is not null) Counts.Received.With(_source.Sender).Ended();
        Counts.Received.With(sender).Began();
        (_source, _receivingSince) = ((sender, total), Stopwatch.GetTimestamp());
        _received?.Dispose();
        if (_disk.Files().Contains(ReceivedName)) _disk.Delete(ReceivedName);
        (_received, _receiving) = (_disk.Create(ReceivedName), snapshot);
    }

    /// <summary>Checks the received file. If it is not the snapshot, it is deleted, and the sender starts again.</summary>
    private NodeSnapshot? FinishReceiving()
    {
        _received!.Dispose();
        _received = null;
        try
        {
            if (TryRead(ReceivedName, out NodeSnapshot? snapshot, out string? fault) && snapshot.Last == _receiving)
            {
                KeepReceived();
                return snapshot;
            }

            ReceivedFault = fault;
        }
        catch (SnapshotTooLargeException exception) when (exception.Last == _receiving)
        {
            KeepReceived();
            throw;
        }

        ReceivedFault ??= "it ends at another entry than was announced";
        _disk.Delete(ReceivedName);
        return null;
    }

    private void KeepReceived()
    {
        if (!IsWorthKeeping(_receiving.Index)) return;
        Publish(ReceivedName, _receiving);
        DeleteBefore(_receiving.Index);
    }

    private bool IsWorthKeeping(LogIndex last) => _newest is null || last > _newest || (last == _newest && _isNewestDamaged);

    private void Publish(string unfinished, LogPosition last)
    {
        _disk.Rename(unfinished, SnapshotHeader.FileName(last.Index));
        _disk.SyncDirectory();
        _newest = last.Index;
        _isNewestDamaged = false;
    }

    private void DeleteBefore(LogIndex index)
    {
        foreach (LogIndex old in Indexes().Where(old => old < index)) _disk.Delete(SnapshotHeader.FileName(old));
    }

    private string? FaultOf(string name)
    {
        using IDiskFile file = _disk.Open(name);
        try
        {
            SnapshotFile.Read(file, _clusterId, out string? fault, maxBytes: 0);
            return fault;
        }
        catch (SnapshotTooLargeException)
        {
            // All checksums match. The store is not loaded, because there may be no memory for a second one.
            return null;
        }
    }

    private LogIndex[] Indexes() => [.. _disk.Files().Select(SnapshotHeader.IndexIn).OfType<LogIndex>()];

    private bool TryRead(string name, [NotNullWhen(true)] out NodeSnapshot? snapshot, out string? fault)
    {
        using IDiskFile file = _disk.Open(name);
        snapshot = SnapshotFile.Read(file, _clusterId, out fault, RoomInMemory());
        return snapshot is not null;
    }
}
