using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Diagnostics.HealthChecks;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;

namespace Tenure.AspNetCore.Tests;

/// <summary>A readiness endpoint that responds to Degraded with 503.</summary>
public sealed class ReadinessTests
{
    [Fact]
    public async Task The_predicate_of_the_manual_keeps_a_replica_ready_after_a_failed_job()
    {
        File.ReadAllText(Path.Combine(SourceTree.Root, "docs/reference/leader-work.md"))
            .ShouldContain("""Predicate = check => !check.Tags.Contains("tenure")""");
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        builder.Logging.ClearProviders();
        builder.Services.AddTenure("shop").WithoutDatabase(election => election.UseInMemory())
            .AddJob<IServiceProvider>("mail", Schedule.Never, (_, _) => throw new FormatException(), job => job.Attempts = 1);
        await using WebApplication app = builder.Build();
        HealthCheckOptions all = new(), ready = new() { Predicate = check => !check.Tags.Contains("tenure") };
        all.ResultStatusCodes[HealthStatus.Degraded] = ready.ResultStatusCodes[HealthStatus.Degraded] = 503;
        app.MapHealthChecks("/all", all);
        app.MapHealthChecks("/ready", ready);
        await app.StartAsync();
        using HttpClient client = new() { BaseAddress = app.Address() };
        ScheduledJob mail = app.Services.GetRequiredService<ScheduledJob>();
        await Eventually.IsTrueAsync("the job exists", async token => await mail.GetStatusAsync(token) is not null);

        await mail.RunNowAsync();

        await Eventually.IsTrueAsync("the set is degraded", async token => !(await client.GetAsync("all", token)).IsSuccessStatusCode);
        (await client.GetAsync("ready")).StatusCode.ShouldBe(HttpStatusCode.OK);
    }
}
