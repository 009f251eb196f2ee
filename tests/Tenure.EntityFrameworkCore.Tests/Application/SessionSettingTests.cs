using Dapper;
using Microsoft.EntityFrameworkCore.Storage;
using MySqlConnector;

namespace Tenure.EntityFrameworkCore.Tests.Application;

/// <summary>Works on a MariaDB whose sessions begin with other settings.</summary>
[Trait("Category", "All")]
public sealed class SessionSettingTests(MariaDatabase database) : IClassFixture<MariaDatabase>
{
    private const string Settings = "SELECT CONCAT(@@autocommit + 0, @@innodb_snapshot_isolation + 0)";

    [SkippableTheory]
    [InlineData("atomic job")]
    [InlineData("plain job")]
    [InlineData("seed")]
    public async Task A_work_changes_a_row_that_a_request_has_touched_since_the_work_read_it(string work)
    {
        await RunAsync(work, "autocommit = 1, GLOBAL innodb_snapshot_isolation = ON", async (shop, _) =>
        {
            Order order = await shop.Orders.SingleAsync();
            Task request;
            using (ExecutionContext.SuppressFlow()) request = Task.Run(TouchAsync);
            await request;
            order.Text = "billed";
            await shop.SaveChangesAsync();
        });

        (await database.ReadAsync()).ShouldBe(["billed"]);

        async Task TouchAsync()
        {
            await using Shop shop = database.Open();
            await shop.Database.ExecuteSqlRawAsync("UPDATE orders SET text = 'viewed'");
        }
    }

    [SkippableTheory]
    [InlineData("atomic job", false)]
    [InlineData("atomic job", true)]
    [InlineData("plain job", false)]
    [InlineData("plain job", true)]
    [InlineData("seed", true)]
    public async Task Without_autocommit_a_save_does_not_commit_the_transaction_of_a_work(string work, bool fails)
    {
        Exception? failure = await Record.ExceptionAsync(() => RunAsync(work, "autocommit = 0", async (shop, tick) =>
        {
            await using IDbContextTransaction transaction = await shop.Database.BeginTransactionAsync();
            if (work == "plain job") await shop.Database.ClaimOnceAsync(tick!);
            await shop.AddOrderAsync("a");
            if (work != "plain job") await shop.Database.ExecuteSqlRawAsync("SET autocommit = 1");
            await shop.AddOrderAsync("b");
            if (fails) throw new FormatException();
            await transaction.CommitAsync();
        }));

        (failure?.GetBaseException().GetType()).ShouldBe(fails ? typeof(FormatException) : null, failure?.ToString());
        (await database.ReadAsync()).ShouldBe(fails ? ["seed"] : ["seed", "a", "b"]);
    }

    [SkippableFact]
    public async Task An_atomic_job_gives_its_session_back_with_the_settings_that_it_had()
    {
        List<string?> seen = [];

        await RunAsync(
            "atomic job",
            "autocommit = 0, GLOBAL innodb_snapshot_isolation = ON",
            async (shop, _) => seen.Add(await shop.Database.GetDbConnection().ExecuteScalarAsync<string>(Settings)),
            async (run, next) =>
            {
                Shop shop = run.Services.GetRequiredService<Shop>();
                await shop.Database.OpenConnectionAsync();
                await next(run);
                seen.Add(await shop.Database.GetDbConnection().ExecuteScalarAsync<string>(Settings));
            });

        seen.ShouldBe(["10", "01"]);
    }

    private async Task RunAsync(
        string work, string settings, Func<Shop, Tick?, Task> code, Func<RunFilterContext, RunFilterDelegate, Task>? filter = null)
    {
        string name = $"work-{Guid.NewGuid():n}";
        await database.ResetAsync();
        await SetGlobalAsync(settings);
        try
        {
            await using Replica replica = await Replica.StartAsync(services =>
            {
                // Only a new session has the server's settings.
                services.AddDbContext<Shop>(WithoutPool);
                if (work != "seed") services.AddWorkTester();
                TenureBuilder tenure = services.AddTenure<Shop>($"of-{name}");
                if (filter is not null) tenure.AddFilter(filter);
                if (work == "seed") tenure.SeedAtStartup<Shop>(name, "1", (shop, _) => code(shop, null));
                else if (work == "atomic job") tenure.AddAtomicJob<Shop>(name, Schedule.Never, (shop, tick, _) => code(shop, tick));
                else tenure.AddJob<Shop>(name, Schedule.Never, (shop, tick, _) => code(shop, tick));
            });
            if (work != "seed") await replica.Services.GetRequiredService<WorkTester>().RunJobAsync(name);
        }
        finally
        {
            await SetGlobalAsync("autocommit = 1, GLOBAL innodb_snapshot_isolation = OFF");
        }
    }

    private async Task SetGlobalAsync(string assignments)
    {
        await using MySqlConnection admin = new($"{database.MySql.AdminConnectionString};Pooling=false");
        await admin.ExecuteAsync($"SET GLOBAL {assignments}");
    }

    private void WithoutPool(DbContextOptionsBuilder options) =>
        TestContext.AllowMany(options).UseMySql($"{database.MySql.ConnectionString};Pooling=false", new MariaDbServerVersion("10.11"));
}
