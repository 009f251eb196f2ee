using OpenTelemetry.Metrics;
using Serilog;
using Tenure;

/// <summary>What a user adds to each template: logs, metrics, and an election on several backends.</summary>
internal static class Elections
{
    public static void AddElections(this IHostApplicationBuilder builder)
    {
        (IServiceCollection services, IConfiguration settings) = (builder.Services, builder.Configuration);
        services.AddSerilog(log => log
            .MinimumLevel.Override("Microsoft.EntityFrameworkCore", Serilog.Events.LogEventLevel.Warning)
            .WriteTo.Console(outputTemplate: "Serilog: {Message:l}{NewLine}{Exception}"));
        services.AddOpenTelemetry().WithMetrics(metrics => metrics.AddMeter("Tenure").AddConsoleExporter());

        string name = builder.Environment.ApplicationName;
        services.AddLeaderElection($"{name}-etcd").UseEtcd(etcd => etcd.Endpoints.Add(settings["Etcd"]!)).RunWhileLeader<Announcement>();
        services.AddLeaderElection($"{name}-postgres").UsePostgres(settings["Postgres"]!).RunWhileLeader<Announcement>();
        services.AddLeaderElection($"{name}-redis").UseRedis(settings["Redis"]!).RunWhileLeader<Announcement>();
        services.AddLeaderElection($"{name}-embedded").RunWhileLeader<Announcement>().UseEmbedded(node =>
        {
            (node.Name, node.DataDirectory, node.Elections) = ("only", settings["Data"]!, EmbeddedElections.OnStore);
            node.Peers["only"] = settings["Peer"]!;
        });
    }

    private sealed class Announcement(ILogger<Announcement> logger) : ILeaderWork
    {
        public Task RunAsync(Leadership leadership, CancellationToken lost)
        {
            logger.LogInformation("Leads {Token}", leadership.Token);
            return Task.Delay(Timeout.Infinite, lost);
        }
    }
}
