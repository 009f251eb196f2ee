using System.Diagnostics.CodeAnalysis;
using System.Text;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.Embedded.Tests;

/// <summary>Runs the examples of docs/backends/embedded.md. Only the addresses and the directory differ.</summary>
public sealed class EmbeddedPageTests
{
    private static readonly ManualPage Page = new("docs/backends/embedded.md");

    [Fact]
    public void The_examples_are_the_code_of_this_test() => Page.ShouldHaveItsCodeInThisFile();

    [Theory]
    [Trait("Category", "Liveness")]
    [InlineData(true, "Sending the digest")]
    [InlineData(false, "Leading with token")]
    public async Task One_of_three_replicas_works_and_each_has_a_health_check(bool hasJob, string work)
    {
        using TempFolder folder = new(inMemory: true);
        using PortLease a = PortLease.Take(), b = PortLease.Take(), c = PortLease.Take();
        Dictionary<string, PortLease> ports = new() { ["a"] = a, ["b"] = b, ["c"] = c };
        LineLog log = new();
        IHost[] hosts = [.. ports.Keys.Select(Replica)];

        await Task.WhenAll(hosts.Select(host => host.StartAsync()));

        await Eventually.IsTrueAsync(
            "one works", () => log.Lines.Any(line => line.Text.StartsWith(work, StringComparison.Ordinal)));
        foreach (HealthCheckService health in hosts.Select(host => host.Services.GetRequiredService<HealthCheckService>()))
        {
            await Eventually.IsTrueAsync("it is healthy", async token =>
                await health.CheckHealthAsync(token) is { Status: HealthStatus.Healthy, Entries.Count: 1 });
        }

        await Task.WhenAll(hosts.Select(host => host.StopAsync()));
        foreach (IHost host in hosts) await ((IAsyncDisposable)host).DisposeAsync();

        IHost Replica(string name)
        {
            HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
            builder.Logging.AddProvider(log);
            builder.Configuration.AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(Page.Blocks("json").Single())));
            IConfigurationSection member = builder.Configuration.GetSection("Embedded");
            (member["Name"], member["DataDirectory"]) = (name, folder[name]);
            foreach (IConfigurationSection peer in member.GetSection("Peers").GetChildren())
                peer.Value = $"127.0.0.1:{ports[peer.Key].Number}";
            member["Secret"] = new string('s', 32);
            if (hasJob)
            {
                builder.Services.AddTenure("shop")
                    .WithoutDatabase(election => election.UseEmbedded(builder.Configuration.GetSection("Embedded")))
                    .AddJob<Digest>("digest", "@every 1s", (job, tick, _) => job.SendAsync(tick.Time));
                return builder.Build();
            }

            member["Elections"] = $"{new EmbeddedOptions().Elections}";
            builder.Services.AddLeaderElection("work")
                .UseEmbedded(builder.Configuration.GetSection("Embedded"))
                .RunWhileLeader<Report>();
            return builder.Build();
        }
    }

    [SuppressMessage("Performance", "CA1848", Justification = "The example logs as most applications do.")]
    [SuppressMessage("Performance", "CA1873", Justification = "The example logs as most applications do.")]
    internal sealed class Digest(ILogger<Digest> logger)
    {
        public Task SendAsync(DateTimeOffset time)
        {
            logger.LogInformation("Sending the digest of {Time}", time);
            return Task.CompletedTask;
        }
    }

    [SuppressMessage("Performance", "CA1848", Justification = "The example logs as most applications do.")]
    [SuppressMessage("Performance", "CA1873", Justification = "The example logs as most applications do.")]
    internal sealed class Report(ILogger<Report> logger) : ILeaderWork
    {
        public Task RunAsync(Leadership leadership, CancellationToken lost)
        {
            logger.LogInformation("Leading with token {Token}", leadership.Token.Number);
            return Task.CompletedTask;   // your work, which must stop when lost is cancelled
        }
    }
}
