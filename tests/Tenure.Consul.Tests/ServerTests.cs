using Tenure.Contract;

namespace Tenure.Consul.Tests;

/// <summary>What a server of one's own shows: its start, the loss of its data, and what it is asked.</summary>
[Trait("Category", "Liveness")]
public sealed class ServerTests : ElectionTestBase
{
    /// <summary>So long that nothing ends while a test waits, and nothing is renewed, but by what the test does.</summary>
    private static readonly TimeSpan LongLease = TimeSpan.FromMinutes(10);

    [SkippableFact]
    public async Task A_candidate_that_starts_before_Consul_leads_once_it_serves()
    {
        await using ConsulServer server = ConsulServer.Prepare();
        Task<Leadership> campaign = CampaignAsync(Candidate(new ConsulCoordinator(server), "a"));

        await server.ServeAsync();

        await (await campaign).DisposeAsync();
    }

    [SkippableFact]
    public async Task Where_one_agent_is_gone_the_next_is_asked()
    {
        await using ConsulServer server = await ConsulServer.StartAsync();
        using PortLease nobody = PortLease.Take();
        LeaderElection candidate = Candidate(
            new ConsulCoordinator(server, consul => consul.Addresses.Insert(0, $"http://127.0.0.1:{nobody.Number}")), "a");

        (await candidate.GetLeaderAsync()).ShouldBeNull();
        await using Leadership leadership = await CampaignAsync(candidate);

        await RenewedAsync(leadership);
    }

    [SkippableFact]
    public async Task A_server_that_has_no_leader_is_a_failure_that_can_heal()
    {
        await using ConsulServer server = ConsulServer.Prepare("bootstrap_expect = 2");
        server.Start();
        LeaderElection observer = Candidate(new ConsulCoordinator(server, consul => consul.AttemptTimeout = TimeSpan.FromSeconds(30)), "a");

        LeaderElectionException? exception = null;
        await UntilAsync("an answer of a server without a leader", async () =>
        {
            exception = await Should.ThrowAsync<LeaderElectionException>(observer.GetLeaderAsync().AsTask());
            return exception.Message.Contains("No cluster leader", StringComparison.Ordinal);
        });

        exception!.IsTransient.ShouldBeTrue();
    }

    /// <summary>
    /// By default an agent that is no server leaves the cluster when it is told to end, and takes its node's sessions
    /// with it.
    /// </summary>
    [SkippableFact]
    public async Task A_leader_whose_agent_leaves_is_notified_by_another_agent()
    {
        await using ConsulServer server = await ConsulServer.StartAsync();
        await using ConsulServer agent = await server.StartClientAsync();
        ConsulCoordinator both = new(agent, consul => consul.Addresses.Add(server.Address));
        Leadership first = await CampaignAsync(Candidate(both, "a", LongLease));
        Task<Leadership> campaign = CampaignAsync(Candidate(new ConsulCoordinator(server), "b"));

        agent.Send(Signal.Terminate);

        await LostAsync(first);
        first.LossReason.ShouldBe(LossReason.Removed);
        await using Leadership second = await campaign;
        second.Token.ShouldBeGreaterThan(first.Token);
    }

    [SkippableFact]
    public async Task A_server_whose_data_is_gone_begins_again_and_a_leader_of_before_is_notified()
    {
        await using ConsulServer server = await ConsulServer.StartAsync();
        LeaderElection candidate = Candidate(new ConsulCoordinator(server), "a", LongLease);
        await using Leadership before = await CampaignAsync(candidate);

        await server.ForgetAsync();
        await server.ServeAsync();

        await LostAsync(before);
        before.Remaining.ShouldBe(TimeSpan.Zero);
        await using Leadership after = await CampaignAsync(candidate);
        after.Token.Number.ShouldBePositive();
    }

    [SkippableFact]
    public async Task A_snapshot_that_is_restored_is_reported_to_the_leader_and_takes_no_token_back()
    {
        await using ConsulServer server = await ConsulServer.StartAsync();
        using TempFolder folder = new();
        LeaderElection candidate = Candidate(new ConsulCoordinator(server), "a", LongLease);
        await (await CampaignAsync(candidate)).ResignAsync();
        await server.CommandAsync("snapshot", "save", folder["snapshot"]);
        for (int turn = 0; turn < 5; turn++) await (await CampaignAsync(candidate)).ResignAsync();
        Leadership before = await CampaignAsync(candidate);

        await server.CommandAsync("snapshot", "restore", folder["snapshot"]);

        await LostAsync(before);
        await using Leadership after = await CampaignAsync(candidate);
        after.Token.ShouldBeGreaterThan(before.Token);
    }
}
