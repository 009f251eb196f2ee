using Tenure.Node.Leases;
using Tenure.Node.Loop;
using Tenure.Node.Members;
using Tenure.Node.Peers;
using Tenure.Node.Snapshots;
using Tenure.Protocols;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Tests.Loop;

/// <summary>Entries that are applied outside the loop. All times are simulated.</summary>
public sealed class LongEntryTests
{
    private const int Keys = LongEntry.MinCost + 1;

    private static readonly LeaseId Held = new(7);
    private static readonly LeaseId Large = new(8);
    private static readonly Bytes OwnKey = Bytes.Utf8("own");
    private static readonly KeyRange Many = KeyRange.Prefix(Bytes.Utf8("many/"));
    private static readonly DeleteRangeCommand Deletion = new(Many);
    private static readonly LeaseQuery Renewal = new(LeaseQuestionKind.KeepAlive, Held);
    private static readonly LeaseQuery KeyCheck = new(LeaseQuestionKind.KeyExists, LeaseId.None) { Key = OwnKey };
    private static readonly SnapshotPolicy Policy = new(Entries: 100_000, Bytes: 200_000);

    private static readonly Dictionary<string, Command> LongCommands = new()
    {
        ["deletion"] = Deletion,
        ["revocation"] = new LeaseRevokeCommand(Large),
        ["transaction that deletes"] = new TransactionCommand([], [Deletion], []),
        ["transaction that compares"] = new TransactionCommand(
            [new Comparison(Many, ComparisonTarget.Version, ComparisonOperator.Equal, 1, default)], [Put("other")], []),
        ["transaction that puts"] = Creation(),
        ["transaction of empty ranges"] = new TransactionCommand(
            [], [.. Enumerable.Repeat(new DeleteRangeCommand(KeyRange.Prefix(Bytes.Utf8("none"))), Keys), Put("other")], []),
    };

    private static readonly Dictionary<string, Command[]> EndsOfTheKey = new()
    {
        ["in the long entry"] = [new DeleteRangeCommand(KeyRange.All)],
        ["in a transaction"] = [Deletion, new TransactionCommand([], [new DeleteRangeCommand(KeyRange.Single(OwnKey))], [])],
        ["with its lease"] = [Deletion, new LeaseRevokeCommand(Held)],
        ["with its next lease"] = [Deletion, new PutCommand(OwnKey, default) { Lease = Large }, new LeaseRevokeCommand(Large)],
    };

    private readonly CoreCluster _cluster = new(3, Policy, checkpoints: TimeSpan.FromHours(1));
    private readonly NodeCore _leader;
    private readonly NodeCore _follower;

    public LongEntryTests()
    {
        _leader = _cluster.ElectLeader();
        _follower = _cluster.Follower;
        Commit(new LeaseGrantCommand(Large, 3600), Creation(), new LeaseGrantCommand(Held, 2), Put("own") with { Lease = Held });
        _cluster.RunUntil(() => _cluster.Alive.All(core => core.Applied == _leader.Applied), "all members to have the keys");
    }

    public static TheoryData<string> Kinds => [.. LongCommands.Keys];

    public static TheoryData<string> Ends => [.. EndsOfTheKey.Keys];

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_long_entry_delays_no_renewal_and_appears_as_one_revision(string kind)
    {
        (Term term, StoreRoot before) = (_leader.Term, _leader.Root);
        _cluster.StuckAppliers.UnionWith(_cluster.Alive.Select(core => core.Id));

        ClientProposal proposal = _cluster.Propose(_leader, LongCommands[kind]);
        for (MonotonicTime end = _cluster.Now + TimeSpan.FromSeconds(4); _cluster.Now < end;)
        {
            Promptly(Renewal).Found.ShouldNotBeNull();
            Promptly(KeyCheck).Found.ShouldNotBeNull();
            Promptly(Renewal with { Kind = LeaseQuestionKind.TimeToLive }).Found.ShouldNotBeNull();
        }

        ClientRead read = _cluster.Read(_follower);
        _cluster.Run(TimeSpan.FromMilliseconds(200));
        (proposal.IsCompleted, read.IsCompleted).ShouldBe((false, false));
        _cluster.Alive.ShouldAllBe(core => core.Root.Hash() == before.Hash() && core.Term == term);
        _cluster.StuckAppliers.Clear();
        _cluster.Finish(proposal)!.Revision.ShouldBe(before.Revision.Next);
        _cluster.Finish(read).Hash().ShouldBe(_leader.Root.Hash());
    }

