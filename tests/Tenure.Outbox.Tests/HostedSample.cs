using System.Collections.Concurrent;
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
    private readonly ConcurrentQueue<Exception> _logged = [];

    public async Task<HealthReportEntry> CheckHealthAsync(string election)
    {
        HealthReport report = await Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        return report.Entries.Single(entry => entry.Key.Contains(election, StringComparison.Ordinal)).Value;
    }

    public Task WaitForProblemAsync(string election, string text) => Eventually.IsTrueAsync(
        $"'{election}' is Degraded with '{text}'",
        async _ => await CheckHealthAsync(election) is { Status: HealthStatus.Degraded, Description: { } description }
            && _logged.Any(exception => exception.Message.Contains(text, StringComparison.Ordinal)
                && description.Contains(exception.GetType().Name, StringComparison.Ordinal)));

    protected override void ConfigureWebHost(IWebHostBuilder builder) => builder
        .UseContentRoot(AppContext.BaseDirectory)
        .UseSetting("ConnectionStrings:Shop", shop.ConnectionString)
        .UseSetting(destination.StartsWith("http:", StringComparison.Ordinal) ? "InboxUrl" : "ConnectionStrings:Nats", destination)
        .UseSetting("Election:RetryDelay", "00:00:00.3")
        .ConfigureLogging(logging => logging.ClearProviders().AddProvider(new ExceptionLog(_logged)))
        .ConfigureTestServices(services => configure?.Invoke(services));

    private sealed class ExceptionLog(ConcurrentQueue<Exception> logged) : ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (exception is not null) logged.Enqueue(exception);
        }

        public void Dispose()
        {
        }
    }
}
