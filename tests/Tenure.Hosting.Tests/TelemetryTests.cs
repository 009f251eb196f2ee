using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using MySqlConnector;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;
using Tenure.Contract;
using Tenure.Redis.Tests;

namespace Tenure.Hosting.Tests;

/// <summary>OpenTelemetry listens to the whole process, so these tests run alone.</summary>
[CollectionDefinition(nameof(TelemetryTests), DisableParallelization = true)]
[Collection(nameof(TelemetryTests))]
public sealed class TelemetryTests
{
    private static readonly TimeSpan Often = TimeSpan.FromSeconds(1);

    /// <summary>A request that timed out on a busy machine would cause a new campaign, which is traced.</summary>
    private static readonly TimeSpan Patient = TimeSpan.FromSeconds(30);

    /// <summary>Makes each request to Consul open a connection, which otherwise happens only now and then.</summary>
    private const string ClosesConnections = """http_config { response_headers { Connection = "close" } }""";

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task One_call_gives_OpenTelemetry_the_meter_and_the_source(bool isFirst)
    {
        await using TestHost host = new();
        Spans spans = new();
        MetricNames metrics = new();
        if (isFirst) host.Builder.Services.AddTenureDiagnostics();
        host.Builder.Services.AddOpenTelemetry()
            .WithTracing(tracing => tracing.AddProcessor(spans))
            .WithMetrics(meters => meters.AddReader(new BaseExportingMetricReader(metrics)));
        if (!isFirst) host.Builder.Services.AddTenureDiagnostics();
        host.Election.UseInMemory();

        await host.LeadAsync();

        await Eventually.IsTrueAsync("the campaign is traced", () => spans.Recorded.Any(span => span.OperationName == "tenure.campaign"));
        host.Services.GetRequiredService<MeterProvider>().ForceFlush();
        metrics.Exported.ShouldContain(TenureDiagnostics.Leaderships);
    }

