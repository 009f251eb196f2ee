using Tenure.Node.Loop;
using Tenure.Node.Members;
using Tenure.Node.Snapshots;
using Tenure.Store;

namespace Tenure.Node.Tests.Loop;

/// <summary>The snapshots of a store that is far larger than the log's memory.</summary>
public sealed class LargeStoreTests
{
    private const int StoreBytes = 1_000_000;
    private const int ValueBytes = 1000;

    /// <summary>So many puts take several times the log's memory, and less than half the store.</summary>
    private const int Puts = 200;

    private static readonly SnapshotPolicy Policy = new(Entries: 10, Bytes: 20_000) { SmallStoreBytes = 0 };

    private readonly CoreCluster _cluster = new(3, Policy, maxInflightBytes: 10_000) { MaxRecoveredBytes = Policy.Bytes };
    private readonly NodeCore _leader;
    private readonly NodeCore _follower;
    private readonly int _snapshotsBefore;

    public LargeStoreTests()
    {
        _leader = _cluster.ElectLeader();
        _follower = _cluster.Follower;
        _cluster.Finish(_cluster.Propose(_leader, new PutCommand(Bytes.Utf8("large"), new Bytes(new byte[StoreBytes]))));
        _cluster.Run(TimeSpan.FromSeconds(1));
        _snapshotsBefore = _cluster.Snapshots;
    }

    private int Snapshots => _cluster.Snapshots - _snapshotsBefore;

    [Theory]
    [InlineData(10_000, 1 << 20, 16 << 20, true)]
    [InlineData(9_999, 1 << 20, 1 << 20, false)]
    [InlineData(10_000, 6 << 20, 300 << 20, false)]
    [InlineData(10_000, 142 << 20, 300 << 20, true)]
    [InlineData(9_999, 142 << 20, 300 << 20, false)]
    [InlineData(9_999, 256 << 20, 300 << 20, true)]
    [InlineData(500_000, 256 << 20, 1000 << 20, false)]
    public void The_count_is_a_minimum_unless_the_store_is_small(ulong entries, long bytes, long storeBytes, bool isDue) =>
        (SnapshotPolicy.Default with { Entries = 10_000 }).IsDue(entries, bytes, storeBytes).ShouldBe(isDue);

    [Fact]
    public void A_snapshot_waits_until_the_log_is_half_the_store_and_the_entries_leave_the_memory_before()
    {
        Write(Puts);
        Snapshots.ShouldBe(0);

        Write(2 * Puts, compacts: true);
        Snapshots.ShouldBe(3, "one at each member");
    }

    [Fact]
    public void A_snapshot_is_written_for_a_follower_that_returns_but_not_while_it_is_absent()
    {
        _cluster.CutOff(_follower);
        _cluster.Run(TimeSpan.FromSeconds(1));
        Write(Puts);
        Snapshots.ShouldBe(0);

        _cluster.Heal();

        _cluster.RunUntil(() => _follower.Applied == _leader.Applied, "the follower to catch up");
        _follower.Root.Hash().ShouldBe(_leader.Root.Hash());
        Snapshots.ShouldBe(1);
    }

    [Fact]
    public void A_snapshot_for_a_follower_is_sent_before_further_entries_leave_the_memory()
    {
        _cluster.CutOff(_follower);
        Write(Puts);
        Revision missed = _leader.Root.Revision;

        _cluster.Heal();
        for (int steps = 0; steps < 150; steps++)
        {
            _cluster.Propose(_leader, Put());
            _cluster.Run(TimeSpan.FromMilliseconds(10));
        }

        _follower.Root.Revision.ShouldBeGreaterThan(missed);
    }

    [Fact]
    public void Entries_that_have_left_the_memory_survive_a_restart_of_all_members()
    {
        Write(Puts);
        ulong expected = _leader.Root.Hash();

        foreach (NodeCore core in _cluster.Alive.ToArray()) _cluster.Start(core.Id, MemberTable.OfFirst([]));

        _cluster.RunUntil(() => _cluster.Alive.All(core => core.Root.Hash() == expected), "the members to recover");
    }

    private static PutCommand Put() => new(Bytes.Utf8("small"), new Bytes(new byte[ValueBytes]));

    private void Write(int puts, bool compacts = false)
    {
        for (int i = 1; i <= puts; i++)
        {
            _cluster.Finish(_cluster.Propose(_leader, Put()));
            if (compacts && i % 50 == 0) _cluster.Finish(_cluster.Propose(_leader, new CompactCommand(_leader.Root.Revision)));
            _leader.LogBytes.ShouldBeLessThan(Policy.MaxLogBytes);
        }
    }
}
