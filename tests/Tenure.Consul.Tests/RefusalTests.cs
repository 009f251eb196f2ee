using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Tenure.Contract;

namespace Tenure.Consul.Tests;

/// <summary>What is refused, at start or at Consul, with the thing and the rule.</summary>
public sealed class RefusalTests(SharedConsul shared) : ElectionTestBase, IClassFixture<SharedConsul>
{
    public static TheoryData<string, Action<ConsulOptions>> Broken => new()
    {
        { "Addresses", consul => consul.Addresses.Clear() },
        { "Addresses", consul => consul.Addresses.Add("consul://h") },
        { "Addresses", consul => consul.Addresses.Add("http://h/v1") },
        { "Addresses", consul => consul.Addresses.Add("unix://") },
        { "UserName, Password", consul => consul.UserName = "app" },
        { "TrustedCaFile, CertificateFile, KeyFile, TlsServerName", consul => consul.TlsServerName = "server.dc1.consul" },
        { "Token", consul => consul.Token = "" },
        { "Token", consul => consul.Token = "two words" },
        { "KeyPrefix", consul => consul.KeyPrefix = "" },
        { "KeyPrefix", consul => consul.KeyPrefix = "/apps/" },
        { "KeyPrefix", consul => consul.KeyPrefix = "apps" },
        { "KeyPrefix", consul => consul.KeyPrefix = "apps/../" },
        { "LockDelay", consul => consul.LockDelay = TimeSpan.FromSeconds(-1) },
        { "LockDelay", consul => consul.LockDelay = TimeSpan.FromSeconds(61) },
        { "SessionTtlMin", consul => consul.SessionTtlMin = TimeSpan.Zero },
        { "AttemptTimeout", consul => consul.AttemptTimeout = TimeSpan.Zero },
        { "WaitTime", consul => consul.WaitTime = TimeSpan.FromMinutes(11) },
        { "LeaseDuration", consul => consul.SessionTtlMin = TimeSpan.FromSeconds(31) },
    };

    [Theory]
    [MemberData(nameof(Broken))]
    public async Task An_option_that_breaks_a_rule_stops_the_host_with_the_key(string key, Action<ConsulOptions> breaks)
    {
        void Configure(ConsulOptions options)
        {
            options.Addresses.Add("127.0.0.1:8500");
            breaks(options);
        }

        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddLeaderElection("work").UseConsul(Configure);
        using IHost host = builder.Build();
        ConsulOptions broken = new();
        Configure(broken);

        (await Should.ThrowAsync<OptionsValidationException>(host.StartAsync())).Message
            .ShouldStartWith($"Election 'work', Consul: {key}: ");
        Should.Throw<OptionsValidationException>(() => LeaderElection.CreateConsul("work", broken)).Message.ShouldStartWith($"{key}: ");
    }

    [Fact]
    public void A_token_that_is_refused_is_not_repeated()
    {
        ConsulOptions consul = new() { Addresses = { "h" }, Token = "hush hush" };

        Should.Throw<OptionsValidationException>(() => LeaderElection.CreateConsul("work", consul)).Message.ShouldNotContain("hush");
    }

    [Fact]
    public void Half_a_character_in_a_name_is_refused() =>
        Should.Throw<OptionsValidationException>(
            () => LeaderElection.CreateConsul("half \ud800", new ConsulOptions { Addresses = { "h" } }))
            .Message.ShouldContain("must be valid Unicode text");

    [SkippableFact]
    public async Task A_lease_that_is_shorter_than_the_servers_allow_is_reported_with_their_rule()
    {
        string refused = await RefusedAsync(consul => consul.SessionTtlMin = TimeSpan.FromMilliseconds(1), TimeSpan.FromMilliseconds(900));

        refused.ShouldContain("Invalid Session TTL");
        refused.ShouldContain("session_ttl_min");
    }

    [SkippableTheory]
    [InlineData("?flags=0")]
    [InlineData("?flags=3304740253564472344")] // Those of Consul's own locks.
    public async Task A_key_that_somebody_else_has_written_is_left_as_it_is(string flags)
    {
        ConsulServer server = await shared.Server;
        await server.AskAsync(HttpMethod.Put, ConsulCoordinator.KeyOf(Election) + flags, "settings");
        string before = await server.AskAsync(HttpMethod.Get, ConsulCoordinator.KeyOf(Election));

        string refused = await RefusedAsync(_ => { });

        refused.ShouldContain(
            $"the key 'tenure/elections/{Election}' has the flags {flags[7..]}, but an election's key has {KeyFlags.Plain}");
        (await server.AskAsync(HttpMethod.Get, ConsulCoordinator.KeyOf(Election))).ShouldBe(before);
        await Should.ThrowAsync<LeaderElectionException>(Candidate(new ConsulCoordinator(server), "b").GetLeaderAsync().AsTask());
    }

    [SkippableFact]
    public async Task A_key_that_somebody_writes_between_the_read_and_the_lock_is_left_as_it_is()
    {
        ConsulServer server = await shared.Server;
        await using Between between = await Between.StartAsync(async context =>
        {
            if (context.Request.Path == "/v1/session/create")
                await server.AskAsync(HttpMethod.Put, ConsulCoordinator.KeyOf(Election), "settings");
            await Between.PassAsync(context, server);
        });

        string refused = await RefusedAsync(consul => consul.Addresses[0] = between.Address);

        refused.ShouldContain("has the flags 0");
        (await server.AskAsync(HttpMethod.Get, ConsulCoordinator.KeyOf(Election) + "?raw")).ShouldBe("settings");
        (await server.AskAsync(HttpMethod.Get, "/v1/session/list")).ShouldNotContain(Election);
    }

    [SkippableFact]
    public async Task A_server_of_another_kind_is_distinguished_from_Consul()
    {
        foreach ((int status, string body) in new[]
        {
            (200, "<html>"), (404, ""), (301, "elsewhere"), (400, "Client sent an HTTP request to an HTTPS server."),
        })
        {
            await using Between other = await Between.StartAsync(async context =>
            {
                context.Response.StatusCode = status;
                await context.Response.Body.WriteAsync(System.Text.Encoding.UTF8.GetBytes(body));
            });

            (await RefusedAsync(consul => (consul.Addresses[0], consul.LockDelay) = (other.Address, TimeSpan.Zero)))
                .ShouldContain(status is 200 or 404
                    ? "it has no X-Consul-Index header; the address must be that of an agent's HTTP API"
                    : $"{status} {body}");
        }
    }

    private async Task<string> RefusedAsync(Action<ConsulOptions> configure, TimeSpan? lease = null)
    {
        LeaderElection candidate = Candidate(new ConsulCoordinator(await shared.Server, configure), "a", lease);
        LeaderElectionException refused = await Should.ThrowAsync<LeaderElectionException>(CampaignAsync(candidate));
        refused.Message.ShouldStartWith("Consul at http://127.0.0.1:");
        refused.Message.ShouldNotContain('\n');
        return refused.Message;
    }
}
