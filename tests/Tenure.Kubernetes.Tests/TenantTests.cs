using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Tenure.Kubernetes.Tests.Servers;
using Xunit.Abstractions;

namespace Tenure.Kubernetes.Tests;

/// <summary>Many tenants on a real API server, with the Role of deploy/kubernetes/worker-jobs.yaml.</summary>
public sealed class TenantTests(ITestOutputHelper output) : IAsyncLifetime
{
    private const int Tenants = 200;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(15);

    private readonly ConcurrentQueue<(Tick Tick, DateTimeOffset Began)> _runs = [];
    private readonly List<IHost> _replicas = [];
    private readonly LineLog _log = new(LogLevel.Warning);
    private ApiServer? _server;
    private string? _account;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_replicas.Select(replica => replica.StopAsync()));
        foreach (IHost replica in _replicas) replica.Dispose();
        if (_server is not null) await _server.DisposeAsync();
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_restart_of_the_server_in_a_burst_loses_no_tick_and_starts_no_attempt_twice()
    {
        ApiServer server = await StartServerAsync();
        await Task.WhenAll(StartReplicaAsync("a", AddTenants), StartReplicaAsync("b", AddTenants));
        await Eventually.IsTrueAsync("a burst has begun", () => _runs.Count > Tenants / 2);
        await ReportRequestsAsync("before the restart", _runs.Count);

        DateTimeOffset killed = DateTimeOffset.UtcNow;
        await server.KillAsync();
        int before = _runs.Count;
        await server.ServeAsync();
        DateTimeOffset ready = DateTimeOffset.UtcNow;
        await AllRunAsync(since: killed);

        TimeSpan[] resumed = [.. _runs.Skip(before).DistinctBy(run => run.Tick.Job).Select(run => run.Began - ready)];
        TimeSpan owed = _runs.Where(run => run.Tick.Time < ready).Max(run => run.Began) - ready;
        output.WriteLine($"The server was ready after {ready - killed}. From then, all ticks of the outage had begun after {owed}.");
        output.WriteLine($"The tenants ran again after {resumed.Min()} to {resumed.Max()}.");
        output.WriteLine($"{_runs.Count(run => run.Tick.Attempt > 1)} of {_runs.Count} runs were retries.");
        await ReportRequestsAsync("after the restart", _runs.Count - before);
        Tick[] ticks = [.. _runs.Select(run => run.Tick)];
        ticks.ShouldBeUnique();
        foreach (IGrouping<string, Tick> job in ticks.GroupBy(tick => tick.Job))
        {
            DateTimeOffset[] times = [.. job.Select(tick => tick.Time).Distinct()];
            times.ShouldBe(times.Select((_, index) => times[0] + (index * Period)), job.Key);
        }

        foreach (HealthCheckService health in _replicas.Select(replica => replica.Services.GetRequiredService<HealthCheckService>()))
            await Eventually.IsTrueAsync("health", async token => (await health.CheckHealthAsync(token)).Status == HealthStatus.Healthy);
        foreach (var lines in _log.Lines.GroupBy(line => line.Event.Name))
            output.WriteLine($"{lines.Count()} times {lines.Key}: {lines.First().TextWithCause}");
    }

    [SkippableFact]
    public async Task A_listing_transfers_no_content_of_records()
    {
        ApiServer server = await StartServerAsync();
        using LeaderElection election = KubernetesElection.Create(
            "report", new() { KubeConfig = _account, Namespace = "reports", AttemptTimeout = Eventually.Deadline });
        for (int record = 0; record < Tenants; record++)
            await election.OpenRecord($"output-{record}").TryWriteAsync(new byte[100_000], expected: null, default);

        // The job's name is on the second page.
        await StartReplicaAsync("a", shop => shop.AddJob<IServiceProvider>("statement", "@yearly", (_, tick, _) => RunAsync(tick)));

        await Eventually.IsTrueAsync("the job is listed", async token => await ScheduledJob.ListAsync(election, token) is [_]);

        double lists = await SumAsync(server, "apiserver_response_sizes_count", "LIST");
        (await SumAsync(server, "apiserver_response_sizes_sum", "LIST") / lists).ShouldBeInRange(1, Tenants * 1000);
    }

    /// <summary>Adds up a metric of the server's requests for Leases, which begins at its start.</summary>
    private static async Task<double> SumAsync(ApiServer server, string metric, string verb)
    {
        var (code, metrics) = await server.AskAsync(HttpMethod.Get, "metrics");
        code.ShouldBe(HttpStatusCode.OK);
        return ((string)metrics["text"]!).Split('\n')
            .Where(line => line.StartsWith($"{metric}{{", StringComparison.Ordinal))
            .Where(line => line.Contains("resource=\"leases\"") && line.Contains($"verb=\"{verb}\""))
            .Sum(line => double.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture));
    }

    private async Task ReportRequestsAsync(string when, int runs)
    {
        List<string> counts = [];
        foreach (string verb in (string[])["GET", "POST", "PUT", "WATCH"])
            counts.Add($"{await SumAsync(_server!, "apiserver_request_total", verb)} {verb}");
        output.WriteLine($"{runs} runs {when}: {string.Join(", ", counts)}.");
    }

    private async Task<ApiServer> StartServerAsync()
    {
        ApiServer server = _server = await RealApiServer.StartAsync();
        _account = await Kubectl.ApplyWorkerAsync(server);
        (await Kubectl.ApplyAsync(server, "worker-jobs.yaml")).ErrorText.ShouldBeEmpty();
        await Eventually.IsTrueAsync("the role counts", _ => Kubectl.MayAsync(server, "list", "leases"));
        return server;
    }

    private Task StartReplicaAsync(string id, Action<TenureBuilder> addJobs)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(_log);
        addJobs(builder.Services.AddTenure("shop").WithoutDatabase(election => election
            .Configure(options => options.CandidateId = id)
            .UseKubernetes(kubernetes => (kubernetes.KubeConfig, kubernetes.Namespace) = (_account, "reports"))));
        _replicas.Add(builder.Build());
        return _replicas[^1].StartAsync();
    }

    private void AddTenants(TenureBuilder shop) => shop
        .UseTenants<IServiceProvider>((_, _) => Task.FromResult(Enumerable.Range(0, Tenants).Select(tenant => $"tenant-{tenant}")))
        .AddTenantJob<IServiceProvider>("statement", $"*/{Period.Seconds} * * * * *", (_, _, tick, _) => RunAsync(tick), job =>
        {
            job.Missed = MissedTicks.All;
            job.Attempts = 3;
            job.RetryDelay = TimeSpan.FromSeconds(1);
        });

    private Task RunAsync(Tick tick)
    {
        _runs.Enqueue((tick, DateTimeOffset.UtcNow));
        return Task.CompletedTask;
    }

    /// <summary>Waits until each tenant has run a tick that was due after that time. The deadline is for each further tenant.</summary>
    private async Task AllRunAsync(DateTimeOffset since)
    {
        for (int seen = 0; seen < Tenants; seen = Count())
            await Eventually.IsTrueAsync($"more than {seen} tenants run", () => Count() > seen);

        int Count() => _runs.Where(run => run.Tick.Time > since).DistinctBy(run => run.Tick.Job).Count();
    }
}
