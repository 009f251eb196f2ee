using Microsoft.Extensions.DependencyInjection;
using Tenure.Contract;
using Tenure.Protocols;
using Tenure.ZooKeeper;
using Tenure.ZooKeeper.Client;

namespace Tenure.Tests.ZooKeeper;

/// <summary>The elections of one host share a session, and each of them still has a lease of its own.</summary>
[Collection(nameof(OneZooKeeper))]
[Trait("Category", "All")]
public sealed class ZooKeeperSharingTests(ZooKeeperElectionTests.SharedServer shared) : ElectionTestBase
{
    private const int CreateAndRead = 0b101;
    private const int CreateAndDelete = 0b1100;
    private const ZooKeeperOperation SetAcl = (ZooKeeperOperation)7;

    private readonly ServiceCollection _services = new();
    private ZooKeeperCoordinator _zooKeeper = null!;
    private Relay? _relay;
    private ServiceProvider? _host;

    protected override TimeSpan Lease => TimeSpan.FromSeconds(3);

    private string Neighbour => $"{Election}-neighbour";

    private string ElectionPath => new ElectionPaths("", Election).Election;

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        if (_host is not null) await _host.DisposeAsync();
        _relay?.Dispose();
    }

    [SkippableFact]
    public async Task Two_hundred_elections_need_two_connections()
    {
        string[] names = [.. Enumerable.Range(0, 200).Select(i => $"{Election}-{i}")];
        foreach (string name in names) await AddAsync(name, Deadline);

        await Task.WhenAll(names.Select(async name =>
        {
            Leadership leadership = await CampaignAsync(Hosted(name));
            (await Hosted(name).GetLeaderAsync())!.TokenNumber.ShouldBe(leadership.Token.Number);
        }));

        _relay!.Connections.ShouldBe(2);
    }

    /// <summary>The transaction that ends a session has all of its paths, and a server must read it.</summary>
    [SkippableFact]
    public async Task Elections_whose_paths_fill_a_session_get_another_one()
    {
        // Each of these characters takes nine bytes of a path, so all paths together take 370 kB.
        string[] names = [.. Enumerable.Range(0, 100).Select(i => $"{Election}-{i}-{new string('名', 400)}")];
        foreach (string name in names) await AddAsync(name, Deadline);

        Leadership[] leaderships = await Task.WhenAll(names.Select(name => CampaignAsync(Hosted(name))));

        _relay!.Connections.ShouldBe(2);
        foreach ((string name, Leadership leadership) in names.Zip(leaderships).Take(60))
        {
            await leadership.ResignAsync();
            await CampaignAsync(Hosted(name));
        }

        _relay.Connections.ShouldBe(2, "a deleted znode leaves room for another");
    }

    [SkippableFact]
    public async Task Other_lease_durations_and_credentials_get_other_sessions()
    {
        await AddAsync(Election, Deadline);
        await AddAsync($"{Election}-short", Deadline / 2);
        await AddAsync($"{Election}-user", Deadline, "user:secret");

        foreach (string suffix in new[] { "", "-short", "-user" }) await CampaignAsync(Hosted(Election + suffix));

        _relay!.Connections.ShouldBe(3);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_silent_campaign_loses_its_znode_after_its_lease_and_cannot_renew()
    {
        Leadership neighbour = await LeadNeighbourAsync(Lease);
        IElectionSession campaign = Hosted(Election).Backend.OpenSession();
        await campaign.TryAcquireLeaseAsync(default);
        await campaign.StandAsync(default);
        await RenewedAsync(neighbour);
        long renewed = TimeProvider.System.GetTimestamp();
        await campaign.RenewAsync(default);

        await campaign.WaitForRemovalAsync(default).WaitAsync(Lease * 5);

        TimeProvider.System.GetElapsedTime(renewed).ShouldBeGreaterThan(Lease);
        (await campaign.RenewAsync(default)).Duration.ShouldBe(TimeSpan.Zero);
        await ShouldLeadAsync(neighbour);
    }

    [SkippableFact]
    public async Task A_disposed_leader_keeps_its_znode_when_its_last_neighbour_resigns()
    {
        Leadership neighbour = await LeadNeighbourAsync(Deadline);
        Leadership leadership = await CampaignAsync(Hosted(Election));

        Hosted(Election).Dispose();
        Hosted(Election).Backend.Dispose(); // A container disposes of both.
        await LostAsync(leadership);
        await ShouldLeadAsync(neighbour);
        await neighbour.ResignAsync();

        (await _zooKeeper.CountCandidatesAsync(Neighbour)).ShouldBe(0);
        (await _zooKeeper.CountCandidatesAsync(Election)).ShouldBe(1);
    }

    [SkippableFact]
    public async Task An_eviction_ends_one_leadership_and_leaves_no_watch()
    {
        Leadership neighbour = await LeadNeighbourAsync(Deadline);
        LeaderElection candidate = Hosted(Election);
        Leadership leadership = await CampaignAsync(candidate);
        await UntilAsync("the leader's watch", IsWatchedAsync);

        (await candidate.Backend.TryEvictAsync((await candidate.GetLeaderAsync())!, default)).ShouldBeTrue();

        await LostAsync(leadership);
        await leadership.DisposeAsync();
        await ShouldLeadAsync(neighbour);
        (await IsWatchedAsync()).ShouldBeFalse();

        async Task<bool> IsWatchedAsync() =>
            (await _zooKeeper.Servers.All[0].AskAsync("wchp", default))!.Contains(ElectionPath + "/", StringComparison.Ordinal);
    }

    [SkippableFact]
    public async Task A_cancelled_campaign_deletes_a_znode_whose_creation_was_not_confirmed()
    {
        Leadership neighbour = await LeadNeighbourAsync(Deadline);
        await _zooKeeper.CreateAsync(ElectionPath);
        IElectionSession campaign = Hosted(Election).Backend.OpenSession();
        await campaign.TryAcquireLeaseAsync(default);
        using CancellationTokenSource cancelled = new();
        _relay!.HoldAnswers();
        Task waiting = campaign.StandAsync(cancelled.Token);
        await UntilAsync("the znode", async () => await _zooKeeper.CountCandidatesAsync(Election) == 1);
        await cancelled.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(waiting);
        _relay.Break();

        await campaign.ReleaseAsync(default);

        (await _zooKeeper.CountCandidatesAsync(Election)).ShouldBe(0);
        await ShouldLeadAsync(neighbour);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_neighbour_completes_a_release_that_failed()
    {
        Leadership neighbour = await LeadNeighbourAsync(Lease);
        IElectionSession campaign = Hosted(Election).Backend.OpenSession();
        await campaign.TryAcquireLeaseAsync(default);
        await campaign.StandAsync(default);
        using CancellationTokenSource cancelled = new();
        _relay!.HoldAll();

        Task release = campaign.ReleaseAsync(cancelled.Token);
        await cancelled.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(release);
        _relay.Break();

        await campaign.WaitForRemovalAsync(default).WaitAsync(Lease * 5);
        await ShouldLeadAsync(neighbour);
    }

    [SkippableFact]
    public async Task A_candidate_that_may_not_delete_still_resigns()
    {
        Leadership neighbour = await LeadNeighbourAsync(Deadline);
        await _zooKeeper.CreateAsync(ElectionPath, permissions: CreateAndRead);

        await (await CampaignAsync(Hosted(Election))).ResignAsync();

        (await _zooKeeper.CountCandidatesAsync(Election)).ShouldBe(0);
        await ShouldLeadAsync(neighbour);
    }

    [SkippableFact]
    public async Task A_candidate_that_may_not_read_fails_alone()
    {
        await LeadNeighbourAsync(Deadline);
        IElectionSession neighbour = Hosted(Neighbour).Backend.OpenSession();
        await neighbour.TryAcquireLeaseAsync(default);
        await _zooKeeper.CreateAsync(ElectionPath, permissions: CreateAndDelete);
        IElectionSession campaign = Hosted(Election).Backend.OpenSession();
        await campaign.TryAcquireLeaseAsync(default);
        await Should.ThrowAsync<LeaderElectionException>(campaign.StandAsync(default));

        Exception? failure = await Record.ExceptionAsync(() => campaign.ReleaseAsync(default));

        (await neighbour.RenewAsync(default)).Duration.ShouldBeGreaterThan(TimeSpan.Zero);
        failure.ShouldBeNull();
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_revoked_permission_to_delete_does_not_block_the_election()
    {
        Leadership neighbour = await LeadNeighbourAsync(Lease);
        Leadership leadership = await CampaignAsync(Hosted(Election));
        await _zooKeeper.CallAsync(new ZooKeeperRequest(SetAcl, ElectionPath, body =>
            body.Text(ElectionPath).Int(1).Int(CreateAndRead).Text("world").Text("anyone").Int(-1)));

        await leadership.ResignAsync();

        await LostAsync(neighbour).WaitAsync(Lease * 5);
        await neighbour.DisposeAsync();
        (await _zooKeeper.CountCandidatesAsync(Election)).ShouldBe(0);
    }

    [SkippableFact]
    public async Task A_lease_ends_with_the_session_that_it_has_joined()
    {
        await AddAsync(Election, Deadline);
        ZooKeeperAddress.TryParse(_zooKeeper.Servers.ConnectString, out ZooKeeperAddress? address);
        using var pool = SessionPool.Acquire(Hosted(Election).Context, new() { AttemptTimeout = Deadline }, address);
        SharedSession lease = pool.Value.Join(new CandidateZnode(new ElectionPaths("", Election)));
        await lease.Session.ConnectAsync(default);
        MonotonicTime opened = lease.Session.OpenedAt;

        // The session lasts 60 s. A request counts when one that is 15 s younger is confirmed.
        (await EndOfLeaseAsync(requestedAt: 20)).ShouldBe(60);
        (await EndOfLeaseAsync(requestedAt: 21)).ShouldBe(60);
        (await EndOfLeaseAsync(requestedAt: 35)).ShouldBe(80);

        async Task<double> EndOfLeaseAsync(int requestedAt)
        {
            MonotonicTime sent = opened + TimeSpan.FromSeconds(requestedAt);
            await lease.ConfirmAsync(ZooKeeperRequest.Sync, sent, default);
            LeaseGrant grant = lease.Grant(sent);
            return requestedAt + (grant.Duration - grant.Age).TotalSeconds;
        }
    }

    private async Task AddAsync(string name, TimeSpan lease, string? credentials = null)
    {
        _zooKeeper = await shared.CoordinatorAsync();
        _relay ??= new Relay(_zooKeeper.Port);
        _services.AddLeaderElection(name).Configure(options => options.LeaseDuration = lease).UseZooKeeper(options =>
        {
            options.ConnectString = $"127.0.0.1:{_relay.Port}";
            options.AttemptTimeout = TimeSpan.FromSeconds(10);
            options.AuthData = credentials;
        });
    }

    /// <summary>Returns a candidate on the host's backend that reads nothing while it waits, so its connections can be counted.</summary>
    private LeaderElection Hosted(string name)
    {
        _host ??= _services.BuildServiceProvider();
        LeaderElection hosted = (LeaderElection)_host.GetRequiredKeyedService<ILeaderElection>(name);
        return new LeaderElection(hosted.Context, hosted.Backend) { MayHaveReserves = false };
    }

    private async Task<Leadership> LeadNeighbourAsync(TimeSpan lease)
    {
        await AddAsync(Election, lease);
        await AddAsync(Neighbour, lease);
        return await CampaignAsync(Hosted(Neighbour));
    }

    private async Task ShouldLeadAsync(Leadership neighbour)
    {
        (await _zooKeeper.QueueAsync(Neighbour)).Candidates.ShouldHaveSingleItem().Token.ShouldBe(neighbour.Token.Number);
        neighbour.LossReason.ShouldBeNull();
    }
}
