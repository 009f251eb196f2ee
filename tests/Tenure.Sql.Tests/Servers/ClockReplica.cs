using System.Data.Common;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.Sql.Tests;

/// <summary>A process with a job, a leader and a group. It prints its log, its health, its ticks and its tokens.</summary>
internal static class ClockReplica
{
    public const string Verb = "clock";

    public enum Mode
    {
        Usual,
        OnlyFenceHasClock,
        Unchecked,
    }

    public static async Task<int> RunAsync(SqlDialect dialect, string connectionString, string name, Mode mode)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddSimpleConsole(console => console.SingleLine = true).AddFilter("Microsoft", LogLevel.None);
        DbDataSource source = Database.Source(dialect, connectionString);
        IServiceCollection services = builder.Services.AddSingleton(source);
        services.AddTenure($"{name}-set").ConfigureElections(election => Use(election))
            .AddJob<IServiceProvider>($"{name}-member", "@every 1s", PrintTickAsync, job => job.Missed = MissedTicks.All);
        Use(services.AddLeaderElection($"{name}-plain")).RunWhileLeader((leadership, lost) => PrintAsync("leader", leadership, lost));
        Use(services.AddLeaderElection($"{name}-group")).RunForEachPartition(1, (_, _, own, lost) => PrintAsync("owner", own, lost));
        if (mode == Mode.OnlyFenceHasClock) services.UseInMemoryElections();
        if (mode == Mode.Unchecked) services.ConfigureAll<LeaderElectionOptions>(election => election.CheckClock = false);

        using IHost host = builder.Build();
        await host.StartAsync();
        while (await Console.In.ReadLineAsync() is { } command)
        {
            ScheduledJob job = host.Services.GetRequiredService<JobSet>().GetJob($"{name}-member");
            if (command == "pause") Console.WriteLine($"pause: {(await Record.ExceptionAsync(() => job.PauseAsync()))?.Message}");
            else Console.WriteLine($"health: {(await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Status}");
        }

        return 0;

        LeaderElectionBuilder Use(LeaderElectionBuilder election) =>
            dialect == SqlDialect.PostgreSql ? election.UsePostgres(connectionString) : election.UseSql();
    }

    private static Task PrintTickAsync(IServiceProvider services, Tick tick, CancellationToken lost) =>
        Console.Out.WriteLineAsync($"tick {tick.Job} {tick.Time.ToUnixTimeSeconds()}", CancellationToken.None);

    private static Task PrintAsync(string role, Leadership leadership, CancellationToken lost)
    {
        Console.WriteLine($"{role} {leadership.Token.Number}");
        return Task.Delay(Timeout.Infinite, lost);
    }
}
