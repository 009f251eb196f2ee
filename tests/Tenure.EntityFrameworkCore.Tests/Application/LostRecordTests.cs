using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Time.Testing;

namespace Tenure.EntityFrameworkCore.Tests.Application;

/// <summary>A SQLite database has moved without the file of its elections, and comes back after three days.</summary>
public sealed class LostRecordTests(OnSqlite server) : IClassFixture<OnSqlite>
{
    private readonly FakeTimeProvider _clock = new(DateTimeOffset.Parse("2026-03-01T00:00:00Z"));

    [Theory]
    [InlineData("bill", false)]
    [InlineData("bill:north", false)]
    [InlineData("bill:north", true)]
    public async Task The_ticks_since_the_last_commit_are_listed_and_run_on_request(string name, bool hasOwnDatabase)
    {
        NewDatabase main = await NewDatabaseAsync();
        NewDatabase billed = hasOwnDatabase ? await NewDatabaseAsync() : main;
        await using (Replica first = await StartAsync())
        {
            await Eventually.HasAsync("the job is stored", JobOf(first).GetStatusAsync);
            await RunNextTickAsync(first);
        }

        string file = new SqliteConnectionStringBuilder(main.ConnectionString).DataSource;
        foreach (string lost in Directory.GetFiles(Path.GetDirectoryName(file)!, $"{Path.GetFileNameWithoutExtension(file)}.tenure*"))
            File.Delete(lost);
        _clock.Advance(TimeSpan.FromHours(73));

        await using Replica second = await StartAsync();
        ScheduledJob job = JobOf(second);
        await Eventually.HasAsync("the job is stored", job.GetStatusAsync);
        if (hasOwnDatabase) await RunNextTickAsync(second);

        await Eventually.IsTrueAsync("it is Degraded", async _ => (await second.CheckHealthAsync()).Status == HealthStatus.Degraded);
        (await job.GetStatusAsync())!.FailedTicks.Select(tick => tick.Day).ShouldBe([4, 3, 2]);
        (await billed.ReadAsync()).Length.ShouldBe(hasOwnDatabase ? 2 : 1);
        await job.RunFailedTicksAsync();
        await Eventually.IsTrueAsync("it is Healthy", async _ => (await second.CheckHealthAsync()).Status == HealthStatus.Healthy);
        (await billed.ReadAsync()).Except(["5"]).ShouldBe(["1", "2", "3", "4"], ignoreOrder: true);

        ScheduledJob JobOf(Replica replica) => replica.Services.GetRequiredService<JobSet>().GetJob(name);

        Task<Replica> StartAsync() => Replica.StartAsync(services =>
        {
            TenureBuilder shop = services.AddSingleton<TimeProvider>(_clock).AddScoped<CurrentTenant>()
                .AddDbContext<Shop>((scope, db) => (scope.GetRequiredService<CurrentTenant>().Id is null ? main : billed).Configure(db))
                .AddTenure<Shop>("shop").MigrateAtStartup()
                .UseTenants<Idle>(
                    (_, _) => Task.FromResult<string[]>(["north"]), (scope, id) => scope.GetRequiredService<CurrentTenant>().Id = id);
            _ = name == "bill"
                ? shop.AddAtomicJob<Clerk>("bill", "0 2 * * *", (clerk, tick, _) => clerk.WriteAsync($"{tick.Time.Day}"))
                : shop.AddAtomicTenantJob<Clerk>("bill", "0 2 * * *", (clerk, _, tick, _) => clerk.WriteAsync($"{tick.Time.Day}"));
        });

        async Task RunNextTickAsync(Replica replica)
        {
            _clock.SetUtcNow((await JobOf(replica).GetStatusAsync())!.NextTick!.Value);
            await Eventually.IsTrueAsync(
                "it has run", async token => await JobOf(replica).GetStatusAsync(token) is { Runs: [{ Result: RunResult.Succeeded }] });
        }
    }

    private async Task<NewDatabase> NewDatabaseAsync()
    {
        NewDatabase database = await server.NewDatabaseAsync();
        return database with { ConnectionString = $"{database.ConnectionString};Pooling=false" };
    }
}
