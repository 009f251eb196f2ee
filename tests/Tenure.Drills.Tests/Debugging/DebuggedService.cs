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
    public static readonly string[] Works = ["step", "leader", "tenant", "single", "set"];

    public static readonly TimeSpan Lease = TimeSpan.FromSeconds(5);

    /// <summary>The limit of jobs and watchdogs. A group's member tolerates silence for as long.</summary>
    public static readonly TimeSpan Limit = 3 * Lease;

    private static readonly TaskCompletionSource Continued = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public static async Task RunAsync(string[] args)
    {
        // A step delays its host's other work, so it has a host of its own.
        HostApplicationBuilder first = CreateBuilder(args), second = CreateBuilder(args);
        Fenced(first.Services.AddLeaderElection("step"))
            .ExecuteOnceAtStartup("seed", "1", (connection, _, lost) => WriteAsync("step", connection, lost));
        Fenced(second.Services.AddLeaderElection("leader"))
            .RunWhileLeader((scope, leadership, lost) => LeadAsync("leader", scope, leadership, lost));
        Fenced(second.Services.AddLeaderElection("tenant")).RunForEachName(
            (_, _) => Task.FromResult<IEnumerable<string>>(["acme"]),
            (scope, _, leadership, lost) => LeadAsync("tenant", scope, leadership, lost));
        Fenced(second.Services.AddLeaderElection("single"))
            .RunOnSchedule("@never", (scope, _, leadership, lost) => TickAsync("single", scope, leadership, lost), Configure);
        Fenced(second.Services.AddJobs("set"))
            .Add("job", "@never", (scope, _, leadership, lost) => TickAsync("set", scope, leadership, lost), Configure);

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

        async Task TickAsync(string work, IServiceProvider scope, Leadership leadership, CancellationToken lost)
        {
            using Watchdog? watchdog = first.Configuration.GetValue<bool>("HasLimits") ? leadership.StartWatchdog(Limit) : null;
            await CommitAsync(work, scope, leadership, lost);
        }

        LeaderElectionBuilder Fenced(LeaderElectionBuilder election) => (first.Configuration["Backend"]!.Split(' ') switch
        {
            ["local", var directory] => election.UseLocal(directory),
            ["redis", var address] => election.UseRedis(address),
            ["etcd", var address] => election.UseEtcd(address),
            _ => election.UsePostgres(),
        }).WithSqlFence();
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

    private static async Task LeadAsync(string work, IServiceProvider scope, Leadership leadership, CancellationToken lost)
    {
        await CommitAsync(work, scope, leadership, lost);
        await Task.Delay(Timeout.Infinite, lost);
    }

    private static Task CommitAsync(string work, IServiceProvider scope, Leadership leadership, CancellationToken lost) =>
        scope.GetRequiredKeyedService<SqlFence>(work).ExecuteAsync(
            scope.GetRequiredService<DbDataSource>(), leadership.Token, (connection, _, _) => WriteAsync(work, connection, lost), lost);

    private static async Task WriteAsync(string work, DbConnection connection, CancellationToken lost)
    {
        await using NpgsqlCommand insert = new("INSERT INTO effect VALUES ($1)", (NpgsqlConnection)connection);
        insert.Parameters.AddWithValue(Environment.ProcessId);
        await insert.ExecuteNonQueryAsync(lost);
        Console.WriteLine($"began {work}");
        await Continued.Task.WaitAsync(lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (lost.IsCancellationRequested) Console.WriteLine($"lost {work}");
        lost.ThrowIfCancellationRequested();
    }
}
