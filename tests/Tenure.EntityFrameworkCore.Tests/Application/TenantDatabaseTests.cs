using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Npgsql;

namespace Tenure.EntityFrameworkCore.Tests.Application;

/// <summary>Tenants with databases of their own, whose context has a default one too.</summary>
public abstract class TenantDatabaseTests<TServer>(TServer server) : IClassFixture<TServer>
    where TServer : Server
{
    private const int KeptPools = 10;

    private readonly Calls _calls = new();

    protected Dictionary<string, NewDatabase> Databases { get; } = [];

    protected string[] Migrated => _calls.All;

    [SkippableFact]
    public async Task Each_database_is_migrated_once()
    {
        await AddAsync("", "north", "south");
        (Databases["small"], Databases["twin"]) = (Databases[""], Databases["north"]);

        await using Replica replica = await StartAsync();

        Migrated.ShouldBe(["", "north", "south"]);
    }

    [SkippableFact]
    public async Task Unreachable_tenants_are_named_after_the_others_are_migrated()
    {
        await AddAsync("", "north", "south", "west");
        foreach (string tenant in new[] { "north", "west" }) Databases[tenant] = Databases[tenant] with { Use = (_, _) => Refuse() };

        Exception failure = await Should.ThrowAsync<StartupStepException>(() => StartAsync());

        failure.Message.ShouldContain("cannot reach the database of 'north', 'west', so restore access, or leave");
        failure.Message.ShouldContain("no route");
        Migrated.ShouldBe(["", "south"]);

        static void Refuse() => throw new IOException("no route");
    }

    [SkippableFact]
    public async Task A_tenant_with_wrong_settings_does_not_stop_the_start_if_the_others_share_the_database()
    {
        await AddAsync("");
        Databases["north"] = Databases[""] with { Use = (_, _) => throw new InvalidOperationException("no settings") };
        Databases["south"] = Databases[""];

        await using Replica replica = await StartAsync();

        Migrated.ShouldBe([""]);
    }

    [SkippableFact]
    public async Task A_migration_that_fails_names_its_tenant_and_reaches_no_other()
    {
        await AddAsync("", "north", "south");
        await using (Shop shop = Databases["north"].Open())
        {
            await shop.Database.EnsureCreatedAsync();
            await shop.Database.ExecuteSqlRawAsync("CREATE TABLE shelves (id int)");
        }

        Exception failure = await Should.ThrowAsync<StartupStepException>(() => StartAsync());

        failure.Message.ShouldContain("The migration of the tenant 'north' has failed");
        failure.Message.ShouldContain("already exists");
        Migrated.ShouldBe([""]);
    }

    /// <param name="count">Counts the server's sessions in the databases <c>NAMES</c>.</param>
    protected async Task CheckConnectionsAsync(string count)
    {
        string[] tenants = [.. Enumerable.Range(0, KeptPools + 4).Select(number => $"t{number}")];
        await AddAsync(["", .. tenants]);
        foreach (string tenant in tenants) Databases[tenant] = Databases[tenant].WithPool();
        await using Shop admin = Databases[""].Open();
        IEnumerable<string> names = tenants.Select(tenant => Databases[tenant].ConnectionString.Split("Database=")[^1]);
        string query = count.Replace("NAMES", $"'{string.Join("', '", names)}'");

        await using Replica replica = await StartAsync(shop => shop.AddTenantJob<Stock>(
            "count", Schedule.Never, (stock, _, token) => stock.Database.ExecuteSqlRawAsync("DELETE FROM shelves", token)));

        await Eventually.IsTrueAsync("the migrations have left none", async _ => await CountAsync() == 0);
        WorkTester tester = replica.Services.GetRequiredService<WorkTester>();
        foreach (string tenant in tenants) await tester.RunJobAsync("count", tenant: tenant);
        await Eventually.IsTrueAsync("the jobs have left a few", async token =>
        {
            // The stop of another test's run empties all pools of the process.
            await tester.RunJobAsync("count", tenants[0], token);
            return await CountAsync() is > 0 and <= KeptPools;
        });

        async Task<long> CountAsync() => (await admin.Database.SqlQueryRaw<long>(query).ToListAsync()).Single();
    }

    protected async Task AddAsync(params string[] tenants)
    {
        foreach (string tenant in tenants) Databases[tenant] = await server.NewDatabaseAsync();
    }

    private protected Task<Replica> StartAsync(Action<TenureBuilder>? add = null) => Replica.StartAsync(services =>
    {
        services.AddScoped<CurrentTenant>().AddDbContext<Stock>((scope, options) =>
        {
            string tenant = scope.GetRequiredService<CurrentTenant>().Id ?? "";
            Databases[tenant].Configure(options.UseAsyncSeeding((_, _, _) => _calls.Add(tenant)));
        });
        TenureBuilder shop = services.AddWorkTester().AddTenure<Stock>("shop").MigrateAtStartup().UseTenants<Idle>(
            (_, _) => Task.FromResult(Databases.Keys.Skip(1)), (scope, tenant) => scope.GetRequiredService<CurrentTenant>().Id = tenant);
        add?.Invoke(shop);
    });
}

