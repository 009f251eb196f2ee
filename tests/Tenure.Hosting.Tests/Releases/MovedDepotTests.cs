using System.Collections.Concurrent;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Tenure.Redis.Tests;

namespace Tenure.Hosting.Tests;

/// <summary>A service of the previous release, whose elections mix jobs, steps and leader work, moves to <c>AddTenure</c>.</summary>
[Trait("Category", "All")]
public sealed class MovedDepotTests
{
    private const int Replicas = 2;

    private static readonly string[] Jobs = ["count:north", "count:south", "report", "sweep", "sync"];

    private readonly ConcurrentQueue<(string Work, DateTimeOffset? Tick)> _notes = [];
    private readonly LastingWork _lasting = new();
    private readonly Queue<IHost> _hosts = [];

    [SkippableTheory]
    [InlineData("redis")]
    [InlineData("local")]
    [InlineData("postgres")]
    public async Task Each_tick_and_each_step_runs_once_and_each_work_has_one_leader(string kind)
    {
        Type release = Released.Previous.Load(typeof(DepotService));
        using TempFolder folder = new(inMemory: true);
        await using RedisServer? redis = kind == "redis" ? await RedisServer.StartAsync() : null;
        await using PostgresServer? postgres = kind == "postgres" ? await PostgresServer.StartAsync() : null;
        if (postgres is not null) await postgres.AskAsync(new TenureTables { Fences = ["report"] }.Script(SqlDialect.PostgreSql));
        string[] backend = [kind, postgres?.ConnectionString ?? redis?.Address ?? folder.FullName];
        Func<string, DateTimeOffset?, Task> note = NoteAsync;
        try
        {
            await RollAsync("old", ["relay", "listener"], replica =>
                (IHost)release.GetMethod(nameof(DepotService.Build))!.Invoke(obj: null, [replica, backend, note, _lasting.On(replica)])!);
            await RollAsync("new", ["relay"], replica => DepotService.Build(replica, backend, note, _lasting.On(replica), listens: false));
            await RollAsync(
                "next", ["relay", "listener"], replica => DepotService.Build(replica, backend, note, _lasting.On(replica), listens: true));
            HealthCheckService health = _hosts.Peek().Services.GetRequiredService<HealthCheckService>();
            await Eventually.IsTrueAsync("health", async token => (await health.CheckHealthAsync(token)).Status == HealthStatus.Healthy);
        }
        finally
        {
            while (_hosts.Count > 0) await StopOldestAsync();
        }

        _notes.Where(each => each.Tick is null).Select(each => each.Work)
            .ShouldBe(postgres is null ? ["prepare", "index", "warm"] : ["prepare", "index", "warm", "seed"]);
        foreach (string job in Jobs)
        {
            DateTimeOffset[] ticks = [.. _notes.Where(each => each.Work == job).Select(each => each.Tick!.Value)];
            ticks.ShouldBe(ticks.Select((_, index) => ticks[0].AddSeconds(index)), job);
        }
    }

    private Task NoteAsync(string work, DateTimeOffset? tick)
    {
        _notes.Enqueue((work, tick));
        return Task.CompletedTask;
    }

    private async Task RollAsync(string generation, string[] works, Func<string, IHost> build)
    {
        for (int number = 0; number < Replicas; number++)
        {
            _hosts.Enqueue(build($"{generation}-{number}"));
            await _hosts.Last().StartAsync();
            await EachJobRunsAgainAsync();
            if (_hosts.Count > Replicas) await StopOldestAsync();
        }

        await EachJobRunsAgainAsync();
        await _lasting.RunsOnAsync(generation, works);
    }

    private async Task StopOldestAsync()
    {
        using IHost host = _hosts.Dequeue();
        await host.StopAsync();
    }

    private Task EachJobRunsAgainAsync()
    {
        DateTimeOffset now = DateTimeOffset.UtcNow;
        return Eventually.IsTrueAsync(
            "each job has run a further tick", () => Jobs.All(job => _notes.Any(each => each.Work == job && each.Tick > now)));
    }
}
