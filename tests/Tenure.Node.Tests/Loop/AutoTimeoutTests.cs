using Tenure.Node.Loop;
using Tenure.Node.Peers;
using Tenure.Protocols;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Tests.Loop;

/// <summary>Automatic election timeouts in simulated time, which passes in steps of 10 ms.</summary>
public sealed class AutoTimeoutTests
{
    private static readonly TimeoutTuning Limits = TimeoutTuning.Above(Ms(125), Ms(25));

    private readonly CoreCluster _cluster = new(3, tuning: _ => Limits);

    [Fact]
    public void A_quiet_cluster_replaces_a_silent_leader_after_five_heartbeat_intervals()
    {
        NodeCore first = Settle(_cluster);
        MonotonicTime silent = _cluster.Now;

        _cluster.Kill(first);
        _cluster.RunUntil(() => _cluster.Alive.Any(core => core.Term > first.Term), "an election");

        (_cluster.Now - silent).ShouldBeLessThanOrEqualTo(Ms(160));
    }

    [Fact]
    public void Late_heartbeats_teach_the_followers_to_outlast_longer_pauses()
    {
        NodeCore leader = Settle(_cluster);
        Term term = leader.Term;

        foreach (int pause in (int[])[30, 60, 150, 400, 1100])
        {
            _cluster.RunWithout(leader, Ms(pause));
            leader.Stalled(Ms(pause));
            _cluster.Run(Ms(500));
        }

        _cluster.Alive.ShouldAllBe(core => core.Term == term && core.Leader == leader.Id);
    }

    [Fact]
    public void Followers_adopt_the_timeout_of_a_leader_that_stalls()
    {
        NodeCore leader = Settle(_cluster);

        leader.Stalled(Ms(80));
        _cluster.Run(Ms(100));

        _cluster.Alive.ShouldAllBe(core => core.ElectionTimeout > Ms(400));
    }

    [Fact]
    public void A_leader_continues_while_its_followers_pause_for_longer_than_their_timeout()
    {
        NodeCore leader = Settle(_cluster);
        _cluster.Loses = (to, _) => to == leader.Id;

        _cluster.Run(Ms(800));
        leader.Role.ShouldBe(Role.Leader);
        _cluster.Run(Ms(300));
        leader.Role.ShouldNotBe(Role.Leader);
    }

    /// <summary>Under load, the requests of a leader with a fixed timeout are as frequent as automatic heartbeats.</summary>
    [Fact]
    public void Followers_keep_the_default_under_a_leader_with_a_fixed_timeout()
    {
        NodeId fixedId = new(1);
        CoreCluster mixed = new(3, tuning: id => id == fixedId ? null : Limits);
        Settle(mixed).Handle(new ClientTransfer(fixedId), mixed.Now);
        mixed.RunUntil(() => mixed.Alive.All(core => core.Leader == fixedId), "the transfer");
        Term term = mixed.Leader.Term;
        for (int i = 0; i < 100; i++) mixed.Finish(mixed.Propose(mixed.Leader, new PutCommand(Bytes.Utf8("a"), Bytes.Utf8("1"))));

        mixed.Run(TimeSpan.FromSeconds(10));

        mixed.Alive.ShouldAllBe(core => core.Term == term && core.ElectionTimeout == Ms(500));
    }

    [Fact]
    public void Undecided_elections_raise_the_timeout()
    {
        NodeCore first = Settle(_cluster);
        _cluster.Loses = (_, frame) => frame is RaftFrame { Message: VoteResponse };

        _cluster.Kill(first);

        _cluster.RunUntil(() => _cluster.Alive.Any(core => core.ElectionTimeout > Ms(2000)), "a longer timeout");
    }

    private static TimeSpan Ms(int milliseconds) => TimeSpan.FromMilliseconds(milliseconds);

    private static NodeCore Settle(CoreCluster cluster)
    {
        cluster.ElectLeader();
        cluster.Run(TimeSpan.FromSeconds(20));
        return cluster.Leader;
    }
}
