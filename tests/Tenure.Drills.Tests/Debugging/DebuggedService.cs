using System.Data;
using System.Data.Common;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Tenure.Drills.Tests;

/// <summary>A process in which each kind of work waits inside a fenced transaction, until a line of input lets it commit.</summary>
internal static class DebuggedService
{
    public static readonly string[] Works = ["step", "leader", "tenant", "atomic", "set"];

    public static readonly TimeSpan Lease = TimeSpan.FromSeconds(5);

    /// <summary>The limit of jobs and watchdogs. A group's member tolerates silence for as long.</summary>
    public static readonly TimeSpan Limit = 3 * Lease;

    private static readonly TaskCompletionSource Continued = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public static async Task RunAsync(string[] args)
    {
        // A step delays its host's other work, so it has a host of its own.
        HostApplicationBuilder first = CreateBuilder(args), second = CreateBuilder(args);
        first.Services.AddTenure("step").ConfigureElections(election => Stored(election))
            .SeedAtStartup<DbConnection>("seed", "1", (connection, lost) => WriteAsync("step", connection, lost));
        Stored(second.Services.AddLeaderElection("leader")).WithSqlFence()
            .RunWhileLeader((scope, _, lost) => LeadAsync("leader", scope, lost));
        Stored(second.Services.AddLeaderElection("tenant")).WithSqlFence().RunForEachName(
            (_, _) => Task.FromResult<IEnumerable<string>>(["acme"]),
            (scope, _, _, lost) => LeadAsync("tenant", scope, lost));
        second.Services.AddTenure("set").ConfigureElections(election => Stored(election))
            .Configure(options => options.ConfigureJobDefaults(Configure))
            .AddAtomicJob<DbConnection>("atomic", "@never", (connection, lost) => WatchAsync(() => WriteAsync("atomic", connection, lost)))
            .AddJob<IServiceProvider>("job", "@never", (scope, lost) => WatchAsync(() => CommitAsync("set", scope, lost)));

        using IHost steps = first.Build(), works = second.Build();
        Task running = Task.WhenAll(steps.RunAsync(), works.RunAsync());
        while (await Task.Run(Console.ReadLine) is { } job and not "")
            await works.Services.GetRequiredKeyedService<ScheduledJob>(job).RunNowAsync();
        Continued.SetResult();
        await running;

        void Configure(ScheduleOptions job)
        {
            job.Attempts = 2;
            job.Timeout = first.Configuration.GetValue<bool>("HasLimits") ? Limit : null;
        }

        async Task WatchAsync(Func<Task> tick)
        {
            using Watchdog? watchdog = first.Configuration.GetValue<bool>("HasLimits") ? Leadership.Current!.StartWatchdog(Limit) : null;
            await tick();
        }

        LeaderElectionBuilder Stored(LeaderElectionBuilder election) => first.Configuration["Backend"]!.Split(' ') switch
        {
            ["local", var directory] => election.UseLocal(directory),
            ["redis", var address] => election.UseRedis(address),
            ["etcd", var address] => election.UseEtcd(address),
            _ => election.UsePostgres(),
        };
    }

    private static HostApplicationBuilder CreateBuilder(string[] args)
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder(args);
        builder.Logging.AddSimpleConsole(console => console.SingleLine = true);
        builder.Services.AddSingleton(NpgsqlDataSource.Create(builder.Configuration["Database"]!));
        builder.Services.AddSingleton<DbDataSource>(services => services.GetRequiredService<NpgsqlDataSource>());
        builder.Services.ConfigureAll<LeaderElectionOptions>(
            election => election.LeaseDuration = builder.Configuration.GetValue("Lease", Lease));
        if (!builder.Configuration.GetValue("HasLine", true)) return builder;
        builder.Services.AddTenureDebugging();
        return builder;
    }

    private static async Task LeadAsync(string work, IServiceProvider scope, CancellationToken lost)
    {
        await CommitAsync(work, scope, lost);
        await Task.Delay(Timeout.Infinite, lost);
    }

    private static Task CommitAsync(string work, IServiceProvider scope, CancellationToken lost) =>
        scope.GetRequiredKeyedService<SqlFence>(work).ExecuteAsync(
            scope.GetRequiredService<DbDataSource>(),
            Leadership.Current!.Token,
            (connection, _, _) => WriteAsync(work, connection, lost),
            lost);

    private static async Task WriteAsync(string work, DbConnection connection, CancellationToken lost)
    {
        if (connection.State == ConnectionState.Closed) await connection.OpenAsync(lost);
        await using DbCommand insert = connection.CreateCommand();
        insert.CommandText = $"INSERT INTO effect VALUES ({Environment.ProcessId})";
        await insert.ExecuteNonQueryAsync(lost);
        Console.WriteLine($"began {work}");
        await Continued.Task.WaitAsync(lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (lost.IsCancellationRequested) Console.WriteLine($"lost {work}");
        lost.ThrowIfCancellationRequested();
    }
}
