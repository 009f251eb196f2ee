using System.Data.Common;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Tenure.EntityFrameworkCore.Tests.Application;

/// <summary>A dump is loaded while a replica runs. A table's absence is played by renaming it.</summary>
public abstract class VanishedTableTests<TServer>(TServer server) : IClassFixture<TServer>
    where TServer : Server
{
    protected const string Waits = "so this process waits for its restore";

    [SkippableTheory]
    [InlineData("tenure_fence")]
    [InlineData("tenure_fence_position")]
    [Trait("Category", "All")]
    public async Task A_replica_waits_for_a_table_that_it_has_used(string table)
    {
        NewDatabase database = await server.NewDatabaseAsync();
        await using Replica replica = await StartAsync(database);

        await database.ExecuteAsync($"ALTER TABLE {table} RENAME TO dumped");
        await WaitsAsync(replica, Waits);
        await database.ExecuteAsync($"ALTER TABLE dumped RENAME TO {table}");

        await WritesAsync(database);
    }

    protected static void Hurry(LeaderElectionBuilder election) => election.Configure(
        options => (options.LeaseDuration, options.RetryDelay) = (TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(1)));

    protected static async Task WritesAsync(NewDatabase database)
    {
        int before = (await database.ReadAsync()).Length;
        await Eventually.IsTrueAsync("the job writes", async _ => (await database.ReadAsync()).Length > before);
    }

    private protected static async Task WaitsAsync(Replica replica, string words)
    {
        await Eventually.IsTrueAsync("the log says why", _ => Task.FromResult(replica.Log.Texts.Any(line => line.Contains(words))));
        await Eventually.IsTrueAsync("the health check says why", async _ =>
            (await replica.CheckHealthAsync()).Entries.Values.Any(check => $"{check.Description}".Contains(words)));
    }

    private protected static async Task<Replica> StartAsync(NewDatabase database, string environment = "Production")
    {
        await using (Shop shop = database.Open()) await shop.Database.EnsureCreatedAsync();
        Replica replica = await database.StartAsync(services => services.In(environment).AddTenure<Shop>("shop")
            .ConfigureElections(Hurry)
            .AddJob<Clerk>("idle", "@yearly", (_, _) => Task.CompletedTask)
            .AddAtomicJob<Clerk>("report", "@every 1s", (clerk, _) => clerk.WriteAsync("report")));
        await WritesAsync(database);
        return replica;
    }

    protected async Task WaitsForElectionsAsync(string table)
    {
        NewDatabase database = await server.NewDatabaseAsync();
        await using Replica replica = await StartAsync(database);

        await database.ExecuteAsync($"ALTER TABLE {table} RENAME TO dumped");
        await WaitsAsync(replica, Waits);
        (await replica.CheckHealthAsync()).Status.ShouldBe(HealthStatus.Degraded);
        await database.ExecuteAsync($"ALTER TABLE dumped RENAME TO {table}");

        await WritesAsync(database);
    }

    protected Task<NewDatabase> NewDatabaseAsync() => server.NewDatabaseAsync();
}

public sealed class PostgresVanishedTableTests(OnPostgres server) : VanishedTableTests<OnPostgres>(server)
{
    [SkippableTheory]
    [InlineData("tenure_election")]
    [InlineData("tenure_election_record")]
    public Task A_replica_waits_for_the_tables_of_its_elections(string table) => WaitsForElectionsAsync(table);

    /// <summary>pg_restore creates the tables, fills them, and only then adds their keys.</summary>
    [SkippableTheory]
    [InlineData("tenure_election", "election", Waits)]
    [InlineData("tenure_fence", "scope", "42P10")]
    [Trait("Category", "All")]
    public async Task A_replica_adds_no_row_to_a_table_without_its_key(string table, string key, string words)
    {
        NewDatabase database = await NewDatabaseAsync();
        await using Replica replica = await StartAsync(database);

        await database.ExecuteAsync($"ALTER TABLE {table} RENAME TO dumped; CREATE TABLE {table} (LIKE dumped)");
        await WaitsAsync(replica, words);
        await database.ExecuteAsync($"INSERT INTO {table} SELECT * FROM dumped; ALTER TABLE {table} ADD PRIMARY KEY ({key})");

        await WritesAsync(database);
    }

    [SkippableFact]
    public async Task A_member_of_a_group_waits_although_each_seat_has_a_new_candidate()
    {
        NewDatabase database = await NewDatabaseAsync();
        await using Replica replica = await database.StartAsync(services => services.AddTenure<Shop>("shop").MigrateAtStartup()
            .ConfigureElections(Hurry)
            .UseTenants<Clerk>((_, _) => Task.FromResult<string[]>(["acme"]))
            .RunForEachTenant<Clerk>("imports", (clerk, tenant, _) => clerk.WriteAsync(tenant)));
        await Eventually.IsTrueAsync("the tenant runs", async _ => await database.ReadAsync() is not []);

        await database.ExecuteAsync("ALTER TABLE tenure_election RENAME TO dumped");
        await WaitsAsync(replica, Waits);
        await database.ExecuteAsync("ALTER TABLE dumped RENAME TO tenure_election");
    }

    [SkippableFact]
    public async Task A_developers_host_creates_the_tables_again()
    {
        NewDatabase database = await NewDatabaseAsync();
        await using Replica replica = await StartAsync(database, Environments.Development);

        await database.ExecuteAsync("DROP TABLE tenure_election, tenure_fence");

        await Eventually.IsTrueAsync("both are back", async _ =>
        {
            Task query = database.ExecuteAsync("SELECT FROM tenure_election, tenure_fence");
            await query.SuppressThrowing();
            return query.IsCompletedSuccessfully;
        });
    }

    [SkippableFact]
    public async Task A_fence_waits_for_its_table_but_creates_that_of_a_new_schema()
    {
        NewDatabase database = await NewDatabaseAsync();
        await using Shop shop = database.Open();
        await shop.Database.EnsureCreatedAsync();
        await shop.Database.OpenConnectionAsync();
        DbConnection connection = shop.Database.GetDbConnection();
        SqlFence fence = new("shop", new() { AddsRows = true, CreatesTables = true }) { Seen = new(waits: true) };
        await fence.GetStatusAsync(connection);

        await shop.Database.ExecuteSqlRawAsync("CREATE SCHEMA acme; SET search_path = acme");
        await fence.GetStatusAsync(connection);

        await database.ExecuteAsync("DROP TABLE acme.tenure_fence, public.tenure_fence");
        await shop.Database.ExecuteSqlRawAsync("RESET search_path");
        (await Should.ThrowAsync<FenceException>(fence.GetStatusAsync(connection))).Message.ShouldContain(Waits);
    }
}

public sealed class MariaDbVanishedTableTests(OnMariaDb server) : VanishedTableTests<OnMariaDb>(server)
{
    [SkippableFact]
    public Task A_replica_waits_for_the_table_of_its_elections() => WaitsForElectionsAsync("tenure_record");
}

public sealed class SqliteVanishedTableTests(OnSqlite server) : VanishedTableTests<OnSqlite>(server);
