using Tenure.Node.Loop;
using Tenure.Node.Observation;
using Tenure.Node.Peers;
using Tenure.Node.Snapshots;
using Tenure.Protocols;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Tests.Loop;

/// <summary>Writes and snapshots on links with a bandwidth. All times are simulated.</summary>
public sealed class SlowLinkTests
{
    private const int ValueBytes = 50_000;
    private static readonly Bytes Value = new(new byte[ValueBytes]);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_import_beyond_the_links_is_refused_without_effect_and_small_writes_overtake_it(bool isAtLeader)
    {
        CoreCluster cluster = new(3);
        NodeCore leader = cluster.ElectLeader();
        NodeCore member = isAtLeader ? leader : cluster.Follower;
        foreach (NodeCore core in cluster.Alive) cluster.SlowLinks[core.Id] = 20 * ValueBytes;

        ClientProposal[] import = Import(cluster, member, 400);
        cluster.Run(TimeSpan.FromSeconds(2));
        ClientProposal grant = cluster.Propose(member, new LeaseGrantCommand(new LeaseId(7), 60));
        cluster.Run(TimeSpan.FromSeconds(1));

        grant.Response.IsCompletedSuccessfully.ShouldBeTrue();
        member.ToStatus(0, 0).WriteDelay.ShouldBe(TimeSpan.FromSeconds(3));
        cluster.Run(TimeSpan.FromSeconds(30));
        int written = import.Count(put => put.Response.IsCompletedSuccessfully);
        written.ShouldBeGreaterThan(40);
        leader.Root.Revision.Value.ShouldBe(1 + written);
        import.Count(put => put.Response.Exception?.InnerException is NodeException { Failure: NodeFailure.TooManyRequests })
            .ShouldBe(import.Length - written);
        cluster.Incidents.Distinct().ShouldBe([(member.Id, IncidentKind.WritesSlowed), (member.Id, IncidentKind.WritesRefused)]);
        member.ToStatus(0, 0).WriteDelay.ShouldBe(TimeSpan.Zero);
    }

    [Theory]
    [InlineData(120, 0)]
    [InlineData(0, 400)]
    public void Distance_and_slow_syncs_do_not_keep_the_window_small(int delay, int syncTime)
    {
        CoreCluster cluster = new(3);
        cluster.ElectLeader();
        cluster.Finish(Import(cluster, cluster.Follower, 1)[0]);
        (cluster.Delays, cluster.SyncTime) = (_ => TimeSpan.FromMilliseconds(delay), TimeSpan.FromMilliseconds(syncTime));

        foreach (ClientProposal put in Import(cluster, cluster.Follower, 100)) cluster.Finish(put).ShouldBeOfType<PutResult>();
    }

    [Fact]
    public void Writes_continue_after_a_connection_has_lost_a_whole_window()
    {
        CoreCluster cluster = new(3);
        cluster.ElectLeader();
        cluster.Loses = (_, frame) => frame is ProposalFrame;
        ClientProposal[] import = Import(cluster, cluster.Follower, 20);
        cluster.Run(TimeSpan.FromMilliseconds(100));

        cluster.Loses = (_, _) => false;
        cluster.Run(TimeSpan.FromSeconds(2));

        import[^1].Response.IsCompletedSuccessfully.ShouldBeTrue();
    }

    [Fact]
    public void Writes_that_complete_after_their_timeout_free_their_room()
    {
        CoreCluster cluster = new(3);
        cluster.ElectLeader();
        cluster.Delays = frame => TimeSpan.FromSeconds(frame is ProposalFrame ? 7 : 0);
        ClientProposal[] late = Import(cluster, cluster.Follower, 6);
        cluster.Run(TimeSpan.FromSeconds(8));
        late.ShouldAllBe(put => put.Response.IsFaulted);

        Import(cluster, cluster.Follower, 6);
        cluster.Follower.Settle(cluster.Now);

        // A full window would let only one probe pass.
        cluster.Follower.Outbox.Frames.Select(sent => sent.Frame).OfType<ProposalFrame>().Sum(frame => frame.Envelopes.Length)
            .ShouldBeGreaterThan(1);
    }

