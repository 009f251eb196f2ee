using System.Data.Common;
using System.Net;
using Dapper;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Tenure.Sql.Tests;

/// <summary>A service whose database user has only what the script of <see cref="TenureTables"/> grants.</summary>
public abstract class RestrictedUserTests(Database database) : IAsyncLifetime
{
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(15);

    private readonly List<IHost> _hosts = [];
    private readonly LineLog _log = new(LogLevel.Warning);
    private Installation? _installation;

    private Installation Installation => _installation!;

    private bool IsPostgres => database.Dialect == SqlDialect.PostgreSql;

    private string Elections => IsPostgres ? "tenure_election" : "tenure_record";

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (IHost host in _hosts)
        {
            await host.StopAsync();
            host.Dispose();
        }

        _log.Dispose();
        if (_installation is not null) await _installation.DisposeAsync();
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task Leaders_write_hand_over_and_are_lifted()
    {
        await InstallAsync("--scope", "relay");
        CommandOutput lift = await TenureCommand.RunAsync(
            "lift", "relay", "--above", "900000000000000", "--backend", Installation.Kind,
            "--connection", Installation.ServiceConnectionString);
        lift.ShouldSucceed();

        IHost first = await StartAsync(services => AddRelay(services, "first", Preference.Standby));
        await ShouldHaveAsync("first");
        await StartAsync(services => AddRelay(services, "second", Preference.Preferred));
        await ShouldHaveAsync("first", "second");

        SqlFence fence = new("relay");
        (await fence.Over(Installation.Service).GetStatusAsync()).Highest!.Number.ShouldBeGreaterThan(900000000000000);
        (await fence.ReadLogAsync(Installation.Service, after: null, 10)).ShouldHaveSingleItem().Number.ShouldBe(2);
        IVersionedObject record = first.Services.GetRequiredService<ILeaderElection>().OpenRecord("cursor");
        string? version = await record.TryWriteAsync("1"u8.ToArray(), expected: null, CancellationToken.None);
        (await record.TryWriteAsync("2"u8.ToArray(), version, CancellationToken.None)).ShouldNotBeNull();
        string beacons = IsPostgres ? "SELECT key FROM tenure_election_record" : "SELECT name FROM tenure_record";
        await Eventually.IsTrueAsync(
            "the leader publishes its port for the fast takeover",
            async _ => (await Installation.ReadAsync(beacons)).Any(name => name.EndsWith("tenure-beacon", StringComparison.Ordinal)));
        await ShouldBeRestrictedAndHealthyAsync();
    }

