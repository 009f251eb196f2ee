using Tenure.Node.Loop;
using Tenure.Node.Members;
using Tenure.Node.Peers;
using Tenure.Node.Snapshots;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Tests.Loop;

/// <summary>The log stays within its bytes, whoever is slow.</summary>
public sealed class LogMemoryTests
{
    private const int ValueBytes = 1000;
    private const int EntryBytes = ValueBytes + 200;

    private static readonly SnapshotPolicy Policy = new(Entries: 100_000, Bytes: 20_000);

    private readonly CoreCluster _cluster = new(3, Policy);

    [Fact]
    public void An_absent_follower_keeps_no_entries_in_the_leaders_memory_and_catches_up()
    {
        NodeCore leader = _cluster.ElectLeader(), follower = _cluster.Follower;
        _cluster.CutOff(follower);

        for (int i = 0; i < 200; i++)
        {
            _cluster.Finish(Put(leader));
            leader.LogBytes.ShouldBeLessThan(Policy.MaxLogBytes);
        }

        _cluster.Heal();
        _cluster.RunUntil(() => follower.Applied == leader.Applied, "the follower to catch up");
    }

    [Fact]
    public void A_follower_that_receives_a_snapshot_slowly_gets_a_newer_one()
    {
        NodeCore leader = _cluster.ElectLeader(), follower = _cluster.Follower;
        _cluster.Loses = (to, frame) =>
            to == follower.Id && frame is SnapshotPartFrame or RaftFrame { Message: AppendRequest { Entries.Length: > 0 } };

        for (int i = 0; i < 200; i++)
        {
            _cluster.Finish(Put(leader));
            leader.LogBytes.ShouldBeLessThan(Policy.MaxLogBytes);
        }

        _cluster.Loses = (_, _) => false;
        _cluster.RunUntil(() => follower.Applied == leader.Applied, "the follower to catch up");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_log_waits_for_a_snapshot_that_is_not_written(bool isAtLeader)
    {
        NodeCore leader = _cluster.ElectLeader(), slow = isAtLeader ? leader : _cluster.Follower;
        _cluster.StuckSnapshots.Add(slow.Id);

        Offer(leader, puts: 200);

        slow.LogBytes.ShouldBeInRange(Policy.MaxLogBytes, Policy.MaxLogBytes + (2 * EntryBytes));
    }

    [Fact]
    public void A_leader_whose_entries_do_not_commit_appends_no_more_until_they_do()
    {
        NodeCore leader = _cluster.ElectLeader();
        _cluster.Loses = (_, frame) => frame is RaftFrame { Message: AppendRequest { Entries.Length: > 0 } };

        ClientProposal last = Offer(_cluster.Follower, puts: 100);

        leader.LogBytes.ShouldBeLessThan(Policy.MaxPendingBytes + (2 * EntryBytes));
        _cluster.Loses = (_, _) => false;
        _cluster.Finish(last);
    }

    [Fact]
    public void A_long_log_is_applied_during_recovery_and_its_snapshot_can_be_sent_at_once()
    {
        var cluster = new CoreCluster(3, SnapshotPolicy.Default) { MaxRecoveredBytes = 10_000 };
        NodeCore leader = cluster.ElectLeader(), behind = cluster.Follower;
        cluster.Kill(behind);
        for (int i = 0; i < 100; i++) cluster.Finish(cluster.Propose(leader, Command()));
        ulong expected = leader.Root.Hash();

        foreach (NodeCore core in cluster.Alive.ToArray())
            cluster.Start(core.Id, MemberTable.OfFirst([])).LogBytes.ShouldBeLessThan(10_000 + EntryBytes);
        behind = cluster.Start(behind.Id, MemberTable.OfFirst([]));

        cluster.RunUntil(() => behind.Root.Hash() == expected, "the follower to catch up");
    }

    [Fact]
    public void A_follower_that_does_not_respond_is_sent_only_so_many_bytes()
    {
        var cluster = new CoreCluster(3, maxInflightBytes: 10_000);
        NodeCore leader = cluster.ElectLeader(), follower = cluster.Follower;
        cluster.StuckDisks.Add(follower.Id);

        for (int i = 0; i < 100; i++) cluster.Finish(cluster.Propose(leader, Command()));

        follower.LogBytes.ShouldBeLessThan(10_000 + (2 * EntryBytes));
    }

    private static PutCommand Command() => new(Bytes.Utf8("k"), new Bytes(new byte[ValueBytes]));

    private ClientProposal Put(NodeCore at) => _cluster.Propose(at, Command());

    /// <summary>Proposes one put in each step, without waiting for results. Returns the last one.</summary>
    private ClientProposal Offer(NodeCore at, int puts)
    {
        for (int i = 1; i < puts; i++)
        {
            Put(at);
            _cluster.Run(TimeSpan.FromMilliseconds(10));
        }

        return Put(at);
    }
}
