using System.Data.Common;
using Dapper;
using Npgsql;

namespace Tenure.EntityFrameworkCore.Tests.Application;

/// <summary>Npgsql loads the types of a database when it first connects, which is before a step has added some.</summary>
public sealed class NewTypeTests(OnPostgres server) : IClassFixture<OnPostgres>
{
    private const string Create = "CREATE TYPE stage AS ENUM ('paid')";

    public enum Stage
    {
        Paid,
    }

    [SkippableTheory]
    [InlineData("127.0.0.1")]
    [InlineData("127.0.0.1,127.0.0.1")]
    [InlineData("127.0.0.1,127.0.0.1;Target Session Attributes=primary")]
    public async Task All_contexts_of_all_replicas_know_the_new_enum_before_the_next_step(string hosts)
    {
        NewDatabase database = await server.NewDatabaseAsync();

        Replica[] replicas = await Task.WhenAll(StartAsync("a"), StartAsync("b"));

        foreach (Replica replica in replicas)
        {
            await using AsyncServiceScope request = replica.Services.CreateAsyncScope();
            await UseAsync(request.ServiceProvider.GetRequiredService<Shop>());
            await UseAsync(request.ServiceProvider.GetRequiredService<Notes>());
        }

        foreach (Replica replica in replicas) await replica.DisposeAsync();

        Task<Replica> StartAsync(string name) => Replica.StartAsync(services =>
        {
            services.AddDbContext<Shop>(options => Configure(options, $"{name}-shop")).AddTenure<Shop>("shop").MigrateAtStartup();
            services.AddDbContext<Notes>(options => Configure(options, $"{name}-notes")).AddTenure<Notes>("shop")
                .RunAtStartup<Shop>("type", (shop, token) => shop.Database.ExecuteSqlRawAsync(Create, token), step => step.Version = "1")
                .SeedAtStartup<Shop>("seed", name, (shop, _) => UseAsync(shop));
        });

        // The name gives each its own data source, as a process of its own would. The model has no enum, so only the step creates it.
        void Configure(DbContextOptionsBuilder options, string name) => TestContext.AllowMany(options).UseNpgsql(
            $"{database.WithPool().ConnectionString};Host={hosts};Application Name={name}",
            npgsql => npgsql.ConfigureDataSource(source => source.MapEnum<Stage>("stage")));

        static Task UseAsync(DbContext context) => context.Database.ExecuteSqlRawAsync("SELECT @stage", Paid());
    }

    [SkippableFact]
    public async Task A_plain_data_source_knows_the_new_enum()
    {
        NewDatabase database = await server.NewDatabaseAsync();
        await using (Shop shop = database.Open()) await shop.Database.EnsureCreatedAsync();
        await using NpgsqlDataSource source = new NpgsqlDataSourceBuilder(database.WithPool().ConnectionString)
            .MapEnum<Stage>("stage").Build();

        await using Replica replica = await Replica.StartAsync(services => services.AddSingleton<DbDataSource>(source).AddTenure("shop")
            .RunAtStartup<DbConnection>("type", (connection, _) => connection.ExecuteAsync(Create)));

        await using NpgsqlCommand command = source.CreateCommand("SELECT @stage");
        command.Parameters.Add(Paid());
        (await command.ExecuteScalarAsync()).ShouldBe(Stage.Paid);
    }

    private static NpgsqlParameter Paid() => new("stage", Stage.Paid);
}
