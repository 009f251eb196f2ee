using Microsoft.Extensions.Hosting;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>Jobs that the scheduler runs, and that claim their ticks in their own transactions.</summary>
public sealed class ScheduledJobTests(PostgresDatabase postgres, SqliteDatabase sqlite)
    : IClassFixture<PostgresDatabase>, IClassFixture<SqliteDatabase>
{
    private readonly string _job = $"job-{Guid.NewGuid():n}";

    [SkippableTheory]
    [InlineData(true, 1971)]
    [InlineData(true, 2500)]
    [InlineData(false, 1971)]
    [InlineData(false, 2500)]
    public async Task A_run_that_fails_after_its_commit_is_repeated_without_a_second_effect(bool isPostgres, int year)
    {
        Database database = isPostgres ? postgres : sqlite;
        await database.ResetAsync();
        IHost host = Build(options => database.Configure(options), new Calendar(year), attempts: 2, async (shop, tick) =>
        {
            await shop.ClaimAndCommitAsync(tick, () => shop.AddOrderAsync($"{tick.Time.Year}"));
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
        await sqlite.ResetAsync();
        IHost host = Build(options => sqlite.Configure(options), TimeProvider.System, attempts: 2, async (shop, tick) =>
        {
            await shop.ClaimAndCommitAsync(tick, () => shop.AddOrderAsync("first"));
            shop.Database.SetConnectionString(shop.Database.GetConnectionString() + setting);
            await shop.ClaimAndCommitAsync(tick, () => shop.AddOrderAsync("second"));
        });

        (await RunAsync(host, attempt: 2)).Error.ShouldBe(nameof(InvalidOperationException));

        (await sqlite.ReadAsync()).ShouldBe(["seed", "first"]);
    }

    [Fact]
    public async Task A_context_claims_its_tick_in_one_database_after_another()
    {
        SqliteDatabase other = new();
        try
        {
            await sqlite.ResetAsync();
            await other.ResetAsync();
            await using Shop ofOther = other.Open();
            IHost host = Build(options => sqlite.Configure(options), TimeProvider.System, attempts: 1, async (shop, tick) =>
            {
                await shop.ClaimAndCommitAsync(tick, () => shop.AddOrderAsync("first"));
                shop.Database.SetConnectionString(ofOther.Database.GetConnectionString());
                await shop.ClaimAndCommitAsync(tick, () => shop.AddOrderAsync("second"));
            });

            (await RunAsync(host, attempt: 1)).Error.ShouldBeNull();

            (await sqlite.ReadAsync()).ShouldBe(["seed", "first"]);
            (await other.ReadAsync()).ShouldBe(["seed", "second"]);
        }
        finally
        {
            await other.DisposeAsync();
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_retry_after_a_lost_response_is_no_second_transaction(bool isByStrategy)
    {
        await sqlite.ResetAsync();
        IHost host = Build(Configure, TimeProvider.System, attempts: 1, async (shop, tick) =>
        {
            Task<bool> WriteAsync() => shop.ClaimAndCommitAsync(tick, () => shop.AddOrderAsync("once"));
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
        await sqlite.ResetAsync();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.UseInMemoryElections().AddDbContext<Shop>(options => sqlite.Configure(options)).AddTenure<Shop>($"of-{_job}")
            .AddJob<Shop>(_job, Schedule.Never, RunAsync, job => (job.FormerName, job.Attempts) = ($"first-{_job}", 1));
        using IHost host = builder.Build();

        ScheduledJob job = await StartAndRequestAsync(host);
        string message = await Eventually.HasAsync(
            "the message", async token => await job.GetHistoryAsync(token) is [var run] ? run.ErrorMessage : null);
        await host.StopAsync();

        message.ShouldContain("UNIQUE constraint failed");
        (await sqlite.ReadAsync()).ShouldBe(["seed", $"first-{_job}"]);

        static async Task RunAsync(Shop shop, Tick tick, CancellationToken lost)
        {
            await shop.ClaimAndCommitAsync(tick, () => shop.AddOrderAsync(Leadership.Current!.Token.Scope));
            shop.Entry(await shop.Orders.FirstAsync(lost)).State = EntityState.Added;
            await shop.SaveChangesAsync(lost);
        }
    }

    private async Task<ScheduledJob> StartAndRequestAsync(IHost host)
    {
        await host.StartAsync();
        ScheduledJob job = host.Services.GetRequiredService<JobSet>().GetJob(_job);
        await Eventually.IsTrueAsync("the job exists", async token => await job.GetStatusAsync(token) is not null);
        await job.RunNowAsync();
        return job;
    }

    /// <summary>Requests a run, and returns the attempt when it has ended.</summary>
    private async Task<JobRun> RunAsync(IHost host, int attempt)
    {
        using (host)
        {
            ScheduledJob job = await StartAndRequestAsync(host);
            JobRun? run = null;
            await Eventually.IsTrueAsync("the attempt has ended", async token => (run = (await job.GetStatusAsync(token))!.Runs
                .FirstOrDefault(each => each.IsManual && each.Tick.Attempt == attempt && each.Result != RunResult.Running)) is not null);
            await host.StopAsync();
            return run!;
        }
    }

    private IHost Build(Action<DbContextOptionsBuilder> configure, TimeProvider clock, int attempts, Func<Shop, Tick, Task> work)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(clock).AddTenure<Shop>($"of-{_job}")
            .ConfigureElections(election => election.UseInMemory().Configure(options => options.LeaseDuration = TimeSpan.FromMinutes(5)))
            .AddJob<Shop>(
                _job, "0 0 29 2 *", (shop, tick, _) => work(shop, tick), job => (job.Attempts, job.RetryDelay) = (attempts, TimeSpan.Zero));
        // The interceptor that loses a commit has to follow those of the fence.
        builder.Services.AddDbContext<Shop>(configure);
        return builder.Build();
    }

    /// <summary>A fake clock that always returns 1 June of the given year.</summary>
    private sealed class Calendar(int year) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => new(year, 6, 1, 0, 0, 0, TimeSpan.Zero);
    }
}
