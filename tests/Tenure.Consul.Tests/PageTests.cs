using System.Text;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure.Consul.Tests;

/// <summary>Hosts on Consul and etcd's API. BackendPagesTests compares docs/backends/others.md with this file.</summary>
public sealed class PageTests(SharedConsul shared) : IClassFixture<SharedConsul>
{
    [SkippableFact]
    public async Task A_worker_leads_on_Consul()
    {
        string address = (await shared.Server).Address;
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddLeaderElection("report")
            .UseConsul("http://127.0.0.1:8500")
            .RunWhileLeader<ReportWork>();
        builder.Services.Configure<ConsulOptions>("report", consul => consul.Addresses[0] = address);

        await ShouldLeadAsync(builder);
    }

    [Fact]
    public async Task A_worker_leads_on_the_API_of_etcd()
    {
        await using TenureCluster cluster = await TenureCluster.StartAsync(new ClusterOptions(Members: 1));
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        string settings = new ManualPage("docs/backends/others.md").Blocks("json").Single();
        builder.Configuration.AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(settings)));
        foreach (IConfigurationSection endpoint in builder.Configuration.GetSection("Etcd:Endpoints").GetChildren())
            endpoint.Value = cluster.Endpoints;
        builder.Services.AddLeaderElection("report")
            .UseEtcd(builder.Configuration.GetSection("Etcd"))
            .RunWhileLeader<ReportWork>();

        await ShouldLeadAsync(builder);
    }

    private static async Task ShouldLeadAsync(HostApplicationBuilder builder)
    {
        using IHost host = builder.Build();
        await host.StartAsync();
        await Eventually.IsTrueAsync("it leads", () => host.Services.GetRequiredService<ILeaderStatus>().IsLeader);
        await host.StopAsync();
    }

    internal sealed class ReportWork : ILeaderWork
    {
        public Task RunAsync(Leadership leadership, CancellationToken lost) =>
            Task.Delay(Timeout.Infinite, lost);   // your work, which must stop when lost is cancelled
    }
}
