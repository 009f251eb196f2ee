using Tenure.Contract;
using Tenure.Testing.Elections;
using Tenure.ZooKeeper;

namespace Tenure.Tests.ZooKeeper;

/// <summary>The contract of elections, kept by Debian's ZooKeeper, and beside it what is ZooKeeper's own.</summary>
[Trait("Category", "All")]
public sealed class ZooKeeperElectionTests(ZooKeeperElectionTests.SharedServer shared)
    : RemoteElectionContract, IClassFixture<ZooKeeperElectionTests.SharedServer>
{
    protected override int Losses => TestRun.Choose(30, base.Losses);

    /// <summary>Each attempt to reconnect extends a session, and they are up to seven seconds apart.</summary>
    protected override TimeSpan OneWayLease => TimeSpan.FromSeconds(10);

    private ElectionPaths Paths => new("", Election);

    protected override async Task<IRemoteCoordinator> SharedAsync() => await shared.CoordinatorAsync();

    protected override async Task<IRemoteCoordinator> StartAsync() => new ZooKeeperCoordinator(await ZooKeeperServers.StartAsync(1));

    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Long")]
    public async Task A_leader_keeps_its_lease_while_responses_take_a_third_of_it(bool isSlowFromStart) =>
        await SlowBackend.KeepsItsLeaderAsync(await SharedAsync(), isSlowFromStart);

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task A_leader_keeps_its_lease_if_one_server_of_three_falls_silent() =>
        await SlowBackend.SurvivesSilentServerAsync((await SharedAsync()).Port, (election, servers) =>
            LeaderElection.CreateZooKeeper(election, new() { ConnectString = string.Join(',', servers) }));

    [SkippableFact]
    public async Task A_token_is_higher_also_after_the_election_was_deleted()
    {
        ZooKeeperCoordinator coordinator = await shared.CoordinatorAsync();
        LeaderElection candidate = Candidate(coordinator, "a");
        Leadership first = await CampaignAsync(candidate);
        await first.ResignAsync();
        await coordinator.DeleteAsync(Paths.Election);

        await using Leadership second = await CampaignAsync(candidate);

        second.Token.ShouldBeGreaterThan(first.Token);
    }

    [SkippableFact]
    public async Task Candidates_stand_in_the_order_of_their_creation_also_where_the_numbers_in_their_names_wrap()
    {
        ZooKeeperCoordinator coordinator = await shared.CoordinatorAsync();
        await (await CampaignAsync(Candidate(coordinator, "a"))).DisposeAsync(); // It has made the election.
        string[] names = [.. new[] { "2147483647", "-2147483648", "-000000001" }.Select(number => $"{Guid.NewGuid():n}-n_{number}")];

        foreach (string name in names) await coordinator.CreateAsync(Paths.Candidate(name), CreateMode.Ephemeral);

        (await coordinator.QueueAsync(Election)).Candidates.Select(candidate => candidate.Name).ShouldBe(names);
        foreach (string name in names) await coordinator.DeleteAsync(Paths.Candidate(name));
    }

    [SkippableFact]
    public async Task Each_waiting_candidate_watches_the_one_before_and_nobody_else()
    {
        ZooKeeperCoordinator coordinator = await shared.CoordinatorAsync();
        await using Leadership leadership = await CampaignAsync(Candidate(coordinator, "leader"));
        using CancellationTokenSource leave = new();
        List<Task<Leadership>> waiting = [];
        for (int i = 0; i < 5; i++) waiting.Add(await QueueAsync(coordinator, Candidate(coordinator, $"waiting-{i}"), leave.Token));
        IReadOnlyList<QueuedCandidate> queue = (await coordinator.QueueAsync(Election)).Candidates;

        await UntilAsync("each has set its watch", async () => (await WatchesAsync(coordinator)).Count == queue.Count);

        string[] before = [.. queue.SkipLast(1).Select(candidate => Paths.Candidate(candidate.Name))];
        string own = Paths.Candidate(queue[0].Name);
        (await WatchesAsync(coordinator)).Order().ShouldBe(before.Append(own).Order());

        await leave.CancelAsync();
        foreach (Task<Leadership> campaign in waiting) await Should.ThrowAsync<OperationCanceledException>(campaign);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_waiting_candidate_that_was_removed_leads_with_a_new_znode_only()
    {
        ZooKeeperCoordinator coordinator = await shared.CoordinatorAsync();
        Leadership first = await CampaignAsync(Candidate(coordinator, "a"));
        Task<Leadership> campaign = await QueueAsync(coordinator, Candidate(coordinator, "b"));
        QueuedCandidate removed = (await coordinator.QueueAsync(Election)).Candidates[1];

        await coordinator.DeleteAsync(Paths.Candidate(removed.Name));
        await first.ResignAsync();

        await using Leadership second = await campaign.WaitAsync(Deadline);
        second.Token.Number.ShouldBeGreaterThan(removed.Czxid);
    }

    [SkippableFact]
    public async Task What_somebody_put_there_by_hand_is_neither_counted_nor_touched()
    {
        ZooKeeperCoordinator coordinator = await shared.CoordinatorAsync();
        await (await CampaignAsync(Candidate(coordinator, "a"))).DisposeAsync(); // It has made the election.
        string[] strangers = ["notes", $"{Guid.NewGuid():n}-n_0000000000"]; // The second has a candidate's name, and no session.
        foreach (string stranger in strangers) await coordinator.CreateAsync(Paths.Candidate(stranger));
        LeaderElection candidate = Candidate(coordinator, "b");
        (await candidate.GetLeaderAsync()).ShouldBeNull();

        await using Leadership leadership = await CampaignAsync(candidate);

        (await coordinator.QueueAsync(Election)).ForeignNodes.Order().ShouldBe(strangers.Order());
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task An_ensemble_that_has_lost_its_data_gets_a_new_campaign()
    {
        await using ZooKeeperCoordinator coordinator = new(await ZooKeeperServers.StartAsync(1));
        await using Leadership first = await CampaignAsync(Candidate(coordinator, "a"));
        Task<Leadership> campaign = await QueueAsync(coordinator, Candidate(coordinator, "b"));
        ZooKeeperServer server = coordinator.Servers.All[0];

        await server.KillAsync();
        server.Forget();
        await coordinator.Servers.StartAsync();

        await LostAsync(first);
        await (await campaign.WaitAsync(Deadline / 2)).DisposeAsync();
    }

    /// <summary>The znodes of this election that the server keeps watches on, each as often as it is watched.</summary>
    private async Task<IReadOnlyList<string>> WatchesAsync(ZooKeeperCoordinator coordinator)
    {
        using CancellationTokenSource deadline = new(Deadline);
        string answer = await coordinator.Servers.All[0].AskAsync("wchp", deadline.Token) ?? "";
        List<string> watches = [];
        string path = "";
        foreach (string line in answer.Split('\n'))
        {
            if (line.StartsWith('/')) path = line;
            else if (line.Contains("0x", StringComparison.OrdinalIgnoreCase)) watches.Add(path);
        }

        return [.. watches.Where(watch => watch.StartsWith(Paths.Election, StringComparison.Ordinal))];
    }

    /// <summary>One server for all tests that harm nothing, started by the first.</summary>
    public sealed class SharedServer : IAsyncLifetime
    {
        private readonly Lazy<Task<ZooKeeperCoordinator>> _coordinator =
            new(async () => new ZooKeeperCoordinator(await ZooKeeperServers.StartAsync(1)));

        internal Task<ZooKeeperCoordinator> CoordinatorAsync() => _coordinator.Value;

        public Task InitializeAsync() => Task.CompletedTask;

        public async Task DisposeAsync()
        {
            if (_coordinator is { IsValueCreated: true, Value.IsCompletedSuccessfully: true })
                await (await _coordinator.Value).DisposeAsync();
        }
    }
}