    /// <summary>The dashboard's actions are these methods of a job and a group.</summary>
    [SkippableFact]
    public async Task Jobs_have_one_effect_and_follow_their_operator()
    {
        await InstallAsync("--scope", "shop");
        IHost host = await StartAsync(services => services.AddTenure("shop").ConfigureElections(election => Elect(election))
            .UseTenants<IServiceProvider>((_, _) => Task.FromResult<string[]>(["acme"]))
            .AddAtomicJob<DbConnection>("invoices", Schedule.Never, InsertAsync, job => job.HistoryLength = 50)
            .AddAtomicTenantJob<DbConnection>("statement", Schedule.Never, (own, _, tick, lost) => InsertAsync(own, tick, lost))
            .AddJob<IServiceProvider>("report", Schedule.Never, ClaimAndInsertAsync));
        JobSet shop = host.Services.GetRequiredService<JobSet>();
        await Eventually.IsTrueAsync("the set lists its jobs", async token => (await shop.ListJobsAsync(token)).Count == 3);
        ScheduledJob invoices = shop.GetJob("invoices"), report = host.Services.GetRequiredKeyedService<ScheduledJob>("report");

        foreach (ScheduledJob job in (ScheduledJob[])[invoices, shop.GetJob("statement", "acme"), report]) await job.RunNowAsync();
        await ShouldHaveAsync("invoices", "report", "statement:acme");
        await invoices.RunAgainAsync((await SucceededAsync(invoices, runs: 1))[0].Tick);
        await SucceededAsync(invoices, runs: 2);
        await invoices.PauseAsync();
        await invoices.ResumeAsync();
        await invoices.DismissFailuresAsync();
        await invoices.ResetAsync();
        (await invoices.CancelRunAsync()).ShouldBeFalse();
        await ShouldBeRestrictedAndHealthyAsync();
        await host.StopAsync();
        using LeaderElection election = Candidate("report");
        await new ScheduledJob(election).RenameAsync("summary");
        using LeaderElection renamed = Candidate("summary");
        (await ScheduledJob.ListAsync(renamed)).Select(job => job.Name).ShouldContain("summary");
        await new ScheduledJob(renamed).RemoveAsync();

        (await Installation.ReadAsync("SELECT writer FROM effect")).ShouldBe(["invoices", "report", "statement:acme"]);
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task Groups_write_and_follow_their_operator()
    {
        await InstallAsync("--group", "billing", "--partition-column", "writer");
        await Installation.ExecuteAsync(new TenureTables { Groups = ["orders"] }.Script(database.Dialect));
        IHost host = await StartAsync(services =>
        {
            Elect(services.AddLeaderElection("billing")).WithSqlFence().RunForEachName(
                (_, _) => Task.FromResult<IEnumerable<string>>(["acme", "initech"]),
                (provider, partition, leadership, lost) => WriteAsync(provider, leadership, partition.Name, lost),
                group => group.SettleTime = TimeSpan.Zero);
            services.AddHealthChecks().AddLeaderElection("billing");
            AddOrders(services, "first");
        });
        PartitionGroup billing = host.Services.GetRequiredKeyedService<PartitionGroup>("billing");
        PartitionGroup orders = host.Services.GetRequiredKeyedService<PartitionGroup>("orders");

        await ShouldHaveAsync("acme", "initech");
        await billing.RefreshNamesAsync();
        await Eventually.IsTrueAsync("the names are reported", async token => (await billing.GetNamesAsync(token)).Names.Count == 2);
        GroupMember member = await Eventually.HasAsync("the member has joined", _ => Task.FromResult(orders.Self));
        await StartAsync(services => AddOrders(services, "second"));
        await Eventually.IsTrueAsync("there are two members", () => orders.Current?.Members.Count == 2);
        await orders.DrainAsync(member);
        await orders.ResumeAsync(member);
        await orders.GrowAsync(2);
        await orders.RaiseTokensAsync(900000000000000);

        await Eventually.IsTrueAsync("both partitions' fences have the higher tokens", async _ => (await Installation.ReadAsync(
            "SELECT scope FROM tenure_fence WHERE number > 900000000000000")).Length == 2);
        await ShouldBeRestrictedAndHealthyAsync();
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task Names_stay_text()
    {
        const string Name = "o'\"`\\q; $tenure$ :x ü";
        _installation = await Installation.CreateAsync(database, Name);
        string table = IsPostgres ? Name : "leaders", fences = IsPostgres ? "Locks.fences" : "fences";
        string[] schema = IsPostgres ? ["--election-schema", Name] : [];

        (await Installation.ApplyCommandAsync(
            ["--grant", Name, "--scope", Name, "--scope", "b", "--table", fences, "--election-table", table, .. schema])).ShouldSucceed();

        using LeaderElection election = IsPostgres
            ? PostgresElection.Create(
                Name,
                (NpgsqlDataSource)Installation.Service,
                new() { Schema = Name, Table = table, FenceTable = fences, AttemptTimeout = AttemptTimeout })
            : SqlElection.Create(Name, Installation.Service, new() { Table = table, AttemptTimeout = AttemptTimeout });
        await using Leadership leadership = await election.CampaignAsync().AsTask().WaitAsync(Eventually.Deadline);
        (await election.OpenRecord("a").TryWriteAsync("1"u8.ToArray(), expected: null, CancellationToken.None)).ShouldNotBeNull();
        await new SqlFence(Name, new() { Table = fences }).Over(Installation.Service).RaiseAsync(leadership.Token);
    }

    [SkippableTheory]
    [InlineData("leader")]
    [InlineData("job")]
    [InlineData("group")]
    public async Task Without_the_script_the_log_names_the_table_and_the_command_and_the_service_is_not_healthy(string kind)
    {
        await CreateAsync();

        IHost host = await StartAsync(services =>
        {
            if (kind == "job")
            {
                services.AddTenure("work").WithoutDatabase(election => Elect(election))
                    .AddJob<IServiceProvider>("invoices", "0 3 * * *", (_, _) => Task.CompletedTask);
                return;
            }

            LeaderElectionBuilder election = Elect(services.AddLeaderElection("work"));
            if (kind == "leader") election.RunWhileLeader((_, lost) => Task.Delay(Timeout.Infinite, lost));
            else election.RunForEachPartition(count: 1, (_, _, _, lost) => Task.Delay(Timeout.Infinite, lost));
            services.AddHealthChecks().AddLeaderElection("work");
        });

        await ShouldReportAsync(host, Elections, "--all --grant USER");
    }

    [SkippableFact]
    public async Task Without_the_script_the_error_of_a_startup_step_says_that_no_step_can_apply_it()
    {
        await CreateAsync();

        StartupStepException error = await Should.ThrowAsync<StartupStepException>(StartAsync(services =>
            services.AddTenure("shop").RunAtStartup<IServiceProvider>("migrate", (_, _) => Task.CompletedTask)));

        error.Message.ShouldContain("a step needs Tenure's tables for its own lease");
        error.Message.ShouldContain($"`tenure fence sql {Installation.Kind} --all --grant USER`");
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task Without_the_table_of_fences_the_error_names_the_command_that_creates_it()
    {
        await CreateAsync();
        IFence fence = new SqlFence("it's", new() { Table = "fences" }).Over(Installation.Service);

        string error = (await Should.ThrowAsync<FenceException>(fence.GetStatusAsync())).Message;

        error.ShouldStartWith("The table fences ");
        error.ShouldNotContain('\n');
        using TempFolder folder = new();
        Dictionary<string, string> variables = new() { ["PATH"] = TenureCommand.PathWithScriptIn(folder.FullName) };
        CommandOutput advised = await Command.RunAsync("sh", [], error.Split('`')[1].Replace("USER", Installation.User), variables);
        (await Installation.RunInClientAsync(advised.Text)).ShouldSucceed();
        (await fence.GetStatusAsync()).Highest.ShouldBeNull();
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_service_that_may_not_read_its_fence_is_not_healthy()
    {
        await InstallAsync("--scope", "relay");
        await Installation.ExecuteAsync($"REVOKE SELECT, INSERT, UPDATE ON tenure_fence FROM {Installation.User}");

        IHost host = await StartAsync(services => AddRelay(services, "first", Preference.None));

        await ShouldReportAsync(host, "tenure_fence", "--all --scope relay --grant USER");
    }

    private static Task InsertAsync(DbConnection connection, Tick tick, CancellationToken lost) =>
        connection.ExecuteAsync("INSERT INTO effect VALUES (@Job)", new { tick.Job });

    private static Task ClaimAndInsertAsync(IServiceProvider services, Tick tick, CancellationToken lost)
    {
        (SqlFence fence, FencingToken token) = (services.GetRequiredService<SqlFence>(), Leadership.Current!.Token);
        return fence.ExecuteAsync(services.GetRequiredService<DbDataSource>(), token, async (connection, transaction, _) =>
        {
            if (await fence.ClaimOnceAsync(transaction, token, tick, lost))
                await connection.ExecuteAsync("INSERT INTO effect VALUES (@Job)", new { tick.Job }, transaction);
        }, lost);
    }

    private static async Task WriteAsync(IServiceProvider services, Leadership leadership, string writer, CancellationToken lost)
    {
        SqlFence fence = services.GetRequiredService<SqlFence>();
        await using (DbConnection connection = await services.GetRequiredService<DbDataSource>().OpenConnectionAsync(lost))
        {
            await fence.ExecuteAsync(connection, leadership.Token, async (_, transaction, token) =>
            {
                long number = await fence.AppendLogAsync(transaction, leadership.Token, "entry"u8.ToArray(), token);
                await fence.TrimLogAsync(transaction, leadership.Token, number, token);
            }, lost);
            await connection.ExecuteAsync(
                $"INSERT INTO effect SELECT @writer FROM (SELECT 1) AS one WHERE {fence.Condition(connection, leadership.Token)}",
                new { writer });
        }

        await Task.Delay(Timeout.Infinite, lost);
    }

    private static Task<IReadOnlyList<JobRun>> SucceededAsync(ScheduledJob job, int runs) => Eventually.HasAsync(
        $"the history has {runs} successes",
        async token => await job.GetHistoryAsync(token) is var history && history.Count(run => run.Result == RunResult.Succeeded) == runs
            ? history
            : null);

    private static Task<HealthReport> CheckAsync(IHost host) => host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();

    private async Task ShouldReportAsync(IHost host, string table, string flags)
    {
        string line = await Eventually.HasAsync(
            "the log names the table",
            _ => Task.FromResult(_log.Lines.Select(each => each.TextWithCause).FirstOrDefault(each => each.Contains(table))));
        line.ShouldContain($"`tenure fence sql {Installation.Kind} {flags}`");
        line.ShouldMatch("modelBuilder.HasTenureTables|SqlFence.ProvisionAsync");
        line.ShouldNotContain('\n');
        await Eventually.IsTrueAsync("the check reports a problem", async _ => (await CheckAsync(host)).Status != HealthStatus.Healthy);
    }

    /// <summary>The service may use its own table. Without any privilege, MySQL would refuse its connections.</summary>
    private async Task CreateAsync()
    {
        _installation = await Installation.CreateAsync(database);
        await Installation.ExecuteAsync($"CREATE TABLE effect (writer text); GRANT SELECT, INSERT ON effect TO {Installation.User}");
    }

    private async Task InstallAsync(params string[] fences)
    {
        await CreateAsync();
        (await Installation.ApplyCommandAsync([.. fences, "--guard", "effect", "--grant", Installation.User])).ShouldSucceed();
    }

    private void AddRelay(IServiceCollection services, string id, Preference preference)
    {
        LeaderElectionBuilder election = services.AddLeaderElection("relay", options =>
            (options.CandidateId, options.Preference, options.FastTakeoverEndpoint) = (id, preference, new(IPAddress.Loopback, 0)));
        Elect(election).WithSqlFence().RunWhileLeader((provider, leadership, lost) => WriteAsync(provider, leadership, id, lost));
        services.AddHealthChecks().AddLeaderElection("relay");
    }

    private void AddOrders(IServiceCollection services, string id)
    {
        Elect(services.AddLeaderElection("orders", options => options.CandidateId = id)).WithSqlFence().RunForEachPartition(
            count: 1, (_, _, _, lost) => Task.Delay(Timeout.Infinite, lost), group => group.SettleTime = TimeSpan.Zero);
        services.AddHealthChecks().AddLeaderElection("orders");
    }

    /// <summary>The options only keep a busy machine from costing a lease.</summary>
    private LeaderElectionBuilder Elect(LeaderElectionBuilder election)
    {
        election.Configure(options => (options.LeaseDuration, options.RenewInterval) = (Eventually.Deadline, TimeSpan.FromSeconds(1)));
        return IsPostgres
            ? election.UsePostgres((NpgsqlDataSource)Installation.Service, postgres => postgres.AttemptTimeout = AttemptTimeout)
            : election.UseSql(Installation.Service, sql => sql.AttemptTimeout = AttemptTimeout);
    }

    private LeaderElection Candidate(string name) => IsPostgres
        ? PostgresElection.Create(name, (NpgsqlDataSource)Installation.Service, new() { AttemptTimeout = AttemptTimeout })
        : SqlElection.Create(name, Installation.Service, new() { AttemptTimeout = AttemptTimeout });

    private async Task<IHost> StartAsync(Action<IServiceCollection> register)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(_log);
        register(builder.Services.AddSingleton(Installation.Service));
        IHost host = builder.Build();
        _hosts.Add(host);
        await host.StartAsync();
        return host;
    }

    private Task ShouldHaveAsync(params string[] writers) => Eventually.IsTrueAsync(
        $"the writers are {string.Join(", ", writers)}",
        async _ => (await Installation.ReadAsync("SELECT DISTINCT writer FROM effect")).SequenceEqual(writers));

    private async Task ShouldBeRestrictedAndHealthyAsync()
    {
        await using DbConnection connection = await Installation.Service.OpenConnectionAsync();
        string[] forbidden = ["CREATE TABLE IF NOT EXISTS tenure_fence (a int)", "DELETE FROM tenure_fence", $"DELETE FROM {Elections}"];
        foreach (string statement in forbidden)
            (await Should.ThrowAsync<DbException>(connection.ExecuteAsync(statement))).Message.ShouldContain("denied");
        (await Should.ThrowAsync<DbException>(connection.ExecuteAsync("INSERT INTO effect VALUES ('request')")))
            .Message.ShouldContain("Write in its work");
        foreach (IHost host in _hosts)
            await Eventually.IsTrueAsync("the service is healthy", async _ => (await CheckAsync(host)).Status == HealthStatus.Healthy);
    }
}

public sealed class PostgresRestrictedUserTests(PostgresDatabase database)
    : RestrictedUserTests(database), IClassFixture<PostgresDatabase>;

[Collection(nameof(MariaDatabase))]
[Trait("Category", "All")]
public sealed class MariaDbRestrictedUserTests(MariaDatabase database) : RestrictedUserTests(database);

[Collection(nameof(MySqlDatabase))]
[Trait("Category", "All")]
public sealed class MySqlRestrictedUserTests(MySqlDatabase database) : RestrictedUserTests(database);
