using System.Data.Common;
using Dapper;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Tenure.Sql.Tests;

/// <summary>
/// One replica of a service whose elections and fences are in two databases, with a user that has only the script's grants. Its
/// jobs tick once a day, half a day from now, and a test moves their clock by whole days.
/// </summary>
internal sealed class RepairedShop(Database server) : IAsyncDisposable
{
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(15);

    private readonly List<Installation> _databases = [];
    private readonly ShiftedClock _clock = new();
    private readonly DateTimeOffset _lastTick =
        DateTimeOffset.FromUnixTimeSeconds(DateTimeOffset.UtcNow.AddHours(-12).ToUnixTimeSeconds() / 3600 * 3600);
    private IHost? _host;

    public Installation App => _databases[0];

    public Installation Store { get; set; } = null!;

    /// <summary>Holds the elections instead of <see cref="Store"/>.</summary>
    public string? Directory { get; set; }

    /// <summary>Holds the elections instead of <see cref="Store"/>.</summary>
    public Func<string, IVersionedObject>? Records { get; set; }

    public LineLog Log { get; } = new(LogLevel.Warning);

    public long TokensAbove { get; set; }

    public int Day { get => _clock.Days; set => _clock.Days = value; }

    public string Daily => $"0 {_lastTick.Hour} * * *";

    public IServiceProvider Services => _host!.Services;

    public TenureRepair Repair => Services.GetRequiredService<TenureRepair>();

    public static async Task<RepairedShop> CreateAsync(Database server)
    {
        RepairedShop shop = new(server);
        Installation app = await shop.NewDatabaseAsync();
        await app.ExecuteAsync("CREATE TABLE effect (job varchar(50), day integer)");
        if (server.Dialect != SqlDialect.Sqlite) await app.ExecuteAsync($"GRANT INSERT ON effect TO {app.User}");
        shop.Store = await shop.NewDatabaseAsync();
        return shop;
    }

    /// <summary>Returns a function that restores these tables.</summary>
    public static async Task<Func<Task>> BackUpAsync(Installation database, params string[] tables)
    {
        foreach (string table in tables) await database.ExecuteAsync($"CREATE TABLE {table}_backup AS SELECT * FROM {table}");
        string restore = string.Concat(tables.Select(table => $"DELETE FROM {table}; INSERT INTO {table} SELECT * FROM {table}_backup; "));
        return () => database.ExecuteAsync($"BEGIN; {restore}COMMIT");
    }

    public async Task<Installation> NewDatabaseAsync()
    {
        Installation created = await Installation.CreateAsync(server);
        _databases.Add(created);
        string? user = server.Dialect == SqlDialect.Sqlite ? null : created.User;
        string script = new TenureTables { Fences = ["shop"], Groups = ["orders"], GrantTo = user }.Script(server.Dialect);
        (await created.RunInClientAsync(script)).ShouldSucceed();
        return created;
    }

    /// <summary>Starts the application <c>shop</c> with these jobs. Only <c>orders</c> is a group.</summary>
    public async Task RestartAsync(params string[] names)
    {
        await StopAsync();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(Log);
        IServiceCollection services = builder.Services.AddSingleton(App.Service).AddSingleton<TimeProvider>(_clock);
        string[] jobs = [.. names.Except(["orders"])];
        TenureBuilder shop = services.AddTenure("shop").ConfigureElections(election => Elect(election));
        foreach (string job in jobs) shop.AddJob<IServiceProvider>(job, Daily, CommitAsync, options => options.Attempts = 1);
        if (names.Contains("orders"))
        {
            Elect(services.AddLeaderElection("orders")).WithSqlFence()
                .RunForEachPartition(1, IdleAsync, group => group.SettleTime = TimeSpan.Zero);
        }

        _host = builder.Build();
        await _host.StartAsync();
        foreach (string job in jobs) await UntilAsync(job, _ => true);
    }

    public ScheduledJob Job(string name) => Services.GetRequiredService<JobSet>().GetJob(name);

