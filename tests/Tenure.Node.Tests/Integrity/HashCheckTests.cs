using Tenure.Node.Integrity;
using Tenure.Node.Loop;
using Tenure.Node.Peers;
using Tenure.Node.Snapshots;
using Tenure.Node.Tests.Loop;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Tests.Integrity;

/// <summary>Members compare the hashes of their stores.</summary>
public sealed class HashCheckTests
{
    private static readonly HashCheckOptions Periodic = new() { Interval = TimeSpan.FromSeconds(1) };
    private static readonly TimeSpan SeveralChecks = TimeSpan.FromSeconds(3);
    private static readonly PutCommand Put = new(Bytes.Utf8("key"), Bytes.Utf8("good"));

    private CoreCluster _cluster = new(3, hashChecks: Periodic);

    [Fact]
    public void Writes_compactions_snapshots_and_restarts_raise_no_alarm()
    {
        _cluster = new CoreCluster(3, new SnapshotPolicy(Entries: 20, Bytes: 1 << 30), Periodic with { AtStart = true });
        NodeCore leader = _cluster.ElectLeader();
        for (int step = 1; step <= 1000; step++)
        {
            _cluster.Propose(leader, step % 30 == 0 ? new CompactCommand(leader.Root.Revision) : Put);
            _cluster.Run(TimeSpan.FromMilliseconds(10));
            if (step % 170 == 0) _cluster.Restart(_cluster.Follower, _cluster.DiskOf(_cluster.Follower));
            if (step % 200 == 50) _cluster.CutOff(_cluster.Follower);
            if (step % 200 == 100) _cluster.Heal();
        }

        Reported<HashMismatch>().ShouldBeEmpty();
        _cluster.Alive.ShouldAllBe(core => Results(core).Count(result => result == HashResult.Same) >= 5);
    }

    [Fact]
    public void The_follower_that_differs_is_named_and_notified()
    {
        NodeCore leader = _cluster.ElectLeader();
        NodeCore follower = Corrupt(_cluster.Follower);

        _cluster.Run(SeveralChecks);

        Reported<HashMismatch>().Select(found => (found.Member, found.NeedsAlarm, found.Successor)).Distinct()
            .ShouldBe([(follower.Id, true, NodeId.None)]);
        Results(follower).Last().ShouldBe(HashResult.Different);
        Results(leader).Last().ShouldBe(HashResult.Same);
    }

    [Fact]
    public void A_leader_that_differs_names_itself_and_a_successor()
    {
        NodeCore first = _cluster.ElectLeader();
        NodeCore corrupt = Corrupt(_cluster.Follower);
        ClientTransfer transfer = new(corrupt.Id);
        first.Handle(transfer, _cluster.Now);
        _cluster.Finish(transfer);
        _cluster.Integrity.Clear();

        _cluster.Run(SeveralChecks);

        HashMismatch found = Reported<HashMismatch>().First();
        found.Member.ShouldBe(corrupt.Id);
        found.Successor.ShouldNotBeOneOf(NodeId.None, corrupt.Id);
    }

    [Fact]
    public void Without_a_majority_for_one_hash_nobody_is_named()
    {
        _cluster.ElectLeader();
        _cluster.Kill(_cluster.Follower);
        NodeCore follower = Corrupt(_cluster.Follower);

        _cluster.RunUntil(() => Reported<HashMismatch>().Any() && Results(follower).Any(), "the end of the comparison");

        Reported<HashMismatch>().ShouldHaveSingleItem().Member.ShouldBe(NodeId.None);
        Results(follower).ShouldBe([HashResult.Inconclusive]);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(50)]
    public void Equal_terms_do_not_hide_the_history_of_a_member_whose_peers_have_lost_their_disks(int oldPuts)
    {
        NodeCore leader = _cluster.ElectLeader();
        NodeCore survivor = _cluster.Follower;
        for (int i = 0; i < oldPuts; i++) _cluster.Finish(_cluster.Propose(leader, Put));
        _cluster.Run(SeveralChecks);
        Log.MemoryDisk disk = _cluster.DiskOf(survivor);

        _cluster = new CoreCluster(3, hashChecks: HashCheckOptions.Default);
        _cluster.Finish(_cluster.Propose(_cluster.ElectLeader(), new PutCommand(Bytes.Utf8("key"), Bytes.Utf8("new"))));
        _cluster.Run(SeveralChecks);
        _cluster.Restart(survivor, disk);
        _cluster.Run(SeveralChecks);

        Reported<HashMismatch>().ShouldHaveSingleItem().Member.ShouldBe(survivor.Id);
    }

