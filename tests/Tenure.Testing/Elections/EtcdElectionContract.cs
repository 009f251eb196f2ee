using Tenure.Contract;

namespace Tenure.Testing.Elections;

/// <summary>
/// What elections on etcd's API promise beyond the contract: by etcd's recipe, side by side with etcd's own client, on
/// clusters that lose members. It
/// runs against Debian's etcd and against our server.
/// </summary>
public abstract partial class EtcdElectionContract : RemoteElectionContract
{
    protected override int Losses => TestRun.Choose(30, base.Losses);

    /// <summary>The cluster that tests share.</summary>
    protected abstract Task<EtcdCompatibleCluster> Cluster { get; }

    /// <summary>The renewals are frequent, and the lease outlasts a stall of a busy machine.</summary>
    private LeaderElectionOptions SteadyOptions => new() { CandidateId = "a", LeaseDuration = LongLease, RenewInterval = Lease / 3 };

    /// <summary>Starts a cluster that one test may harm.</summary>
    protected abstract Task<EtcdCompatibleCluster> StartAsync(ClusterOptions options);

    protected override async Task<IRemoteCoordinator> SharedAsync() => await EtcdAsync();

    protected override async Task<IRemoteCoordinator> StartAsync() =>
        new EtcdCoordinator(await StartAsync(new ClusterOptions(InMemory: true)));

    [SkippableFact]
    public async Task A_cancelled_campaign_leaves_neither_key_nor_lease_behind()
    {
        EtcdCoordinator coordinator = await EtcdAsync();
        Etcdctl etcdctl = coordinator.Etcdctl;
        LeaderElection a = Candidate(coordinator, "a", LongLease), b = Candidate(coordinator, "b", LongLease);
        await using Leadership leadership = await CampaignAsync(a);
        using CancellationTokenSource cancelled = new();
        Task<Leadership> campaign = b.CampaignAsync(cancelled.Token).AsTask();
        await UntilCandidatesAsync(coordinator, 2);
        string lease = EtcdCoordinator.LeaseOf((await coordinator.KeysAsync(Election))[^1]);
        (await etcdctl.RunAsync("lease", "list")).ShouldContain(line => line.TrimStart('0') == lease);

        await cancelled.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(campaign);

        (await coordinator.KeysAsync(Election)).Count.ShouldBe(1);
        (await etcdctl.RunAsync("lease", "list")).ShouldNotContain(line => line.TrimStart('0') == lease);
    }

    [SkippableFact]
    public async Task Elections_that_share_a_cluster_share_its_lease_and_end_one_by_one()
    {
        EtcdCoordinator coordinator = await EtcdAsync();
        using EtcdCluster cluster = new(coordinator.Options);
        LeaderElection[] elections = [.. Enumerable.Range(0, 5).Select(number => LeaderElection.CreateEtcd(
            $"{Election}-{number}", cluster, SteadyOptions))];
        Leadership[] leaderships = await Task.WhenAll(elections.Select(CampaignAsync));
        string[] keys = [.. await Task.WhenAll(elections.Select(async election => (await coordinator.KeysAsync(election.Name)).Single()))];
        string lease = keys.Select(EtcdCoordinator.LeaseOf).Distinct().ShouldHaveSingleItem();

        await RenewedAsync(leaderships[0]);
        await leaderships[0].ResignAsync();
        (await coordinator.KeysAsync(elections[0].Name)).ShouldBeEmpty();
        foreach (Leadership other in leaderships[1..]) await RenewedAsync(other);
        await using (Leadership again = await CampaignAsync(elections[0])) again.Token.ShouldBeGreaterThan(leaderships[0].Token);

        await Task.WhenAll(leaderships.Select(each => each.ResignAsync()));
        (await coordinator.Etcdctl.RunAsync("lease", "list")).ShouldNotContain(line => line.TrimStart('0') == lease);
        foreach (LeaderElection election in elections) election.Dispose();
    }

