using System.Data.Common;
using Dapper;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.Hosting;
using Npgsql;
using Respawn;
using SessionOptions = Marten.Services.SessionOptions;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>Adoption and startup steps, each on an empty database of PostgreSQL, with the reset of docs/library/testing.md.</summary>
public sealed class AdoptionPageTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    private string _database = "";

    [SkippableFact]
    public async Task A_background_service_moves_to_the_leader_and_Respawn_resets_its_guarded_table()
    {
        HostApplicationBuilder builder = await NewHostAsync();
        builder.Services.AddTenure<Shop>("shop").MigrateAtStartup().RunWhileLeader<Importer>("shop");
        using IHost app = builder.Build();
        await app.RunStartupStepsAsync();
        await using NpgsqlConnection connection = await OpenAsync();
        await connection.ExecuteAsync(new SqlFence("shop").GuardScript(SqlDialect.PostgreSql, "orders"));
        await app.StartAsync();
        await Eventually.IsTrueAsync("it imports", async _ => await ReadAsync("orders WHERE id = 1") > 0);

        Respawner respawner = await Respawner.CreateAsync(connection, new RespawnerOptions
        {
            TablesToIgnore = ["__EFMigrationsHistory", .. new TenureTables().Names(SqlDialect.PostgreSql)],
        });
        await connection.ExecuteAsync("SET tenure.bypass = on");   // only needed with guards
        await respawner.ResetAsync(connection);

        (await ReadAsync("orders WHERE id = 1")).ShouldBe(0);
        await Eventually.IsTrueAsync("it imports again", async _ => await ReadAsync("orders") > 0);
        await app.StopAsync();
    }

    [SkippableFact]
    public async Task EnsureCreated_in_a_step_needs_no_fence()
    {
        HostApplicationBuilder builder = await NewHostAsync();
        List<bool> created = [];
        TenureBuilder tenure = builder.Services.AddTenure<Shop>("shop");
        foreach (string step in new[] { "first", "second" })
            tenure.RunAtStartup<Shop>(step, async (db, token) => created.Add(await db.Database.EnsureCreatedAsync(token)));
        using IHost app = builder.Build();

        await app.RunStartupStepsAsync();

        created.ShouldBe([true, false]);
    }

    [SkippableFact]
    public async Task The_seed_runs_again_after_all_migrations_were_reverted()
    {
        await NewHostAsync();
        await StartAsync();
        DbContextOptionsBuilder<Catalog> settings = new();
        TestContext.AllowMany(settings).UseNpgsql(_database);
        await using (Catalog tool = new(settings.Options)) await tool.Database.MigrateAsync(Migration.InitialDatabase);

        await StartAsync();

        (await ReadAsync("products")).ShouldBe(1);

        async Task StartAsync()
        {
            HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
            builder.Services.AddDbContext<Catalog>(options => TestContext.AllowMany(options).UseNpgsql(_database))
                .AddTenure<Catalog>("catalog").ConfigureElections(election => election.UseInMemory()).MigrateAtStartup()
                .SeedAtStartup<Catalog>("seed", "1", (db, token) => db.Database.ExecuteSqlAsync($"INSERT INTO products VALUES (1)", token));
            using IHost app = builder.Build();
            await app.RunStartupStepsAsync();
        }
    }

    [SkippableTheory]
    [InlineData("PostgreSQL")]
    [InlineData("SQLite")]
    [InlineData("in memory")]
    public async Task Test_hosts_with_a_database_each_run_their_steps_at_the_same_time(string provider)
    {
        string? server = provider == "PostgreSQL" ? (await postgres.Server).ConnectionString : null;
        using CountdownEvent absent = new(2);
        using IHost first = NewTestHost("first"), second = NewTestHost("second");

        await Should.NotThrowAsync(Task.WhenAll(first.RunStartupStepsAsync(), second.RunStartupStepsAsync()));

        IHost NewTestHost(string database)
        {
            HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
            builder.Services.AddDbContext<Shop>(options => _ = provider switch
            {
                "PostgreSQL" => TestContext.AllowMany(options).UseNpgsql($"{server};Database={database};Pooling=false"),
                "SQLite" => TestContext.AllowMany(options).UseSqlite("Data Source=:memory:"),
                _ => TestContext.AllowMany(options).UseInMemoryDatabase(database),
            });
            builder.Services.UseInMemoryElections().AddTenure<Shop>("shop").RunAtStartup<Shop>(
                "migrate", (_, _) => absent.Signal() ? Task.CompletedTask : Eventually.IsTrueAsync("both run", () => absent.IsSet));
            return builder.Build();
        }
    }

    [SkippableFact]
    public async Task The_fence_check_waits_for_a_background_service_that_migrates()
    {
        HostApplicationBuilder builder = await NewHostAsync();
        TaskCompletionSource isChecked = new();
        builder.Services.AddLeaderElection("shop").UseInMemory().WithFence(_ => new ObservedFence(_database, isChecked));
        builder.Services.AddHostedService(_ => new Migrator(_database, isChecked.Task));
        using IHost app = builder.Build();

        await Should.NotThrowAsync(() => app.StartAsync());

        await app.StopAsync();
    }

    [SkippableFact]
    public async Task Dapper_seeds_a_guarded_table_and_the_repair_takes_the_step_for_no_job()
    {
        HostApplicationBuilder builder = await NewHostAsync();
        SqlFence fence = new("shop");
        await using NpgsqlConnection test = await OpenAsync();
        await fence.ProvisionAsync(test);
        await test.ExecuteAsync($"CREATE TABLE orders (text text); {fence.GuardScript(SqlDialect.PostgreSql, "orders")}");
        builder.Services.AddSingleton<DbDataSource>(_ => NpgsqlDataSource.Create(_database));
        builder.Services.AddTenure("shop").SeedAtStartup<DbConnection>(
            "seed", "1", (connection, _) => connection.ExecuteAsync("INSERT INTO orders (text) VALUES ('sample')"));
        using IHost app = builder.Build();

        await app.RunStartupStepsAsync();

        (await ReadAsync("orders")).ShouldBe(1);
        (await ReadAsync("tenure_fence_position WHERE (scope, kind, number) = ('shop.startup.seed', 'v.6b86b273ff34fc', 1)")).ShouldBe(1);
        FenceCatalog catalog = await fence.ReadCatalogAsync(test, default);
        catalog.Elections.ShouldBe(["shop"]);
        catalog.Jobs.ShouldBeEmpty();
    }

    [SkippableFact]
    public async Task Marten_writes_in_a_fenced_transaction()
    {
        await NewHostAsync();
        await using NpgsqlDataSource database = NpgsqlDataSource.Create(_database);
        await using Marten.DocumentStore store = Marten.DocumentStore.For(_database);
        await using NpgsqlConnection test = await OpenAsync();
        SqlFence fence = new("shop");
        await fence.ProvisionAsync(test);
        InMemoryElections elections = new();
        await using Leadership former = await elections.TakeOverAsync("shop");
        await StoreAsync(former, default);
        await fence.RaiseAsync(test, FencingToken.Create("shop", former.Token.Number + 1, "next"));

        await Should.ThrowAsync<FenceRefusedException>(() => StoreAsync(former, default));

        (await ReadAsync("mt_doc_order")).ShouldBe(1);

        async Task StoreAsync(Leadership leadership, CancellationToken lost)
        {
            await fence.ExecuteAsync(database, leadership.Token, async (_, transaction, token) =>
            {
                await using var session = store.LightweightSession(SessionOptions.ForTransaction((NpgsqlTransaction)transaction));
                session.Store(new Order { Text = "imported" });
                await session.SaveChangesAsync(token);
            }, lost);
        }
    }

    private async Task<HostApplicationBuilder> NewHostAsync()
    {
        PostgresServer server = await postgres.Server;
        string name = $"shop_{Guid.NewGuid():N}";
        await server.AskAsync($"CREATE DATABASE {name}");
        _database = $"{server.ConnectionString};Database={name};Pooling=false";
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.ConfigureAll<LeaderElectionOptions>(options => options.LeaseDuration = TimeSpan.FromMinutes(5));
        builder.Services.AddDbContext<Shop>(options => TestContext.AllowMany(options).UseNpgsql(_database));
        return builder;
    }

    private async Task<NpgsqlConnection> OpenAsync()
    {
        NpgsqlConnection connection = new(_database);
        await connection.OpenAsync();
        return connection;
    }

    private async Task<int> ReadAsync(string rows)
    {
        await using NpgsqlConnection connection = await OpenAsync();
        return await connection.ExecuteScalarAsync<int>($"SELECT count(*) FROM {rows}");
    }

    private sealed class Catalog(DbContextOptions<Catalog> options) : DbContext(options);

    [DbContext(typeof(Catalog))]
    [Migration("20270101000000_Initial")]
    private sealed class Initial : Migration
    {
        protected override void Up(MigrationBuilder migrationBuilder) =>
            migrationBuilder.CreateFence("catalog").Sql("CREATE TABLE products (id integer)");

        protected override void Down(MigrationBuilder migrationBuilder)
        {
            migrationBuilder.DropTable("products");
            migrationBuilder.Sql(new ManualPage("docs/library/startup.md").Blocks("sql").Single());
        }
    }

    private sealed class Importer(Shop db) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(100));
            while (await timer.WaitForNextTickAsync(stoppingToken))
            {
                await db.Database.ExecuteFencedAsync(_ => db.Database.GetDbConnection().ExecuteAsync(
                    "INSERT INTO orders (text) VALUES ('imported')",
                    transaction: db.Database.CurrentTransaction!.GetDbTransaction()), stoppingToken);
            }
        }
    }

    private sealed class Migrator(string database, Task isChecked) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            await isChecked;
            await using NpgsqlConnection connection = new(database);
            await connection.ExecuteAsync(new TenureTables { Fences = ["shop"] }.Script(SqlDialect.PostgreSql));
        }
    }

    private sealed class ObservedFence(string database, TaskCompletionSource isChecked) : IFence
    {
        public Task RaiseAsync(FencingToken token, CancellationToken cancellationToken = default) => throw new NotSupportedException();

        public async Task<FenceStatus> GetStatusAsync(CancellationToken cancellationToken = default)
        {
            await using NpgsqlDataSource source = NpgsqlDataSource.Create(database);
            Task<FenceStatus> status = new SqlFence("shop").Over(source).GetStatusAsync(cancellationToken);
            await Task.WhenAny(status);
            isChecked.TrySetResult();
            return await status;
        }
    }
}
