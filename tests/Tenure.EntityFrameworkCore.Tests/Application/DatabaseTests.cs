using System.Data.Common;
using Dapper;
using Npgsql;

namespace Tenure.EntityFrameworkCore.Tests.Application;

/// <summary>What <c>AddTenure</c> does with each kind of database.</summary>
public abstract class DatabaseTests<TServer>(TServer server) : IClassFixture<TServer>
    where TServer : Server
{
    protected Task<NewDatabase> NewDatabaseAsync() => server.NewDatabaseAsync();

    [SkippableFact]
    public async Task Replicas_that_start_together_create_the_database_and_the_tables_of_all_modules_before_other_steps()
    {
        NewDatabase database = await NewDatabaseAsync();

        Replica[] replicas = await Task.WhenAll(database.StartAsync(Register), database.StartAsync(Register));
        foreach (Replica replica in replicas) await replica.DisposeAsync();

        (await database.ReadAsync()).ShouldBe(["first"]);
        await using Shop shop = database.Open();
        await shop.Database.ExecuteSqlRawAsync("DELETE FROM notes; DELETE FROM shelves");

        void Register(IServiceCollection services)
        {
            services.AddTenure("shop").RunAtStartup<Clerk>("first", (clerk, _) => clerk.WriteAsync("first"), step => step.Version = "1");
            services.AddDbContext<Stock>(database.Configure).AddTenure<Stock>("shop").MigrateAtStartup();
            services.AddTenure<Shop>("shop").MigrateAtStartup();
            services.AddTenure<Notes>("shop");
            services.AddDbContextPool<Notes>(database.Configure);
        }
    }

    [SkippableFact]
    public async Task An_initializer_that_migrates_by_itself_starts_without_a_database()
    {
        NewDatabase database = await NewDatabaseAsync();

        await using Replica replica = await database.StartAsync(services =>
            services.AddTenure<Shop>("shop").RunAtStartup<Shop>("tables", (shop, token) => shop.Database.EnsureCreatedAsync(token)));

        (await database.ReadAsync()).ShouldBeEmpty();
    }

    /// <summary>Earlier releases have stored these names, and their replicas must meet the new ones under them.</summary>
    [SkippableFact]
    public async Task Leaders_ticks_and_steps_keep_their_stored_names_and_their_backend()
    {
        NewDatabase database = await NewDatabaseAsync();
        await using Replica application = await database.StartAsync(services => services.AddTenure<Shop>("shop").MigrateAtStartup()
            .SeedAtStartup<Clerk>("seed", "1", (clerk, _) => clerk.WriteAsync("seed"))
            .AddAtomicJob<Clerk>("billing", "@every 1s", (clerk, _) => clerk.WriteAsync("tick"))
            .RunWhileLeader<Clerk>("relay", (clerk, _) => clerk.WriteAsync(Leadership.Current!.Token.Holder)));
        await Eventually.IsTrueAsync("all have written", async _ => (await database.ReadAsync()).Distinct().Count() == 3);

        await using Replica other = await database.StartAsync(services => database.UseDefaultBackend(services.AddLeaderElection("relay")));
        LeaderInfo? leader = await other.Services.Election("relay").GetLeaderAsync();

        (await database.ReadAsync()).ShouldContain(leader.ShouldNotBeNull().CandidateId);
        await using Shop shop = database.Open();
        DbConnection connection = shop.Database.GetDbConnection();
        (await connection.QueryAsync<string>("SELECT scope FROM tenure_fence"))
            .ShouldBe(["shop", "shop#billing", "billing", "shop#shop.startup.seed", "shop.startup.seed", "relay"], ignoreOrder: true);
        (await connection.QueryAsync<string>("SELECT DISTINCT scope FROM tenure_fence_position"))
            .ShouldBe(["billing", "shop.startup.seed"], ignoreOrder: true);
    }

    [SkippableFact]
    public async Task A_former_leader_cannot_write_with_any_named_context()
    {
        NewDatabase database = await NewDatabaseAsync();
        await using Replica replica = await database.StartAsync(services =>
        {
            services.AddWorkTester().AddTenure<Shop>("shop").MigrateAtStartup()
                .AddJob<Clerk>("order", "@daily", (clerk, _) => clerk.WriteAsync("order"))
                .RunWhileLeader<IDbContextFactory<Notes>>("note", WriteNoteAsync);
            services.AddPooledDbContextFactory<Notes>(database.Configure).AddTenure<Notes>("shop");
        });
        WorkTester tester = replica.Services.GetRequiredService<WorkTester>();

        await tester.RunJobAsync("order");
        await tester.RunLeaderWorkAsync("note");
        tester.IsFormerLeader = true;

        await Should.ThrowAsync<FenceRefusedException>(() => tester.RunJobAsync("order"));
        await Should.ThrowAsync<FenceRefusedException>(() => tester.RunLeaderWorkAsync("note"));
        (await database.ReadAsync()).ShouldBe(["order"]);

        static async Task WriteNoteAsync(IDbContextFactory<Notes> factory, CancellationToken token)
        {
            await using Notes notes = await factory.CreateDbContextAsync(token);
            notes.Add(new Note());
            await notes.SaveChangesAsync(token);
        }
    }
}

