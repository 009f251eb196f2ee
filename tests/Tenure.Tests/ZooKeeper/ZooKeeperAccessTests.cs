using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Tenure.Contract;
using Tenure.Testing.Elections;
using Tenure.ZooKeeper;
using Tenure.ZooKeeper.Client;

namespace Tenure.Tests.ZooKeeper;

/// <summary>Who may touch an election, and how a client says who it is.</summary>
[Collection(nameof(OneZooKeeper))]
[Trait("Category", "All")]
public sealed class ZooKeeperAccessTests(ZooKeeperElectionTests.SharedServer shared)
    : ElectionTestBase
{
    private const string User = "app:s3cret";

    /// <summary>So long that no session ends but by what a test does.</summary>
    private static readonly TimeSpan LongLease = TimeSpan.FromSeconds(45);

    [SkippableFact]
    public async Task An_election_of_its_creator_is_seen_by_all_and_changed_by_its_own_candidates_alone_on_every_connection()
    {
        ZooKeeperCoordinator coordinator = await shared.CoordinatorAsync();
        using Relay way = new(coordinator.Port);
        using LeaderElection leader = Known("a", coordinator.Port), next = Known("b", way.Port);
        Leadership first = await CampaignAsync(leader);
        Task<Leadership> campaign = CampaignAsync(next);
        ElectionQueue queue = new([], []);
        await UntilAsync("two candidates", async () => (queue = await coordinator.QueueAsync(Election)).Candidates.Count == 2);
        LeaderElection stranger = Candidate(coordinator, "c");

        ZooKeeperException kept = await Should.ThrowAsync<ZooKeeperException>(
            coordinator.DeleteAsync(new ElectionPaths("", Election).Candidate(queue.Candidates[0].Name)));
        kept.Message.ShouldEndWith("NoAuth: the ACL of its parent must give this client the permission to delete");
        (await Should.ThrowAsync<LeaderElectionException>(CampaignAsync(stranger)))
            .Message.ShouldEndWith("NoAuth: the ACL of its parent must give this client the permission to create");

        way.Break();
        await first.ResignAsync();
        await using Leadership second = await campaign;
        (await stranger.GetLeaderAsync()).ShouldBe(new LeaderInfo("b", second.Token.Number));
    }

    [SkippableFact]
    public async Task Candidates_with_and_without_credentials_campaign_in_one_election_and_are_warned_that_it_is_open()
    {
        ZooKeeperCoordinator coordinator = await shared.CoordinatorAsync();
        Leadership first = await CampaignAsync(Candidate(coordinator, "a", LongLease));
        LineLog log = new();
        using LeaderElection known = Known("b", coordinator.Port, log);
        Task<Leadership> campaign = await QueueAsync(coordinator, known);
        Task<Leadership> last = await QueueAsync(coordinator, Candidate(coordinator, "c", LongLease));

        await first.ResignAsync();
        Leadership second = await campaign.WaitAsync(Deadline);
        await second.ResignAsync();

        await using Leadership third = await last.WaitAsync(Deadline);
        third.Token.ShouldBeGreaterThan(second.Token);
        log.Lines.Where(line => line is { Level: LogLevel.Warning, Event.Id: >= 42 and <= 49 })
            .Select(line => line.Event.Id).ShouldBe([43], "of ZooKeeper's own warnings");
    }

    [SkippableFact]
    public async Task A_client_without_credentials_learns_how_to_log_in_on_a_server_that_requires_them()
    {
        await using ZooKeeperServers servers =
            await ZooKeeperServers.StartAsync(1, settings: ["enforce.auth.enabled=true", "enforce.auth.schemes=digest"]);
        using LeaderElection anonymous =
            LeaderElection.CreateZooKeeper(Election, new ZooKeeperOptions { ConnectString = servers.ConnectString });

        LeaderElectionException refused = await Should.ThrowAsync<LeaderElectionException>(CampaignAsync(anonymous));

        refused.Message.ShouldContain("the server admits only clients that log in; set AuthData");
        refused.Message.ShouldNotContain("SASL");
    }

    [SkippableFact]
    public async Task A_release_without_a_connection_ends_the_session_on_a_server_that_requires_credentials()
    {
        await using ZooKeeperServers servers =
            await ZooKeeperServers.StartAsync(1, settings: ["enforce.auth.enabled=true", "enforce.auth.schemes=digest"]);
        int port = servers.All.Single().Port;
        using Relay way = new(port);
        using LeaderElection leader = Known("a", way.Port), standby = Known("b", port);
        Leadership first = await CampaignAsync(leader);
        Task<Leadership> campaign = CampaignAsync(standby);

        // The caller's timeout drops the connection, and no new one gets a response.
        way.HoldAnswers();
        await Should.ThrowAsync<LeaderElectionException>(leader.GetLeaderAsync().AsTask());
        await first.DisposeAsync();

        await using Leadership second = await campaign.WaitAsync(LongLease / 2);
    }

    [SkippableFact]
    public async Task A_host_follows_credentials_that_change_in_its_configuration()
    {
        ZooKeeperCoordinator coordinator = await shared.CoordinatorAsync();
        using LeaderElection creator = Known("a", coordinator.Port);
        Leadership first = await CampaignAsync(creator);
        await using RotatingHost host = new(
            new() { ["ConnectString"] = coordinator.Servers.ConnectString, ["AuthData"] = "app:former" },
            (election, settings) => election.UseZooKeeper(settings),
            Election);
        await host[Election].GetLeaderAsync();

        host.Configuration["AuthData"] = User;

        Task<Leadership> campaign = host.CampaignAsync(Election);
        await UntilAsync("two candidates", async () => await coordinator.CountCandidatesAsync(Election) == 2);
        await first.ResignAsync();
        await (await campaign).DisposeAsync();
    }

    [SkippableFact]
    public async Task An_election_is_created_with_new_credentials_while_another_leads_with_the_former_ones()
    {
        ZooKeeperCoordinator coordinator = await shared.CoordinatorAsync();
        string servers = coordinator.Servers.ConnectString;
        await using RotatingHost host = new(
            new() { ["ConnectString"] = servers, ["AuthData"] = "app:former", ["Access"] = "Creator" },
            (election, settings) => election.UseZooKeeper(settings),
            Election,
            $"{Election}-neighbour");
        await host[Election].GetLeaderAsync();
        await using Leadership neighbour = await host.CampaignAsync($"{Election}-neighbour");

        host.Configuration["AuthData"] = User;
        await (await host.CampaignAsync(Election)).ResignAsync();

        using LeaderElection replica = Known("b", coordinator.Port);
        await using Leadership successor = await CampaignAsync(replica);
        neighbour.LossReason.ShouldBeNull();
    }

    [SkippableFact]
    public async Task Credentials_of_a_scheme_that_the_server_does_not_know_end_the_campaign_and_are_not_repeated()
    {
        ZooKeeperCoordinator coordinator = await shared.CoordinatorAsync();
        using LeaderElection candidate = LeaderElection.CreateZooKeeper(
            Election, new ZooKeeperOptions { ConnectString = coordinator.Servers.ConnectString, AuthScheme = "badge", AuthData = User });

        LeaderElectionException refused = await Should.ThrowAsync<LeaderElectionException>(CampaignAsync(candidate));

        refused.IsTransient.ShouldBeFalse();
        refused.Message.ShouldEndWith("addauth badge: AuthFailed: the server does not know this scheme or does not accept the credentials");
    }

    [SkippableFact]
    public async Task A_server_that_speaks_TLS_knows_a_client_by_its_certificate_and_no_other_speaks_to_it()
    {
        using TestAuthority root = new("root"), stranger = new("stranger");
        using TempFolder folder = new();
        (string server, string serverKey) = root.Issue("server");
        (string own, string ownKey) = root.Issue("app");
        foreach ((string name, string text) in new[]
        {
            ("server.pem", serverKey + '\n' + server),
            ("root.pem", root.Pem),
            ("stranger.pem", stranger.Pem),
            ("own.pem", own),
            ("own.key", ownKey),
        })
            await File.WriteAllTextAsync(folder[name], text + '\n');
        using PortLease port = PortLease.Take();
        await using ZooKeeperServers servers = await ZooKeeperServers.StartAsync(1, settings:
        [
            "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
            $"secureClientPort={port.Number}", "secureClientPortAddress=127.0.0.1",
            $"ssl.keyStore.location={folder["server.pem"]}", "ssl.keyStore.type=PEM",
            $"ssl.trustStore.location={folder["root.pem"]}", "ssl.trustStore.type=PEM",
        ]);
        ZooKeeperOptions options = new()
        {
            ConnectString = $"127.0.0.1:{port.Number}",
            UseTls = true,
            TrustedCaFile = folder["root.pem"],
            CertificateFile = folder["own.pem"],
            KeyFile = folder["own.key"],
            Access = ZooKeeperAccess.Creator,
            AttemptTimeout = TimeSpan.FromSeconds(10),
        };

        LeaderElectionOptions patient = new() { LeaseDuration = LongLease };

        using LeaderElection candidate = LeaderElection.CreateZooKeeper(Election, options, patient);
        await using (Leadership leadership = await CampaignAsync(candidate))
            (await candidate.GetLeaderAsync())!.TokenNumber.ShouldBe(leadership.Token.Number);

        options.TrustedCaFile = folder["stranger.pem"];
        using LeaderElection distrustful = LeaderElection.CreateZooKeeper(Election, options, patient);
        LeaderElectionException distrusted = await Should.ThrowAsync<LeaderElectionException>(distrustful.GetLeaderAsync().AsTask());
        distrusted.Message.ShouldContain("has the issuer 'CN=root', which is not trusted");
        distrusted.IsTransient.ShouldBeFalse();

        ZooKeeperOptions clear = new() { ConnectString = options.ConnectString, AuthData = User, AttemptTimeout = options.AttemptTimeout };
        using LeaderElection inClearText = LeaderElection.CreateZooKeeper(Election, clear, patient);
        (await Should.ThrowAsync<LeaderElectionException>(inClearText.GetLeaderAsync().AsTask())).Message
            .ShouldContain("this port uses TLS");
    }

    private LeaderElection Known(string id, int port, LineLog? log = null) => LeaderElection.CreateZooKeeper(
        Election,
        new ZooKeeperOptions { ConnectString = $"127.0.0.1:{port}", AuthData = User, Access = ZooKeeperAccess.Creator },
        new LeaderElectionOptions { CandidateId = id, LeaseDuration = LongLease },
        loggerFactory: log);
}
