using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>A database with the table of <see cref="Shop"/>, for all tests of a class. The first test starts it.</summary>
public abstract class Database : IAsyncLifetime
{
    private readonly Lazy<Task> _started;
    private IDatabaseServer? _server;

    protected Database() => _started = new(async () =>
    {
        _server = await StartServerAsync();
        await using Shop shop = Open();
        await shop.Database.EnsureCreatedAsync();
    });

    /// <summary>The server of a database on MariaDB or MySQL, after its start.</summary>
    public MySqlServer MySql => (MySqlServer)_server!;

    protected string ConnectionString => _server!.ConnectionString;

    /// <remarks>EF Core 11 refuses to migrate a context without migrations, and some tests try that.</remarks>
    public void Configure(DbContextOptionsBuilder options, bool retry = false) => UseProvider(
        TestContext.AllowMany(options).ConfigureWarnings(warnings => warnings.Ignore(RelationalEventId.MigrationsNotFound)), retry);

    /// <summary>Returns a context that has no fence.</summary>
    public Shop Open()
    {
        DbContextOptionsBuilder<Shop> options = new();
        Configure(options);
        return new Shop(options.Options);
    }

    /// <summary>Returns a closed connection of the driver.</summary>
    public DbConnection Connect()
    {
        using Shop shop = Open();
        return ContextDataSource.Copy(shop.Database.GetDbConnection());
    }

    /// <summary>Leaves one order, whose text is "seed".</summary>
    public async Task ResetAsync()
    {
        await _started.Value;
        await using Shop shop = Open();
        await shop.Orders.ExecuteDeleteAsync();
        await shop.AddOrderAsync("seed");
    }

    /// <summary>Returns the texts of all committed orders.</summary>
    public async Task<string[]> ReadAsync()
    {
        await using Shop shop = Open();
        return await shop.Orders.OrderBy(order => order.Id).Select(order => order.Text).ToArrayAsync();
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public virtual async Task DisposeAsync()
    {
        if (_server is not null) await _server.DisposeAsync();
    }

    protected abstract void UseProvider(DbContextOptionsBuilder options, bool retry);

    protected abstract Task<IDatabaseServer?> StartServerAsync();
}

public sealed class PostgresDatabase : Database
{
    protected override void UseProvider(DbContextOptionsBuilder options, bool retry) =>
        options.UseNpgsql(ConnectionString, provider => _ = retry ? provider.EnableRetryOnFailure() : provider);

    protected override async Task<IDatabaseServer?> StartServerAsync() => await PostgresServer.StartAsync();
}

/// <summary>PostgreSQL behind PgBouncer in transaction mode.</summary>
public sealed class PgBouncerDatabase : Database
{
    private Pooler? _pooler;

    protected override void UseProvider(DbContextOptionsBuilder options, bool retry) =>
        options.UseNpgsql(
            _pooler!.ConnectionString + ";No Reset On Close=true",
            provider => _ = retry ? provider.EnableRetryOnFailure() : provider);

    public override async Task DisposeAsync()
    {
        if (_pooler is not null) await _pooler.DisposeAsync();
        await base.DisposeAsync();
    }

    protected override async Task<IDatabaseServer?> StartServerAsync()
    {
        Installed.Program("pgbouncer", "pgbouncer");
        PostgresServer server = await PostgresServer.StartAsync();
        _pooler = await Pooler.StartAsync(server, sessions: 5);
        return server;
    }
}

/// <summary>MariaDB with MySqlConnector, through the build of Pomelo's provider for EF Core 10.</summary>
public class MariaDatabase : Database
{
    protected override void UseProvider(DbContextOptionsBuilder options, bool retry) =>
        options.UseMySql(
            ConnectionString,
            new MariaDbServerVersion("10.11"),
            provider => _ = retry ? provider.EnableRetryOnFailure() : provider);

    protected override async Task<IDatabaseServer?> StartServerAsync() => await MySqlServer.StartMariaDbAsync();
}

/// <summary>MySQL with Oracle's provider and driver.</summary>
public sealed class MySqlDatabase : Database
{
    protected override void UseProvider(DbContextOptionsBuilder options, bool retry) => options.UseMySQL(
        ConnectionString.Replace(
            "SSL Mode=None;Allow Public Key Retrieval",
            "SslMode=Disabled;AllowPublicKeyRetrieval",
            StringComparison.Ordinal),
        provider => _ = retry ? provider.EnableRetryOnFailure() : provider);

    protected override async Task<IDatabaseServer?> StartServerAsync() => await MySqlServer.StartMySqlAsync();
}

public sealed class SqliteDatabase : Database
{
    private readonly TempFolder _folder = new(inMemory: true);

    /// <summary>The provider has no retrying strategy of its own.</summary>
    protected override void UseProvider(DbContextOptionsBuilder options, bool retry) => options.UseSqlite(
        $"Data Source={_folder["shop.db"]}", provider =>
            _ = retry ? provider.ExecutionStrategy(dependencies => new RetryIOErrors(dependencies)) : provider);

    public override Task DisposeAsync()
    {
        _folder.Dispose();
        return Task.CompletedTask;
    }

    protected override Task<IDatabaseServer?> StartServerAsync() => Task.FromResult<IDatabaseServer?>(null);
}
