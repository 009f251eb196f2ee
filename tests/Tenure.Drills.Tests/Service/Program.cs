using Microsoft.AspNetCore.Builder;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;

namespace Tenure.Drills.Tests;

/// <summary>One replica of a shop, with the leader <c>outbox</c>, the job set <c>shop</c> and the group <c>orders</c>.</summary>
internal static class Program
{
    private static readonly TimeSpan TenantInterval = TimeSpan.FromSeconds(1);

    public static async Task Main(string[] args)
    {
        if (args is [nameof(DebuggedService), .. var settings])
        {
            await DebuggedService.RunAsync(settings);
            return;
        }

        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(args);
        builder.Logging.AddSimpleConsole(console => (console.TimestampFormat, console.UseUtcTimestamp) = ("O", true))
            .AddFilter("Microsoft.AspNetCore", LogLevel.Warning)
            .AddFilter("Microsoft.EntityFrameworkCore", LogLevel.Warning);
        string id = builder.Configuration["Id"]!;
        Register(builder.Services, builder.Configuration, id);

        await using WebApplication app = builder.Build();
        app.MapPost("/tenants/{tenant}/orders", async (string tenant, Shop shop) =>
        {
            await shop.Database.ExecuteSqlAsync($"INSERT INTO purchase VALUES ({tenant}, {id})");
            return id;
        }).RequireOwner("tenant");
        app.MapGet("/health", async (HealthCheckService health) => ReplicaHealth.Of(await health.CheckHealthAsync()));
        app.MapTenure("/tenure").AllowAnonymous();
        await app.RunAsync();
    }

    private static void Register(IServiceCollection services, ConfigurationManager settings, string id)
    {
        services.AddDbContext<Shop>(options => options.UseNpgsql(settings["Database"]));
        services.ConfigureAll<LeaderElectionOptions>(election => election.CandidateId = id);
        services.ConfigureAll<LeaderElectionOptions>(election => election.CheckClock = settings.GetValue<bool>("CheckClock"));
        if (settings.GetValue<bool>("IsGateway"))
        {
            Stored(services.AddLeaderElection("orders")).ObserveGroup().ServeOwnerEndpoints();
            return;
        }

        Fenced(services.AddLeaderElection("outbox")).RunWhileLeader<Heartbeat>();
        Fenced(services.AddLeaderElection("orders"))
            .RunForEachName<Heartbeat, Tenants>(group => group.NamesInterval = TenantInterval)
            .ServeOwnerEndpoints();
        services.AddTenure<Shop>("shop")
            .ConfigureElections(election => Stored(election))
            .Configure(options => options.ConfigureJobSet(set => set.SourceInterval = TenantInterval))
            .Configure(options => options.ConfigureJobDefaults(job => (job.Attempts, job.Missed) = (1, MissedTicks.Latest)))
            .AddAtomicJob<Shop>("cleanup", "@every 2s", Jobs.CleanUpAsync)
            .UseTenants<Tenants>((tenants, token) => tenants.GetNamesAsync(token))
            .AddAtomicTenantJob<Shop>("bill", Schedule.Never, Jobs.BillAsync)
            .UseTenantSchedules<Shop>("bill", Jobs.ReadSchedulesAsync);

        LeaderElectionBuilder Fenced(LeaderElectionBuilder election) => Stored(election).FenceDbContext<Shop>();

        LeaderElectionBuilder Stored(LeaderElectionBuilder election)
        {
            if (settings["Redis"] is { Length: > 0 } redis) return election.UseRedis(redis);
            return settings["Elections"] is { Length: > 0 } database ? election.UsePostgres(database) : election.UsePostgres();
        }
    }
}
