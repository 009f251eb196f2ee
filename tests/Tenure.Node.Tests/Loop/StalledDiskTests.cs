using Tenure.Node.Loop;
using Tenure.Node.Observation;
using Tenure.Node.Peers;
using Tenure.Node.Snapshots;
using Tenure.Protocols;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Tests.Loop;

/// <summary>The deadlines of the log and of snapshots, and their consequences.</summary>
public sealed class StalledDiskTests
{
    private static readonly TimeSpan Overdue = DiskMonitor.WriteTimeout + TimeSpan.FromSeconds(1);

    private CoreCluster _cluster = new(3);

    [Fact]
    public void A_leader_hands_over_refuses_its_clients_and_serves_again_when_its_disk_resumes()
    {
        NodeCore leader = _cluster.ElectLeader();
        _cluster.StuckDisks.Add(leader.Id);
        _cluster.Finish(Put(leader));

        _cluster.Run(Overdue);

        _cluster.Leader.ShouldNotBe(leader);
        StatusOf(leader).Condition.ShouldBe(MemberCondition.DiskStalled);
        _cluster.Incidents.ShouldContain((leader.Id, IncidentKind.NoProgress));
        Should.Throw<NodeException>(() => _cluster.Finish(Put(leader))).Failure.ShouldBe(NodeFailure.Unavailable);
        _cluster.StuckDisks.Clear();
        _cluster.Run(TimeSpan.FromSeconds(1));
        StatusOf(leader).Condition.ShouldBe(MemberCondition.Healthy);
        _cluster.Finish(Put(leader))!.Revision.Value.ShouldBe(3, "the refused write had no effect");
    }

