using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Tenure.Testing;

/// <summary>Two replicas of a newcomer's service, without a database. They show whether a login's rights are enough.</summary>
internal static class ForwardingWorkers
{
    /// <summary>The second replica is preferred, so the two also use the election <c>report.preferred</c>.</summary>
    public static async Task ShouldLeadAndForwardAsync(Action<LeaderElectionBuilder> useBackend)
    {
        using LineLog log = new(LogLevel.Warning);
        using PortLease firstPort = PortLease.Take(), secondPort = PortLease.Take();
        using HttpClient client = new();
        await using WebApplication first = await StartAsync("first", firstPort, Preference.Standby);
        await Eventually.IsTrueAsync("the first leads", () => StatusOf(first).IsLeader);

        await using WebApplication second = await StartAsync("second", secondPort, Preference.Preferred);

        await Eventually.IsTrueAsync("the first sees the second lead", () => StatusOf(first).Leader?.Address?.Port == secondPort.Number);
        (await client.GetStringAsync(new Uri($"http://127.0.0.1:{firstPort.Number}/"))).ShouldBe("second");
        log.Lines.Select(line => line.Text).Where(IsAboutRights).ShouldBeEmpty();
        await Task.WhenAll(first.StopAsync(), second.StopAsync());

        async Task<WebApplication> StartAsync(string name, PortLease port, Preference preference)
        {
            WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
            builder.Logging.AddProvider(log);
            builder.WebHost.UseKestrelCore().UseUrls($"http://127.0.0.1:{port.Number}");
            useBackend(builder.Services.AddRouting()
                .AddLeaderElection("report", options => (options.CandidateId, options.Preference) = (name, preference))
                .RunWhileLeader((_, lost) => Task.Delay(Timeout.Infinite, lost))
                .ServeLeaderEndpoints());
            WebApplication app = builder.Build();
            app.MapGet("/", () => name).RequireLeader();
            await app.StartAsync();
            return app;
        }
    }

    private static ILeaderStatus StatusOf(WebApplication replica) => replica.Services.GetRequiredService<ILeaderStatus>();

    /// <summary>A busy machine can cause other warnings.</summary>
    private static bool IsAboutRights(string line) => line.Contains("permission", StringComparison.OrdinalIgnoreCase);
}
