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
    private readonly LineLog _log = Leader.NewDependencyLog();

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
        await LeadAsync(scope => Task.FromResult((scope.GetRequiredService(service), scope.GetRequiredService(service))));

        _log.Texts.ShouldHaveSingleItem().ShouldMatch($"the host's {name}, .* not fenced.*WithSqlFence");
    }

    [SkippableFact]
    public async Task A_work_with_a_SqlFence_causes_none()
    {
        await LeadAsync(scope => Task.FromResult(scope.GetRequiredService<Repository>()), election => election.WithSqlFence());

        _log.Texts.ShouldBeEmpty();
    }

    [SkippableTheory]
    [InlineData("the provider")]
    [InlineData("the options")]
    [InlineData("a connection")]
    [InlineData("a factory of connections")]
    [InlineData("a tenant's service")]
    public async Task A_work_that_uses_one_only_through_its_context_causes_none(string way)
    {
        await LeadAsync(
            scope => scope.GetRequiredService<OnSource>().Database.ExecuteSqlRawAsync("SELECT 1"),
            election => election.FenceDbContext<OnSource>().Services
                .AddDbContext<OnSource>((services, options) => _ = way switch
                {
                    "the provider" => TestContext.AllowMany(options).UseNpgsql(),
                    "the options" => TestContext.AllowMany(options).UseNpgsql(services.GetRequiredService<NpgsqlDataSource>()),
                    "a connection" => TestContext.AllowMany(options).UseNpgsql((DbConnection)services.GetRequiredService<IDbConnection>()),
                    "a tenant's service" => TestContext.AllowMany(options).UseNpgsql(services.GetRequiredService<Tenant>().Source),
                    _ => TestContext.AllowMany(options).UseNpgsql(services.GetRequiredService<IConnections>().Create(), true),
                }));

        _log.Texts.ShouldBeEmpty();
    }

    [SkippableTheory]
    [InlineData(typeof(DbDataSource), 0)]
    [InlineData(typeof(DbConnection), 0)]
    [InlineData(typeof(IDbConnection), 0)]
    [InlineData(typeof(NpgsqlDataSource), 1)]
    public async Task In_AddTenure_only_a_type_of_the_driver_causes_one(Type service, int warnings)
    {
        IServiceCollection services = AddClients(new ServiceCollection()).AddSingleton<ILoggerProvider>(_log).AddWorkTester();
        string name = await database.ResetAsync();
        services.AddDbContext<Billing>(database.Configure).AddTenure<Billing>(name)
            .AddJob<Tenant>("job", "@daily", (job, _) => Task.FromResult(job.Services.GetRequiredService(service)));
        await using ServiceProvider host = services.BuildServiceProvider();

        await host.GetRequiredService<WorkTester>().RunJobAsync("job");

        _log.Texts.Count().ShouldBe(warnings);
    }

    private async Task LeadAsync(Func<IServiceProvider, Task> work, Action<LeaderElectionBuilder>? register = null)
    {
        string name = await database.ResetAsync();
        LeaderElectionBuilder election = AddClients(new ServiceCollection()).AddSingleton<ILoggerProvider>(_log).AddWorkTester()
            .AddDbContext<Billing>(database.Configure)
            .AddLeaderElection(name).FenceDbContext<Billing>().RunWhileLeader((scope, _, _) => work(scope));
        register?.Invoke(election);
        await using ServiceProvider host = election.Services.BuildServiceProvider();
        await host.GetRequiredService<WorkTester>().RunLeaderWorkAsync(name);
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
