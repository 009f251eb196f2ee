using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.Manual.Tests;

/// <summary>Deploys a member as docs/reference/groups.md describes.</summary>
public sealed class DeployingGroupsPageTests
{
    [Fact]
    public async Task A_replica_is_ready_when_it_has_joined_and_runs_tenants_when_it_is_warm()
    {
        TaskCompletionSource<IEnumerable<string>> tenants = new();
        TaskCompletionSource loaded = new();
        WebApplicationBuilder builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseTestServer();
        builder.Services.AddSingleton(new PriceCache(loaded.Task));
        builder.Services.AddLeaderElection("outbox").UseInMemory().RunForEachName(
            (_, _) => tenants.Task,
            (_, _, _, lost) => Task.Delay(Timeout.Infinite, lost),
            group => group.SettleTime = TimeSpan.Zero);
        builder.Services.AddHealthChecks().AddGroupReadiness("outbox", tags: ["ready"]);
        builder.Services.Configure<GroupOptions>("outbox", group => group.JoinDrained = true);
        builder.Services.AddHostedService<WarmUp>();
        await using WebApplication app = builder.Build();
        app.MapHealthChecks("/ready", new() { Predicate = check => check.Tags.Contains("ready") });
        app.MapHealthChecks("/health", new() { Predicate = check => !check.Tags.Contains("ready") });
        await app.StartAsync();
        using HttpClient client = app.GetTestClient();
        PartitionGroup outbox = app.Services.GetRequiredService<PartitionGroup>();

        (await client.GetAsync("/ready")).StatusCode.ShouldBe(HttpStatusCode.ServiceUnavailable);
        tenants.SetResult(["acme"]);
        await Eventually.IsTrueAsync(
            "it is ready", async token => (await client.GetAsync("/ready", token)).IsSuccessStatusCode);
        (await client.GetStringAsync("/health")).ShouldBe("Degraded");
        loaded.SetResult();

        await Eventually.IsTrueAsync("the tenant runs", () => outbox.FindLeadership("acme") is not null);
        await app.StopAsync();
    }

    internal sealed class WarmUp(PriceCache cache, PartitionGroup group) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            await cache.LoadAsync(stoppingToken);
            group.ResumeSelf();
        }
    }

    /// <summary>A stand-in for a cache that takes time to fill.</summary>
    internal sealed class PriceCache(Task loaded)
    {
        public Task LoadAsync(CancellationToken cancellationToken) => loaded.WaitAsync(cancellationToken);
    }
}
