using System.Buffers.Binary;
using System.Globalization;
using Tenure.Node.Disk;
using Tenure.Node.Log;
using Tenure.Node.Members;
using Tenure.Node.Snapshots;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Recovery;

/// <summary>
/// Writes the directory of a member of a new cluster that begins with the data of an earlier one (ADR 27). The data
/// counts as an entry of the log. So a member that is added later cannot miss it, because it needs a snapshot for that
/// entry.
/// </summary>
/// <remarks>
/// The first snapshot is written under a name of its own, next to what the directory contains. Once that name is
/// durable, <see cref="Finish"/> replaces the rest, and can be repeated after a crash.
/// </remarks>
internal static class NewCluster
{
    private const string PendingSuffix = ".first";

    /// <summary>Ends like every unfinished snapshot, so that the next start deletes it.</summary>
    private const string Unfinished = "first.snap.new";

    /// <summary>Writes one member of a cluster whose members all get their directories from the same backup.</summary>
    /// <param name="token">The new cluster's token.</param>
    /// <param name="rise">How far to raise the revisions at least. Zero keeps those of a source that has ended.</param>
    /// <returns>The store of the new cluster. If its revisions rose, they rise again at its start: see
    /// <see cref="RevisionClock"/>.</returns>
    /// <exception cref="IOException">The disk failed.</exception>
    public static StoreRoot Restore(IDisk disk, NodeOptions options, string token, Backup backup, long rise)
    {
        if (!backup.Header.IsFinal) rise = Math.Max(rise, 1);
        StoreRoot store = rise == 0 ? backup.Store : backup.Store.RaisedTo(new Revision(checked(backup.Store.Revision.Value + rise)));

        // The backup becomes a part of the cluster's identity. So a member of the old cluster, or one that was restored
        // from another backup, is refused although it may have the same token and the same addresses.
        NodeId origin = new(BinaryPrimitives.ReadUInt64LittleEndian(backup.Digest.Span) ^ (ulong)store.Revision.Value | 1);
        ulong cluster = MemberIdentity.OfCluster(token, options.Members.Select(member => member.Id).Append(origin));
        MemberTable members = TableOf(options.Members, [origin]);
        Write(
            disk,
            new LogIdentity(cluster, options.Id),
            new NodeSnapshot(new LogPosition(new Term(1), new LogIndex(1)), members.ToBytes(), store));
        return store;
    }

    /// <summary>
    /// Writes the first member of an embedded cluster. The others begin empty, and get its snapshot. The revisions rise as
    /// after a restore, because a cluster with the same list may have given out tokens before it lost all its disks.
    /// </summary>
    /// <param name="members">Their ids are random, so the cluster's id is new too.</param>
    /// <returns>The id of the new cluster.</returns>
    /// <exception cref="IOException">The disk failed.</exception>
    public static ulong Found(IDisk disk, string token, NodeId self, IReadOnlyList<Member> members)
    {
        ulong cluster = MemberIdentity.OfCluster(token, members.Select(member => member.Id));
        StoreRoot store = StoreRoot.Empty.RaisedTo(StoreRoot.Empty.Revision.Next);
        var first = new LogPosition(new Term(1), new LogIndex(1));
        Write(disk, new LogIdentity(cluster, self), new NodeSnapshot(first, MemberTable.OfFirst(members).ToBytes(), store));
        return cluster;
    }

    /// <summary>
    /// Makes a member the only one of a new cluster, with the data in its directory. The old cluster's id counts as
    /// removed, so all its members are instructed to stop, also those that this member never knew.
    /// </summary>
    /// <param name="origin">A random number. It makes the cluster differ from others that began with the same
    /// data.</param>
    /// <param name="terms">How many terms to skip. The lost members may have had later ones.</param>
    /// <returns>The id of the new cluster.</returns>
    /// <exception cref="IOException">The disk failed.</exception>
    public static ulong Force(IDisk disk, StoppedMember old, Member self, string token, NodeId origin, uint terms = 1)
    {
        ulong cluster = MemberIdentity.OfCluster(token, [self.Id, origin]);
        MemberTable members = TableOf(
            [self with { IsLearner = false }], [.. old.Members.Removed.Except([self.Id]), new(old.ClusterId), origin]);
        var first = new LogPosition(new Term(old.Last.Term.Value + terms), old.Last.Index.Next);
        Write(
            disk,
            new LogIdentity(cluster, self.Id),
            new NodeSnapshot(first, members.ToBytes(), old.Store.RaisedTo(old.Store.Revision.Next)));
        return cluster;
    }

    /// <summary>Returns the file of a first snapshot that has not replaced the rest yet, and its member.</summary>
    public static (string Name, NodeId Member)? PendingIn(IDisk disk)
    {
        foreach (string name in disk.Files().Where(name => name.EndsWith(PendingSuffix, StringComparison.Ordinal)))
        {
            if (ulong.TryParse(name[..^PendingSuffix.Length], NumberStyles.HexNumber, CultureInfo.InvariantCulture, out ulong member))
                return (name, new NodeId(member));
        }

        return null;
    }

    /// <summary>Replaces the log and the snapshots with a pending first snapshot, if there is one.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public static void Finish(IDisk disk)
    {
        if (PendingIn(disk) is not var (pending, member)) return;
        SnapshotHeader header;
        using (IDiskFile file = disk.Open(pending)) header = SnapshotHeader.Read(file, pending);

        // The old files may go only when the name of their replacement is durable.
        disk.SyncDirectory();
        foreach (string name in disk.Files().Where(name => name != pending && IsData(name))) disk.Delete(name);
        disk.SyncDirectory();
        WriteAheadLog.Open(
            disk,
            new LogIdentity(header.ClusterId, member),
            header.Last,
            salt: (uint)Random.Shared.NextInt64()).Log.Dispose();
        disk.Rename(pending, SnapshotHeader.FileName(header.Last.Index));
        disk.SyncDirectory();
    }

    /// <summary>Whether a file belongs to a log or a snapshot, finished or not.</summary>
    public static bool IsData(string name) =>
        SegmentHeader.NumberIn(name) is not null || SnapshotHeader.IndexIn(name) is not null || name is Unfinished or LogEndMark.FileName
        || name.EndsWith(WriteAheadLog.UnfinishedSuffix, StringComparison.Ordinal)
        || name.EndsWith(PendingSuffix, StringComparison.Ordinal);

    private static MemberTable TableOf(IEnumerable<Member> members, IEnumerable<NodeId> removed) =>
        MemberTable.OfFirst([.. members.Select(member => member with { ClientUrls = [] })], removed.Append(MemberTable.RecoveredMark));

    private static void Write(IDisk disk, LogIdentity identity, NodeSnapshot first)
    {
        Finish(disk);
        if (disk.Files().Contains(Unfinished)) disk.Delete(Unfinished);
        try
        {
            using IDiskFile file = disk.Create(Unfinished);
            SnapshotFile.Write(file, identity.ClusterId, first);
            file.Sync();
        }
        catch (IOException failure) when (FullDisk.IsReasonOf(failure))
        {
            // A snapshot that did not fit would keep the disk full.
            if (disk.Files().Contains(Unfinished)) disk.Delete(Unfinished);
            throw;
        }

        disk.Rename(Unfinished, $"{identity.Member.Value:x16}{PendingSuffix}");
        Finish(disk);
    }
}
