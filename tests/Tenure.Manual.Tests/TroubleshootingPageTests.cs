using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Tenure.Manual.Tests;

/// <summary>Runs the example of docs/start/troubleshooting.md unchanged.</summary>
public sealed class TroubleshootingPageTests
{
    [Fact]
    public void The_example_is_the_code_of_this_test() => new ManualPage("docs/start/troubleshooting.md").ShouldHaveItsCodeInThisFile();

    [Fact]
    public async Task The_health_endpoint_describes_a_problem()
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseTestServer();
        builder.Services.AddLeaderElection("outbox").UseInMemory().ObserveGroup();
        builder.Services.AddHealthChecks().AddLeaderElection("outbox");
        await using WebApplication app = builder.Build();
        app.MapHealthChecks("/health/details", new()
        {
            ResponseWriter = (context, report) => context.Response.WriteAsJsonAsync(
                report.Entries.ToDictionary(check => check.Key, check => $"{check.Value.Status}: {check.Value.Description}")),
        });   // add RequireAuthorization, because a description can name servers and tenants
        await app.StartAsync();
        using HttpClient client = app.GetTestClient();

        await Eventually.IsTrueAsync("the response has the problem", async token =>
            (await client.GetStringAsync("/health/details", token)).Contains("no member has ever joined", StringComparison.Ordinal));
        await app.StopAsync();
    }
}
