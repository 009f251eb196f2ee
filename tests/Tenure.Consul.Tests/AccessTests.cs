using Microsoft.Extensions.DependencyInjection;
using Tenure.Contract;
using Tenure.Testing.Elections;

namespace Tenure.Consul.Tests;

/// <summary>What tokens may do at a server that refuses whatever none allows.</summary>
public sealed class AccessTests(AccessTests.GuardedConsul guarded) : ElectionTestBase, IClassFixture<AccessTests.GuardedConsul>
{
    private const string KeyRule = "key_prefix \"tenure/elections/\" { policy = \"write\" }";

    private const string SessionRule = "session_prefix \"\" { policy = \"write\" }";

    [SkippableFact]
    public async Task The_two_permissions_that_are_named_are_enough()
    {
        LeaderElection candidate = await CandidateAsync($"{KeyRule} {SessionRule}");

        await using Leadership leadership = await CampaignAsync(candidate);
        await RenewedAsync(leadership);

        (await candidate.GetLeaderAsync()).ShouldBe(new LeaderInfo("a", leadership.Token.Number));
    }

    [SkippableFact]
    public async Task The_policy_of_the_manual_lets_workers_lead_and_forward()
    {
        string policy = new ManualPage("docs/backends/others.md").Blocks("hcl", "Consul").Single();
        (string address, string token) = ((await guarded.Server).Address, await TokenAsync(policy.ReplaceLineEndings(" ")));

        await ForwardingWorkers.ShouldLeadAndForwardAsync(election => election.UseConsul(consul =>
        {
            consul.Addresses.Add(address);
            consul.Token = token;
        }));
    }

    [SkippableFact]
    public async Task The_command_uses_the_keys_that_its_token_may_write()
    {
        string token = await TokenAsync($"key_prefix \"service/report/\" {{ policy = \"write\" }} {SessionRule}");
        ConsulServer server = await guarded.Server;
        string[] place = ["--backend", "consul", "--endpoints", server.Address, "--key-prefix"];
        using TempFolder state = new();

        CommandOutput run = await RunAsync(["run", "report", .. place, "service/report/", "--", "echo", "led"]);
        CommandOutput vacant = await RunAsync(["leader", "report", .. place, "service/report/"]);
        CommandOutput denied = await RunAsync(["leader", "report", .. place, "other/"]);
        CommandOutput wrong = await RunAsync(["leader", "report", .. place, "service"]);

        run.Text.ShouldBe("led", run.ErrorText);
        (await server.AskAsync(HttpMethod.Get, "/v1/kv/service/report/report")).ShouldNotBeEmpty();
        vacant.Text.ShouldEndWith("key prefix 'service/report/'");
        (vacant.ExitCode, denied.ExitCode, wrong.ExitCode).ShouldBe((6, 1, 2));
        wrong.ErrorText.ShouldContain("--key-prefix: ");

        Task<CommandOutput> RunAsync(string[] arguments) => Command.RunAsync(
            TenureCommand.Program,
            [TenureCommand.File, .. arguments],
            environment: new Dictionary<string, string> { ["CONSUL_HTTP_TOKEN"] = token, ["XDG_STATE_HOME"] = state.FullName });
    }

    [SkippableFact]
    public async Task A_record_needs_only_the_permission_for_the_elections_keys()
    {
        IVersionedObject permitted = (await CandidateAsync(KeyRule)).OpenRecord("a");
        IVersionedObject denied = (await CandidateAsync(SessionRule)).OpenRecord("a");

        (await Should.ThrowAsync<LeaderElectionException>(denied.TryWriteAsync(default, expected: null, default)))
            .Message.ShouldContain(KeyRule);
        (await permitted.TryWriteAsync(default, expected: null, default)).ShouldNotBeNull();
    }

    [SkippableFact]
    public async Task An_eviction_needs_no_permission_for_the_sessions_of_the_leaders_node()
    {
        ConsulCoordinator ofLeader = new(await guarded.Server, consul => consul.Token = ConsulServer.Management);
        await using Leadership first = await CampaignAsync(Candidate(ofLeader, "first", 2 * Deadline));
        LeaderElection standby = await CandidateAsync($"{KeyRule} session \"another-node\" {{ policy = \"write\" }}");

        (await standby.Backend.TryEvictAsync(new LeaderInfo("first", first.Token.Number), default)).ShouldBeTrue();

        await LostAsync(first);
    }