    [SkippableFact]
    public async Task Two_campaigns_of_one_election_on_one_lease_compete_like_any_others()
    {
        EtcdCoordinator coordinator = await EtcdAsync();
        using EtcdCluster cluster = new(coordinator.Options);
        using LeaderElection election = LeaderElection.CreateEtcd(
            Election, cluster, SteadyOptions);
        Leadership first = await CampaignAsync(election);
        Task<Leadership> campaign = election.CampaignAsync().AsTask();
        await UntilCandidatesAsync(coordinator, 2);
        await RenewedAsync(first);
        campaign.IsCompleted.ShouldBeFalse();

        await first.ResignAsync();

        await using Leadership second = await campaign.WaitAsync(Deadline);
        second.Token.ShouldBeGreaterThan(first.Token);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_leader_that_is_disposed_of_is_followed_though_others_of_its_cluster_renew()
    {
        EtcdCoordinator coordinator = await EtcdAsync();
        using EtcdCluster cluster = new(coordinator.Options);
        LeaderElectionOptions options = new() { CandidateId = "a", LeaseDuration = LongLease };
        LeaderElection dying = LeaderElection.CreateEtcd(Election, cluster, options);
        using LeaderElection other = LeaderElection.CreateEtcd($"{Election}-other", cluster, options);
        Leadership leadership = await CampaignAsync(dying);
        await using Leadership staying = await CampaignAsync(other);
        Task<Leadership> campaign = await QueueAsync(coordinator, Candidate(coordinator, "b"));

        dying.Dispose();

        await using Leadership next = await campaign.WaitAsync(Deadline);
        leadership.Remaining.ShouldBe(TimeSpan.Zero);
        next.Token.ShouldBeGreaterThan(leadership.Token);
        await RenewedAsync(staying);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_lease_that_is_revoked_by_hand_ends_the_leadership()
    {
        EtcdCoordinator coordinator = await EtcdAsync();
        Etcdctl etcdctl = coordinator.Etcdctl;
        LeaderElection election = Candidate(coordinator, "a", LongLease);
        await using Leadership leadership = await CampaignAsync(election);

        await etcdctl.RunAsync("lease", "revoke", EtcdCoordinator.LeaseOf((await coordinator.KeysAsync(Election)).Single()));

        await LostAsync(leadership);
        leadership.LossReason.ShouldBeOneOf(LossReason.Removed, LossReason.LeaseGone);
    }

    [SkippableTheory]
    [InlineData("del")]
    [InlineData("lease revoke")]
    [Trait("Category", "Liveness")]
    public async Task A_waiting_candidate_that_was_removed_leads_with_a_new_key_only(string removal)
    {
        EtcdCoordinator coordinator = await EtcdAsync();
        Etcdctl etcdctl = coordinator.Etcdctl;
        LeaderElection a = Candidate(coordinator, "a", LongLease), b = Candidate(coordinator, "b", LongLease);
        await using Leadership first = await CampaignAsync(a);
        Task<Leadership> campaign = b.CampaignAsync().AsTask();
        await UntilCandidatesAsync(coordinator, 2);
        string key = (await coordinator.KeysAsync(Election))[1];

        await etcdctl.RunAsync([.. removal.Split(' '), removal == "del" ? key : EtcdCoordinator.LeaseOf(key)]);
        await first.ResignAsync();

        await using Leadership second = await campaign.WaitAsync(Deadline);
        (await coordinator.KeysAsync(Election)).ShouldHaveSingleItem().ShouldNotBe(key);
        (await a.GetLeaderAsync()).ShouldBe(new LeaderInfo("b", second.Token.Number));
    }

    [SkippableFact]
    public async Task Behind_a_leader_that_etcdctl_elected_a_candidate_waits()
    {
        EtcdCoordinator coordinator = await EtcdAsync();
        Etcdctl etcdctl = coordinator.Etcdctl;
        LeaderElection election = Candidate(coordinator, "ours", LongLease);
        await using ChildProcess theirs = etcdctl.Start("elect", Election, "theirs");
        await UntilCandidatesAsync(coordinator, 1);
        Task<Leadership> campaign = election.CampaignAsync().AsTask();
        await UntilCandidatesAsync(coordinator, 2);
        LeaderInfo leader = (await election.GetLeaderAsync()).ShouldNotBeNull();
        leader.CandidateId.ShouldBe("theirs");
        campaign.IsCompleted.ShouldBeFalse();

        theirs.Send(Signal.Interrupt);

        await using Leadership ours = await campaign.WaitAsync(Deadline);
        ours.Token.Number.ShouldBeGreaterThan(leader.TokenNumber);
    }

    [SkippableFact]
    public async Task Behind_our_leader_etcdctl_waits_and_its_observer_sees_ours()
    {
        EtcdCoordinator coordinator = await EtcdAsync();
        Etcdctl etcdctl = coordinator.Etcdctl;
        LeaderElection election = Candidate(coordinator, "ours", LongLease);
        await using Leadership leadership = await CampaignAsync(election);
        await using ChildProcess observer = etcdctl.Start("elect", "--listen", Election);
        await observer.Output.WaitForAsync(line => line == "ours", "our candidate's id");
        await using ChildProcess theirs = etcdctl.Start("elect", Election, "theirs");
        await UntilCandidatesAsync(coordinator, 2);
        theirs.Output.Lines.ShouldBeEmpty();

        await leadership.ResignAsync();

        await theirs.Output.WaitForAsync(line => line == "theirs", "their victory");
        (await election.GetLeaderAsync())?.CandidateId.ShouldBe("theirs");
    }

    [SkippableTheory]
    [InlineData(Signal.Kill)]
    [InlineData(Signal.Stop)]
    public async Task The_failure_of_the_leading_member_costs_no_leadership(Signal failure)
    {
        await using EtcdCompatibleCluster cluster = await StartAsync(new ClusterOptions(Members: 3, InMemory: true));
        EtcdCoordinator coordinator = new(cluster);
        // It must outlast the cluster's own election.
        LeaderElectionOptions options = new() { CandidateId = "a", LeaseDuration = LongLease };
        ClusterMember leading = await cluster.LeaderAsync();
        // Each client begins at a member of its own choice, so among six there is one at the member that fails.
        LeaderElection[] elections =
            [.. Enumerable.Range(0, 6).Select(i => coordinator.CreateCandidate($"{Election}-{i}", options, TimeProvider.System))];
        Leadership[] leaderships = await Task.WhenAll(elections.Select(CampaignAsync));

        leading.Process.Send(failure);

        await Task.WhenAll(leaderships.Select(OutlivesItsLeaseAsync));
        await Task.WhenAll(leaderships.Select(leadership => leadership.ResignAsync()));
        foreach (LeaderElection election in elections) election.Dispose();
    }

    /// <summary>Every third of a lease it is renewed.</summary>
    private static async Task OutlivesItsLeaseAsync(Leadership leadership)
    {
        for (int renewal = 0; renewal < 4; renewal++) await RenewedAsync(leadership);
    }

    private async Task<EtcdCoordinator> EtcdAsync() => new(await Cluster);

    private Task UntilCandidatesAsync(EtcdCoordinator coordinator, int count) =>
        UntilAsync($"{count} candidates", async () => await coordinator.CountCandidatesAsync(Election) == count);
}
