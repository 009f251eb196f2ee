using Microsoft.Extensions.Hosting;
using Npgsql;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>Jobs that the scheduler runs, among them the example of docs/reference/fences.md.</summary>
public sealed class ScheduledJobTests(PostgresDatabase postgres, SqliteDatabase sqlite)
    : IClassFixture<PostgresDatabase>, IClassFixture<SqliteDatabase>
{
    private readonly string _job = $"job-{Guid.NewGuid():n}";

    [SkippableFact]
    public async Task The_example_of_the_manual_writes_its_report()
    {
        await ProvisionAsync(postgres, "report");
        await using Shop shop = postgres.Open();
        await using NpgsqlDataSource source = NpgsqlDataSource.Create(shop.Database.GetConnectionString()!);
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(source).AddDbContext<Shop>(options => postgres.Configure(options, retry: true));

        builder.Services.AddLeaderElection("report")
            .UsePostgres()
            .FenceDbContext<Shop>()
            .RunOnSchedule<NightlyReport>("30 2 * * *", job => job.Attempts = 3);

        JobRun run = await RunAsync(builder.Build(), attempt: 1);

        (await shop.Reports.SingleAsync(report => report.Time == run.Tick.Time)).Orders.ShouldBe(1);
    }

    [SkippableTheory]
    [InlineData(true, 1971)]
    [InlineData(true, 2500)]
    [InlineData(false, 1971)]
    [InlineData(false, 2500)]
    public async Task A_run_that_fails_after_its_commit_is_repeated_without_a_second_effect(bool isPostgres, int year)
    {
        Database database = isPostgres ? postgres : sqlite;
        await ProvisionAsync(database, _job);
        IHost host = Build(options => database.Configure(options), new Calendar(year), attempts: 2, async (shop, tick) =>
        {
            await shop.Database.ExecuteOnceAsync(tick, _ => shop.AddOrderAsync($"{tick.Time.Year}"));
            if (tick.Attempt == 1) throw new FormatException();
        });

        (await RunAsync(host, attempt: 2)).Result.ShouldBe(RunResult.Succeeded);

        (await database.ReadAsync()).ShouldBe(["seed", $"{year}"]);
    }

    [Theory]
    [InlineData("")]
    [InlineData(";Default Timeout=31")]
    public async Task A_run_with_a_second_transaction_fails_in_each_attempt(string setting)
    {
        await ProvisionAsync(sqlite, _job);
        IHost host = Build(options => sqlite.Configure(options), TimeProvider.System, attempts: 2, async (shop, tick) =>
        {
            await shop.Database.ExecuteOnceAsync(tick, _ => shop.AddOrderAsync("first"));
            shop.Database.SetConnectionString(shop.Database.GetConnectionString() + setting);
            await shop.Database.ExecuteOnceAsync(tick, _ => shop.AddOrderAsync("second"));
        });

        (await RunAsync(host, attempt: 2)).Error.ShouldBe(nameof(InvalidOperationException));

        (await sqlite.ReadAsync()).ShouldBe(["seed", "first"]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_retry_after_a_lost_response_is_no_second_transaction(bool isByStrategy)
    {
        await ProvisionAsync(sqlite, _job);
        IHost host = Build(Configure, TimeProvider.System, attempts: 1, async (shop, tick) =>
        {
            Task<bool> WriteAsync() => shop.Database.ExecuteOnceAsync(tick, _ => shop.AddOrderAsync("once"));
            if (!isByStrategy) await Should.ThrowAsync<IOException>(WriteAsync);
            (await WriteAsync()).ShouldBeFalse();
        });

        (await RunAsync(host, attempt: 1)).Error.ShouldBeNull();

        (await sqlite.ReadAsync()).ShouldBe(["seed", "once"]);

        void Configure(DbContextOptionsBuilder options) =>
            sqlite.Configure(options.AddInterceptors(new FailingCommit(isCommitted: true)), retry: isByStrategy);
    }

    [Fact]
    public async Task A_renamed_job_is_fenced_under_its_first_name_and_keeps_the_cause_of_an_error()
    {
        await ProvisionAsync(sqlite, _job);
        using IHost host = Leader.Build(_job, election => election
            .FenceDbContext<Shop>()
            .RunOnSchedule(Schedule.Never, RunAsync, job =>
            {
                job.FormerName = $"first-{_job}";
                job.KeepErrorMessages = true;
            })
            .Services.AddDbContext<Shop>(options => sqlite.Configure(options)));
        ScheduledJob job = host.Services.GetRequiredService<ScheduledJob>();

        await job.RunNowAsync();
        await host.StartAsync();
        string message = await Eventually.HasAsync(
            "the message", async token => await job.GetHistoryAsync(token) is [var run] ? run.ErrorMessage : null);
        await host.StopAsync();

        message.ShouldContain("UNIQUE constraint failed");
        (await sqlite.ReadAsync()).ShouldBe(["seed", $"first-{_job}"]);

        static async Task RunAsync(IServiceProvider services, Tick tick, Leadership leadership, CancellationToken lost)
        {
            Shop shop = services.GetRequiredService<Shop>();
            await shop.Database.ExecuteOnceAsync(tick, _ => shop.AddOrderAsync(leadership.Token.Scope), lost);
            shop.Entry(await shop.Orders.FirstAsync(lost)).State = EntityState.Added;
            await shop.SaveChangesAsync(lost);
        }
    }

    private static async Task ProvisionAsync(Database database, string job)
    {
        await database.ResetAsync();
        await using Shop shop = database.Open();
        await shop.Database.CreateFenceAsync(job);
    }

    /// <summary>Requests a run, and returns the attempt when it has ended.</summary>
    private static async Task<JobRun> RunAsync(IHost host, int attempt)
    {
        using (host)
        {
            await host.StartAsync();
            ScheduledJob job = host.Services.GetRequiredService<ScheduledJob>();
            await Eventually.IsTrueAsync("the job exists", async token => await job.GetStatusAsync(token) is not null);
            await job.RunNowAsync();
            JobRun? run = null;
            await Eventually.IsTrueAsync("the attempt has ended", async token => (run = (await job.GetStatusAsync(token))!.Runs
                .FirstOrDefault(each => each.IsManual && each.Tick.Attempt == attempt && each.Result != RunResult.Running)) is not null);
            await host.StopAsync();
            return run!;
        }
    }

    private IHost Build(Action<DbContextOptionsBuilder> configure, TimeProvider clock, int attempts, Func<Shop, Tick, Task> work) =>
        Leader.Build(_job, election => election
            .FenceDbContext<Shop>()
            .RunOnSchedule(
                "0 0 29 2 *",
                (services, tick, _, _) => work(services.GetRequiredService<Shop>(), tick),
                job => (job.Attempts, job.RetryDelay) = (attempts, TimeSpan.Zero))
            .Services.AddSingleton(clock).AddDbContext<Shop>(configure));

    /// <summary>A fake clock that always returns 1 June of the given year.</summary>
    private sealed class Calendar(int year) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => new(year, 6, 1, 0, 0, 0, TimeSpan.Zero);
    }

#pragma warning disable IDE0040 // On the page, the class is not nested.
    sealed class NightlyReport(Shop shop) : IScheduledWork
    {
        public async Task RunAsync(Tick tick, Leadership leadership, CancellationToken lost) =>
            await shop.Database.ExecuteOnceAsync(tick, async token =>
            {
                shop.Add(new Report { Time = tick.Time, Orders = await shop.Orders.CountAsync(token) });
            }, lost);
    }
}