    [Fact]
    public async Task The_examples_of_the_reference_add_metrics_a_health_check_and_a_ledger()
    {
        new ManualPage("docs/reference/health-and-metrics.md").ShouldHaveItsCodeInThisFile();
        new ManualPage("docs/reference/events.md").ShouldHaveItsCodeInThisFile();
        using TempFolder folder = new();
        string logFolder = folder.FullName;
        MetricNames exported = new();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddLeaderElection("billing").UseInMemory().RunWhileLeader((_, lost) => Task.Delay(Timeout.Infinite, lost));
        builder.Services.AddOpenTelemetry().WithMetrics(meters => meters.AddReader(new BaseExportingMetricReader(exported)));
        builder.Services.AddOpenTelemetry()
            .WithMetrics(metrics => metrics.AddMeter(TenureDiagnostics.MeterName))
            .WithTracing(traces => traces.AddSource(TenureDiagnostics.ActivitySourceName));
        builder.Services.AddHealthChecks().AddLeaderElection("billing", tags: ["tenure", "billing"]);
        builder.Logging.AddTenureLedger(Path.Combine(logFolder, "ledger.jsonl"));
        using IHost host = builder.Build();

        await host.StartAsync();

        await Eventually.IsTrueAsync("the ledger has the victory", async token =>
            (await File.ReadAllTextAsync(folder["ledger.jsonl"], token)).Contains("\"Elected\""));
        (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries.Keys.ShouldBe(["election-billing"]);
        host.Services.GetRequiredService<MeterProvider>().ForceFlush();
        exported.Exported.ShouldContain(TenureDiagnostics.Leaderships);
        await host.StopAsync();
    }

    [Fact]
    public async Task One_call_adds_the_health_checks_that_the_application_has_not_added()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.UseInMemoryElections().AddTenureDiagnostics().AddTenureDiagnostics();
        foreach (string name in new[] { "outbox", "Outbox", "own" })
            builder.Services.AddLeaderElection(name).RunWhileLeader((_, lost) => Task.Delay(Timeout.Infinite, lost));
        builder.Services.AddTenure("shop").WithoutDatabase(election => election.UseInMemory())
            .AddJob<IServiceProvider>("report", "30 2 * * *", (_, _) => Task.CompletedTask);
        builder.Services.AddHealthChecks().AddLeaderElection("own", tags: ["ready"]);
        using IHost host = builder.Build();
        await host.StartAsync();

        HealthReport report = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();

        report.Entries.Select(check => $"{check.Key} {check.Value.Tags.Single()} {check.Value.Data["election"]}").ShouldBe(
            ["election-own ready own", "election-outbox tenure outbox", "election-Outbox-2 tenure Outbox", "jobs-shop tenure shop"],
            ignoreOrder: true);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_loop_that_a_list_of_names_has_started_is_traced_after_the_read()
    {
        using ActivitySource own = new("own");
        TaskCompletionSource runs = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Lazy<Task> loop = new(async () =>
        {
            own.StartActivity("during the read")?.Dispose();
            await runs.Task;
            own.StartActivity("after the read")?.Dispose();
        });
        Spans spans = new();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddOpenTelemetry().WithTracing(tracing => tracing.AddSource(own.Name).AddProcessor(spans));
        builder.Services.UseInMemoryElections().AddLeaderElection("tenants").RunForEachName(
            (_, _) => Task.FromResult<IEnumerable<string>>(loop.Value.IsFaulted ? [] : ["acme"]),
            (_, _, _, lost) =>
            {
                runs.TrySetResult();
                return Task.Delay(Timeout.Infinite, lost);
            });
        using IHost host = builder.Build();

        await host.StartAsync();
        await runs.Task.WaitAsync(Eventually.Deadline);
        await loop.Value;

        spans.Recorded.Where(span => span.Source == own).Select(span => span.DisplayName).ShouldBe(["after the read"]);
        await host.StopAsync();
    }

    /// <summary>Two replicas run each kind of work on each backend. The sampler records all spans of all libraries.</summary>
    [SkippableFact]
    [Trait("Category", "All")]
    public async Task An_idle_service_makes_no_traces_although_the_sampler_ignores_parents()
    {
        await using PostgresServer postgres = await PostgresServer.StartAsync();
        await using RedisServer redis = await RedisServer.StartAsync();
        await using MySqlServer mariaDb = await MySqlServer.StartMariaDbAsync();
        await using RealEtcdCluster etcd = await RealEtcdCluster.StartAsync();
        await using ConsulServer consul = await ConsulServer.StartAsync(ClosesConnections);
        await using MySqlDataSource mySql = new(mariaDb.ConnectionString);
        TenureTables tables = new() { Fences = ["relay0", "nightly0", "jobs0"], Groups = ["tenants0"] };
        await postgres.AskAsync(tables.Script(SqlDialect.PostgreSql));
        Action<LeaderElectionBuilder>[] backends =
        [
            election => election.UsePostgres(options => options.AttemptTimeout = Patient)
                .FenceDbContext<ShopContext>().Configure(UseFastTakeover),
            election => election.UseRedis(options => (options.WaitIfMissing, options.AttemptTimeout) = (false, Patient)),
            election => election.UseSql(mySql, options => options.AttemptTimeout = Patient),
            election => election.UseEtcd(options =>
            {
                options.Endpoints.Add(etcd.Endpoints);
                options.AttemptTimeout = Patient;
            }),
            election => election.UseConsul(options =>
            {
                options.Addresses.Add(consul.Address);
                options.AttemptTimeout = Patient;
            }),
        ];
        IdleService service = new(postgres.ConnectionString, redis.Address, backends);
        Spans spans = new();
        DateTime from, to;
        using (IHost first = service.Build("a", spans), second = service.Build("b", spans))
        {
            await first.StartAsync();
            await second.StartAsync();
            await service.SettleAsync(first, second);
            // The campaigns for the neighbours' seats begin after a member has joined, and are traced.
            await service.IdleAsync(rounds: 3, first, second);

            from = DateTime.UtcNow;
            await service.IdleAsync(rounds: TestRun.Choose(4, 90), first, second);
            await first.Services.GetRequiredService<IConnectionMultiplexer>().GetDatabase().StringGetAsync("own");
            to = DateTime.UtcNow;
            await Task.WhenAll(first.StopAsync(), second.StopAsync());
        }

        spans.Recorded.Where(span => span.StartTimeUtc > from && span.StartTimeUtc < to)
            .Select(span => span.DisplayName).Distinct()
            .ShouldBe(["GET"], "only the application's own request is traced");
    }

    /// <summary>While the thread pool is starved, each renewal connects from a thread of its own.</summary>
    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "All")]
    public async Task The_connections_of_the_application_are_traced_and_those_of_renewals_are_not(bool isStarved)
    {
        await using ConsulServer consul = await ConsulServer.StartAsync(ClosesConnections);
        await using TestHost host = new();
        Spans spans = new();
        host.Builder.Services.AddOpenTelemetry()
            .WithTracing(tracing => tracing.SetSampler(new AlwaysOnSampler()).AddSource("*").AddProcessor(spans));
        host.Election.UseConsul(options =>
        {
            options.Addresses.Add(consul.Address);
            options.AttemptTimeout = Patient;
        });
        Leadership leadership = await host.LeadAsync();
        using HttpClient own = new();

        DateTime from = DateTime.UtcNow;
        using (isStarved ? new StarvedThreadPool() : null) WaitForRenewals(leadership, 3);
        WaitForRenewals(leadership, 2);
        await own.GetStringAsync(new Uri($"{consul.Address}/v1/status/leader"));

        spans.Recorded.Where(span => span.StartTimeUtc > from).Select(span => span.OperationName.Split('.')[^1])
            .ShouldBe(["Connect", "ConnectionSetup", "WaitForConnection", "HttpRequestOut"], ignoreOrder: true);
    }

    [Fact]
    public async Task Attempts_to_connect_to_Kubernetes_are_not_traced()
    {
        using PortLease closed = PortLease.Take();
        using TempFolder folder = new();
        await File.WriteAllTextAsync(folder["kubeconfig"], $$"""
            current-context: test
            contexts: [{ name: test, context: { cluster: here, user: me } }]
            clusters: [{ name: here, cluster: { server: 'https://127.0.0.1:{{closed.Number}}' } }]
            users: [{ name: me, user: { token: mine } }]
            """);
        await using TestHost host = new();
        Spans spans = new();
        host.Builder.Services.AddOpenTelemetry().WithTracing(tracing => tracing.AddSource("Experimental.*").AddProcessor(spans));
        host.Election.UseKubernetes(options => options.KubeConfig = folder["kubeconfig"]);

        await host.StartAsync();

        await Eventually.IsTrueAsync("an attempt has ended", () => spans.Ended.Any(
            span => span.DisplayName == $"HTTP connection_setup 127.0.0.1:{closed.Number}"));
        spans.Recorded.Select(span => span.DisplayName).ShouldBeEmpty();
        await host.Services.GetRequiredService<IHost>().StopAsync();
    }

    /// <summary>Blocks, because an await would need the thread pool.</summary>
    private static void WaitForRenewals(Leadership leadership, int count)
    {
        TimeSpan left = leadership.Remaining;
        SpinWait.SpinUntil(
            () =>
            {
                TimeSpan before = left;
                left = leadership.Remaining;
                return left > before && --count == 0;
            },
            Eventually.Deadline).ShouldBeTrue("the lease is renewed");
    }

    private static void UseFastTakeover(LeaderElectionOptions options) =>
        options.FastTakeoverEndpoint = new IPEndPoint(IPAddress.Loopback, 0);

    private sealed class IdleService(string postgres, string redis, Action<LeaderElectionBuilder>[] backends)
    {
        private readonly ConcurrentDictionary<string, bool> _running = [];
        private int _reads;

        public IHost Build(string candidate, Spans spans)
        {
            HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
            builder.Configuration["ConnectionStrings:shop"] = postgres;
            builder.Configuration["ConnectionStrings:cache"] = redis;
            builder.AddNpgsqlDbContext<ShopContext>("shop", settings => settings.DisableHealthChecks = true);
            builder.AddRedisClient("cache", settings => settings.DisableHealthChecks = true);
            builder.Services.AddTenureDiagnostics().AddOpenTelemetry()
                .WithTracing(tracing => tracing.SetSampler(new AlwaysOnSampler()).AddSource("*").AddProcessor(spans));
            for (int number = 0; number < backends.Length; number++) AddWorks(builder.Services, candidate, number);
            return builder.Build();
        }

        public Task SettleAsync(params IHost[] hosts) => Eventually.IsTrueAsync("all work runs, and both replicas have joined", async _ =>
            _running.Count == 2 * backends.Length && await IsHealthyAsync(hosts)
            && hosts.SelectMany(host => host.Services.GetKeyedServices<PartitionGroup>(KeyedService.AnyKey))
                .All(group => group.Current?.Members.Count == 2));

        /// <summary>In each round, every replica reads each of its lists. Leases are renewed several times as often.</summary>
        public async Task IdleAsync(int rounds, params IHost[] hosts)
        {
            for (int round = 0; round < rounds; round++)
            {
                int enough = Volatile.Read(ref _reads) + (2 * backends.Length * hosts.Length);
                await Eventually.IsTrueAsync("the lists have been read", () => Volatile.Read(ref _reads) >= enough);
                await IsHealthyAsync(hosts);
            }
        }

        private static async Task<bool> IsHealthyAsync(IHost[] hosts) =>
            (await Task.WhenAll(hosts.Select(host => host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync())))
            .All(report => report.Status == HealthStatus.Healthy);

        private void AddWorks(IServiceCollection services, string candidate, int number)
        {
            Prepare(services.AddLeaderElection($"relay{number}")).RunWhileLeader((_, lost) => RunAsync($"relay{number}", lost));
            services.AddTenure($"jobs{number}").WithoutDatabase(election => Prepare(election))
                .Configure(options => options.ConfigureJobSet(set => set.SourceInterval = Often))
                .AddJob<IServiceProvider>($"nightly{number}", "0 0 29 2 *", (_, _) => Task.CompletedTask)
                .UseTenants<IServiceProvider>(async (scope, _) => [await ReadAsync(scope)])
                .AddTenantJob<IServiceProvider>($"statement{number}", "0 0 29 2 *", (_, _, _) => Task.CompletedTask);
            Prepare(services.AddLeaderElection($"tenants{number}")).RunForEachName(
                async (scope, _) => [await ReadAsync(scope)],
                (_, _, _, lost) => RunAsync($"tenant{number}", lost),
                group => group.NamesInterval = Often);

            LeaderElectionBuilder Prepare(LeaderElectionBuilder election)
            {
                backends[number](election);
                return election.Configure(TestHost.Sturdy).Configure(options => options.CandidateId = candidate);
            }
        }

        private Task RunAsync(string work, CancellationToken lost)
        {
            _running[work] = true;
            return Task.Delay(Timeout.Infinite, lost);
        }

        private async Task<string> ReadAsync(IServiceProvider scope)
        {
            await scope.GetRequiredService<ShopContext>().Database.ExecuteSqlRawAsync("SELECT 1");
            Interlocked.Increment(ref _reads);
            return "acme";
        }
    }

    private sealed class Spans : BaseProcessor<Activity>
    {
        public ConcurrentQueue<Activity> Ended { get; } = [];

        public ConcurrentQueue<Activity> Recorded { get; } = [];

        public override void OnEnd(Activity data)
        {
            if (data.Recorded) Recorded.Enqueue(data);
            Ended.Enqueue(data);
        }
    }

    private sealed class MetricNames : BaseExporter<Metric>
    {
        public ConcurrentQueue<string> Exported { get; } = [];

        public override ExportResult Export(in Batch<Metric> batch)
        {
            foreach (Metric metric in batch) Exported.Enqueue(metric.Name);
            return ExportResult.Success;
        }
    }
}
