using System.Data;
using System.Data.Common;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Logging;
using MySqlConnector;
using Npgsql;

namespace Tenure.EntityFrameworkCore.Tests.Effects;

/// <summary>The fence of a context does not cover the host's data sources and connections, so a work that gets one is told.</summary>
[Collection(nameof(BillingDatabase))]
public sealed class UnfencedClientTests(BillingDatabase database)
{
    [SkippableTheory]
    [InlineData(typeof(NpgsqlDataSource), "NpgsqlDataSource")]
    [InlineData(typeof(DbDataSource), "DbDataSource")]
    [InlineData(typeof(MySqlDataSource), "MySqlDataSource")]
    [InlineData(typeof(SqliteConnection), "SqliteConnection")]
    [InlineData(typeof(IDbConnection), "IDbConnection")]
    [InlineData(typeof(Func<DbConnection>), "DbConnection")]
    [InlineData(typeof(Repository), "NpgsqlDataSource")]
    [InlineData(typeof(IConnections), "NpgsqlDataSource")]
    [InlineData(typeof(KeyedRepository), "NpgsqlDataSource")]
    public async Task A_work_that_gets_one_causes_one_warning(Type service, string name)
    {
        (await database.RunAsync(
            job => Task.FromResult((job.Services.GetRequiredService(service), job.Services.GetRequiredService(service))),
            election => AddClients(election.Services))).ShouldBe("Succeeded");

        database.Warnings.ShouldHaveSingleItem().ShouldMatch($"the host's {name}, .* not fenced.*WithSqlFence");
    }

    [SkippableFact]
    public async Task A_work_with_a_SqlFence_causes_none()
    {
        (await database.RunAsync(
            job => Task.FromResult(job.Services.GetRequiredService<Repository>()),
            election => AddClients(election.WithSqlFence().Services))).ShouldBe("Succeeded");

        database.Warnings.ShouldBeEmpty();
    }

    [SkippableTheory]
    [InlineData("the provider")]
    [InlineData("the options")]
    [InlineData("a connection")]
    [InlineData("a factory of connections")]
    [InlineData("a tenant's service")]
    public async Task A_work_that_uses_one_only_through_its_context_causes_none(string way)
    {
        (await database.RunAsync(
            job => job.Services.GetRequiredService<OnSource>().Database.ExecuteSqlRawAsync("SELECT 1"),
            election => AddClients(election.FenceDbContext<OnSource>().Services)
                .AddDbContext<OnSource>((services, options) => _ = way switch
                {
                    "the provider" => TestContext.AllowMany(options).UseNpgsql(),
                    "the options" => TestContext.AllowMany(options).UseNpgsql(services.GetRequiredService<NpgsqlDataSource>()),
                    "a connection" => TestContext.AllowMany(options).UseNpgsql((DbConnection)services.GetRequiredService<IDbConnection>()),
                    "a tenant's service" => TestContext.AllowMany(options).UseNpgsql(services.GetRequiredService<Tenant>().Source),
                    _ => TestContext.AllowMany(options).UseNpgsql(services.GetRequiredService<IConnections>().Create(), true),
                }))).ShouldBe("Succeeded");

        database.Warnings.ShouldBeEmpty();
    }

    [SkippableTheory]
    [InlineData(typeof(DbDataSource), 0)]
    [InlineData(typeof(DbConnection), 0)]
    [InlineData(typeof(IDbConnection), 0)]
    [InlineData(typeof(NpgsqlDataSource), 1)]
    public async Task In_AddTenure_only_a_type_of_the_driver_causes_one(Type service, int warnings)
    {
        LineLog log = Leader.NewDependencyLog();
        IServiceCollection services = AddClients(new ServiceCollection()).AddSingleton<ILoggerProvider>(log).AddWorkTester();
        string name = await database.ResetAsync();
        services.AddDbContext<Billing>(database.Configure).AddTenure<Billing>(name)
            .AddJob<Tenant>("job", "@daily", (job, _) => Task.FromResult(job.Services.GetRequiredService(service)));
        await using ServiceProvider host = services.BuildServiceProvider();

        await host.GetRequiredService<WorkTester>().RunJobAsync("job");

        log.Texts.Count().ShouldBe(warnings);
    }

    private IServiceCollection AddClients(IServiceCollection services) => services
        .AddSingleton(_ => NpgsqlDataSource.Create(database.ConnectionString))
        .AddKeyedSingleton("reports", (_, _) => NpgsqlDataSource.Create(database.ConnectionString))
        .AddSingleton<DbDataSource>(provider => provider.GetRequiredService<NpgsqlDataSource>())
        .AddSingleton(_ => new MySqlDataSource(""))
        .AddTransient(_ => new SqliteConnection())
        .AddScoped<IDbConnection>(provider => provider.GetRequiredService<NpgsqlDataSource>().CreateConnection())
        .AddSingleton<Func<DbConnection>>(() => new SqliteConnection())
        .AddSingleton<IConnections>(provider => new Connections(provider.GetRequiredService<NpgsqlDataSource>()))
        .AddScoped<Connections>().AddScoped<Repository>().AddScoped<KeyedRepository>().AddScoped<Tenant>();

    private interface IConnections
    {
        DbConnection Create();
    }

    private sealed class Connections(NpgsqlDataSource source) : IConnections
    {
        public DbConnection Create() => source.CreateConnection();
    }

    private sealed record Tenant(IServiceProvider Services)
    {
        public NpgsqlDataSource Source => Services.GetRequiredKeyedService<NpgsqlDataSource>("reports");
    }

    private sealed record Repository(Billing Context, Connections Connections);

    private sealed record KeyedRepository([FromKeyedServices("reports")] NpgsqlDataSource Source);

    private sealed class OnSource(DbContextOptions<OnSource> options) : TestContext(options);
}
