using Tenure.Node.Loop;
using Tenure.Node.Peers;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Tests.Loop;

public sealed class ProposalBatchTests
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(10);

    private readonly CoreCluster _cluster = new(3);

    [Fact]
    public void Proposals_that_arrive_during_a_sync_share_one_message()
    {
        NodeCore leader = _cluster.ElectLeader();
        NodeId follower = _cluster.Follower.Id;
        List<int> lengths = [];
        _cluster.SyncTime = 10 * Step;
        _cluster.Alters = (to, frame) =>
        {
            if (to == follower && frame is RaftFrame { Message: AppendRequest { Entries.Length: > 0 and var length } }) lengths.Add(length);
            return frame;
        };

        _cluster.Finish(ProposeOneByOne(leader, 5));

        lengths.ShouldBe([1, 4]);
    }

    [Fact]
    public void The_followers_commit_one_batch_after_another_while_the_disk_of_the_leader_stalls()
    {
        NodeCore leader = _cluster.ElectLeader();
        _cluster.StuckDisks.Add(leader.Id);

        Should.NotThrow(() => _cluster.Finish(ProposeOneByOne(leader, 10)));

        _cluster.Leader.ShouldBeSameAs(leader);
    }

    [Fact]
    public void A_proposal_does_not_wait_until_leases_stop_expiring()
    {
        const int Leases = 200;
        NodeCore leader = _cluster.ElectLeader();
        for (int id = 1; id <= Leases; id++)
        {
            _cluster.Propose(leader, new LeaseGrantCommand(new LeaseId(id), TtlSeconds: 5));
            _cluster.Run(Step);
        }

        _cluster.Run(10 * Step);
        _cluster.SyncTime = 5 * Step;
        _cluster.RunUntil(() => leader.Root.Leases().Count < Leases, "the first expiry");

        _cluster.Finish(_cluster.PublishName(leader));

        leader.Root.Leases().Count.ShouldBeGreaterThan(Leases / 2);
    }

    private ClientProposal ProposeOneByOne(NodeCore leader, int count)
    {
        for (int i = 1; i < count; i++)
        {
            _cluster.PublishName(leader);
            _cluster.Run(Step);
        }

        return _cluster.PublishName(leader);
    }
}