public sealed class PostgresTenantDatabaseTests(OnPostgres server) : TenantDatabaseTests<OnPostgres>(server)
{
    [SkippableFact]
    public Task Migrations_and_jobs_close_the_connections_of_most_tenants() =>
        CheckConnectionsAsync("SELECT count(*) FROM pg_stat_activity WHERE datname IN (NAMES)");

    [SkippableFact]
    public async Task An_interceptor_makes_a_tenant_distinct_only_if_it_chooses_other_tables()
    {
        await AddAsync("");
        NewDatabase shared = Databases[""];
        foreach ((string tenant, string setting) in new[] { ("", "app.id"), ("rows", "app.id"), ("own", "search_path") })
        {
            Databases[tenant] = shared with
            {
                Use = (options, text) => options.UseNpgsql(text).AddInterceptors(new Setup($"SET {setting} = '{tenant}'")),
            };
        }

        await using Replica replica = await StartAsync();

        Migrated.ShouldBe(["", "own"]);
    }

    [SkippableFact]
    public async Task The_data_source_of_a_tenant_knows_a_type_that_its_migration_has_added()
    {
        await AddAsync("", "north");
        await using NpgsqlDataSource source = new NpgsqlDataSourceBuilder(Databases["north"].WithPool().ConnectionString)
            .MapEnum<DayOfWeek>("day").Build();
        Databases["north"] = Databases["north"] with
        {
            Use = (options, _) => options.UseNpgsql(source).UseAsyncSeeding((context, _, token) =>
                context.Database.ExecuteSqlRawAsync("CREATE TYPE day AS ENUM ('monday')", token)),
        };

        await using Replica replica = await StartAsync();

        await using NpgsqlCommand command = source.CreateCommand("SELECT CAST('monday' AS day)");
        (await command.ExecuteScalarAsync()).ShouldBe(DayOfWeek.Monday);
    }

    [SkippableFact]
    public async Task Tenants_whose_models_name_other_tables_each_get_theirs()
    {
        await AddAsync("");
        await using Replica replica = await Replica.StartAsync(services => services
            .AddScoped<CurrentTenant>()
            .AddDbContext<Prefixed>(options => Databases[""].Configure(options.ReplaceService<IModelCacheKeyFactory, ModelOfTenant>()))
            .AddTenure<Prefixed>("shop").MigrateAtStartup().UseTenants<Idle>(
                (_, _) => Task.FromResult<string[]>(["north", "south"]),
                (scope, tenant) => scope.GetRequiredService<CurrentTenant>().Id = tenant));

        await using Shop admin = Databases[""].Open();
        string[] tables = await admin.Database.SqlQueryRaw<string>("SELECT CAST(tablename AS text) AS \"Value\" FROM pg_tables")
            .Where(name => name.EndsWith("notes")).ToArrayAsync();
        tables.ShouldBe(["notes", "northnotes", "southnotes"], ignoreOrder: true);
    }

    private sealed class Prefixed(DbContextOptions<Prefixed> options, CurrentTenant tenant) : DbContext(options)
    {
        public string Table => $"{tenant.Id}notes";

        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.SharedTypeEntity<Dictionary<string, object>>(
            "Note", note => note.ToTable(Table).Property<int>("Id"));
    }

    private sealed class ModelOfTenant : IModelCacheKeyFactory
    {
        public object Create(DbContext context, bool designTime) => (((Prefixed)context).Table, designTime);
    }

    private sealed class Setup(string statement) : DbConnectionInterceptor
    {
        public override async Task ConnectionOpenedAsync(
            DbConnection connection, ConnectionEndEventData eventData, CancellationToken cancellationToken = default)
        {
            await using NpgsqlCommand command = new($"CREATE SCHEMA IF NOT EXISTS own; {statement}", (NpgsqlConnection)connection);
            await command.ExecuteNonQueryAsync(cancellationToken);
        }
    }
}

public sealed class MariaDbTenantDatabaseTests(OnMariaDb server) : TenantDatabaseTests<OnMariaDb>(server)
{
    [SkippableFact]
    public Task Migrations_and_jobs_close_the_connections_of_most_tenants() =>
        CheckConnectionsAsync("SELECT count(*) FROM information_schema.processlist WHERE db IN (NAMES)");
}

public sealed class SqliteTenantDatabaseTests(OnSqlite server) : TenantDatabaseTests<OnSqlite>(server)
{
    [Fact]
    [Trait("Category", "Liveness")]
    public async Task The_lock_of_a_killed_migration_does_not_block_the_next()
    {
        await AddAsync("");
        await (await StartAsync()).DisposeAsync();
        await using Shop shop = Databases[""].Open();
        await shop.Database.ExecuteSqlRawAsync("INSERT INTO __EFMigrationsLock VALUES (1, '2020-01-01 00:00:00+00:00')");

        await using Replica replica = await StartAsync().WaitAsync(Eventually.Deadline);
    }
}
