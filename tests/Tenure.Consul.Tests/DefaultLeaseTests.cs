using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Tenure.Contract;

namespace Tenure.Consul.Tests;

/// <summary>The lease outlasts an election among Consul's servers, and the lock outlasts the lease.</summary>
public sealed class DefaultLeaseTests(SharedConsul shared) : ElectionTestBase, IClassFixture<SharedConsul>
{
    [SkippableTheory]
    [InlineData(null, null, 30, 15, 30)]
    [InlineData(10, null, 10, 10, 15)]
    [InlineData(40, null, 40, 20, 40)]
    [InlineData(600, null, 600, 540, 60)]
    [InlineData(30, 0, 30, 30, 0)]
    [InlineData(null, 0, 10, 10, 0)]
    [InlineData(null, 15, 15, 10, 15)]
    [InlineData(null, 60, 30, 15, 60)]
    public async Task What_is_not_set_follows_from_what_is(int? givenLease, int? givenDelay, int lease, int ttl, int delay)
    {
        ConsulServer server = await shared.Server;
        ServiceCollection services = new();
        services
            .AddLeaderElection(Election, options =>
            {
                if (givenLease is { } seconds) options.LeaseDuration = TimeSpan.FromSeconds(seconds);
            })
            .UseConsul(consul =>
            {
                consul.Addresses.Add(server.Address);
                if (givenDelay is { } seconds) consul.LockDelay = TimeSpan.FromSeconds(seconds);
            });
        await using ServiceProvider provider = services.BuildServiceProvider();
        LeaderElection candidate = provider.Election(Election);

        await using Leadership leadership = await CampaignAsync(candidate);

        candidate.Options.LeaseDuration.TotalSeconds.ShouldBe(lease);
        candidate.Options.RenewEvery.ShouldBe(TimeSpan.FromSeconds(10) / 3);
        candidate.MaxTakeover.TotalSeconds.ShouldBe((2 * ttl) + delay + 1);
        await ShouldHaveSessionAsync(server, ttl, delay);
    }

    [SkippableFact]
    public async Task The_command_has_the_same_default()
    {
        ConsulServer server = await shared.Server;

        await using ChildProcess run = TenureCommand.Start(
            ["run", Election, "--backend", "consul", "--endpoints", server.Address, "--", "sh", "-c", "echo leading; read line"]);

        await run.Output.WaitForLinesAsync(1);
        await ShouldHaveSessionAsync(server, ttl: 15, delay: 30);
    }

    [Fact]
    public void Options_that_also_serve_another_backend_keep_their_lease_there()
    {
        LeaderElectionOptions options = new();
        using PortLease unused = PortLease.Take();
        ConsulOptions consul = new() { Addresses = { $"http://127.0.0.1:{unused.Number}" } };

        using LeaderElection onConsul = LeaderElection.CreateConsul("a", consul, options);

        (onConsul.Options.LeaseDuration.TotalSeconds, options.LeaseDuration.TotalSeconds).ShouldBe((30, 10));
    }

    [SkippableTheory]
    [Trait("Category", "Long")]
    [InlineData(Signal.Kill, false)]
    [InlineData(Signal.Stop, false)]
    [InlineData(Signal.Kill, true)]
    [InlineData(Signal.Stop, true)]
    public async Task A_leader_outlasts_the_loss_of_the_leading_server(Signal signal, bool hasOwnAgent)
    {
        List<ConsulServer> agents = [.. await ConsulServer.StartThreeAsync()];
        try
        {
            if (hasOwnAgent) agents.Add(await agents[0].StartClientAsync());
            ConsulOptions consul = new();
            foreach (ConsulServer agent in agents.Skip(hasOwnAgent ? 3 : 0)) consul.Addresses.Add(agent.Address);
            using LeaderElection candidate = LeaderElection.CreateConsul(Election, consul);
            await using Leadership leadership = await CampaignAsync(candidate);
            ConsulServer leading = await Eventually.HasAsync("a leading server", cancellationToken =>
                agents.ToAsyncEnumerable().FirstOrDefaultAsync(async (server, _) => await server.LeadsAsync(), cancellationToken).AsTask());

            leading.Send(signal);

            // A renewal that was under way may still succeed, but only a later one can extend the lease beyond this time.
            Stopwatch sinceLoss = Stopwatch.StartNew();
            TimeSpan lease = candidate.Options.LeaseDuration;
            await Eventually.IsTrueAsync(
                "it is renewed or lost", () => leadership.LossReason is not null || sinceLoss.Elapsed + leadership.Remaining > lease);
            leadership.LossReason.ShouldBeNull();
        }
        finally
        {
            foreach (ConsulServer agent in agents) await agent.DisposeAsync();
        }
    }

    private async Task ShouldHaveSessionAsync(ConsulServer server, int ttl, int delay)
    {
        string session = $"/v1/session/info/{await server.AskAsync(HttpMethod.Get, ConsulCoordinator.KeyOf(Election), "", "Session")}";
        (await server.AskAsync(HttpMethod.Get, session, "", "TTL")).ShouldBe($"{ttl * 1000}ms");
        (await server.AskAsync(HttpMethod.Get, session, "", "LockDelay")).ShouldBe($"{delay * 1_000_000_000L}");
    }
}
