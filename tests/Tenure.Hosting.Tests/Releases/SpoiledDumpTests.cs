using System.Data.Common;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using MySqlConnector;

namespace Tenure.Hosting.Tests;

/// <summary>On MySQL, the guards of version 0.1.1069 make a dump unusable. This follows docs/upgrading.md.</summary>
[Trait("Category", "All")]
public sealed class SpoiledDumpTests(SpoiledDumpTests.Server server) : IClassFixture<SpoiledDumpTests.Server>
{
    private const string Section = "From 0.1.1069";

    private static readonly ManualPage Page = new("docs/upgrading.md");

    private readonly string _name = $"shop_{Guid.NewGuid():n}";
    private MySqlServer _mySql = null!;

    private string ConnectionString => $"{_mySql.ConnectionString};Database={_name};Pooling=false";

    [SkippableTheory]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [InlineData(false, false)]
    [InlineData(false, true)]
    public async Task A_host_warns_and_stays_healthy_until_the_guard_is_replaced(bool hasModel, bool perTenant)
    {
        await CreateWithReleasedGuardAsync();
        using LineLog log = new(LogLevel.Warning);
        using IHost host = BuildHost(hasModel, perTenant, log);
        await host.StartAsync();

        HealthReportEntry warned = await WaitForHealthAsync(host, hasWarning: true);
        warned.Status.ShouldBe(HealthStatus.Healthy);
        warned.Data["warnings"].ShouldBe("guard_spoils_dumps");
        foreach (string text in (string[])[warned.Description!, await log.WaitForAsync("GuardSpoilsDumps")])
            text.ShouldMatch($"'{_name}' cannot be restored.* tables: invoices\\..*CreateGuardsAsync.*GuardScript");

        await using Books books = Open();
        if (hasModel) await books.Database.CreateGuardsAsync();
        else await ExecuteAsync(new SqlFence("shop").GuardScript(SqlDialect.MySql, "invoices"));

        await WaitForHealthAsync(host, hasWarning: false);
        log.TextsOf("GuardSpoilsDumps").ShouldHaveSingleItem();
        await host.StopAsync();
        (await ListAsync()).ShouldNotContain(_name);
        await using ShopDatabase repaired = new(_mySql, _name), copy = await repaired.CopyAsync($"{_name}_copy");
    }

    [SkippableFact]
    public async Task A_leader_without_a_host_logs_the_warning_with_its_first_write()
    {
        await CreateWithReleasedGuardAsync();
        using LineLog log = new(LogLevel.Warning);
        using LeaderElection election =
            SqlElection.Create("shop", () => new MySqlConnection(ConnectionString), loggerFactory: log);
        await using Leadership leadership = await election.CampaignAsync();

        await WriteAsync(new SqlFence("shop"), leadership.Token);

        await log.WaitForAsync("GuardSpoilsDumps", "invoices");
    }

    [SkippableFact]
    public async Task The_manual_finds_the_guard_and_loads_its_dump()
    {
        await CreateWithReleasedGuardAsync();
        using TempFolder folder = new();
        (await ListAsync()).ShouldContain($"{_name}\tinvoices");
        (await RunAsync($"{_mySql.Dumper} {_name} >backup.sql && {ShopDatabase.Create(_mySql, "shop")}", folder)).ShouldSucceed();
        (await RunAsync($"{_mySql.Client} shop <backup.sql", folder)).ErrorText.ShouldContain("ERROR 1064");
        (await RunAsync($"{_mySql.Client} -e 'RESET BINARY LOGS AND GTIDS'")).ShouldSucceed();

        (await RunAsync($"mysql() {{ {_mySql.Client} \"$@\"; }}\n{Page.Blocks("sh", Section)[0]}", folder)).ShouldSucceed();

        (await RunAsync($"{_mySql.Client} shop -e 'SELECT * FROM tenure_fence, invoices'")).Text.ShouldContain("seed");
        (await RunAsync($"{_mySql.Client} shop -e 'DELETE FROM invoices'")).ErrorText.ShouldContain("Only the leader of 'shop'");
        (await ListAsync()).ShouldNotContain("shop\t");
    }

    private static Task<CommandOutput> RunAsync(string script, TempFolder? folder = null) =>
        Command.RunAsync("sh", ["-c", script], workingDirectory: folder?.FullName);

    private static async Task<HealthReportEntry> WaitForHealthAsync(IHost host, bool hasWarning)
    {
        HealthReportEntry entry = default;
        await Eventually.IsTrueAsync($"the warning is {(hasWarning ? "shown" : "gone")}", async token =>
        {
            entry = (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(token)).Entries.Single().Value;
            return entry.Data.ContainsKey("warnings") == hasWarning;
        });
        return entry;
    }