    [Fact]
    public void A_member_stops_rather_than_give_up_committed_entries_for_those_of_peers_that_have_lost_their_disks()
    {
        NodeCore leader = _cluster.ElectLeader();
        NodeCore survivor = _cluster.Follower;
        for (int i = 0; i < 5; i++) _cluster.Finish(_cluster.Propose(leader, Put));
        _cluster.Run(SeveralChecks);
        Log.MemoryDisk disk = _cluster.DiskOf(survivor);

        _cluster = new CoreCluster(3);
        leader = _cluster.ElectLeader();
        ClientTransfer transfer = new(_cluster.Alive.Single(core => core != leader && core.Id != survivor.Id).Id);
        leader.Handle(transfer, _cluster.Now);
        _cluster.Finish(transfer);
        _cluster.Run(SeveralChecks);
        _cluster.Restart(survivor, disk);

        Should.Throw<Protocols.InvariantException>(() => _cluster.Run(SeveralChecks)).Message
            .ShouldStartWith("the leader has another entry");
    }

    [Fact]
    public void A_member_that_stops_after_its_first_check_needs_no_alarm()
    {
        _cluster = new CoreCluster(3);
        _cluster.ElectLeader();
        NodeCore follower = Corrupt(_cluster.Follower);

        _cluster.HashChecks = new HashCheckOptions { AtStart = true, StopsIfDifferent = true };
        _cluster.Restart(follower, _cluster.DiskOf(follower));
        _cluster.Run(SeveralChecks);

        Reported<HashMismatch>().ShouldHaveSingleItem().NeedsAlarm.ShouldBeFalse();
        Reported<HashChecked>().Count(result => result.MustStop).ShouldBe(1);
    }

    [Fact]
    public void A_check_after_compactions_runs_once_for_each()
    {
        _cluster = new CoreCluster(3, hashChecks: new HashCheckOptions { CompactionInterval = TimeSpan.FromSeconds(1) });
        NodeCore leader = _cluster.ElectLeader();
        _cluster.Finish(_cluster.Propose(leader, Put));
        _cluster.Run(SeveralChecks);
        Results(leader).ShouldBeEmpty();

        _cluster.Finish(_cluster.Propose(leader, new CompactCommand(leader.Root.Revision)));
        _cluster.Run(SeveralChecks);

        Results(leader).ShouldBe([HashResult.Same]);
    }

    [Fact]
    public void A_member_that_never_responds_as_an_older_one_raises_no_alarm_and_hides_no_result()
    {
        NodeCore leader = _cluster.ElectLeader();
        NodeId older = _cluster.Follower.Id;
        _cluster.Loses = (to, frame) => to == older && frame is IntegrityFrame;

        _cluster.Run(TimeSpan.FromSeconds(20));

        Reported<HashMismatch>().ShouldBeEmpty();
        Results(leader).Count(result => result == HashResult.Same).ShouldBeGreaterThan(15);
    }

    private IEnumerable<T> Reported<T>() => _cluster.Integrity.Select(each => each.Effect).OfType<T>();

    private IEnumerable<HashResult> Results(NodeCore core) =>
        _cluster.Integrity.Where(each => each.At == core.Id).Select(each => each.Effect).OfType<HashChecked>().Select(each => each.Result);

    /// <summary>Puts a key, whose value has changed when it reaches this follower.</summary>
    private NodeCore Corrupt(NodeCore follower)
    {
        _cluster.Alters = (to, frame) => to == follower.Id && frame is RaftFrame { Message: AppendRequest request }
            ? new RaftFrame(request with { Entries = [.. request.Entries.Select(Changed)] })
            : frame;
        _cluster.Finish(_cluster.Propose(_cluster.Leader, Put));
        _cluster.Run(TimeSpan.FromMilliseconds(200));
        return follower;

        static Entry Changed(Entry entry)
        {
            byte[] data = entry.Data.ToArray();
            if (data.AsSpan().IndexOf("good"u8) is >= 0 and var at) data[at] = (byte)'f';
            return entry with { Data = data };
        }
    }
}
