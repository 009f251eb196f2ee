using System.Data.Common;
using Azure.Storage.Blobs;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Options;
using MySqlConnector;
using Tenure.Redis.Tests;

namespace Tenure.Hosting.Tests;

/// <summary>The backends other than PostgreSQL find the application's clients and connections.</summary>
public sealed class OtherConnectionTests
{
    private const string Elsewhere = "127.0.0.1:1,abortConnect=false";

    [SkippableTheory]
    [InlineData("only keyed client")]
    [InlineData("named client")]
    [InlineData("named connection string")]
    public async Task The_election_is_held_in_the_applications_Redis(string registration)
    {
        await using RedisServer server = await RedisServer.StartAsync();
        await using TestHost host = new(("cache", server.Address), ("other", Elsewhere));
        if (registration != "named connection string") host.Builder.AddKeyedRedisClient("cache");
        if (registration != "only keyed client") host.Builder.AddRedisClient("other");
        host.Election.UseRedis(redis =>
        {
            redis.WaitIfMissing = false;
            if (registration != "only keyed client") redis.ConnectionName = "cache";
        });

        await host.LeadAsync();

        (await server.CliAsync("EXISTS", $"tenure:{host.Election.Name}")).ShouldBe("1");
    }

    [Theory]
    [InlineData(null, "the host has several clients of the type IConnectionMultiplexer; choose one with UseRedis(redis => redis.Conn")]
    [InlineData("cahce", "the host has no connection named 'cahce'; set ConnectionStrings:cahce in the configuration")]
    public async Task Redis_needs_one_connection_that_exists(string? name, string message)
    {
        await using TestHost host = new(("cache", Elsewhere), ("other", Elsewhere));
        host.Builder.AddKeyedRedisClient("cache");
        host.Builder.AddKeyedRedisClient("other");
        _ = name is null ? host.Election.UseRedis() : host.Election.UseRedis(redis => redis.ConnectionName = name);

        (await host.RefusalAsync()).ShouldStartWith(message);
    }

    [Fact]
    public async Task A_Redis_host_with_the_name_of_a_connection_to_another_server_is_refused()
    {
        await using TestHost host = new(("cache", Elsewhere));
        host.Election.UseRedis("cache");
        var options = host.Services.GetRequiredService<IOptionsMonitor<RedisElectionOptions>>();

        Should.Throw<OptionsValidationException>(() => options.Get(host.Election.Name)).Message.ShouldContain("ConnectionName = \"cache\"");
    }

    [Fact]
    public async Task A_Redis_host_may_have_the_name_of_its_own_connection()
    {
        await using TestHost host = new(("cache", "cache:6379,abortConnect=false"));
        host.Election.UseRedis("cache");

        RedisElectionOptions redis = host.Services.GetRequiredService<IOptionsMonitor<RedisElectionOptions>>().Get(host.Election.Name);

        redis.ConnectionString.ShouldBe("cache");
    }

    [SkippableTheory]
    [InlineData("only context")]
    [InlineData("named data source")]
    public async Task The_election_is_held_in_the_applications_MariaDB(string registration)
    {
        await using MySqlServer server = await MySqlServer.StartMariaDbAsync();
        await using TestHost host = new();
        host.Builder.Services.AddDbContextPool<ShopContext>(
            options => options.UseMySql(server.ConnectionString, ServerVersion.AutoDetect(server.ConnectionString)));
        if (registration == "named data source")
            host.Builder.Services.AddKeyedSingleton<DbDataSource>("shop", (_, _) => new MySqlDataSource(server.ConnectionString));
        _ = registration == "only context" ? host.Election.UseSql() : host.Election.UseSql("shop");

        await host.LeadAsync();

        (await CountRecordsAsync(new MySqlConnection(server.ConnectionString))).ShouldBeGreaterThan(0);
    }

    [Fact]
    public async Task The_election_is_held_in_the_file_of_the_chosen_context()
    {
        using TempFolder folder = new();
        await using TestHost host = new();
        host.Builder.Services.AddDbContext<IdentityContext>(options => options.UseSqlite($"Data Source={folder["identity.db"]}"));
        host.Builder.Services.AddDbContext<ShopContext>(options => options.UseSqlite($"Data Source={folder["shop.db"]}"));
        host.Election.UseSql<ShopContext>();

        await host.LeadAsync();
        await host.Services.GetRequiredService<IHost>().StopAsync();

        // A pooled connection may have read the schema before the table existed, and keeps it while the file is locked.
        SqliteConnection shop = new($"Data Source={folder["shop.db"]};Pooling=false");
        (await CountRecordsAsync(shop)).ShouldBeGreaterThan(0);
        File.Exists(folder["identity.db"]).ShouldBeFalse();
    }

    [Theory]
    [InlineData("sql", "shop", "the host has no DbDataSource with the key 'shop'; register one as a keyed service.")]
    [InlineData("sql", "Server=db;Password=hunter2", "the host has no connection with the given name; pass the key of a DbDataSource.")]
    [InlineData("blobs", "locks", "the host has no BlobContainerClient with the key 'locks'; register one")]
    [InlineData("blobs", "AccountKey=hunter2", "the host has no BlobContainerClient with the given key; register one")]
    public async Task A_key_that_does_not_exist_stops_the_host(string backend, string key, string message)
    {
        await using TestHost host = new();
        _ = backend == "sql" ? host.Election.UseSql(key) : host.Election.UseAzureBlobs(key);

        (await host.RefusalAsync()).ShouldStartWith(message);
    }

    [Theory]
    [InlineData("locks")]
    [InlineData(null)]
    public async Task Azure_Blobs_takes_the_client_with_the_key(string? key)
    {
        List<object?> resolved = [];
        await using TestHost host = new();
        foreach (string? each in new[] { "locks", "other", null })
        {
            host.Builder.Services.AddKeyedSingleton(each, (_, _) =>
            {
                resolved.Add(each);
                return new BlobContainerClient(new Uri("http://127.0.0.1:1/account/container"));
            });
        }

        host.Election.UseAzureBlobs(key);

        host.Services.GetRequiredService<ILeaderElection>();

        resolved.ShouldBe([key]);
    }

    [Fact]
    public async Task A_job_set_does_not_make_the_only_election_ambiguous()
    {
        await using TestHost host = new();
        host.Builder.Services.UseInMemoryElections().AddTenure("shop").WithoutDatabase(election => election.UseInMemory())
            .AddJob<IServiceProvider>("cleanup", Schedule.Never, (_, _) => Task.CompletedTask);

        host.Services.GetRequiredService<ILeaderElection>().Name.ShouldBe(host.Election.Name);
    }

    private static async Task<long> CountRecordsAsync(DbConnection connection)
    {
        await using (connection)
        {
            await connection.OpenAsync();
            await using DbCommand count = connection.CreateCommand();
            count.CommandText = "SELECT count(*) FROM tenure_record";
            return (long)(await count.ExecuteScalarAsync())!;
        }
    }
}
