using System.Diagnostics;
using Npgsql;
using Tenure.Redis.Tests;

namespace Tenure.Drills.Tests;

/// <summary>SIGSTOP is the breakpoint, and SIGKILL is the debugger's stop button.</summary>
public sealed class DebuggingDrills : IAsyncLifetime
{
    private readonly List<ChildProcess> _processes = [];
    private PostgresServer _server = null!;
    private string _backend = "postgres";

    public async Task InitializeAsync()
    {
        _server = await PostgresServer.StartAsync();
        await _server.AskAsync("CREATE TABLE effect (process int)");
        await using NpgsqlConnection connection = new($"{_server.ConnectionString};Pooling=false");
        await connection.OpenAsync();
        foreach (string work in DebuggedService.Works)
            await (work == "tenant" ? SqlFence.ForGroup(work) : new SqlFence(work)).ProvisionAsync(connection);
    }

    public async Task DisposeAsync()
    {
        foreach (ChildProcess process in _processes) await process.DisposeAsync();
        await _server.DisposeAsync();
    }

    [Fact]
    public async Task A_breakpoint_inside_fenced_transactions_loses_nothing_while_a_second_instance_waits()
    {
        ChildProcess debugged = await StartWorksAsync("--HasLimits=true");

        debugged.Send(Signal.Stop);
        Stopwatch pause = Stopwatch.StartNew();
        ChildProcess second = Start();
        await LogsAsync(second, "Application started");
        await Eventually.IsTrueAsync("all limits have passed", () => pause.Elapsed > DebuggedService.Limit + TimeSpan.FromSeconds(1));
        second.Output.ToString().ShouldNotContain("began ");
        debugged.Send(Signal.Continue);
        await LogsAsync(debugged, "Tenure.LeaderElection[25]");

        await CommitAsync(debugged);
        debugged.Output.Lines.ShouldNotContain(line => line.StartsWith("lost ", StringComparison.Ordinal), debugged.Output.ToString());
        debugged.Output.ToString().ShouldContain("AddTenureDebugging is active");
    }

    [Fact]
    public async Task After_each_kill_the_next_start_continues_without_a_lease_an_attempt_or_a_tenant_set_aside()
    {
        // On an empty Redis, the first candidate waits for one lease.
        ChildProcess process = await StartWorksAsync(_backend == "postgres" ? ["--Lease=00:10:00"] : []);
        for (int kills = 0; kills < 3; kills++)
        {
            process.Send(Signal.Kill);
            // The last start has no AddTenureDebugging.
            process = Start("--Lease=00:10:00", $"--HasLine={kills < 2}");
            await BeginAsync(process, DebuggedService.Works);
        }

        await CommitAsync(process);
    }

    [Fact]
    public async Task A_host_outside_development_takes_over_after_the_usual_lease_and_fences_the_debugged_one()
    {
        ChildProcess debugged = await StartWorksAsync();
        debugged.Send(Signal.Stop);

        ChildProcess staging = Start("--environment=Staging", "--Lease=00:10:00");
        await BeginAsync(staging, DebuggedService.Works);
        await debugged.WriteLineAsync("");
        debugged.Send(Signal.Continue);

        await CommitAsync(staging);
        staging.Output.ToString().ShouldNotContain("AddTenureDebugging");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_debugged_process_that_runs_steps_down_when_it_cannot_renew()
    {
        ChildProcess debugged = await StartWorksAsync();
        await _server.KillAsync();
        foreach (string work in DebuggedService.Works) await LogsAsync(debugged, $"lost {work}");
    }

    [Theory]
    [Trait("Category", "Long")]
    [InlineData("local", false)]
    [InlineData("local", true)]
    [InlineData("redis", false)]
    [InlineData("redis", true)]
    [InlineData("etcd", false)]
    [InlineData("etcd", true)]
    public async Task Other_backends_do_the_same(string backend, bool kills)
    {
        using TempFolder folder = new(inMemory: true);
        await using RedisServer? redis = backend == "redis" ? await RedisServer.StartAsync() : null;
        await using RealEtcdCluster? etcd = backend == "etcd" ? await RealEtcdCluster.StartAsync() : null;
        _backend = $"{backend} {redis?.Address ?? etcd?.Endpoints.Split(',')[0] ?? folder.FullName}";

        if (kills) await After_each_kill_the_next_start_continues_without_a_lease_an_attempt_or_a_tenant_set_aside();
        else await A_breakpoint_inside_fenced_transactions_loses_nothing_while_a_second_instance_waits();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task On_etcd_a_host_outside_development_does_not_wait_either()
    {
        await using RealEtcdCluster etcd = await RealEtcdCluster.StartAsync();
        _backend = $"etcd {etcd.Endpoints.Split(',')[0]}";
        await A_host_outside_development_takes_over_after_the_usual_lease_and_fences_the_debugged_one();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task After_a_loss_of_the_backends_data_the_work_starts_again_within_the_usual_lease()
    {
        await using RedisServer redis = await RedisServer.StartAsync();
        _backend = $"redis {redis.Address}";
        ChildProcess debugged = Start();
        await BeginAsync(debugged, "leader");

        await redis.CliAsync("FLUSHALL");

        await Eventually.IsTrueAsync("it leads again", () => debugged.Output.Lines.Count(line => line == "began leader") > 1);
    }

    private static Task<string> LogsAsync(ChildProcess process, string text) =>
        process.Output.WaitForAsync(line => line.Contains(text, StringComparison.Ordinal), text);

    private static async Task BeginAsync(ChildProcess process, params string[] works)
    {
        foreach (string work in works) await LogsAsync(process, $"began {work}");
    }

    private ChildProcess Start(params string[] settings)
    {
        string[] common = ["--environment=Development", $"--Database={_server.ConnectionString}", $"--Backend={_backend}"];
        _processes.Add(ChildProcess.Start("dotnet", [typeof(Program).Assembly.Location, nameof(DebuggedService), .. common, .. settings]));
        return _processes[^1];
    }

    /// <summary>The jobs come last, so that a slow start does not use up their time.</summary>
    private async Task<ChildProcess> StartWorksAsync(params string[] settings)
    {
        ChildProcess process = Start(settings);
        await BeginAsync(process, "step", "leader", "tenant");
        await process.WriteLineAsync("atomic\njob");
        await BeginAsync(process, "atomic", "set");
        return process;
    }

    private async Task CommitAsync(ChildProcess process)
    {
        await process.WriteLineAsync("");
        await Eventually.IsTrueAsync("all works have committed", async _ => await _server.AskAsync("SELECT count(*) FROM effect") is >= 5L);
        (await _server.AskAsync("SELECT count(*) FROM effect WHERE process <> $1", process.Id)).ShouldBe(0L);
    }
}
