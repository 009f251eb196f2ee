using System.Data.Common;
using Npgsql;

namespace Tenure.Hosting.Tests;

/// <summary>
/// What docs/upgrading.md makes of the service of this name in tests/Tenure.PreviousRelease. There, the election <c>report</c> has a
/// job and steps, <c>relay</c> has leader work and a step, and <c>sync</c> has a job and the leader work <c>listener</c>.
/// </summary>
internal static class DepotService
{
    private const string EverySecond = "@every 1s";

    /// <param name="replica">The candidate's name.</param>
    /// <param name="backend">Its kind and its address. Only PostgreSQL is also the service's database.</param>
    /// <param name="note">Gets each step, and each job with its tick.</param>
    /// <param name="occupy">Runs for as long as leader work does.</param>
    /// <param name="listens">Whether no replica is left that has the listener in the job's election.</param>
    public static IHost Build(
        string replica,
        string[] backend,
        Func<string, DateTimeOffset?, Task> note,
        Func<string, CancellationToken, Task> occupy,
        bool listens)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        Dictionary<string, Schedule> schedules = new() { ["north"] = new(EverySecond), ["south"] = new("* * * * * *", "Asia/Tokyo") };
        TenureBuilder depot = Application("depot")
            .Configure(options => options.ConfigureJobDefaults(job => job.Missed = MissedTicks.All))
            .RunAtStartup<IServiceProvider>("prepare", (_, _) => note("prepare", null), step => step.Version = "1")
            .UseTenants<IServiceProvider>((_, _) => Task.FromResult(schedules.Keys.ToList()))
            .AddTenantJob<IServiceProvider>("count", Schedule.Never, (_, _, tick, _) => note(tick.Job, tick.Time))
            .UseTenantSchedules<IServiceProvider>("count", (_, _) => Task.FromResult(schedules));
        foreach (string job in (string[])["sweep", "report", "sync"])
            depot.AddJob<IServiceProvider>(job, EverySecond, (_, tick, _) => note(job, tick.Time));
        if (listens) depot.RunWhileLeader<IServiceProvider>("listener", (_, lost) => occupy("listener", lost));
        TenureBuilder report = Application("report")
            .RunAtStartup<IServiceProvider>("index", (_, _) => note("index", null), step => step.Version = "1");
        Application("relay")
            .RunAtStartup<IServiceProvider>("warm", (_, _) => note("warm", null), step => step.Version = "1")
            .RunWhileLeader<IServiceProvider>("relay", (_, lost) => occupy("relay", lost));
        if (backend is not ["postgres", var connection]) return builder.Build();

        builder.Services.AddSingleton<DbDataSource>(_ => NpgsqlDataSource.Create(connection));
        report.SeedAtStartup<IServiceProvider>("seed", "1", (_, _) => note("seed", null));
        return builder.Build();

        TenureBuilder Application(string name)
        {
            TenureBuilder application = builder.Services.AddTenure(name)
                .ConfigureElections(election => election.Configure(options => options.CandidateId = replica));
            return backend[0] switch
            {
                "postgres" => application,
                "redis" => application.WithoutDatabase(election => election.UseRedis(backend[1])),
                _ => application.WithoutDatabase(election => election.UseLocal(backend[1])),
            };
        }
    }
}
