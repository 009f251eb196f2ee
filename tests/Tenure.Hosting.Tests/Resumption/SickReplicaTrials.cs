using System.Data.Common;
using System.Diagnostics;
using Npgsql;
using Xunit.Abstractions;

namespace Tenure.Hosting.Tests.Resumption;

/// <summary>
/// Three hosts with the default settings have one background service, and the leader's ends in one of several ways. This counts how often
/// that replica leads next, and prints how long the service runs nowhere.
/// </summary>
[Trait("Category", "Long")]
public sealed class SickReplicaTrials(ITestOutputHelper output)
{
    private const int Trials = 20;

    private enum Way { Throws, Stalls, StallsForGood, Returns, StepsDown }

    public static TheoryData<string> Backends { get; } = [.. Enum.GetNames<Backend>()];

    [SkippableTheory]
    [MemberData(nameof(Backends))]
    public async Task Another_replica_leads_next(string backendName)
    {
        DrillRow row = new(Failure.Sick, Moment.Idle, Work.Leader, Enum.Parse<Backend>(backendName));
        await using DrillServers servers = new();
        DrillBackend backend = await servers.BackendAsync(row);
        await using DrillDatabase database = await servers.CreateDatabaseAsync(row.WritesToPostgres, "trials");
        await using DbDataSource source = DrillDatabase.Open(row.WritesToPostgres, database.Port, "trials", poolSize: 300);
        int[] ports = backend.Ports ?? [database.Port];
        ReplicaSettings settings = new(row, "", "", TimeSpan.FromSeconds(10), database.Port, ports, backend.WriteKubeConfig(ports[0]));

        foreach (Way way in Enum.GetValues<Way>())
        {
            (bool IsSame, double Seconds)[] results = await Task.WhenAll(Enumerable.Range(0, Trials).Select(
                trial => RunAsync(settings with { Name = $"{way}-{trial}".ToLowerInvariant() }, source, new Trial(way), servers.Starts)));
            double[] times = [.. results.Select(result => result.Seconds).Order()];
            int again = results.Count(result => result.IsSame);
            output.WriteLine(
                $"{row.Backend,-10} {way,-13} again {again} of {Trials}; median {times[Trials / 2]:0.00} s, worst {times[^1]:0.00} s");
            again.ShouldBe(0);
        }
    }

    private static async Task<(bool, double)> RunAsync(ReplicaSettings settings, DbDataSource source, Trial trial, SemaphoreSlim starts)
    {
        // The trials start in turn, so that they do not all fail at one moment.
        await starts.WaitAsync();
        IHost[] hosts = [.. "abc".Select(id => Build(settings with { Id = $"{id}" }, source, trial))];
        await Task.WhenAll(hosts.Select(host => host.StartAsync()));
        starts.Release();
        Leadership first = await trial.First.Task.WaitAsync(Eventually.Deadline);

        // The others stand by when the leader renews its lease.
        TimeSpan remaining = first.Remaining;
        await Eventually.IsTrueAsync("a renewal", () => remaining < (remaining = first.Remaining));

        Stopwatch gap = Stopwatch.StartNew();
        trial.Sickens.SetResult();
        string second = await trial.Second.Task.WaitAsync(Eventually.Deadline);
        gap.Stop();

        await Task.WhenAll(hosts.Select(host => host.StopAsync()));
        foreach (IHost host in hosts) host.Dispose();
        return (first.Token.Holder == second, gap.Elapsed.TotalSeconds);
    }

    private static IHost Build(ReplicaSettings settings, DbDataSource source, Trial trial)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Services.AddSingleton(source).AddSingleton(trial);
        if (source is NpgsqlDataSource postgres) builder.Services.AddSingleton(postgres);
        settings.Connect(builder.Services.AddLeaderElection(settings.Name)).RunWhileLeader<Service>();
        return builder.Build();
    }

    private sealed record Trial(Way Way)
    {
        public TaskCompletionSource<Leadership> First { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource<string> Second { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Sickens { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    private sealed class Service(Trial trial) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            Leadership leadership = Leadership.Current!;
            if (!trial.First.TrySetResult(leadership))
            {
                trial.Second.TrySetResult(leadership.Token.Holder);
                await Task.Delay(Timeout.Infinite, stoppingToken);
            }

            await trial.Sickens.Task.WaitAsync(stoppingToken);
            if (trial.Way == Way.Throws) throw new IOException("This replica is sick.");
            if (trial.Way == Way.Returns) return;
            if (trial.Way == Way.StepsDown) await leadership.ResignAsync(stoppingToken);
            using Watchdog watchdog = leadership.StartWatchdog(TimeSpan.FromMilliseconds(1));
            await (trial.Way == Way.StallsForGood ? trial.Second.Task : Task.Delay(Timeout.Infinite, stoppingToken));
        }
    }
}