    public Task<JobStatus> UntilAsync(string job, Func<JobStatus, bool> holds) => Eventually.HasAsync(
        $"'{job}' has the expected status",
        async ended => await Job(job).GetStatusAsync(ended) is { } found && holds(found) ? found : null);

    public DateTimeOffset TickOf(int day) => _lastTick.AddDays(day);

    /// <summary>Waits until these jobs have run or skipped the tick of a day.</summary>
    public async Task PassAsync(int day, params string[] jobs)
    {
        Day = day;
        foreach (string job in jobs)
        {
            JobStatus passed = await UntilAsync(job, status => status.NextTick > TickOf(day) && status.Runs[0].Result != RunResult.Running);
            passed.Runs[0].Result.ShouldNotBe(RunResult.Failed, string.Join('\n', Log.Lines.Select(line => line.TextWithCause)));
        }
    }

    /// <summary>Returns the days of a job's effects, in order.</summary>
    public async Task<int[]> EffectsAsync(string job) =>
        [.. (await App.ReadAsync($"SELECT day FROM effect WHERE job = '{job}'")).Select(int.Parse).Order()];

    public Task ShouldReportAsync(string kind, string text = "") => Eventually.IsTrueAsync(
        $"health reports {kind} {text}",
        async _ => (await CheckAsync()).Entries.Values.Any(
            check => $"{check.Data.GetValueOrDefault("problems")}".Contains(kind) && check.Description!.Contains(text)));

    public Task ShouldBeHealthyAsync() =>
        Eventually.IsTrueAsync("the service is healthy", async _ => (await CheckAsync()).Status == HealthStatus.Healthy);

    public Task<CommandOutput> RunAsync(params string[] arguments) => TenureCommand.RunAsync(Directory is null
        ? [.. arguments, "--backend", Store.Kind, "--connection", Store.ServiceConnectionString]
        : [.. arguments, "--directory", Directory]);

    public Task<CommandOutput> RunRepairAsync(params string[] arguments) =>
        RunAsync(["repair", .. arguments, "--fence-database", App.Kind, "--fence-connection", App.ServiceConnectionString]);

    public async Task StopAsync()
    {
        using IHost? host = _host;
        _host = null;
        if (host is not null) await host.StopAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        foreach (Installation database in _databases) await database.DisposeAsync();
        Log.Dispose();
    }

    private static Task IdleAsync(IServiceProvider services, Partition partition, Leadership leadership, CancellationToken lost) =>
        Task.Delay(Timeout.Infinite, lost);

    private Task<HealthReport> CheckAsync() => Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();

    private async Task CommitAsync(IServiceProvider services, Tick tick, CancellationToken lost)
    {
        await using DbConnection connection = await services.GetRequiredService<DbDataSource>().OpenConnectionAsync(lost);
        await using DbTransaction transaction = await connection.BeginTransactionAsync(lost);
        if (!await services.GetRequiredService<SqlFence>().ClaimOnceAsync(transaction, Leadership.Current!.Token, tick, lost)) return;
        await connection.ExecuteAsync("INSERT INTO effect VALUES (@Job, @Days)", new { tick.Job, (tick.Time - _lastTick).Days });
        await transaction.CommitAsync(lost);
    }

    private LeaderElectionBuilder Elect(LeaderElectionBuilder election)
    {
        election.Configure(options =>
        {
            options.TokensAbove = TokensAbove;
            options.RetryDelay = TimeSpan.FromMilliseconds(500);
        });
        if (Records is not null)
            return election.UseRecords((_, name) => Records(name), options => options.AttemptTimeout = Eventually.Deadline);
        if (Directory is not null) return election.UseLocal(local => local.Directory = Directory);
        return Store.Service is NpgsqlDataSource postgres
            ? election.UsePostgres(postgres, options => options.AttemptTimeout = AttemptTimeout)
            : election.UseSql(Store.Service, options => options.AttemptTimeout = AttemptTimeout);
    }

    private sealed class ShiftedClock : TimeProvider
    {
        public int Days { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddDays(Days);
    }
}
