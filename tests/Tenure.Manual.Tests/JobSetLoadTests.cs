using System.Data.Common;
using Dapper;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;
using Npgsql;

namespace Tenure.Manual.Tests;

/// <summary>What docs/reference/jobs.md says about where a job runs, on a real PostgreSQL.</summary>
public sealed class JobSetLoadTests
{
    private const int Jobs = 130;
    private const int SlotsOfThreeReplicas = 30;

    private readonly FakeTimeProvider _clock = new(DateTimeOffset.Parse("2026-01-05T23:59:30Z"));
    private readonly TaskCompletionSource _finish = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _started;

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task More_jobs_at_midnight_than_the_server_has_connections_run_once_and_on_all_replicas()
    {
        await using PostgresServer server = await PostgresServer.StartAsync();
        await using NpgsqlDataSource database = NpgsqlDataSource.Create(server.ConnectionString);
        await server.AskAsync("CREATE TABLE effect (job text, replica text)");
        using IHost a = await StartAsync("a", database);
        using IHost b = await StartAsync("b", database);
        using IHost c = await StartAsync("c", database);

        _clock.Advance(TimeSpan.FromSeconds(30));
        await Eventually.IsTrueAsync("all slots are in use", () => Volatile.Read(ref _started) == SlotsOfThreeReplicas);
        _finish.SetResult();
        await a.Services.AdvanceJobsAsync(TimeSpan.Zero, _clock.Advance);
        await Task.WhenAll(a.StopAsync(), b.StopAsync(), c.StopAsync());

        (await server.AskAsync("SELECT concat_ws(' ', count(*), count(DISTINCT job), count(DISTINCT replica)) FROM effect"))
            .ShouldBe($"{Jobs} {Jobs} 3");
    }

    private async Task<IHost> StartAsync(string id, DbDataSource database)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        TenureBuilder shop = builder.Services.AddSingleton<TimeProvider>(_clock).AddSingleton(database).AddTenure("shop")
            .ConfigureElections(election => election
                .Configure(options => options.CandidateId = id)
                .Configure(options => options.LeaseDuration = Eventually.Deadline));
        for (int number = 0; number < Jobs; number++) shop.AddAtomicJob<DbConnection>($"tenant-{number}", "@daily", RunAsync);
        IHost host = builder.Build();
        await host.StartAsync();
        await host.Services.AdvanceJobsAsync(TimeSpan.Zero, _clock.Advance);
        return host;

        async Task RunAsync(DbConnection connection, Tick tick, CancellationToken token)
        {
            Interlocked.Increment(ref _started);
            await _finish.Task.WaitAsync(token);
            await connection.ExecuteAsync("INSERT INTO effect VALUES (@Job, @id)", new { tick.Job, id });
        }
    }
}
