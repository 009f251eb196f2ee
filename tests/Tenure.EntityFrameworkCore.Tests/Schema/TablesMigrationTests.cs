using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;
using Microsoft.Extensions.Hosting;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>An administrator migrates <see cref="Store"/>, and a user who may create nothing runs a fenced job.</summary>
public sealed class TablesMigrationTests
{
    [SkippableTheory]
    [InlineData("Migrate")]
    [InlineData("EnsureCreated")]
    [InlineData("script")]
    [InlineData("idempotent script")]
    public async Task On_PostgreSQL(string way)
    {
        await using PostgresServer server = await PostgresServer.StartAsync();
        await server.AskAsync("CREATE ROLE app LOGIN");
        string service = server.ConnectionStringOf("app") + ";Pooling=false";

        await ApplyAsync(
            way,
            options => options.UseNpgsql(server.ConnectionString + ";Pooling=false"),
            "psql", "-X", "-v", "ON_ERROR_STOP=1", "-h", "127.0.0.1", "-p", $"{server.Port}", "-U", "postgres");
        await server.AskAsync("GRANT SELECT, INSERT ON \"Reports\" TO app");

        await ShouldRunJobAsync(options => options.UseNpgsql(service));
    }

    [SkippableTheory]
    [InlineData("Migrate")]
    [InlineData("idempotent script")]
    [Trait("Category", "All")]
    public async Task On_MariaDB(string way)
    {
        await using MySqlServer server = await MySqlServer.StartMariaDbAsync();
        string[] client = ["--no-defaults", "-h", "127.0.0.1", "-P", $"{server.Port}", "-u", "root", "app"];
        MariaDbServerVersion version = new("10.11");

        (await Command.RunAsync("mariadb", client, "REVOKE ALL ON app.* FROM app")).ShouldSucceed();
        await ApplyAsync(way, options => options.UseMySql(server.AdminConnectionString, version), "mariadb", client);
        (await Command.RunAsync("mariadb", client, "GRANT SELECT, INSERT ON Reports TO app")).ShouldSucceed();

        await ShouldRunJobAsync(options => options.UseMySql(server.ConnectionString, version));
    }

    /// <summary>MySQL refuses this provider's idempotent script of any migration.</summary>
    [SkippableTheory]
    [Trait("Category", "Long")]
    [InlineData("Migrate")]
    [InlineData("script")]
    public async Task On_MySQL_with_Oracles_provider(string way)
    {
        await using MySqlServer server = await MySqlServer.StartMySqlAsync();
        string[] client = ["--no-defaults", "-h", "127.0.0.1", "-P", $"{server.Port}", "-u", "root", "app"];
        string database = $"Server=127.0.0.1;Port={server.Port};Database=app;SslMode=Disabled;AllowPublicKeyRetrieval=true";
        string service = $"{database};User ID=app;Password=app";

        (await Command.RunAsync("mariadb", client, "REVOKE ALL ON app.* FROM app")).ShouldSucceed();
        await ApplyAsync(way, options => options.UseMySQL($"{database};User ID=root"), "mariadb", client);
        (await Command.RunAsync("mariadb", client, "GRANT SELECT, INSERT ON Reports TO app")).ShouldSucceed();

        await ShouldRunJobAsync(options => options.UseMySQL(service));
    }

    private static async Task ApplyAsync(string way, Action<DbContextOptionsBuilder> connect, string client, params string[] arguments)
    {
        DbContextOptionsBuilder<Store> options = new();
        connect(Store.WithMigration(options.UseTableGuards()));
        await using Store store = new(options.Options);
        if (way == "Migrate") await store.Database.MigrateAsync();
        else if (way == "EnsureCreated") await store.Database.EnsureCreatedAsync();
        else if (way == "script") await RunAsync(MigrationsSqlGenerationOptions.Default);
        else for (int run = 0; run < 2; run++) await RunAsync(MigrationsSqlGenerationOptions.Idempotent);

        async Task RunAsync(MigrationsSqlGenerationOptions kind) =>
            (await Command.RunAsync(client, arguments, store.GetService<IMigrator>().GenerateScript(options: kind))).ShouldSucceed();
    }

    private static async Task ShouldRunJobAsync(Action<DbContextOptionsBuilder> connect)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddDbContext<Store>(options => connect(TestContext.AllowMany(options)));
        builder.Services.AddTenure<Store>("report")
            .Configure(options => options.CreateTables = false)
            .ConfigureElections(election => election.Configure(options => options.LeaseDuration = Eventually.Deadline))
            .AddAtomicJob<Store>("daily", "* * * * * *", (store, token) =>
            {
                store.Add(new Report());
                return store.SaveChangesAsync(token);
            });
        using IHost host = builder.Build();
        await using AsyncServiceScope scope = host.Services.CreateAsyncScope();

        await host.StartAsync();

        await Eventually.IsTrueAsync("the job has written", scope.ServiceProvider.GetRequiredService<Store>().Reports.AnyAsync);
        await host.StopAsync();
    }
}