    [Fact]
    public void An_entry_is_long_if_it_deletes_what_a_long_one_has_just_put()
    {
        Commit(Deletion, new CompactCommand(_leader.Root.Revision.Next));
        _cluster.StuckAppliers.Add(_leader.Id);
        Commit(Creation(), Deletion);

        _cluster.StuckAppliers.Clear();
        _cluster.Run(TimeSpan.FromMilliseconds(10));
        _cluster.StuckAppliers.Add(_leader.Id);
        _cluster.Run(TimeSpan.FromMilliseconds(100));

        _leader.Root.AttachedKeyCount.ShouldBeGreaterThanOrEqualTo(Keys);
    }

    [Theory]
    [MemberData(nameof(Ends))]
    public void The_check_of_a_key_does_not_overtake_its_deletion(string end)
    {
        _cluster.StuckAppliers.Add(_leader.Id);
        Commit(EndsOfTheKey[end]);

        ClientLeaseQuestion check = _cluster.Ask(_follower, KeyCheck);
        _cluster.Run(TimeSpan.FromMilliseconds(200));
        _cluster.StuckAppliers.Clear();

        _cluster.Finish(check).Found.ShouldBeNull();
    }

    [Fact]
    public void The_check_of_a_missing_key_does_not_overtake_its_creation()
    {
        _cluster.StuckAppliers.Add(_leader.Id);
        Commit(Deletion, Put("new"));

        ClientLeaseQuestion check = _cluster.Ask(_follower, KeyCheck with { Key = Bytes.Utf8("new") });
        _cluster.Run(TimeSpan.FromMilliseconds(200));
        _cluster.StuckAppliers.Clear();

        _cluster.Finish(check).Found.ShouldNotBeNull();
    }

    [Fact]
    public void A_renewal_does_not_overtake_the_long_revocation_of_its_lease()
    {
        _cluster.StuckAppliers.Add(_leader.Id);
        Commit(new LeaseRevokeCommand(Large));

        ClientLeaseQuestion renewal = _cluster.Ask(_follower, Renewal with { Lease = Large });
        _cluster.Run(TimeSpan.FromMilliseconds(200));
        _cluster.StuckAppliers.Clear();

        _cluster.Finish(renewal).Found.ShouldBeNull();
    }

