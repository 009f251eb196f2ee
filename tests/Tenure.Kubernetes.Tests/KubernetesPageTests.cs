using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Tenure.Kubernetes.Tests.Servers;

namespace Tenure.Kubernetes.Tests;

/// <summary>Runs the example of docs/backends/kubernetes.md.</summary>
public sealed class KubernetesPageTests
{
    [Fact]
    public void The_example_is_the_code_of_this_test() => new ManualPage("docs/backends/kubernetes.md").ShouldHaveItsCodeInThisFile();

    [Fact]
    public async Task The_work_leads_in_a_Lease_with_the_name_of_its_election()
    {
        await using StandInApiServer server = new();
        await server.ServeAsync();
        LineLog log = new();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(log);
        builder.Services.AddLeaderElection("report").UseKubernetes().RunWhileLeader<Report>();
        builder.Services.Configure<KubernetesOptions>("report", kubernetes => kubernetes.KubeConfig = server.KubeConfig);
        using IHost host = builder.Build();

        await host.StartAsync();

        await Eventually.IsTrueAsync(
            "it works", () => log.Lines.Any(line => line.Text.StartsWith("Leading with token", StringComparison.Ordinal)));
        (await server.ReadAsync("report")).ShouldNotBeNull();
        await host.StopAsync();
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