    [Fact]
    public void A_leader_without_room_for_entries_hands_over_after_one_election_timeout()
    {
        _cluster = new CoreCluster(3, new SnapshotPolicy(Entries: 1000, Bytes: 2000));
        _cluster.StuckDisks.Add(_cluster.ElectLeader().Id);
        NodeCore follower = _cluster.Follower;

        for (int i = 0; i < 50; i++)
        {
            MonotonicTime sent = _cluster.Now;
            _cluster.Finish(Put(follower));
            (_cluster.Now - sent).ShouldBeLessThan(TimeSpan.FromMilliseconds(700));
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void While_all_disks_stall_the_members_report_it_and_still_renew_leases(int members)
    {
        _cluster = new CoreCluster(members);
        NodeCore leader = _cluster.ElectLeader();
        _cluster.Finish(_cluster.Propose(leader, new LeaseGrantCommand(new LeaseId(7), 60)));
        _cluster.Run(TimeSpan.FromSeconds(1));
        _cluster.StuckDisks.UnionWith(_cluster.Alive.Select(core => core.Id));
        Put(leader);

        _cluster.Run(3 * Overdue);

        foreach (NodeCore core in _cluster.Alive)
        {
            StatusOf(core).Condition.ShouldBe(MemberCondition.DiskStalled);
            _cluster.Finish(_cluster.Ask(core, LeaseQuestionKind.KeepAlive, new LeaseId(7))).Found.ShouldNotBeNull();
        }
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [InlineData(false, false)]
    public void A_leader_stays_and_is_not_healthy_if_no_successor_could_be_elected(bool isLeaderStalled, bool isFollowerDown)
    {
        NodeCore leader = _cluster.ElectLeader();
        NodeCore[] followers = [.. _cluster.Alive.Where(core => core != leader)];
        _cluster.StuckDisks.Add(isLeaderStalled ? leader.Id : followers[1].Id);
        _cluster.Finish(Put(leader));
        if (isFollowerDown) _cluster.Kill(followers[0]);
        else _cluster.StuckDisks.Add(followers[0].Id);
        Put(leader);

        _cluster.Run(4 * Overdue);

        StatusOf(leader).Condition.ShouldBe(isLeaderStalled ? MemberCondition.DiskStalled : MemberCondition.NoCommit);
        _cluster.Finish(_cluster.Read(leader));
    }

    [Fact]
    public void A_pause_of_the_process_is_no_stall_of_its_disk()
    {
        NodeCore leader = _cluster.ElectLeader();
        NodeCore follower = _cluster.Follower;
        _cluster.StuckDisks.Add(follower.Id);
        _cluster.Finish(Put(leader));

        _cluster.RunWithout(follower, Overdue);
        _cluster.Run(TimeSpan.FromSeconds(1));

        StatusOf(follower).Condition.ShouldBe(MemberCondition.Healthy);
    }

    [Fact]
    public void An_overdue_snapshot_fails_the_defragmentation_and_costs_the_leadership()
    {
        NodeCore leader = _cluster.ElectLeader();
        _cluster.StuckSnapshots.Add(leader.Id);
        ClientDefragment request = new();
        leader.Handle(request, _cluster.Now);

        Should.Throw<NodeException>(() => _cluster.Finish(request)).Failure.ShouldBe(NodeFailure.TimedOut);

        _cluster.RunUntil(() => leader.Role == Role.Follower, "the handover");
    }

    [Fact]
    public void A_leader_hands_over_although_the_third_voter_waits_for_the_snapshot_on_its_stalled_disk()
    {
        _cluster = new CoreCluster(3, new SnapshotPolicy(Entries: 20, Bytes: 1 << 20));
        NodeCore leader = _cluster.ElectLeader();
        NodeCore behind = _cluster.Follower;
        _cluster.CutOff(behind);
        for (int i = 0; i < 50; i++) _cluster.Finish(Put(leader));
        _cluster.StuckDisks.Add(leader.Id);
        _cluster.StuckSnapshots.Add(leader.Id);
        _cluster.Heal();
        Put(leader);

        _cluster.Run(2 * Overdue);

        _cluster.Finish(Put(behind)).ShouldBeOfType<PutResult>();
    }

    [Fact]
    public void A_leader_whose_quorum_needs_a_stalled_follower_hands_over_to_one_that_reaches_more()
    {
        _cluster = new CoreCluster(5);
        NodeCore leader = _cluster.ElectLeader();
        NodeId[] others = [.. _cluster.Alive.Where(core => core != leader).Select(core => core.Id)];
        _cluster.StuckDisks.Add(others[0]);
        _cluster.Loses = (to, frame) => frame is RaftFrame raft && raft.Message.From == leader.Id && others.Skip(2).Contains(to);
        Put(leader);

        _cluster.Run((2 * Overdue) + TransferHandler.SilentVoterTimeout);

        _cluster.Finish(Put(_cluster[others[1]])).ShouldBeOfType<PutResult>();
    }

    [Fact]
    public void The_lease_of_an_embedded_leader_is_over_before_its_member_hands_over()
    {
        NodeCore leader = _cluster.ElectLeader();
        _cluster.StuckDisks.Add(leader.Id);
        Put(leader);
        List<(MonotonicTime Sent, ClientLeadership Renewal)> renewals = [];

        _cluster.RunUntil(
            () =>
            {
                renewals.Add((_cluster.Now, new ClientLeadership()));
                leader.Handle(renewals[^1].Renewal, _cluster.Now);
                return _cluster.Alive.Any(core => core.Role == Role.Candidate);
            },
            "a successor");

        MonotonicTime renewed = renewals.Last(each => each.Renewal.Response.IsCompletedSuccessfully).Sent;
        (_cluster.Now - renewed).ShouldBeGreaterThan(TimeSpan.FromMilliseconds(300));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_leader_that_stops_does_not_hand_over_to_a_paused_member(int paused)
    {
        NodeCore leader = _cluster.ElectLeader();
        NodeCore[] followers = [.. _cluster.Alive.Where(core => core != leader)];
        _cluster.Kill(followers[paused]);
        _cluster.Finish(_cluster.Read(leader));
        ClientTransfer transfer = new(Target: null);

        leader.Handle(transfer, _cluster.Now);

        _cluster.Finish(transfer);
        _cluster.Leader.ShouldBe(followers[1 - paused]);
    }

    private static NodeStatus StatusOf(NodeCore core) => core.ToStatus(clusterId: 0, logBytes: 0);

    private ClientProposal Put(NodeCore at) => _cluster.Propose(at, new PutCommand(Bytes.Utf8("a"), new Bytes(new byte[200])));
}