public sealed class PostgresDatabaseTests(OnPostgres server) : DatabaseTests<OnPostgres>(server)
{
    [SkippableFact]
    public async Task Without_CreateTables_a_missing_table_of_elections_stops_the_start()
    {
        NewDatabase database = await NewDatabaseAsync();
        await using (Shop shop = database.Open()) await shop.Database.EnsureCreatedAsync();

        Exception failure = await Should.ThrowAsync<StartupStepException>(() => database.StartAsync(services =>
            services.AddTenure<Shop>("shop").MigrateAtStartup().Configure(options => options.CreateTables = false)));

        failure.Message.ShouldContain("tenure_election");
    }

    /// <summary>This data source converts no integer to another width.</summary>
    [SkippableFact]
    public async Task The_slim_data_source_of_a_native_program_holds_the_elections_and_the_fences()
    {
        NewDatabase database = await NewDatabaseAsync();
        await using (Shop shop = database.Open()) await shop.Database.EnsureCreatedAsync();
        await using DbDataSource slim = new NpgsqlSlimDataSourceBuilder(database.ConnectionString).Build();

        await using Replica replica = await Replica.StartAsync(services => services.AddSingleton(slim).AddTenure("shop")
            .SeedAtStartup<DbDataSource>("seed", "1", (source, token) => WriteAsync(source, "seed", token))
            .RunWhileLeader<DbDataSource>("once", (source, token) => WriteAsync(source, "work", token))
            .AddJob<DbDataSource>("plain", "@every 1s", (source, token) => WriteAsync(source, "plain", token))
            .AddAtomicJob<DbDataSource>("atomic", "@every 1s", (source, token) => WriteAsync(source, "atomic", token)));

        await Eventually.IsTrueAsync("all have written", async _ => (await database.ReadAsync()).Distinct().Count() == 4);

        static async Task WriteAsync(DbDataSource source, string text, CancellationToken token)
        {
            await using DbConnection connection = await source.OpenConnectionAsync(token);
            await connection.ExecuteAsync("INSERT INTO orders (text) VALUES (@text)", new { text });
        }
    }

    [SkippableFact]
    public async Task Contexts_with_different_search_paths_need_a_choice_of_the_elections()
    {
        NewDatabase database = await NewDatabaseAsync();

        Exception failure = await Should.ThrowAsync<InvalidOperationException>(() => database.StartAsync(Register));
        await using Replica replica = await database.StartAsync(services =>
        {
            Register(services);
            services.AddTenure("shop").ConfigureElections(election => election.UseInMemory()).MigrateAtStartup();
        });

        failure.Message.ShouldStartWith("AddTenure(\"shop\") names contexts with different search paths: choose");

        void Register(IServiceCollection services)
        {
            services.AddTenure<Shop>("shop");
            services.AddDbContext<Notes>(options => options.UseNpgsql($"{database.ConnectionString};Search Path=notes,public"));
            services.AddTenure<Notes>("shop");
        }
    }
}

public sealed class MariaDbDatabaseTests(OnMariaDb server) : DatabaseTests<OnMariaDb>(server);

public sealed class SqliteDatabaseTests(OnSqlite server) : DatabaseTests<OnSqlite>(server);
