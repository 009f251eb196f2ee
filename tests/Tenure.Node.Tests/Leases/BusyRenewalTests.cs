using Tenure.Node.Leases;
using Tenure.Node.Loop;
using Tenure.Node.Observation;
using Tenure.Node.Peers;
using Tenure.Node.Tests.Loop;
using Tenure.Protocols;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Tests.Leases;

/// <summary>Renewals beside bulk work. All times are simulated.</summary>
public sealed class BusyRenewalTests
{
    private static readonly LeaseId Lease = new(7);
    private static readonly Bytes Key = Bytes.Utf8("k");
    private static readonly LeaseQuery Renewal = new(LeaseQuestionKind.KeepAlive, Lease) { Caller = Caller.Anonymous };

    private readonly CoreCluster _cluster = new(3);
    private readonly NodeCore _leader;
    private readonly NodeCore _follower;

    public BusyRenewalTests()
    {
        _leader = _cluster.ElectLeader();
        _follower = _cluster.Follower;
        _cluster.Finish(_cluster.Propose(_leader, new LeaseGrantCommand(Lease, 2)));
    }

    [Fact]
    public void An_entry_that_fills_all_links_for_seconds_delays_no_renewal_and_is_sent_once()
    {
        Term term = _leader.Term;
        foreach (NodeCore core in _cluster.Alive) _cluster.SlowLinks[core.Id] = 250_000;

        ClientProposal put = _cluster.Propose(_leader, new PutCommand(Key, new Bytes(new byte[1_000_000])));
        while (!put.IsCompleted) Promptly(Renewal).Found.ShouldNotBeNull();

        _cluster.Finish(put);
        _leader.Term.ShouldBe(term);
        _cluster.SlowBytes.ShouldBeLessThan(2_100_000);
    }

    [Fact]
    public void A_member_that_lags_says_so_and_responds_from_the_leaders_state()
    {
        _cluster.SlowLinks[_follower.Id] = 100_000;
        Revision written = _cluster.Finish(_cluster.Propose(_leader, new PutCommand(Key, new Bytes(new byte[1_000_000]))))!.Revision;

        while (!_cluster.Incidents.Contains((_follower.Id, IncidentKind.MemberLags)))
        {
            Promptly(Renewal).ShouldBe(new LeaseQueryResult(new LeaseResponse(2, 2), written));
            _follower.ToStatus(0, 0).IsBehind.ShouldBeTrue();
        }

        _follower.Root.Find(Key).ShouldBeNull();
        Promptly(new(LeaseQuestionKind.KeyExists, LeaseId.None) { Key = Key }).Found.ShouldNotBeNull();
        Promptly(new(LeaseQuestionKind.KeyExists, LeaseId.None) { Key = Bytes.Utf8("other") }).Found.ShouldBeNull();
        _follower.ToStatus(0, 0).Lag.ShouldBeGreaterThan(TimeSpan.FromSeconds(2));
        _cluster.RunUntil(() => _follower.ToStatus(0, 0) is { IsBehind: false, Lag.Ticks: 0 }, "the follower to catch up");
    }

    [Fact]
    public void A_renewal_counts_on_arrival_although_its_round_ends_after_the_deadline()
    {
        _cluster.Delays = _ => TimeSpan.FromMilliseconds(100);
        _cluster.Run(TimeSpan.FromMilliseconds(1900));

        _cluster.Finish(_cluster.Ask(_leader, Renewal)).Found.ShouldNotBeNull();
    }

    [Fact]
    public void A_renewal_counts_although_it_waited_for_the_loop_beyond_the_deadline()
    {
        _cluster.Run(TimeSpan.FromMilliseconds(1900));
        _cluster.RunWithout(_leader, TimeSpan.FromMilliseconds(150));

        _cluster.Finish(_cluster.Ask(_leader, Renewal)).Found.ShouldNotBeNull();
    }

