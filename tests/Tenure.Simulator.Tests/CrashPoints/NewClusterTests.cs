using Tenure.Node;
using Tenure.Node.Log;
using Tenure.Node.Loop;
using Tenure.Node.Members;
using Tenure.Node.Recovery;
using Tenure.Node.Snapshots;
using Tenure.Raft;
using Tenure.Simulator.Disk;
using Tenure.Store;

namespace Tenure.Simulator.Tests.CrashPoints;

/// <summary>Reading a stopped member, and making it a new cluster on a disk that loses power at every step.</summary>
public sealed class NewClusterTests
{
    private const int Puts = 5;

    private static readonly Member[] Members =
        [.. Enumerable.Range(1, 3).Select(i => new Member(new NodeId((ulong)i), $"n{i}", [$"http://n{i}:2380"], []))];
    private static readonly LogIdentity Old = new(0xC1, Members[0].Id);
    private static readonly NodeSnapshot First = new(LogPosition.Start, MemberTable.OfFirst(Members).ToBytes(), StoreRoot.Empty);

    [Fact]
    public void Entries_after_the_commit_index_on_the_disk_are_read_and_nothing_is_changed()
    {
        SimulatedDisk disk = Follower();
        int before = disk.Operations;

        KeysOf(StoppedMember.Read(disk)!.Store).ShouldBe(Puts);

        disk.Operations.ShouldBe(before);
    }

    [Fact]
    public void After_a_crash_at_any_step_the_member_is_the_old_one_or_alone_and_has_all_keys()
    {
        SimulatedDisk whole = Follower();
        int steps = -whole.Operations;
        Force(whole);
        steps += whole.Operations;
        HashSet<int> outcomes = [];

        for (int step = 0; step < steps; step++)
        {
            for (ulong seed = 0; seed < 20; seed++)
            {
                SimulatedDisk disk = Follower();
                Interrupt(disk, step, seed, Force);
                KeysOf(StoppedMember.Read(disk)!.Store).ShouldBe(Puts);
                // The next start may be interrupted too.
                Interrupt(disk, (int)seed, seed + 1, NewCluster.Finish);
                NewCluster.Finish(disk);

                outcomes.Add(Start(disk).Members.Members.Count);
                Force(disk);
                Start(disk).Members.Members.ShouldHaveSingleItem().Id.ShouldBe(Old.Member);
            }
        }

        outcomes.ShouldBe([3, 1], ignoreOrder: true);
    }

    /// <summary>
    /// A member with several segments that has acknowledged entries, but does not know that they are committed.
    /// </summary>
    private static SimulatedDisk Follower()
    {
        SimulatedDisk disk = new(MinChoices.Instance);
        WriteAheadLog log = NodeStorage.Open(disk, Old, First, salt: 1, segmentBytes: 200).Log;
        for (ulong i = 1; i <= Puts; i++)
        {
            var put = new PutCommand(Bytes.Utf8($"{i}"), Bytes.Utf8("value"));
            Entry entry = new(
                new Term(1),
                new LogIndex(i),
                EntryKind.Command,
                Envelope.Seal(EnvelopeKind.StoreCommand, Old.Member, i, into => CommandCodec.Write(into, put)));
            log.Append([new Write(
                new WriteId(i),
                new HardState(new Term(1), NodeId.None, LogIndex.Zero),
                RestartAt: null,
                TruncateFrom: null,
                [entry],
                MustSync: true)]);
        }

        return disk;
    }

    private static void Force(SimulatedDisk disk) =>
        NewCluster.Force(disk, StoppedMember.Read(disk)!, Members[0], "token", new NodeId((ulong)disk.Operations + 100));

    /// <summary>Ends the process before a step. With an odd seed the machine loses power too.</summary>
    private static void Interrupt(SimulatedDisk disk, int step, ulong seed, Action<SimulatedDisk> work)
    {
        int last = disk.Operations + step;
        disk.Fault = _ => disk.Operations > last ? throw new OperationCanceledException() : DiskFault.None;
        try
        {
            work(disk);
        }
        catch (OperationCanceledException)
        {
            // This is the crash.
        }

        disk.Fault = null;
        if (seed % 2 == 1) disk.Crash(new SeededChoices(seed));
        else disk.Kill();
    }

    /// <summary>
    /// Opens the directory as a member does, and checks that a new cluster has all keys and awaits its new revision.
    /// </summary>
    private static AppliedState Start(SimulatedDisk disk)
    {
        LogIdentity identity = WriteAheadLog.IdentityIn(disk)!.Value;
        NodeStorage storage = NodeStorage.Open(disk, identity, First, salt: 2);
        var state = new AppliedState(storage.Snapshot);
        foreach (Entry entry in storage.Recovered.Entries) state.Apply(entry);
        KeysOf(state.Root).ShouldBe(Puts);
        (state.Root.Alarms.AwaitsRise, state.Members.Replaces(Old.ClusterId)).ShouldBe((identity != Old, identity != Old));
        return state;
    }

    private static int KeysOf(StoreRoot store) => Enumerable.Range(1, Puts).Count(i => store.Find(Bytes.Utf8($"{i}")) is not null);
}