    [Fact]
    public void A_new_leader_renews_leases_while_it_applies_a_long_entry_of_an_earlier_term()
    {
        ChangeLeaderDuring(Deletion);

        for (MonotonicTime end = _cluster.Now + TimeSpan.FromSeconds(4); _cluster.Now < end;)
        {
            Promptly(Renewal).Found.ShouldBe(new LeaseResponse(2, 2));
            Promptly(KeyCheck).Found.ShouldNotBeNull();
        }

        _cluster.StuckAppliers.Clear();
        _cluster.Run(TimeSpan.FromSeconds(2));
        _follower.Root.FindLease(Held).ShouldNotBeNull();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_new_leader_does_not_renew_a_lease_that_it_will_restart_from_a_checkpoint(bool isApplied)
    {
        LeaseCheckpointCommand checkpoint = new([new LeaseCheckpoint(Large, 1)]);
        ChangeLeaderDuring(isApplied ? [checkpoint, checkpoint, Deletion] : [Deletion, checkpoint, checkpoint]);

        ClientLeaseQuestion renewal = _cluster.Ask(_follower, Renewal with { Lease = Large });
        _cluster.Run(TimeSpan.FromMilliseconds(200));

        renewal.IsCompleted.ShouldBeFalse();
    }

    [Fact]
    public void A_long_entry_counts_as_lag_only_when_it_is_overdue()
    {
        _cluster.StuckAppliers.Add(_follower.Id);
        _cluster.Finish(_cluster.Propose(_leader, Deletion));

        _cluster.Run(LongEntry.BaseTimeout / 2);
        (_follower.ToStatus(0, 0) is { IsBehind: true, AwaitsLongEntry: true, IsLaggingFollower: false }).ShouldBeTrue();
        _cluster.Run(LongEntry.BaseTimeout);
        (_follower.ToStatus(0, 0) is { AwaitsLongEntry: false, IsLaggingFollower: true }).ShouldBeTrue();
    }

    [Fact]
    public void A_member_takes_all_events_beside_a_long_entry_and_does_not_spin()
    {
        _cluster.StuckAppliers.Add(_leader.Id);
        Commit(Deletion, Put("later"));

        _leader.IsApplying.ShouldBeFalse();
        _leader.NextDeadline.ShouldBeGreaterThan(_cluster.Now);
    }

    [Fact]
    public void A_leader_whose_long_entry_never_ends_hands_over_and_its_successor_gets_its_own_time()
    {
        _cluster.StuckAppliers.UnionWith(_cluster.Alive.Select(core => core.Id));
        _cluster.Propose(_leader, Deletion);
        _cluster.Run(LongEntry.BaseTimeout);
        _cluster.Leader.ShouldBe(_leader);

        _cluster.Run(TimeSpan.FromSeconds(1));
        NodeCore successor = _cluster.Leader.ShouldNotBeNull();
        successor.ShouldNotBe(_leader);
        Term term = successor.Term;
        _cluster.Run(LongEntry.BaseTimeout / 2);
        successor.Term.ShouldBe(term);
    }

    [Fact]
    public void The_log_stays_within_its_bytes_beside_a_long_entry_and_a_snapshot_waits_for_its_end()
    {
        _cluster.StuckAppliers.Add(_follower.Id);
        _cluster.Finish(_cluster.Propose(_leader, Deletion));

        for (int i = 0; i < 100; i++) _cluster.Finish(_cluster.Propose(_leader, Put("large") with { Value = new(new byte[20_000]) }));
        _cluster.Run(TimeSpan.FromSeconds(2));

        _follower.LogBytes.ShouldBeLessThan(Policy.MaxLogBytes + 100_000);
        _cluster.StuckAppliers.Clear();
        _cluster.RunUntil(() => _follower.Applied == _leader.Applied, "the follower to catch up");
        _follower.Root.Hash().ShouldBe(_leader.Root.Hash());
    }

    [Fact]
    public void A_defragmentation_waits_for_a_long_entry()
    {
        _cluster.StuckAppliers.Add(_leader.Id);
        Commit(Creation());
        ClientDefragment request = new();

        _leader.Handle(request, _cluster.Now);
        _cluster.Run(TimeSpan.FromMilliseconds(200));

        request.IsCompleted.ShouldBeFalse();
        _cluster.StuckAppliers.Clear();
        _cluster.Finish(request).ShouldBeTrue();
    }

    [Fact]
    public void A_restarted_member_sweeps_and_applies_its_log_in_short_batches()
    {
        Commit(Deletion, new CompactCommand(_leader.Root.Revision.Next), Put("last"), Put("very last"));
        _cluster.Run(TimeSpan.FromMilliseconds(300));
        _cluster.SlowAppliers.Add(_follower.Id);
        NodeCore restarted = _cluster.Start(_follower.Id, MemberTable.OfFirst([]));
        _cluster.RunUntil(() => restarted.Root.CompactRevision == _leader.Root.CompactRevision, "the compaction");
        _cluster.Run(TimeSpan.FromMilliseconds(10));
        restarted.Root.Size.ShouldBeGreaterThan(_leader.Root.Size);

        _cluster.RunUntil(() => restarted.Root.Find(Bytes.Utf8("last")) is not null, "the next entry");

        restarted.Root.Size.ShouldBeLessThanOrEqualTo(_leader.Root.Size);
    }

    private static PutCommand Put(string key) => new(Bytes.Utf8(key), default);

    private static TransactionCommand Creation() =>
        new([], [.. Enumerable.Range(0, Keys).Select(key => Put($"many/{key}") with { Lease = Large })], []);

    /// <summary>Returns when the follower has applied the commands.</summary>
    private void Commit(params Command[] commands)
    {
        foreach (Command command in commands) _cluster.Finish(_cluster.Propose(_follower, command)).ShouldNotBeOfType<CommandFailure>();
    }

    /// <summary>Afterwards the follower leads, and has not finished the long entry among these.</summary>
    private void ChangeLeaderDuring(params Command[] commands)
    {
        _cluster.StuckAppliers.Add(_follower.Id);
        foreach (Command command in commands) _cluster.Finish(_cluster.Propose(_leader, command));
        _leader.Handle(new ClientTransfer(_follower.Id), _cluster.Now);
        _cluster.RunUntil(() => _follower.Role == Role.Leader, "the new leader");
        _cluster.Run(TimeSpan.FromMilliseconds(100));
    }

    private LeaseQueryResult Promptly(LeaseQuery query)
    {
        MonotonicTime began = _cluster.Now;
        LeaseQueryResult result = _cluster.Finish(_cluster.Ask(_follower, query));
        (_cluster.Now - began).ShouldBeLessThan(TimeSpan.FromMilliseconds(100));
        return result;
    }
}
