using System.Data.Common;
using Npgsql;

namespace Tenure.Hosting.Tests;

/// <summary>The tests' service of this name, on the calls that only the release has.</summary>
internal static class DepotService
{
    private const string EverySecond = "@every 1s";

    public static IHost Build(
        string replica, string[] backend, Func<string, DateTimeOffset?, Task> note, Func<string, CancellationToken, Task> occupy)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        IServiceCollection services = builder.Services;
        NamedSchedule[] tenants = [new("north", EverySecond), new("south", "* * * * * *", "Asia/Tokyo")];
        Connect(services.AddJobs("depot"))
            .ConfigureDefaults(CatchUp)
            .RunAtStartup("prepare", (_, _) => note("prepare", null), version: "1")
            .Add("sweep", EverySecond, TickAsync)
            .AddForEach("count", (_, _) => Task.FromResult(tenants.AsEnumerable()), TickAsync);
        LeaderElectionBuilder report = Connect(services.AddLeaderElection("report"))
            .RunAtStartup("index", (_, _) => note("index", null), version: "1")
            .RunOnSchedule(EverySecond, TickAsync, CatchUp);
        Connect(services.AddLeaderElection("relay"))
            .RunAtStartup("warm", (_, _) => note("warm", null), version: "1")
            .RunWhileLeader((_, lost) => occupy("relay", lost));
        Connect(services.AddLeaderElection("sync"))
            .RunWhileLeader((_, lost) => occupy("listener", lost))
            .RunOnSchedule(EverySecond, TickAsync, CatchUp);
        if (backend is not ["postgres", var connection]) return builder.Build();

        services.AddSingleton<DbDataSource>(_ => NpgsqlDataSource.Create(connection));
        report.WithSqlFence().ExecuteOnceAtStartup("seed", "1", (_, _, _) => note("seed", null));
        return builder.Build();

        Task TickAsync(IServiceProvider scope, Tick tick, Leadership leadership, CancellationToken lost) => note(tick.Job, tick.Time);

        LeaderElectionBuilder Connect(LeaderElectionBuilder election) => (backend[0] switch
        {
            "postgres" => election.UsePostgres(backend[1]),
            "redis" => election.UseRedis(backend[1]),
            _ => election.UseLocal(backend[1]),
        }).Configure(options => options.CandidateId = replica);
    }

    private static void CatchUp(ScheduleOptions job) => job.Missed = MissedTicks.All;
}