    [SkippableTheory]
    [InlineData("")]
    [InlineData(KeyRule)]
    [InlineData(SessionRule)]
    [InlineData("key_prefix \"tenure/elections/\" { policy = \"read\" } " + SessionRule)] // This one is found by the transaction.
    public async Task A_token_that_lacks_a_permission_is_shown_which_it_needs(string rules) =>
        await DeniedAsync(await CandidateAsync(rules), "Permission denied");

    [SkippableFact]
    public async Task A_token_that_does_not_exist_and_none_at_all_end_the_campaign()
    {
        await DeniedAsync(
            Candidate(new ConsulCoordinator(await guarded.Server, consul => consul.Token = $"{Guid.NewGuid()}"), "a"),
            "ACL not found");
        await DeniedAsync(Candidate(new ConsulCoordinator(await guarded.Server), "b"), "Permission denied");
    }

    [SkippableFact]
    public async Task A_leader_keeps_its_lease_when_its_token_is_replaced_in_the_configuration()
    {
        ConsulServer server = await guarded.Server;
        string former = await TokenAsync($"{KeyRule} {SessionRule}"), next = await TokenAsync($"{KeyRule} {SessionRule}");
        await using RotatingHost host = new(
            new() { ["Addresses"] = server.Address, ["Token"] = former },
            (election, settings) => election.UseConsul(settings),
            Election);
        await using Leadership leadership = await host.CampaignAsync(Election);

        host.Configuration["Token"] = next;
        await server.AskAsync(HttpMethod.Delete, $"/v1/acl/token/{AccessorOf(former)}");

        (await host[Election].GetLeaderAsync()).ShouldNotBeNull();
        await RenewedAsync(leadership);
    }

    /// <summary>Each election's watch needs a connection. By default, an agent allows 200 for each client address.</summary>
    [SkippableFact]
    public async Task The_elections_of_a_host_share_the_connections_that_do_not_watch()
    {
        using Relay way = new((await guarded.Server).Port);
        string[] elections = [.. Enumerable.Range(0, 20).Select(number => $"{Election}-{number}")];
        await using RotatingHost host = new(
            new() { ["Addresses"] = $"http://127.0.0.1:{way.Port}", ["Token"] = ConsulServer.Management, ["AttemptTimeout"] = "00:00:30" },
            (election, settings) => election.UseConsul(settings),
            elections);

        foreach (string election in elections) await host[election].GetLeaderAsync();

        way.Connections.ShouldBeLessThan(elections.Length / 2);
    }

    private async Task DeniedAsync(LeaderElection candidate, string what)
    {
        string denied = (await Should.ThrowAsync<LeaderElectionException>(CampaignAsync(candidate))).Message;

        denied.ShouldContain(what);
        denied.ShouldContain($"{KeyRule} for the key 'tenure/elections/{Election}', and {SessionRule} for the agent's node");
    }

    private async Task<LeaderElection> CandidateAsync(string rules)
    {
        string token = await TokenAsync(rules);
        return Candidate(new ConsulCoordinator(await guarded.Server, consul => consul.Token = token), "a");
    }

    /// <summary>Creates a token whose accessor id is its secret in reverse, and returns the secret.</summary>
    private async Task<string> TokenAsync(string rules)
    {
        ConsulServer server = await guarded.Server;
        string policy = await server.AskAsync(
            HttpMethod.Put,
            "/v1/acl/policy",
            $$"""{"Name":"{{Guid.NewGuid():n}}","Rules":"{{rules.Replace("\"", "\\\"", StringComparison.Ordinal)}}"}""",
            "ID");
        string secret = $"{Guid.NewGuid()}";
        return await server.AskAsync(
            HttpMethod.Put,
            "/v1/acl/token",
            $$"""{"SecretID":"{{secret}}","AccessorID":"{{AccessorOf(secret)}}","Policies":[{"ID":"{{policy}}"}]}""",
            "SecretID");
    }

    private static Guid AccessorOf(string secret) => new([.. Guid.Parse(secret).ToByteArray().Reverse()]);

    /// <summary>One server for all tests, started by the first.</summary>
    public sealed class GuardedConsul : IAsyncLifetime
    {
        private readonly Lazy<Task<ConsulServer>> _server = new(() => ConsulServer.StartAsync(ConsulServer.AccessControl));

        public Task<ConsulServer> Server => _server.Value;

        public Task InitializeAsync() => Task.CompletedTask;

        public async Task DisposeAsync()
        {
            if (_server is { IsValueCreated: true, Value.IsCompletedSuccessfully: true }) await (await _server.Value).DisposeAsync();
        }
    }
}