    [Fact]
    public void A_renewal_overtakes_entries_that_wait_to_be_applied()
    {
        CommitBehindManyPuts();

        Promptly(Renewal).Found.ShouldNotBeNull();
        _leader.IsApplying.ShouldBeTrue();
    }

    [Fact]
    public void Entries_that_wait_to_be_applied_make_the_next_batch_due_at_once()
    {
        CommitBehindManyPuts();

        _leader.NextDeadline.ShouldBe(_cluster.Now);
    }

    [Fact]
    public void A_renewal_does_not_overtake_the_revocation_of_its_lease()
    {
        CommitBehindManyPuts(new LeaseRevokeCommand(Lease));

        _cluster.Finish(_cluster.Ask(_follower, Renewal)).Found.ShouldBeNull();
    }

    [Fact]
    public void A_renewal_does_not_overtake_the_grant_of_its_lease()
    {
        CommitBehindManyPuts(new LeaseGrantCommand(new LeaseId(8), 5));

        _cluster.Finish(_cluster.Ask(_follower, Renewal with { Lease = new LeaseId(8) })).Found.ShouldNotBeNull();
    }

    [Fact]
    public void A_caller_whom_the_newest_rules_refuse_keeps_no_lease_alive()
    {
        Bytes root = Bytes.Utf8("root");
        CommitBehindManyPuts(
            new AccessCommand(AccessAction.AddUser) { User = root },
            new AccessCommand(AccessAction.GrantRole) { User = root, Role = root },
            new AccessCommand(AccessAction.Enable));

        for (MonotonicTime end = _cluster.Now + TimeSpan.FromSeconds(4); _cluster.Now < end;)
        {
            Should.Throw<NodeException>(() => _cluster.Finish(_cluster.Ask(_follower, Renewal)))
                .Failure.ShouldBe(NodeFailure.PermissionDenied);
        }

        _leader.Root.FindLease(Lease).ShouldBeNull();
    }

    [Fact]
    public void A_follower_accepts_a_read_response_that_takes_longer_than_an_election_timeout()
    {
        _cluster.Delays = frame => TimeSpan.FromSeconds(frame is RaftFrame { Message: ReadIndexResponse } ? 1 : 0);

        _cluster.Finish(_cluster.Read(_follower)).FindLease(Lease).ShouldNotBeNull();
    }

    [Fact]
    public void Renewals_and_votes_pass_a_full_inbox()
    {
        NodeInbox inbox = new();
        for (int i = 0; i < 10_000; i++) inbox.Put(new ClientProposal(1, default));
        NodeEvent[] urgent =
        [
            new ClientLeaseQuestion(1, Renewal),
            new ClientLeadership(),
            new FrameReceived(_leader.Id, new RaftFrame(new VoteResponse(_leader.Id, _follower.Id, _leader.Term, true))),
        ];
        foreach (NodeEvent happened in urgent) inbox.Put(happened);
        List<NodeEvent> batch = [];

        inbox.Take(batch, onlyUrgent: true).ShouldBeTrue();

        batch.ShouldBe(urgent);
    }

    private LeaseQueryResult Promptly(LeaseQuery query)
    {
        MonotonicTime began = _cluster.Now;
        LeaseQueryResult result = _cluster.Finish(_cluster.Ask(_follower, query));
        (_cluster.Now - began).ShouldBeLessThan(TimeSpan.FromMilliseconds(100));
        return result;
    }

    /// <summary>The follower has confirmed these commands to their clients, but the leader needs a second to apply them.</summary>
    private void CommitBehindManyPuts(params Command[] commands)
    {
        _cluster.SlowAppliers.Add(_leader.Id);
        Command[] all = [.. Enumerable.Repeat(new PutCommand(Key, Key) { Lease = Lease }, 100), .. commands];
        _cluster.Finish(Array.ConvertAll(all, command => _cluster.Propose(_follower, command))[^1]).ShouldNotBeOfType<CommandFailure>();
    }
}
