using Tenure.Node.Log;
using Tenure.Node.Loop;
using Tenure.Node.Members;
using Tenure.Node.Recovery;
using Tenure.Node.Snapshots;
using Tenure.Node.Tests.Log;
using Tenure.Node.Tests.Loop;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Tests.Integrity;

/// <summary>
/// A data directory that has lost files, or parts of them, is refused, and a new cluster can be forced from it.
/// </summary>
public sealed class MissingFileTests
{
    private const int Puts = 40;

    private static readonly Member Self = CoreCluster.MemberOf(1);
    private static readonly LogIdentity Identity = new(0xC1, Self.Id);

    private static readonly Dictionary<string, Action<MemoryDisk, string[]>> Damages = new()
    {
        ["all segments"] = (disk, segments) => Array.ForEach(segments, disk.Delete),
        ["all segments and the mark"] = (disk, segments) => Array.ForEach([.. segments, LogEndMark.FileName], disk.Delete),
        ["all but the mark"] = (disk, _) => Array.ForEach([.. disk.Files().Except([LogEndMark.FileName])], disk.Delete),
        ["the newest segment"] = (disk, segments) => disk.Delete(segments[^1]),
        ["a segment in the middle"] = (disk, segments) => disk.Delete(segments[1]),
        ["the oldest segment"] = (disk, segments) => disk.Delete(segments[0]),
        ["the last byte"] = (disk, segments) => disk[segments[^1]] = disk[segments[^1]][..^1],
        ["all frames of the newest segment"] = (disk, segments) => disk[segments[^1]] = disk[segments[^1]][..SegmentHeader.Size],
        ["all bytes of the newest segment"] = (disk, segments) => disk[segments[^1]] = [],
        ["the end of an older segment"] = (disk, segments) => disk[segments[1]] = disk[segments[1]][..2000],
        ["the snapshot"] = (disk, _) => disk.Delete(SnapshotHeader.FileName(LogIndex.Zero)),
        ["all bytes of the snapshot"] = (disk, _) => disk[SnapshotHeader.FileName(LogIndex.Zero)] = [],
    };

    [Theory]
    [InlineData("all segments", 0, 0)]
    [InlineData("all segments and the mark", 0, 0)]
    [InlineData("all but the mark", 0, 0)]
    [InlineData("the newest segment", 30, Puts - 1)]
    [InlineData("a segment in the middle", 5, 10)]
    [InlineData("the oldest segment", 0, 0)]
    [InlineData("the last byte", Puts - 1, Puts)]
    [InlineData("all frames of the newest segment", 30, Puts - 1)]
    [InlineData("all bytes of the newest segment", 30, Puts - 1)]
    [InlineData("the end of an older segment", 8, 15)]
    [InlineData("the snapshot", Puts, Puts)]
    [InlineData("all bytes of the snapshot", Puts, Puts)]
    public void A_member_does_not_start_without_and_a_forced_cluster_keeps_the_rest(string lost, int minKept, int maxKept)
    {
        MemoryDisk disk = Used(SnapshotPolicy.Default);
        Damages[lost](disk, [.. disk.Files().Where(name => SegmentHeader.NumberIn(name) is not null)]);

        for (int attempt = 0; attempt < 2; attempt++)
            Should.Throw<NodeStartException>(() => Open(disk, Identity)).Message.ShouldContain("--force-new-cluster");

        StoppedMember rest = StoppedMember.Read(disk).ShouldNotBeNull();
        rest.Damage.ShouldNotBeNull();
        (rest.Loss is null).ShouldBe(minKept == Puts);
        (rest.Store.Revision.Value - 1).ShouldBeInRange(minKept, maxKept);
        ulong cluster = NewCluster.Force(disk, rest, Self, "token", origin: new NodeId(7));
        Open(disk, new LogIdentity(cluster, Self.Id)).Snapshot.Store.Alarms.AwaitsRise.ShouldBeTrue();
    }

    [Fact]
    public void A_log_that_needs_its_lost_snapshot_is_not_dropped_until_the_operator_deletes_it()
    {
        MemoryDisk disk = Used(new SnapshotPolicy(Entries: 20, Bytes: 1 << 30));
        Delete(disk, ".snap");

        Should.Throw<NodeStartException>(() => Open(disk, Identity)).Message.ShouldStartWith("the snapshot (*.snap) is missing");
        Should.Throw<NodeStartException>(() => StoppedMember.Read(disk)).Message.ShouldContain("delete the files *.wal");

        Delete(disk, ".wal");
        ulong cluster = NewCluster.Force(disk, StoppedMember.Read(disk)!, Self, "token", origin: new NodeId(7));
        Open(disk, new LogIdentity(cluster, Self.Id)).Snapshot.Store.Alarms.AwaitsRise.ShouldBeTrue();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(20)]
    [InlineData(48)]
    public void A_mark_that_is_not_valid_is_written_again(int length)
    {
        MemoryDisk disk = Used(SnapshotPolicy.Default);
        byte[] mark = disk[LogEndMark.FileName];
        disk[LogEndMark.FileName] = new byte[length];

        StoppedMember.Read(disk)!.Damage.ShouldBeNull();
        Open(disk, Identity);

        disk[LogEndMark.FileName].ShouldBe(mark);
    }

    [Fact]
    public void The_writer_marks_the_end_of_the_log_while_it_runs()
    {
        MemoryDisk disk = new();
        NodeStorage storage = Open(disk, Identity);
        byte[] before = disk[LogEndMark.FileName];
        using LogWriter writer = new(storage.Log, (_, _) => { }, _ => { });

        writer.Append(new Write(new WriteId(1), new HardState(new Term(1), Self.Id, LogIndex.Zero), null, null, [], MustSync: true));

        SpinWait.SpinUntil(() => !disk[LogEndMark.FileName].SequenceEqual(before), TimeSpan.FromMinutes(1)).ShouldBeTrue();
    }

    private static void Delete(MemoryDisk disk, string extension) =>
        Array.ForEach([.. disk.Files().Where(name => name.EndsWith(extension, StringComparison.Ordinal))], disk.Delete);

    private static NodeStorage Open(MemoryDisk disk, LogIdentity identity) =>
        NodeStorage.Open(
            disk,
            identity,
            new NodeSnapshot(LogPosition.Start, MemberTable.OfFirst([Self]).ToBytes(), StoreRoot.Empty),
            salt: 0);

    /// <summary>Returns the disk of a single member with several segments, whose end is marked.</summary>
    private static MemoryDisk Used(SnapshotPolicy policy)
    {
        CoreCluster cluster = new(1, policy);
        NodeCore member = cluster.ElectLeader();
        for (int i = 0; i < Puts; i++)
            cluster.Finish(cluster.Propose(member, new PutCommand(Bytes.Utf8($"{i}"), new Bytes(new byte[500]))));
        Open(cluster.DiskOf(member), Identity);
        return cluster.DiskOf(member);
    }
}
