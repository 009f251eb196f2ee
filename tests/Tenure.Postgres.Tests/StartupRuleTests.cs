using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Tenure.Postgres.Tests;

/// <summary>For each kind of work, a refusal of the first requests stops the host, and an outage or a later refusal does not.</summary>
public sealed class StartupRuleTests(SharedPostgres shared) : PostgresTestBase(shared), IClassFixture<SharedPostgres>
{
    private const string EverySecond = "* * * * * *";

    private readonly int _exitCode = Environment.ExitCode;
    private int _runs;

    public enum Kind { Leader, Set, Group, SetOfDisabledJobs, SetWithEmptySource, GroupWithFailingSource }

    public enum Mistake { WrongPassword, MissingDatabase, MayNotCreateTables, MayNotRead, MayOnlyRead, MayOnlyReadLeases }

    public static TheoryData<Kind> WorkingKinds => [Kind.Leader, Kind.Set, Kind.Group];

    public static TheoryData<Kind, Mistake> Refusals
    {
        get
        {
            TheoryData<Kind, Mistake> rows = new()
            {
                { Kind.SetOfDisabledJobs, Mistake.WrongPassword },
                { Kind.GroupWithFailingSource, Mistake.WrongPassword },
            };
            foreach (Kind kind in new[] { Kind.Leader, Kind.Set, Kind.Group, Kind.SetWithEmptySource })
            {
                foreach (Mistake mistake in Enum.GetValues<Mistake>()) rows.Add(kind, mistake);
            }

            return rows;
        }
    }

    /// <summary>Each test has a role with the name of its database.</summary>
    private string Role => Database;

    private string Login => $"{Server.ConnectionStringOf(Role)};Database={Database}";

    public override async Task InitializeAsync()
    {
        await base.InitializeAsync();
        await SqlAsync($"CREATE ROLE {Role} LOGIN; GRANT CREATE ON SCHEMA public TO {Role}");
    }

    public override Task DisposeAsync()
    {
        Environment.ExitCode = _exitCode;
        return base.DisposeAsync();
    }

    [SkippableTheory]
    [MemberData(nameof(Refusals))]
    public async Task A_refusal_of_the_first_requests_stops_the_host(Kind kind, Mistake mistake)
    {
        (string connection, string reason) = await MakeAsync(mistake);
        Environment.ExitCode = 0;

        IHost host = await StartAsync(kind, connection);

        await UntilAsync("the host stops", () => Task.FromResult(IsStopping(host)));
        Environment.ExitCode.ShouldBe(1);
        await ReportsAsync(host, HealthStatus.Unhealthy, reason);
    }

    /// <summary>As in a rolling deployment, a replica with all permissions is already at work.</summary>
    [SkippableTheory]
    [InlineData(Kind.Set, "ALL")]
    [InlineData(Kind.Set, "INSERT, UPDATE")]
    [InlineData(Kind.Group, "INSERT, UPDATE")]
    public async Task A_refusal_of_only_the_records_stops_the_host(Kind kind, string revoked)
    {
        IHost other = await StartAsync(kind, ConnectionString);
        await RunsAsync();
        await SqlAsync($"GRANT ALL ON ALL TABLES IN SCHEMA public TO {Role}; REVOKE {revoked} ON tenure_election_record FROM {Role}");

        IHost host = await StartAsync(kind, Login);

        await UntilAsync("the host stops", () => Task.FromResult(IsStopping(host)));
        await ReportsAsync(host, HealthStatus.Unhealthy, "permission denied");
        await other.StopAsync();
    }

    [SkippableFact]
    public async Task An_idle_set_reports_a_database_that_is_read_only_at_the_startup()
    {
        IHost other = await StartAsync(Kind.Set, Login);
        await RunsAsync();
        await other.StopAsync();
        await SqlAsync($"ALTER ROLE {Role} SET default_transaction_read_only = on");

        // With another connection string, it does not share the open sessions.
        IHost host = await StartAsync(Kind.SetWithEmptySource, $"{Login};Timeout=59", ForgetsSoon);

        await ReportsAsync(host, HealthStatus.Degraded, "read-only");
        await SqlAsync($"ALTER ROLE {Role} RESET default_transaction_read_only");
        await SessionsAsync("count(pg_terminate_backend(pid, 60000))");
        await ReportsAsync(host, HealthStatus.Healthy, "");
        await host.StopAsync();
    }

    [SkippableTheory]
    [MemberData(nameof(WorkingKinds))]
    public async Task An_outage_at_the_startup_and_a_later_refusal_do_not_stop_the_host(Kind kind)
    {
        await SqlAsync($"ALTER ROLE {Role} CONNECTION LIMIT 0");
        IHost host = await StartAsync(kind, Login, ForgetsSoon);
        await ReportsAsync(host, HealthStatus.Degraded, "too many connections");
        await SqlAsync($"ALTER ROLE {Role} CONNECTION LIMIT -1");
        await RunsAsync();

        await SqlAsync($"ALTER ROLE {Role} NOLOGIN");
        await EndSessionsUntilAsync(ReportsAsync(host, HealthStatus.Degraded, "not permitted to log in"));
        await SqlAsync($"ALTER ROLE {Role} LOGIN");
        await UntilAsync("the host connects again", async () => await SessionsAsync("count(*)") is > 0L);
        await ReportsAsync(host, HealthStatus.Healthy, "");

        IsStopping(host).ShouldBeFalse();
        await host.StopAsync();
    }

