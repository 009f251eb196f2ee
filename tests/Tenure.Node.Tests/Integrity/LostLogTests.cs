using Tenure.Node.Integrity;
using Tenure.Node.Loop;
using Tenure.Node.Members;
using Tenure.Node.Peers;
using Tenure.Node.Snapshots;
using Tenure.Node.Tests.Log;
using Tenure.Node.Tests.Loop;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Tests.Integrity;

/// <summary>A member starts with an older copy of its disk.</summary>
public sealed class LostLogTests
{
    private readonly CoreCluster _cluster = new(3, new SnapshotPolicy(Entries: 20, Bytes: 1 << 30));

    [Theory]
    [InlineData(3)]
    [InlineData(100)]
    public void A_follower_catches_up_in_an_idle_cluster_from_the_log_or_a_snapshot_and_both_sides_report_it(int puts)
    {
        NodeCore leader = _cluster.ElectLeader();
        NodeCore follower = GoBack(_cluster.Follower, puts);

        _cluster.RunUntil(() => follower.Applied == leader.Applied, "the follower");

        _cluster.Leader.ShouldBe(leader);
        follower.Root.Hash().ShouldBe(leader.Root.Hash());
        LogWentBack expected = new(follower.Id, leader.Applied);
        _cluster.Integrity.ShouldBe([(leader.Id, expected), (follower.Id, expected)]);
    }

    [Fact]
    public void A_learner_catches_up()
    {
        NodeCore leader = _cluster.ElectLeader();
        Member added = CoreCluster.MemberOf(4);
        _cluster.Finish(_cluster.Change(leader, new AddLearner(added.Id, MemberContext.Write(added.PeerUrls))));
        NodeCore learner = _cluster.Start(added.Id, MemberTable.OfFirst([]));
        _cluster.RunUntil(() => learner.Applied == leader.Applied, "the learner");

        learner = GoBack(learner, puts: 3);

        _cluster.RunUntil(() => learner.Applied == leader.Applied, "the learner");
        _cluster.Integrity.ShouldContain((leader.Id, new LogWentBack(learner.Id, leader.Applied)));
    }

    [Fact]
    public void A_former_leader_does_not_lead_again_without_the_entries_that_it_has_lost()
    {
        NodeCore leader = _cluster.ElectLeader();

        NodeCore former = GoBack(leader, puts: 3);

        _cluster.RunUntil(() => former.Root.Revision == leader.Root.Revision, "the former leader");
        _cluster.Leader.ShouldNotBe(former);
    }

    [Fact]
    public void A_member_that_knows_of_its_loss_elects_nobody_who_lacks_the_lost_entries()
    {
        NodeCore leader = _cluster.ElectLeader();
        NodeCore behind = _cluster.Follower;
        _cluster.CutOff(behind);
        NodeCore follower = GoBack(_cluster.Follower, puts: 3);
        _cluster.Loses = (_, frame) => frame is RaftFrame { Message: AppendRequest { Entries.Length: > 0 } };
        _cluster.RunUntil(() => _cluster.Integrity.Any(each => each.At == follower.Id), "the leader's notice");

        _cluster.Kill(leader);
        _cluster.Heal();
        _cluster.Loses = (_, _) => false;
        _cluster.Run(TimeSpan.FromSeconds(10));

        _cluster.Alive.ShouldAllBe(core => core.Role != Role.Leader);
        _cluster.Restart(leader, _cluster.DiskOf(leader));
        _cluster.RunUntil(() => _cluster.Alive.All(core => core.Root.Revision == leader.Root.Revision), "the lost entries");
    }

    private NodeCore GoBack(NodeCore member, int puts)
    {
        MemoryDisk copy = _cluster.DiskOf(member).Copy();
        for (int i = 0; i < puts; i++)
            _cluster.Finish(_cluster.Propose(_cluster.Leader, new PutCommand(Bytes.Utf8("key"), Bytes.Utf8($"{i}"))));
        _cluster.Run(TimeSpan.FromSeconds(1));
        return _cluster.Restart(member, copy);
    }
}
