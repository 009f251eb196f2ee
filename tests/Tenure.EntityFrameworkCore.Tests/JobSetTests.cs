using System.Data.Common;
using Dapper;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.Hosting;
using Npgsql;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>Hosts whose jobs share one fence.</summary>
public sealed class JobSetTests(PostgresDatabase postgres, MariaDatabase maria, SqliteDatabase sqlite)
    : IClassFixture<PostgresDatabase>, IClassFixture<MariaDatabase>, IClassFixture<SqliteDatabase>
{
    private readonly string _set = $"set-{Guid.NewGuid():n}";
    private readonly string _job = $"job-{Guid.NewGuid():n}";

    [Theory]
    [InlineData("context")]
    [InlineData("callback")]
    [InlineData("lock")]
    [InlineData("fence")]
    [InlineData("singleton")]
    public async Task A_job_writes_until_its_own_row_has_a_later_token(string way)
    {
        using IHost host = await StartAsync(sqlite, async (services, _, lost) =>
        {
            Leadership leadership = Leadership.Current!;
            ILeaderElection other = services.GetRequiredKeyedService<ILeaderElection>("lock");
            await using Leadership? held = way == "lock" ? await other.CampaignAsync(lost) : null;
            Leadership.Current.ShouldBe(leadership);
            await WriteAsync(way, services, leadership.Token);
            await RaiseAsync(sqlite, leadership.Token.Number + 1);
            await Should.ThrowAsync<FenceRefusedException>(WriteAsync(way, services, leadership.Token));
        });

        (await RunAsync(JobOf(host))).Error.ShouldBeNull();

        (await sqlite.ReadAsync()).ShouldBe(["seed", way]);
    }

    [Fact]
    public async Task A_failed_tick_that_runs_again_after_a_later_one_has_one_effect()
    {
        int runs = 0;
        using IHost host = await StartAsync(sqlite, (services, tick, _) =>
        {
            if (++runs == 1) throw new FormatException();
            Shop shop = services.GetRequiredService<Shop>();
            return shop.AddOrderAsync(tick.Id);
        }, isAtomic: true);
        Tick monday = (await RunAsync(JobOf(host))).Tick;
        Tick tuesday = (await RunAsync(JobOf(host))).Tick;

        // Both were requested, so the second may have been the repair of the first.
        await Should.ThrowAsync<LeaderElectionException>(JobOf(host).RunAgainAsync(monday));
        foreach (Tick tick in (Tick[])[monday, monday, tuesday])
            (await RunAsync(JobOf(host).AllowRepeats(), tick)).Result.ShouldBe(RunResult.Succeeded);

        (await sqlite.ReadAsync()).ShouldBe(["seed", tuesday.Id, monday.Id]);
    }

    [SkippableTheory]
    [InlineData("asynchronous")]
    [InlineData("synchronous")]
    [InlineData("command")]
    [InlineData("claim")]
    [InlineData("atomic")]
    [InlineData("left open")]
    [InlineData("left open", true)]
    public async Task The_next_tick_spares_a_request_that_got_the_jobs_session(string way, bool isPooled = false)
    {
        await maria.ResetAsync();
        await using Shop setup = maria.Open();
        string oneSession = $"{setup.Database.GetConnectionString()};ConnectionReset=false;MaximumPoolSize=1;ApplicationName={_job}";
        using IHost host = await StartAsync(maria, async (services, tick, lost) =>
        {
            Shop shop = services.GetRequiredService<Shop>();
            if (way == "left open") await shop.Database.OpenConnectionAsync(lost);
            if (way is "asynchronous" or "atomic") await shop.AddOrderAsync(way);
            else if (way == "synchronous") shop.Add(new Order { Text = way }).Context.SaveChanges();
            else if (way == "command") await shop.Orders.ExecuteDeleteAsync(lost);
            else await shop.ClaimAndCommitAsync(tick, () => shop.AddOrderAsync(way));
        }, isPooled, isAtomic: way == "atomic", oneSession);
        (await RunAsync(JobOf(host))).Error.ShouldBeNull();
        await using AsyncServiceScope scope = host.Services.CreateAsyncScope();
        Shop request = scope.ServiceProvider.GetRequiredService<Shop>();
        await request.Database.BeginTransactionAsync();

        await RaiseAsync(maria, long.MaxValue);

        await request.Database.CommitTransactionAsync();
    }

    [SkippableTheory]
    [InlineData("begin", false)]
    [InlineData("claim", false)]
    [InlineData("check", false)]
    [InlineData("check in a fenced context", false)]
    [InlineData("begin", true)]
    public async Task The_next_tick_spares_a_request_after_a_job_has_committed_by_itself(string way, bool poolResets)
    {
        await maria.ResetAsync();
        await using Shop request = maria.Open();
        string oneSession = request.Database.GetConnectionString()
            + $";ConnectionReset={poolResets};MaximumPoolSize=1;ApplicationName={_job}";
        using IHost host = await StartAsync(maria, async (services, tick, lost) =>
        {
            FencingToken token = Leadership.Current!.Token;
            SqlFence fence = services.GetRequiredKeyedService<SqlFence>(_set);
            bool isFenced = way == "check in a fenced context";
            await using Shop shop = isFenced ? services.GetRequiredService<Shop>() : maria.Open();
            shop.Database.SetConnectionString(oneSession);
            await shop.Database.OpenConnectionAsync(lost);
            DbConnection connection = shop.Database.GetDbConnection();
            if (way is "begin" or "claim")
            {
                DbTransaction transaction = await fence.BeginTransactionAsync(connection, token, lost);
                if (way == "claim") await fence.ClaimOnceAsync(transaction, token, tick, lost);
                await transaction.CommitAsync(lost);
                return;
            }

            await using IDbContextTransaction borrowed = await shop.Database.BeginTransactionAsync(lost);
            await fence.CheckAsync(borrowed.GetDbTransaction(), token, lost);
            await borrowed.CommitAsync(lost);
        });
        JobRun run = await RunAsync(JobOf(host));
        request.Database.SetConnectionString(oneSession);
        await request.Database.BeginTransactionAsync();

        await RaiseAsync(maria, long.MaxValue);

        await request.Database.CommitTransactionAsync();
        run.Error.ShouldBeNull();
    }

    [Fact]
    public async Task A_renamed_job_keeps_its_row_in_a_database_that_outlives_the_tokens()
    {
        await ProvisionAsync(sqlite, _set, _job);
        await RaiseAsync(sqlite, long.MaxValue / 2);
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.UseInMemoryElections().AddDbContext<Shop>(options => sqlite.Configure(options)).AddTenure<Shop>(_set)
            .AddAtomicJob<Shop>("renamed", Schedule.Never, (shop, tick, _) => shop.AddOrderAsync(tick.Job), job => job.FormerName = _job);
        using IHost host = builder.Build();
        await host.StartAsync();

        (await RunAsync(host.Services.GetRequiredService<JobSet>().GetJob("renamed"))).Error.ShouldBeNull();

        (await sqlite.ReadAsync()).ShouldBe(["seed", _job]);
    }

    [Fact]
    public async Task A_fence_that_keeps_one_token_is_refused_at_startup()
    {
        await sqlite.ResetAsync();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddDbContext<Shop>(options => sqlite.Configure(options)).AddTenure<Shop>(_set)
            .ConfigureElections(election => election.UseInMemory().WithFence(_ => new MemoryFence(_set)))
            .AddJob<Shop>(_job, Schedule.Never, (_, _) => Task.CompletedTask);
        using IHost host = builder.Build();

        (await Should.ThrowAsync<Exception>(host.StartAsync())).Message.ShouldContain("MemoryFence keeps one token");
    }

    [SkippableFact]
    public async Task Each_tenant_has_one_effect_in_its_own_database()
    {
        await postgres.ResetAsync();
        await using Shop setup = postgres.Open();
        string server = setup.Database.GetConnectionString()!;
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddScoped<Tenant>().AddDbContext<Shop>((services, options) =>
            TestContext.AllowMany(options).UseNpgsql(Of(services.GetRequiredService<Tenant>().Name)));
        string[] tenants = [$"acme_{Guid.NewGuid():n}", $"zenith_{Guid.NewGuid():n}"];
        builder.Services.AddTenure<Shop>("shop")
            .ConfigureElections(election => election.UsePostgres(server))
            .Configure(options => options.Fence.PerTenant = true)
            .UseTenants<Tenant>((_, _) => Task.FromResult(tenants), (scope, name) => scope.GetRequiredService<Tenant>().Name = name)
            .AddAtomicTenantJob<Shop>(
                "statement",
                Schedule.Never,
                (shop, _, tick, token) =>
                {
                    shop.Add(new Report { Time = tick.Time });
                    return shop.SaveChangesAsync(token);
                },
                job => job.Attempts = 1);
        using IHost host = builder.Build();
        await host.StartAsync();
        foreach (string tenant in tenants)
        {
            ScheduledJob job = host.Services.GetRequiredService<JobSet>().GetJob($"statement:{tenant}");
            JobRun withoutDatabase = await RunAsync(job);
            withoutDatabase.Result.ShouldBe(RunResult.Failed);
            setup.Database.SetConnectionString(Of(tenant));
            await setup.Database.EnsureCreatedAsync();

            (await RunAsync(job, withoutDatabase.Tick)).Error.ShouldBeNull();
            (await RunAsync(job, withoutDatabase.Tick)).Error.ShouldBeNull();

            (await setup.Reports.Select(report => report.Time).SingleAsync()).ShouldBe(withoutDatabase.Tick.Time);
        }

        await host.StopAsync();

        string Of(string? tenant) => new NpgsqlConnectionStringBuilder(server) { Database = tenant }.ToString();
    }

    private static async Task ProvisionAsync(Database database, params string[] fences)
    {
        await database.ResetAsync();
        await using Shop shop = database.Open();
        foreach (string fence in fences) await shop.Database.CreateFenceAsync(fence);
    }

    private static Task WriteAsync(string way, IServiceProvider services, FencingToken token)
    {
        if (way == "callback")
        {
            IDbContextFactory<Shop> factory = services.GetRequiredService<IDbContextFactory<Shop>>();
            using (ExecutionContext.SuppressFlow()) return Task.Run(() => factory.CreateDbContext().AddOrderAsync(way));
        }

        Shop shop = services.GetRequiredService<Shop>();
        if (way is "context" or "lock") return shop.AddOrderAsync(way);
        SqlFence fence = way == "fence"
            ? services.GetRequiredService<SqlFence>()
            : services.GetRequiredService<Repository>().Fence;
        return fence.ExecuteAsync(shop.Database.GetDbConnection(), token, (connection, transaction, _) =>
            connection.ExecuteAsync("INSERT INTO orders (text) VALUES (@way)", new { way }, transaction));
    }

    /// <summary>Requests a new tick or a past one, and returns the run when it has ended.</summary>
    private static async Task<JobRun> RunAsync(ScheduledJob job, Tick? past = null)
    {
        await Eventually.IsTrueAsync("the job exists", async token => await job.GetStatusAsync(token) is not null);
        IReadOnlyList<JobRun> runs = (await job.GetStatusAsync())!.Runs;
        int before = runs.Count;
        await (past is null ? job.RunNowAsync() : job.RunAgainAsync(past));
        await Eventually.IsTrueAsync("the run has ended", async token =>
        {
            runs = (await job.GetStatusAsync(token))!.Runs;
            return runs.Count(run => run.Result != RunResult.Running) > before;
        });
        return runs[0];
    }

    private ScheduledJob JobOf(IHost host) => host.Services.GetRequiredService<JobSet>().GetJob(_job);

    private async Task RaiseAsync(Database database, long number)
    {
        await using Shop shop = database.Open();
        await shop.Database.OpenConnectionAsync();
        DbConnection connection = shop.Database.GetDbConnection();
        await new SqlFence(_job).RaiseAsync(connection, FencingToken.Create(_job, number, "next"));
    }

    private async Task<IHost> StartAsync(
        Database database,
        Func<IServiceProvider, Tick, CancellationToken, Task> work,
        bool isPooled = false,
        bool isAtomic = false,
        string? onMariaDb = null)
    {
        await ProvisionAsync(database, _set);
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.UseInMemoryElections().AddSingleton<Repository>();
        if (isPooled) builder.Services.AddDbContextPool<Shop>(Configure);
        else builder.Services.AddDbContextFactory<Shop>(Configure);
        builder.Services.AddLeaderElection("lock").WithSqlFence(new SqlFenceOptions { PerTenant = true });
        TenureBuilder tenure = builder.Services.AddTenure<Shop>(_set)
            .ConfigureElections(election => election.Configure(options => options.LeaseDuration = TimeSpan.FromMinutes(5)))
            .Configure(options => options.ConfigureJobDefaults(job => job.Attempts = 1));
        _ = isAtomic ? tenure.AddAtomicJob(_job, Schedule.Never, work) : tenure.AddJob(_job, Schedule.Never, work);
        IHost host = builder.Build();
        await host.StartAsync();
        return host;

        void Configure(DbContextOptionsBuilder options)
        {
            database.Configure(options);
            if (onMariaDb is not null) options.UseMySql(onMariaDb, new MariaDbServerVersion("10.11"));
        }
    }

    private sealed record Repository(SqlFence Fence);

    private sealed class Tenant
    {
        public string? Name { get; set; }
    }
}