    [SkippableFact]
    public async Task A_refusal_after_an_outage_at_the_startup_stops_a_set()
    {
        await SqlAsync($"ALTER ROLE {Role} CONNECTION LIMIT 0");
        IHost host = await StartAsync(Kind.Set, Login);
        await ReportsAsync(host, HealthStatus.Degraded, "too many connections");

        await SqlAsync($"ALTER ROLE {Role} NOLOGIN");

        await UntilAsync("the host stops", () => Task.FromResult(IsStopping(host)));
    }

    [SkippableFact]
    public async Task A_damaged_catalog_and_a_damaged_job_do_not_stop_a_set()
    {
        await NewCandidate().OpenRecord("jobs").TryWriteAsync("damaged"u8.ToArray(), expected: null, default);
        await NewCandidate(election: "other").OpenRecord("schedule").TryWriteAsync("damaged"u8.ToArray(), expected: null, default);

        IHost host = await StartAsync(Kind.Set, ConnectionString);

        await ReportsAsync(host, HealthStatus.Degraded, "the catalog of jobs cannot be used");
        await RunsAsync();
        IsStopping(host).ShouldBeFalse();
        await host.StopAsync();
    }

    /// <summary>The health check keeps a failure for a lease. The test must not depend on keeping that lease.</summary>
    private static void ForgetsSoon(LeaderElectionOptions options) => options.LeaseDuration = TimeSpan.FromSeconds(10);

    private static bool IsStopping(IHost host) =>
        host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested;

    private static Task ReportsAsync(IHost host, HealthStatus status, string words) =>
        Eventually.IsTrueAsync($"it is {status}: {words}", async token =>
        {
            HealthReport report = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(token);
            HealthReportEntry health = report.Entries.Single().Value;
            return health.Status == status && health.Description!.Contains(words, StringComparison.Ordinal);
        });

    private Task RunsAsync() => UntilAsync("the work runs", () => Task.FromResult(Volatile.Read(ref _runs) > 0));

    private async Task<(string Connection, string Reason)> MakeAsync(Mistake mistake)
    {
        if (mistake == Mistake.WrongPassword) return ($"{await SetPasswordAsync("right")};Password=wrong", "authentication failed");
        if (mistake == Mistake.MissingDatabase) return ($"{Login};Database=nowhere", "does not exist");

        await SqlAsync($"REVOKE CREATE ON SCHEMA public FROM {Role}");
        if (mistake == Mistake.MayNotCreateTables) return (Login, "permission denied");

        // Another replica has created the tables and the catalog, so that a set has no reason of its own to write at once.
        await (await CampaignAsync(NewCandidate())).DisposeAsync();
        IHost other = await StartAsync(Kind.Set, ConnectionString);
        await RunsAsync();
        await other.StopAsync();
        if (mistake != Mistake.MayNotRead) await SqlAsync($"GRANT SELECT ON ALL TABLES IN SCHEMA public TO {Role}");
        if (mistake == Mistake.MayOnlyReadLeases) await SqlAsync($"GRANT ALL ON tenure_election_record TO {Role}");
        return (Login, "permission denied");
    }

    private async Task<IHost> StartAsync(Kind kind, string connection, Action<LeaderElectionOptions>? configure = null)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        Add(builder.Services, kind, election => election
            .Configure(Sturdy + (options => options.RetryDelay = TimeSpan.FromMilliseconds(500)) + configure)
            .UsePostgres(postgres =>
            {
                postgres.ConnectionString = connection;
                postgres.AttemptTimeout = Deadline / 2;
                postgres.PollInterval = TimeSpan.FromMilliseconds(200);
            }));
        IHost host = Own(builder.Build());

        // The refusal can stop the host before its startup has ended.
        await host.StartAsync().ContinueWith(start => start.Exception.ShouldBeNull(), TaskScheduler.Default);
        return host;
    }

    private void Add(IServiceCollection services, Kind kind, Func<LeaderElectionBuilder, LeaderElectionBuilder> connect)
    {
        _ = kind switch
        {
            Kind.Leader => Candidate().RunWhileLeader((_, _, lost) => WorkAsync(lost)),
            Kind.Set => Application()
                .AddJob<IServiceProvider>("other", "@daily", TickAsync)
                .AddJob<IServiceProvider>("report", EverySecond, TickAsync),
            Kind.Group => Candidate().RunForEachPartition(1, (_, _, _, lost) => WorkAsync(lost)),
            Kind.SetOfDisabledJobs => Application().AddJob<IServiceProvider>("report", EverySecond, TickAsync, job => job.Enabled = false),
            Kind.SetWithEmptySource => Application()
                .UseTenants<IServiceProvider>((_, _) => Task.FromResult<string[]>([]))
                .AddTenantJob<IServiceProvider>("report", EverySecond, (scope, _, lost) => TickAsync(scope, lost)),
            _ => (object)Candidate().RunForEachName(
                (_, _) => throw new InvalidOperationException("The source has the same login."), (_, _, _, lost) => WorkAsync(lost)),
        };

        LeaderElectionBuilder Candidate() => connect(services.AddLeaderElection(Election));

        TenureBuilder Application() => services.AddTenure(Election).WithoutDatabase(election => connect(election));
    }

    private Task TickAsync(IServiceProvider services, CancellationToken lost) => Task.FromResult(Interlocked.Increment(ref _runs));

    private Task WorkAsync(CancellationToken lost)
    {
        Interlocked.Increment(ref _runs);
        return Task.Delay(Timeout.Infinite, lost);
    }
}