    [Fact]
    public void A_follower_that_responds_all_the_time_but_late_learns_that_it_lags()
    {
        CoreCluster cluster = new(3);
        NodeCore leader = cluster.ElectLeader();
        NodeCore slow = cluster.Follower;
        cluster.Delays = frame => TimeSpan.FromSeconds(frame is RaftFrame { Message: AppendRequest sent } && sent.To == slow.Id ? 2 : 0);
        cluster.Run(TimeSpan.FromSeconds(3));

        cluster.Finish(cluster.Propose(leader, new LeaseGrantCommand(new LeaseId(7), 60)));
        cluster.Run(TimeSpan.FromMilliseconds(300));

        slow.ToStatus(0, 0).IsBehind.ShouldBeTrue();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_long_log_is_sent_once_although_heartbeats_pass_while_the_follower_syncs(bool followsSnapshot)
    {
        const int Values = 20;
        CoreCluster cluster = new(3, followsSnapshot ? new SnapshotPolicy(Entries: Values, Bytes: 1 << 30) : null);
        NodeCore leader = cluster.ElectLeader();
        NodeCore behind = cluster.Follower;
        cluster.CutOff(behind);
        cluster.Finish(Import(cluster, leader, Values)[^1]);
        cluster.Run(TimeSpan.FromSeconds(1));
        cluster.SlowLinks[behind.Id] = 250_000;
        cluster.SyncTime = TimeSpan.FromMilliseconds(30);
        cluster.Delays = frame => TimeSpan.FromMilliseconds(frame.IsUrgent ? 0 : 150);

        cluster.Heal();
        cluster.Run(TimeSpan.FromSeconds(1));
        cluster.Finish(Import(cluster, leader, Values)[^1]);
        cluster.Run(TimeSpan.FromSeconds(20));

        behind.Applied.ShouldBe(leader.Applied);
        cluster.SlowBytes.ShouldBeLessThan(((2 * Values) + 2) * ValueBytes);
    }

    [Fact]
    public void The_rest_of_a_long_log_does_not_follow_a_lost_probe()
    {
        CoreCluster cluster = new(3);
        NodeCore leader = cluster.ElectLeader();
        NodeCore behind = cluster.Follower;
        cluster.CutOff(behind);
        cluster.Finish(Import(cluster, leader, 60)[^1]);
        cluster.SlowLinks[behind.Id] = 1_000_000;
        int requests = 0;
        cluster.Loses = (_, frame) => frame is RaftFrame { Message: AppendRequest { Entries.Length: > 0 } } && ++requests == 1;

        cluster.Heal();
        cluster.RunUntil(() => behind.Applied == leader.Applied, "the log");

        cluster.SlowBytes.ShouldBeLessThan(85 * ValueBytes);
    }

    [Fact]
    public void The_rounds_of_many_reads_do_not_fill_the_link_of_a_follower_that_is_behind()
    {
        CoreCluster cluster = new(3);
        NodeCore leader = cluster.ElectLeader();
        NodeCore slow = cluster.Follower;
        cluster.Delays = frame => TimeSpan.FromSeconds(frame is RaftFrame { Message.From: var from } && from == slow.Id ? 10 : 0);
        cluster.Run(TimeSpan.FromSeconds(1));
        int heartbeats = 0;
        cluster.Loses = (to, frame) => to == slow.Id && frame is RaftFrame { Message: Heartbeat } && ++heartbeats == 0;

        for (int i = 0; i < 100; i++) cluster.Finish(cluster.Read(leader));

        heartbeats.ShouldBeInRange(30, 60);
        slow.Leader.ShouldBe(leader.Id);
    }

    [Theory]
    [InlineData(250_000, 0)]
    [InlineData(20_000, 0)]
    [InlineData(250_000, 20)]
    public void A_snapshot_takes_the_time_of_its_link_and_resumes_after_an_outage(int bytesPerSecond, int outage)
    {
        const int Values = 60;
        CoreCluster cluster = new(3, new SnapshotPolicy(Entries: Values, Bytes: 1 << 30));
        NodeCore leader = cluster.ElectLeader();
        NodeCore behind = cluster.Follower;
        cluster.CutOff(behind);
        cluster.Finish(Import(cluster, leader, Values)[^1]);
        cluster.Run(TimeSpan.FromSeconds(1));
        cluster.SlowLinks[behind.Id] = bytesPerSecond;
        TimeSpan linkTime = TimeSpan.FromSeconds(Values * ValueBytes / bytesPerSecond);
        MonotonicTime began = cluster.Now;

        cluster.Heal();
        cluster.Run(linkTime * 0.8);
        cluster.CutOff(behind);
        cluster.Run(TimeSpan.FromSeconds(outage));
        cluster.Heal();
        cluster.RunUntil(() => behind.Root.Revision == leader.Root.Revision, "the snapshot");

        (cluster.Now - began - TimeSpan.FromSeconds(outage)).ShouldBeLessThan(linkTime * (outage == 0 ? 1.15 : 1.4));
    }

    [Fact]
    public void A_grant_overtakes_an_import_of_small_values_and_no_write_outlasts_its_clients_deadline()
    {
        CoreCluster cluster = new(3);
        NodeCore leader = cluster.ElectLeader();
        foreach (NodeCore core in cluster.Alive) cluster.SlowLinks[core.Id] = 500_000;
        PutCommand put = new(Bytes.Utf8("k"), new Bytes(new byte[900]));
        ClientProposal[] import = [.. Enumerable.Range(0, 3000).Select(_ => cluster.Propose(leader, put, TimeSpan.FromSeconds(3)))];

        ClientProposal grant = cluster.Propose(leader, new LeaseGrantCommand(new LeaseId(7), 60));
        cluster.Run(TimeSpan.FromSeconds(1));
        grant.Response.IsCompletedSuccessfully.ShouldBeTrue();

        cluster.Run(TimeSpan.FromSeconds(2));
        import.Count(each => !each.IsCompleted).ShouldBe(0);
        import.Count(each => each.Response.IsCompletedSuccessfully).ShouldBeGreaterThan(1000);
    }

    [Fact]
    public void Writers_that_give_up_after_a_second_and_retry_at_once_still_get_most_of_the_link()
    {
        CoreCluster cluster = new(3);
        NodeCore leader = cluster.ElectLeader();
        foreach (NodeCore core in cluster.Alive) cluster.SlowLinks[core.Id] = 20 * ValueBytes;
        ClientProposal[] writers = [.. Enumerable.Range(0, 64).Select(_ => Put())];
        int confirmed = 0;

        for (MonotonicTime end = cluster.Now + TimeSpan.FromSeconds(10); cluster.Now < end; cluster.Run(TimeSpan.FromMilliseconds(10)))
        {
            for (int i = 0; i < writers.Length; i++)
            {
                if (!writers[i].IsCompleted && cluster.Now < writers[i].ClientDeadline) continue;
                if (writers[i].WaitAsync(new CancellationToken(canceled: true)).AsTask().IsCompletedSuccessfully) confirmed++;
                writers[i] = Put();
            }
        }

        confirmed.ShouldBeGreaterThan(150);

        ClientProposal Put() => cluster.Propose(leader, new PutCommand(Bytes.Utf8("k"), Value), TimeSpan.FromSeconds(1));
    }

    [Fact]
    public void A_write_that_completes_after_a_partition_does_not_close_the_window()
    {
        CoreCluster cluster = new(3);
        cluster.ElectLeader();
        NodeCore follower = cluster.Follower;
        cluster.Finish(Import(cluster, follower, 1)[0]);
        int frames = 0;
        cluster.Loses = (to, frame) => to == follower.Id || (frame is ProposalFrame && ++frames > 1);
        Import(cluster, follower, 6);
        cluster.Run(TimeSpan.FromSeconds(20));
        cluster.Loses = (_, _) => false;
        cluster.Run(TimeSpan.FromSeconds(1));

        ClientProposal put = Import(cluster, follower, 1)[0];
        cluster.Run(TimeSpan.FromMilliseconds(200));

        put.Response.IsCompletedSuccessfully.ShouldBeTrue();
    }

    [Theory]
    [InlineData(4000)]
    [InlineData(ValueBytes)]
    public void A_leader_whose_connections_lose_only_large_packets_is_replaced(int bytes)
    {
        CoreCluster cluster = new(3);
        NodeCore old = cluster.ElectLeader();

        // Such a packet blocks its connection, until that is replaced.
        Dictionary<NodeId, MonotonicTime> blockedUntil = [];
        cluster.Loses = (to, frame) =>
        {
            if (frame is not RaftFrame { Message: AppendRequest request } || request.From != old.Id) return false;
            if (request.Entries.Any(entry => entry.Data.Length > 1400)) blockedUntil[to] = cluster.Now + TimeSpan.FromSeconds(1);
            return cluster.Now < blockedUntil.GetValueOrDefault(to);
        };
        cluster.Propose(old, new PutCommand(Bytes.Utf8("k"), new Bytes(new byte[bytes])));
        cluster.Run(TimeSpan.FromSeconds(6));

        old.Role.ShouldNotBe(Role.Leader);
    }

    private static ClientProposal[] Import(CoreCluster cluster, NodeCore at, int count) =>
        [.. Enumerable.Range(0, count).Select(i => cluster.Propose(at, new PutCommand(Bytes.Utf8($"{i}"), Value)))];
}