    /// <summary>Sends the release's triggers in one command, as its migration did.</summary>
    private async Task CreateWithReleasedGuardAsync()
    {
        _mySql = await server.StartAsync();
        (await RunAsync(ShopDatabase.Create(_mySql, _name))).ShouldSucceed();
        string dump = await File.ReadAllTextAsync(new Released("09f42d42")["service/mysql.sql"]);
        IEnumerable<string> triggers = dump.Split("TRIGGER tenure_invoices_").Skip(1).Select(rest =>
            $"CREATE TRIGGER tenure_invoices_{rest.Split("*/;;")[0].Trim()};");
        await ExecuteAsync($"""
            CREATE TABLE invoices (Id bigint PRIMARY KEY AUTO_INCREMENT, Tick datetime(6), `Replica` text);
            INSERT INTO invoices (`Replica`) VALUES ('seed');
            {new TenureTables { Fences = ["shop"] }.Script(SqlDialect.MySql)}
            {string.Join('\n', triggers)}
            DO 0
            """);
    }

    /// <summary>Only the work of a tenant knows its database. It writes once. Any other work does nothing.</summary>
    private IHost BuildHost(bool hasModel, bool perTenant, LineLog log)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton<TimeProvider, ShortRounds>().AddSingleton<ILoggerProvider>(log)
            .AddHealthChecks().AddLeaderElection("shop");
        LeaderElectionBuilder election = builder.Services.AddLeaderElection("shop").UseSql(() => new MySqlConnection(ConnectionString));
        SqlFenceOptions options = new() { PerTenant = perTenant };
        if (hasModel) election.FenceDbContext<Books>(options).Services.AddDbContext<Books>(Configure);
        else election.WithSqlFence(_ => new MySqlDataSource(ConnectionString), options);
        election.RunWhileLeader(async (services, leadership, lost) =>
        {
            if (perTenant && hasModel) await services.GetRequiredService<Books>().Set<Invoice>().ExecuteDeleteAsync(lost);
            if (perTenant && !hasModel) await WriteAsync(services.GetRequiredService<SqlFence>(), leadership.Token);
            await Task.Delay(Timeout.Infinite, lost);
        });
        return builder.Build();
    }

    private async Task WriteAsync(SqlFence fence, FencingToken token)
    {
        await using MySqlConnection connection = new(ConnectionString);
        await fence.ExecuteAsync(connection, token, async (open, transaction, cancellationToken) =>
        {
            await using DbCommand command = open.CreateCommand();
            (command.CommandText, command.Transaction) = ("DELETE FROM invoices", transaction);
            await command.ExecuteNonQueryAsync(cancellationToken);
        });
    }

    private async Task ExecuteAsync(string sql)
    {
        await using MySqlConnection connection = new($"{ConnectionString};Allow User Variables=true");
        await connection.OpenAsync();
        await using MySqlCommand command = new(sql, connection);
        await command.ExecuteNonQueryAsync();
    }

    private async Task<string> ListAsync()
    {
        CommandOutput listed = await Command.RunAsync("sh", ["-c", _mySql.Client], Page.Blocks("sql", Section)[0]);
        listed.ShouldSucceed();
        return listed.Text;
    }

    private void Configure(DbContextOptionsBuilder options) => options.UseMySql(ConnectionString, new MySqlServerVersion("8.4"));

    private Books Open()
    {
        DbContextOptionsBuilder<Books> options = new();
        Configure(options.UseTableGuards());
        return new(options.Options);
    }

    /// <summary>It starts with the first test, which is skipped without MySQL.</summary>
    public sealed class Server : IAsyncLifetime
    {
        private MySqlServer? _server;

        public async Task<MySqlServer> StartAsync() => _server ??= await MySqlServer.StartMySqlAsync();

        public Task InitializeAsync() => Task.CompletedTask;

        public Task DisposeAsync() => _server?.DisposeAsync().AsTask() ?? Task.CompletedTask;
    }

    private sealed class Books(DbContextOptions<Books> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) =>
            modelBuilder.Entity<Invoice>().ToTable("invoices").WrittenOnlyByLeader("shop");
    }

    /// <summary>Shortens only the pause between two checks of the guards.</summary>
    private sealed class ShortRounds : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime.TotalSeconds == 30 ? dueTime / 100 : dueTime, period);
    }
}
