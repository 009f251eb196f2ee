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
    private readonly LineLog _log = new(LogLevel.Warning);

    public IEnumerable<LineLog.Line> Log => _log.Lines;

    public async Task<HealthReportEntry> CheckHealthAsync(string election)
    {
        HealthReport report = await Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        return report.Entries.Single(entry => entry.Key.Contains(election, StringComparison.Ordinal)).Value;
    }

    public Task WaitForProblemAsync(string election, string text) => Eventually.IsTrueAsync(
        $"'{election}' is Degraded with '{text}'",
        async _ => await CheckHealthAsync(election) is { Status: HealthStatus.Degraded, Description: { } description }
            && _log.Lines.Any(line => line.Trace is { } exception
                && exception.Message.Contains(text, StringComparison.Ordinal)
                && description.Contains(exception.GetType().Name, StringComparison.Ordinal)));

    protected override void ConfigureWebHost(IWebHostBuilder builder) => builder
        .UseContentRoot(AppContext.BaseDirectory)
        .UseSetting("ConnectionStrings:Shop", shop.ConnectionString)
        .UseSetting(destination.StartsWith("http:", StringComparison.Ordinal) ? "InboxUrl" : "ConnectionStrings:Nats", destination)
        .UseSetting("Election:RetryDelay", "00:00:00.3")
        .ConfigureLogging(logging => logging.ClearProviders().AddProvider(_log))
        .ConfigureTestServices(services => configure?.Invoke(services));
}
