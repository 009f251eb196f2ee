using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.EntityFrameworkCore.Tests.Application;

/// <summary>A server on which each test gets a database of its own, because <c>AddTenure</c> creates what is missing.</summary>
public abstract class Server : IAsyncLifetime
{
    private readonly Lazy<Task<IDatabaseServer?>> _server;

    protected Server() => _server = new(StartAsync);

    /// <summary>Returns a database that does not exist yet.</summary>
    public async Task<NewDatabase> NewDatabaseAsync() => Name(await _server.Value, $"d{Guid.NewGuid():N}");

    public Task InitializeAsync() => Task.CompletedTask;

    public virtual async Task DisposeAsync()
    {
        if (_server is { IsValueCreated: true, Value: { IsCompletedSuccessfully: true, Result: { } server } }) await server.DisposeAsync();
    }

    protected abstract Task<IDatabaseServer?> StartAsync();

    protected abstract NewDatabase Name(IDatabaseServer? server, string name);
}

public sealed class OnPostgres : Server
{
    protected override async Task<IDatabaseServer?> StartAsync() => await PostgresServer.StartAsync();

    protected override NewDatabase Name(IDatabaseServer? server, string name) => new(
        $"{server!.ConnectionString};Database={name};Pooling=false",
        (options, text) => options.UseNpgsql(text),
        election => election.UsePostgres<Shop>());
}

public sealed class OnMariaDb : Server
{
    protected override async Task<IDatabaseServer?> StartAsync() => await MySqlServer.StartMariaDbAsync();

    protected override NewDatabase Name(IDatabaseServer? server, string name) => new(
        $"{((MySqlServer)server!).AdminConnectionString};Database={name};Pooling=false",
        (options, text) => options.UseMySql(text, new MariaDbServerVersion("10.11")),
        election => election.UseSql<Shop>());
}

public sealed class OnSqlite : Server
{
    private readonly TempFolder _folder = new(inMemory: true);

    public override Task DisposeAsync()
    {
        _folder.Dispose();
        return Task.CompletedTask;
    }

    protected override Task<IDatabaseServer?> StartAsync() => Task.FromResult<IDatabaseServer?>(null);

    protected override NewDatabase Name(IDatabaseServer? server, string name) => new(
        $"Data Source={_folder[$"{name}.db"]}",
        (options, text) => options.UseSqlite(text),
        election => election.UseSql(() => new SqliteConnection($"Data Source={_folder[$"{name}.tenure.db"]}")));
}

/// <param name="ConnectionString">Names the database.</param>
/// <param name="Use">Chooses the provider for a connection string.</param>
/// <param name="UseDefaultBackend">Puts an election of <c>AddLeaderElection</c> where <c>AddTenure</c> must look for it.</param>
public sealed record NewDatabase(
    string ConnectionString,
    Action<DbContextOptionsBuilder, string> Use,
    Func<LeaderElectionBuilder, LeaderElectionBuilder> UseDefaultBackend)
{
    public void Configure(DbContextOptionsBuilder options) => Use(TestContext.AllowMany(options), ConnectionString);

    /// <param name="settings">Further keys of the connection string.</param>
    public NewDatabase WithPool(string settings = "") =>
        this with { ConnectionString = ConnectionString.Replace(";Pooling=false", settings, StringComparison.Ordinal) };

    public Shop Open()
    {
        DbContextOptionsBuilder<Shop> options = new();
        Configure(options);
        return new Shop(options.Options);
    }

    public async Task<string[]> ReadAsync()
    {
        await using Shop shop = Open();
        return await shop.Orders.OrderBy(order => order.Id).Select(order => order.Text).ToArrayAsync();
    }

    public async Task ExecuteAsync(string statements)
    {
        await using Shop shop = Open();
        await shop.Database.ExecuteSqlRawAsync(statements);
    }

    /// <summary>Starts a host that has a <see cref="Shop"/> in this database.</summary>
    internal Task<Replica> StartAsync(Action<IServiceCollection> register) =>
        Replica.StartAsync(services => register(services.AddDbContext<Shop>(Configure)));
}

internal static class ReplicaEnvironment
{
    public static IServiceCollection In(this IServiceCollection services, string environment)
    {
        ServiceDescriptor own = services.Single(service => service.ServiceType == typeof(IHostEnvironment));
        ((IHostEnvironment)own.ImplementationInstance!).EnvironmentName = environment;
        return services;
    }
}

/// <summary>A running host.</summary>
internal sealed class Replica(IHost host, LineLog log) : IAsyncDisposable
{
    private bool _isDisposed;

    public IServiceProvider Services => host.Services;

    public LineLog Log => log;

    public static async Task<Replica> StartAsync(Action<IServiceCollection> register)
    {
        LineLog log = new(LogLevel.Information);
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.ConfigureContainer(new DefaultServiceProviderFactory(new() { ValidateOnBuild = true, ValidateScopes = true }));
        builder.Logging.AddProvider(log);
        // A busy machine must not end a leadership.
        builder.Services.ConfigureAll<LeaderElectionOptions>(options => options.LeaseDuration = TimeSpan.FromMinutes(1));
        register(builder.Services);
        IHost host = builder.Build();
        try
        {
            // The start of a host runs synchronously for long, and replicas are to start together.
            await Task.Run(() => host.StartAsync());
            return new(host, log);
        }
        catch
        {
            host.Dispose();
            throw;
        }
    }

    public ScheduledJob Job(string name) => Services.GetRequiredKeyedService<ScheduledJob>(name);

    public Task<HealthReport> CheckHealthAsync() => Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, true)) return;
        await host.StopAsync();
        host.Dispose();
    }
}
