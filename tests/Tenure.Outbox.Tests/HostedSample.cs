using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;

namespace Tenure.Outbox.Tests;

/// <summary>One replica of samples/OutboxService in the test's process.</summary>
internal sealed class HostedSample(Shop shop, string destination, Action<IServiceCollection>? configure) : WebApplicationFactory<Program>
{
    public async Task<HealthReportEntry> CheckHealthAsync(string election)
    {
        HealthReport report = await Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        return report.Entries.Single(entry => entry.Key.Contains(election, StringComparison.Ordinal)).Value;
    }

    public Task WaitForProblemAsync(string election, string text) => Eventually.IsTrueAsync(
        $"'{election}' is Degraded with '{text}'",
        async _ => await CheckHealthAsync(election) is { Status: HealthStatus.Degraded, Description: { } description }
            && description.Contains(text, StringComparison.Ordinal));

    protected override void ConfigureWebHost(IWebHostBuilder builder) => builder
        .UseContentRoot(AppContext.BaseDirectory)
        .UseSetting("ConnectionStrings:Shop", shop.ConnectionString)
        .UseSetting(destination.StartsWith("http:", StringComparison.Ordinal) ? "InboxUrl" : "ConnectionStrings:Nats", destination)
        .UseSetting("Election:RetryDelay", "00:00:00.3")
        .ConfigureLogging(logging => logging.ClearProviders())
        .ConfigureTestServices(services => configure?.Invoke(services));
}
