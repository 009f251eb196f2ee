using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Time.Testing;

namespace Tenure.EntityFrameworkCore.Tests.Application;

public sealed class PostgresJobDefaultsTests(OnPostgres server) : JobDefaultsTests<OnPostgres>(server);

[Trait("Category", "All")]
public sealed class MariaDbJobDefaultsTests(OnMariaDb server) : JobDefaultsTests<OnMariaDb>(server);

[Trait("Category", "All")]
public sealed class SqliteJobDefaultsTests(OnSqlite server) : JobDefaultsTests<OnSqlite>(server);

/// <summary>What a daily job of <c>AddTenure</c> does without any option. Its ticks follow a fake clock, from 1 March at noon.</summary>
public abstract class JobDefaultsTests<TServer>(TServer server) : IClassFixture<TServer>
    where TServer : Server
{
    private const int NeedsAttention = 350;

    private readonly FakeTimeProvider _clock = new(At(day: 1, hour: 12));

    [SkippableTheory]
    [InlineData("bill")]
    [InlineData("bill:north")]
    public async Task An_atomic_job_that_takes_its_tick_bills_the_last_day_of_an_outage_and_lists_the_others(string job)
    {
        NewDatabase database = await server.NewDatabaseAsync();
        await DeployAndStopAsync(database, job, Add);

        _clock.SetUtcNow(At(day: 15, hour: 12));
        await using Replica replica = await StartAsync(database, Add);

        JobStatus status = await WaitForSuccessAsync(replica, job, At(day: 15, hour: 2));
        (await database.ReadAsync()).ShouldBe(["15"]);
        status.FailedRanges.Select(range => (range.First.Day, range.Last.Day, range.Count)).ShouldBe([(2, 14, 13)]);
        await WaitForHealthAsync(replica, HealthStatus.Degraded, "13 ticks since 2026-03-02T02:00:00Z are undone");

        ScheduledJob bill = replica.Services.GetRequiredService<JobSet>().GetJob(job);
        await bill.DismissFailuresAsync(from: null, to: At(day: 10, hour: 12));
        (await bill.RunFailedTicksAsync()).Ticks.ShouldBe(4);
        await WaitForHealthAsync(replica, HealthStatus.Healthy);
        (await database.ReadAsync()).ShouldBe(["15", "11", "12", "13", "14"]);

        void Add(TenureBuilder shop) => _ = job == "bill"
            ? shop.AddAtomicJob<Clerk>("bill", "0 2 * * *", BillAsync)
            : shop.UseTenants<Idle>((_, _) => Task.FromResult<string[]>(["north"]))
                .AddAtomicTenantJob<Clerk>("bill", "0 2 * * *", (clerk, _, tick, token) => BillAsync(clerk, tick, token));
    }

    [SkippableTheory]
    [InlineData(null, 2)]
    [InlineData(MissedTicks.Latest, 0)]
    public async Task An_atomic_job_without_its_tick_runs_once_and_lists_the_other_days(MissedTicks? chosen, int listed)
    {
        NewDatabase database = await server.NewDatabaseAsync();
        await DeployAndStopAsync(database, "bill", Add);

        _clock.SetUtcNow(At(day: 4, hour: 12));
        await using Replica replica = await StartAsync(database, Add);

        (await WaitForSuccessAsync(replica, "bill", At(day: 4, hour: 2))).FailedTicks.Count.ShouldBe(listed);
        await Should.ThrowAsync<LeaderElectionException>(replica.Job("bill").RunAgainAsync(At(day: 3, hour: 2)));
        (await database.ReadAsync()).ShouldBe(["fee"]);
        await replica.Job("bill").AllowRepeats().RunAgainAsync(At(day: 3, hour: 2));
        await WaitForSuccessAsync(replica, "bill", At(day: 3, hour: 2));
        (await database.ReadAsync()).ShouldBe(["fee", "fee"]);

        void Add(TenureBuilder shop) => shop.AddAtomicJob<Clerk>("bill", "0 2 * * *", (clerk, _) => clerk.WriteAsync("fee"), options =>
        {
            options.Missed = chosen;
            Bind(options);
        });
    }

    [SkippableFact]
    public async Task An_atomic_job_that_moves_to_a_later_hour_skips_the_days_second_tick_which_can_be_run_by_hand()
    {
        NewDatabase database = await server.NewDatabaseAsync();
        await using (Replica first = await StartAsync(database, shop => shop.AddAtomicJob<Clerk>("bill", "0 13 * * *", BillAsync)))
        {
            await WaitForAsync(first, "bill", _ => true);
            _clock.SetUtcNow(At(day: 1, hour: 13));
            await WaitForSuccessAsync(first, "bill", At(day: 1, hour: 13));
        }

        await using Replica replica = await StartAsync(database, shop => shop.AddAtomicJob<Clerk>("bill", "0 15 * * *", BillAsync));
        await WaitForAsync(replica, "bill", status => status.Expression == "0 15 * * *");
        _clock.SetUtcNow(At(day: 2, hour: 15));

        JobStatus moved = await WaitForSuccessAsync(replica, "bill", At(day: 2, hour: 15));
        (await database.ReadAsync()).ShouldBe(["1", "2"]);
        moved.Skips.ShouldHaveSingleItem().Reason.ShouldBe(TickSkipReason.ScheduleChanged);
        await Should.ThrowAsync<LeaderElectionException>(replica.Job("bill").RunAgainAsync(At(day: 1, hour: 15)));
        await replica.Job("bill").AllowRepeats().RunAgainAsync(At(day: 1, hour: 15));
        await WaitForSuccessAsync(replica, "bill", At(day: 1, hour: 15));
        (await database.ReadAsync()).ShouldBe(["1", "2", "1"]);
    }

    [SkippableFact]
    public async Task An_undone_tick_degrades_the_health_after_later_successes_until_it_is_dismissed()
    {
        NewDatabase database = await server.NewDatabaseAsync();
        await using Replica replica = await StartAsync(database, shop => shop.AddAtomicJob<Clerk>(
            "bill",
            "0 2 * * *",
            (clerk, tick, token) => tick.Time.Day == 2 ? throw new IOException("no paper") : BillAsync(clerk, tick, token),
            options => options.Attempts = 1));
        await WaitForAsync(replica, "bill", _ => true);

        _clock.SetUtcNow(At(day: 3, hour: 12));
        await WaitForSuccessAsync(replica, "bill", At(day: 3, hour: 2));

        await WaitForHealthAsync(replica, HealthStatus.Degraded, "the tick 2026-03-02T02:00:00Z is undone");
        await replica.Job("bill").DismissFailuresAsync();
        await WaitForHealthAsync(replica, HealthStatus.Healthy);
    }

    [SkippableFact]
    public async Task A_day_that_was_repaired_with_a_requested_run_is_not_billed_again()
    {
        NewDatabase database = await server.NewDatabaseAsync();
        await using Replica replica = await StartAsync(database, shop => shop.AddAtomicJob<Clerk>(
            "bill",
            "0 2 * * *",
            (clerk, tick, token) => tick.IsManual ? BillAsync(clerk, tick, token) : throw new IOException("no paper"),
            options => options.Attempts = 1));
        await WaitForAsync(replica, "bill", _ => true);
        _clock.SetUtcNow(At(day: 2, hour: 9));
        await WaitForAsync(replica, "bill", status => status.FailedTickCount == 1);

        await replica.Job("bill").RunNowAsync();
        await WaitForSuccessAsync(replica, "bill", At(day: 2, hour: 9));

        await WaitForHealthAsync(replica, HealthStatus.Degraded, "other runs may have done the work");
        await Should.ThrowAsync<LeaderElectionException>(replica.Job("bill").RunAgainAsync(At(day: 2, hour: 2)));
        (await Should.ThrowAsync<LeaderElectionException>(replica.Job("bill").RunFailedTicksAsync())).Message.ShouldContain("AllowRepeats");
        (await database.ReadAsync()).ShouldBe(["2"]);
    }

    [SkippableFact]
    public async Task A_new_job_that_moves_its_day_owes_nothing_for_the_time_before_it_existed()
    {
        NewDatabase database = await server.NewDatabaseAsync();
        await DeployAndStopAsync(database, "bill", shop => shop.AddAtomicJob<Clerk>("bill", "0 0 15 * *", BillAsync));

        await using Replica replica = await StartAsync(database, shop => shop.AddAtomicJob<Clerk>("bill", "0 0 1 * *", BillAsync));

        (await WaitForAsync(replica, "bill", status => status.Expression == "0 0 1 * *")).FailedTicks.ShouldBeEmpty();
    }

    [SkippableFact]
    public async Task A_job_outlasts_a_fault_of_some_minutes_and_is_reported_meanwhile()
    {
        NewDatabase database = await server.NewDatabaseAsync();
        await using Replica replica = await StartAsync(database, shop => shop.AddJob<Clerk>(
            "mail",
            "0 2 * * *",
            (clerk, tick, _) => tick.Attempt <= 2 ? throw new IOException("no server") : clerk.WriteAsync("sent"),
            Bind));
        await WaitForAsync(replica, "mail", _ => true);
        _clock.SetUtcNow(At(day: 2, hour: 2));

        for (int attempt = 1; attempt <= 2; attempt++)
        {
            await WaitForAsync(replica, "mail", job => job.Runs is [{ Result: RunResult.Failed }, ..] && job.Runs.Count == attempt);
            if (attempt == 2) await WaitForReportAsync(replica, "'mail': the job is failing");
            _clock.Advance(TimeSpan.FromSeconds(attempt == 1 ? 10 : 300));
        }

        (await WaitForSuccessAsync(replica, "mail", At(day: 2, hour: 2))).FailedTicks.ShouldBeEmpty();
        await WaitForHealthAsync(replica, HealthStatus.Healthy);
    }

    [SkippableFact]
    public async Task A_job_that_hangs_is_logged_once_and_degrades_the_health_when_its_next_tick_is_overdue()
    {
        NewDatabase database = await server.NewDatabaseAsync();
        TaskCompletionSource released = new();
        await using Replica replica = await StartAsync(database, shop => shop.AddJob<Idle>("mail", "0 2 * * *", (_, _) => released.Task));
        await WaitForAsync(replica, "mail", _ => true);
        _clock.SetUtcNow(At(day: 2, hour: 2));
        await WaitForAsync(replica, "mail", status => status.Runs is [{ Result: RunResult.Running }]);

        _clock.SetUtcNow(At(day: 3, hour: 2).AddMinutes(3));

        await WaitForReportAsync(replica, "'mail': the job is overdue since 2026-03-03T02:00:00Z, because its last run has not ended");
        released.SetResult();
        await WaitForHealthAsync(replica, HealthStatus.Healthy);
        replica.Log.Ids.Count(id => id == NeedsAttention).ShouldBe(1);
    }

    /// <summary>The binder also writes back the options that the configuration lacks.</summary>
    private static void Bind(ScheduleOptions options) =>
        new ConfigurationBuilder().AddInMemoryCollection([new("TimeZone", "UTC")]).Build().Bind(options);

    private static DateTimeOffset At(int day, int hour) => new(2026, 3, day, hour, 0, 0, TimeSpan.Zero);

    private static Task BillAsync(Clerk clerk, Tick tick, CancellationToken cancellationToken) => clerk.WriteAsync($"{tick.Time.Day}");

    private static Task<JobStatus> WaitForAsync(Replica replica, string job, Func<JobStatus, bool> holds) =>
        Eventually.HasAsync($"'{job}' has the expected status", async token =>
            await replica.Services.GetRequiredService<JobSet>().GetJob(job).GetStatusAsync(token) is { } status && holds(status)
                ? status
                : null);

    private static Task<JobStatus> WaitForSuccessAsync(Replica replica, string job, DateTimeOffset tick) =>
        WaitForAsync(replica, job, status => status.Runs is [{ Result: RunResult.Succeeded } run, ..] && run.Tick.Time == tick);

    private static Task WaitForHealthAsync(Replica replica, HealthStatus status, string text = "") =>
        Eventually.IsTrueAsync($"the replica is {status}", async _ =>
            (await replica.CheckHealthAsync()).Entries["jobs-shop"] is var check && check.Status == status
            && check.Description!.Contains(text));

    /// <summary>The log comes first, because it must not depend on a health check.</summary>
    private static async Task WaitForReportAsync(Replica replica, string text)
    {
        await Eventually.IsTrueAsync("the log has the problem", () => replica.Log.Texts.Any(line => line.Contains(text)));
        await WaitForHealthAsync(replica, HealthStatus.Degraded, text);
    }

    private async Task DeployAndStopAsync(NewDatabase database, string job, Action<TenureBuilder> add)
    {
        await using Replica replica = await StartAsync(database, add);
        await WaitForAsync(replica, job, _ => true);
    }

    private Task<Replica> StartAsync(NewDatabase database, Action<TenureBuilder> add) =>
        database.StartAsync(services => add(services.AddSingleton<TimeProvider>(_clock).AddTenure<Shop>("shop").MigrateAtStartup()));
}
