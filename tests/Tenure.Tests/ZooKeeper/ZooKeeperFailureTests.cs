using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Tenure.Contract;
using Tenure.Protocols;
using Tenure.ZooKeeper.Client;

namespace Tenure.Tests.ZooKeeper;

/// <summary>Sessions that move, expire or are refused, told apart, and servers that are absent or none at all.</summary>
[Collection(nameof(OneZooKeeper))]
public sealed class ZooKeeperFailureTests(ZooKeeperElectionTests.SharedServer shared) : ElectionTestBase
{
    /// <summary>The last server leads the ensemble, unless it was late.</summary>
    public static TheoryData<int, Signal> Failures => TestRun.Choose<TheoryData<int, Signal>>(
        new() { { 1, Signal.Stop }, { 3, Signal.Kill } },
        new() { { 1, Signal.Stop }, { 3, Signal.Kill }, { 1, Signal.Kill } });

    [SkippableTheory]
    [MemberData(nameof(Failures))]
    [Trait("Category", "All")]
    public async Task The_failure_of_the_connected_server_costs_no_leadership(int server, Signal failure)
    {
        await using ZooKeeperCoordinator coordinator = new(await ZooKeeperServers.StartAsync(3));
        LeaderElectionOptions options = new() { CandidateId = "a", LeaseDuration = TimeSpan.FromSeconds(8) };
        // Each session begins at a server of its own choice, so among six there is one at the server that fails.
        LeaderElection[] elections =
            [.. Enumerable.Range(0, 6).Select(i => coordinator.CreateCandidate($"{Election}-{i}", options, TimeProvider.System))];
        Leadership[] leaderships = await Task.WhenAll(elections.Select(CampaignAsync));

        coordinator.Servers.All[server - 1].Process.Send(failure);

        await Task.WhenAll(leaderships.Select(async leadership =>
        {
            for (int renewal = 0; renewal < 5; renewal++) await RenewedAsync(leadership);
        }));
        await Task.WhenAll(leaderships.Select(leadership => leadership.ResignAsync()));
        foreach (LeaderElection election in elections) election.Dispose();
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    [Trait("Category", "All")]
    public async Task A_leader_on_a_server_that_was_cut_off_stops_before_another_leads()
    {
        await using ZooKeeperServers servers = await ZooKeeperServers.StartAsync(3, canCutOffFirst: true);
        using CancellationTokenSource deadline = new(Deadline);
        (await servers.All[0].AskAsync("srvr", deadline.Token)).ShouldNotBeNull().ShouldContain("Mode: follower");
        using LeaderElection onIt = CandidateAt("a", servers.All[0].Address);
        using LeaderElection elsewhere = CandidateAt("b", $"{servers.All[1].Address},{servers.All[2].Address}");
        await using Leadership leadership = await CampaignAsync(onIt);
        for (int renewal = 0; renewal < 2; renewal++) await RenewedAsync(leadership);
        Task<Leadership> campaign = CampaignAsync(elsewhere);

        servers.CutOffFirst();

        await using Leadership next = await campaign;
        leadership.Remaining.ShouldBe(TimeSpan.Zero, "another leads, and the previous one still considers itself leader");
        next.Token.ShouldBeGreaterThan(leadership.Token);
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_session_moves_with_its_znodes_and_one_that_was_closed_elsewhere_has_expired()
    {
        ZooKeeperCoordinator coordinator = await shared.CoordinatorAsync();
        await coordinator.CreateAsync("/moving");
        using ZooKeeperEnsemble ensemble = Ensemble(coordinator.Port);
        ZooKeeperSession session = new(ensemble, TimeSpan.FromSeconds(30));
        await session.CallAsync(
            ZooKeeperRequest.CreateEphemeralSequential("/moving/mine", "", ZooKeeperAccess.Anyone),
            CancellationToken.None);
        SessionTicket ticket = session.Ticket;

        (ZooKeeperConnection elsewhere, SessionTicket moved) =
            await ZooKeeperConnection.OpenAsync(ensemble.Servers[0], ticket, 0, ensemble);
        moved.Id.ShouldBe(ticket.Id);
        MonotonicTime opened = session.OpenedAt;
        await UntilAsync("the first connection is closed, and the session comes back by another", async () =>
            await CallAsync(ZooKeeperRequest.Exists("/moving/mine0000000000", watches: false)) == ZooKeeperCode.Ok
            && session.OpenedAt > opened);
        session.Ticket.Id.ShouldBe(ticket.Id);
        session.IsExpired.ShouldBeFalse();

        (elsewhere, _) = await ZooKeeperConnection.OpenAsync(ensemble.Servers[0], ticket, 0, ensemble);
        (await elsewhere.CallAsync(ZooKeeperRequest.CloseSession)).IsOk.ShouldBeTrue();
        await UntilAsync("the session has expired", async () =>
            await CallAsync(ZooKeeperRequest.Sync) == ZooKeeperCode.SessionExpired);
        session.IsExpired.ShouldBeTrue();

        async Task<ZooKeeperCode> CallAsync(ZooKeeperRequest request)
        {
            try
            {
                return (await session.CallAsync(request, CancellationToken.None)).Code;
            }
            catch (ZooKeeperException exception)
            {
                return exception.Code;
            }
        }
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_candidate_that_may_not_create_is_shown_the_path_and_the_rule()
    {
        ZooKeeperCoordinator coordinator = await shared.CoordinatorAsync();
        await coordinator.CreateAsync("/closed", permissions: 1);
        using LeaderElection candidate = LeaderElection.CreateZooKeeper(
            Election, new ZooKeeperOptions { ConnectString = $"{coordinator.Servers.ConnectString}/closed" });

        LeaderElectionException refused = await Should.ThrowAsync<LeaderElectionException>(CampaignAsync(candidate));

        refused.IsTransient.ShouldBeFalse();
        refused.Message.ShouldContain("/closed/tenure: NoAuth: the ACL of its parent must give this client the permission to create");
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_candidate_below_an_ephemeral_znode_is_shown_the_rule()
    {
        ZooKeeperCoordinator coordinator = await shared.CoordinatorAsync();
        await coordinator.CreateAsync("/ephemeral", CreateMode.Ephemeral);
        using LeaderElection candidate = CandidateAt("a", $"{coordinator.Servers.ConnectString}/ephemeral");

        LeaderElectionException refused = await Should.ThrowAsync<LeaderElectionException>(CampaignAsync(candidate));

        refused.IsTransient.ShouldBeFalse();
        refused.Message.ShouldContain("the parent is ephemeral, but must be persistent");
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    [Trait("Category", "All")]
    public async Task A_service_that_is_absent_at_the_start_is_waited_for()
    {
        await using ZooKeeperCoordinator coordinator = new(await ZooKeeperServers.StartAsync(1));
        await coordinator.Servers.All[0].KillAsync();
        LeaderElection candidate = Candidate(coordinator, "a");
        (await Should.ThrowAsync<LeaderElectionException>(candidate.GetLeaderAsync().AsTask())).IsTransient.ShouldBeTrue();
        Task<Leadership> campaign = CampaignAsync(candidate);

        await coordinator.Servers.StartAsync();

        await (await campaign).DisposeAsync();
    }

    [Fact]
    public async Task A_server_of_another_kind_is_recognised()
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        using ZooKeeperEnsemble ensemble = Ensemble(((IPEndPoint)listener.LocalEndpoint).Port);
        Task connecting = new ZooKeeperSession(ensemble, TimeSpan.FromSeconds(30)).ConnectAsync(CancellationToken.None);
        using TcpClient client = await listener.AcceptTcpClientAsync();

        await client.GetStream().WriteAsync("HTTP/1.1 400 Bad Request"u8.ToArray());

        (await Should.ThrowAsync<ZooKeeperException>(connecting)).Message.ShouldContain("probably not ZooKeeper");
    }

    private LeaderElection CandidateAt(string id, string servers) => LeaderElection.CreateZooKeeper(
        Election,
        new ZooKeeperOptions { ConnectString = servers },
        new LeaderElectionOptions { CandidateId = id, LeaseDuration = Lease });

    private static ZooKeeperEnsemble Ensemble(int port) => new(
        [new DnsEndPoint("127.0.0.1", port)],
        AttemptTimeouts.Fixed(Eventually.Deadline, TimeProvider.System),
        ElectionRuntime.Of(TimeProvider.System),
        NullLogger.Instance);
}
