using Tenure.Node.Leases;
using Tenure.Node.Loop;
using Tenure.Node.Peers;
using Tenure.Node.Tests.Loop;
using Tenure.Protocols;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Tests.Leases;

/// <summary>A lease of a minute, in a cluster that writes checkpoints every five seconds.</summary>
public sealed class CheckpointTests
{
    private static readonly LeaseId Id = new(7);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly CoreCluster _cluster;

    public CheckpointTests()
    {
        _cluster = new(3, checkpoints: Interval);
        _cluster.Finish(_cluster.Propose(_cluster.ElectLeader(), new LeaseGrantCommand(Id, 60)));
    }

    private Lease? Stored => _cluster.Leader.Root.FindLease(Id);

    [Fact]
    public void Very_many_leases_are_examined_for_checkpoints_in_parts()
    {
        StoreMachine store = new();
        for (int id = 1; id <= Grantor.MaxInBatch + 1; id++) store.Stage(new LeaseGrantCommand(new LeaseId(id), 60));
        StoreRoot root = store.Publish();
        Grantor grantor = new(TimeSpan.Zero);
        grantor.Promote(root.ScanLeases(), MonotonicTime.Zero);
        Checkpointer checkpointer = new(Interval, grantor, MonotonicTime.Zero);
        foreach (Lease lease in root.ScanLeases().SkipLast(1)) checkpointer.Restarted(lease.Id);

        checkpointer.Next(root, MonotonicTime.Zero + Interval).ShouldBeNull();

        checkpointer.Next(root, MonotonicTime.Zero + Interval).ShouldNotBeNull().Checkpoints.ShouldHaveSingleItem();
    }

    [Fact]
    public void A_lease_ends_although_all_members_restart_again_and_again()
    {
        MonotonicTime granted = _cluster.Now;
        for (int restart = 0; restart < 5; restart++)
        {
            _cluster.Run(2.1 * Interval);
            RestartAll();
        }

        _cluster.RunUntil(() => Stored is null, "expiry");
        (_cluster.Now - granted).TotalSeconds.ShouldBeInRange(60, 75);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_renewal_is_confirmed_only_when_its_checkpoint_is_cleared(bool isNextInFlight)
    {
        _cluster.SyncTime = TimeSpan.FromMilliseconds(150);
        _cluster.RunUntil(() => Stored!.HasCheckpoint, "the first checkpoint");
        if (!isNextInFlight) _cluster.Run(Interval / 2);

        _cluster.Finish(_cluster.Ask(_cluster.Follower, LeaseQuestionKind.KeepAlive, Id)).Found.ShouldBe(new LeaseResponse(60, 60));

        Stored!.HasCheckpoint.ShouldBeFalse();
        RestartAll();
        Remaining().ShouldBeGreaterThanOrEqualTo(59);
    }

    [Fact]
    public void A_checkpoint_does_not_shorten_a_later_lease_with_the_same_id()
    {
        _cluster.RunUntil(() => Stored!.HasCheckpoint, "the first checkpoint");
        _cluster.Run(Interval - TimeSpan.FromMilliseconds(150));
        _cluster.SyncTime = TimeSpan.FromMilliseconds(200);

        _cluster.Propose(_cluster.Leader, new LeaseRevokeCommand(Id));
        _cluster.Finish(_cluster.Propose(_cluster.Leader, new LeaseGrantCommand(Id, 600)));
        _cluster.Run(TimeSpan.FromSeconds(1));

        Stored.ShouldBe(new Lease(Id, 600, RemainingSeconds: 600));
    }

    [Fact]
    public void Nothing_is_written_for_a_lease_that_is_renewed_in_every_interval()
    {
        LogIndex before = _cluster.Leader.Commit;
        for (int renewal = 0; renewal < 6; renewal++)
        {
            _cluster.Run(0.9 * Interval);
            _cluster.Finish(_cluster.Ask(_cluster.Leader, LeaseQuestionKind.KeepAlive, Id));
        }

        _cluster.Leader.Commit.ShouldBe(before);
    }

    [Fact]
    public void A_leader_without_the_option_uses_the_checkpoints_once_and_clears_them()
    {
        _cluster.Run(2.1 * Interval);
        _cluster.Checkpoints = null;

        RestartAll();

        Remaining().ShouldBeInRange(49, 52);
        _cluster.Run(2 * Interval);
        Stored!.HasCheckpoint.ShouldBeFalse();
    }

    private long Remaining() =>
        _cluster.Finish(_cluster.Ask(_cluster.Leader, LeaseQuestionKind.TimeToLive, Id)).Found!.Value.RemainingSeconds;

    private void RestartAll()
    {
        _cluster.SyncTime = TimeSpan.Zero;
        foreach (NodeCore core in _cluster.Alive.ToArray()) _cluster.Restart(core, _cluster.DiskOf(core));
        _cluster.ElectLeader();
    }
}
