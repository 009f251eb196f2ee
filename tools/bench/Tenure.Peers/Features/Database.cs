using System.Data.Common;
using Dapper;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using MySqlConnector;
using Npgsql;
using Tenure.Peers.Jobs;

namespace Tenure.Peers.Features;

/// <summary>The database of one run, and the hosts that use it. Without a server, it is a file of SQLite.</summary>
internal sealed class Database(JobServer? server, string connectionString, CancellationToken cancellationToken) : IAsyncDisposable
{
    public const string MariaDb = "mariadb", Sqlite = "sqlite";

    public static readonly string[] Kinds = ["postgres", MariaDb, Sqlite];

    private static readonly TimeSpan RunTimeout = TimeSpan.FromMinutes(3);

    private readonly List<IHost> _hosts = [];

    public static string NameOf(JobServer? server) => server is null ? "SQLite" : server.IsMySql ? "MariaDB" : "PostgreSQL";

    public static async Task<Database> CreateAsync(JobServer? server, string folder, CancellationToken cancellationToken)
    {
        string name = $"shop_{Guid.NewGuid():n}";
        string text = server is null ? $"Data Source={folder}/{name}.db" : $"{server.Direct};Database={name};Maximum Pool Size=20";
        Database database = new(server, text, cancellationToken);
        await using ServiceProvider services = database.AddShop(new ServiceCollection()).BuildServiceProvider();

        // EF Core puts a new file of SQLite into WAL mode.
        await services.GetRequiredService<Shop>().Database.EnsureCreatedAsync(cancellationToken);
        await database.FillPoolAsync(Shop.Workers);
        return database;
    }

    /// <summary>Builds a service that does not know Tenure, and whose <see cref="DbConnection"/> is the driver's.</summary>
    public IHost BuildPlain() => Build(services => services.AddScoped(_ => CreateConnection()));

    public IHost BuildWithTenure(Action<TenureBuilder> register) => Build(services => register(services.AddTenure<Shop>("shop")));

    public IServiceCollection AddShop(IServiceCollection services) => server is null
        ? services.AddDbContext<Shop>(options => options.UseSqlite(connectionString))
        : Shop.Register(services, connectionString, server.IsMySql);

    /// <summary>Stops the host at the end of the run.</summary>
    public T Own<T>(T host) where T : IHost
    {
        _hosts.Add(host);
        return host;
    }

    /// <summary>Tenure retries work that throws, so without a limit a fault would make the command hang.</summary>
    public Task WaitAsync(Task work) => work.WaitAsync(RunTimeout, cancellationToken);

    /// <summary>Returns when another connection sees the rows, which an atomic job commits only after its method has returned.</summary>
    public Task ExpectRowsAsync(int expected) => WaitAsync(PollAsync(expected));

    public async ValueTask DisposeAsync()
    {
        foreach (IHost host in _hosts)
        {
            await host.StopAsync();
            host.Dispose();
        }

        // Each database has its own pools, which would use up the server's connections.
        NpgsqlConnection.ClearAllPools();
        await MySqlConnection.ClearAllPoolsAsync();
        SqliteConnection.ClearAllPools();
    }

    /// <summary>Both sides share the pool, so the first would otherwise open the connections of both.</summary>
    private async Task FillPoolAsync(int count)
    {
        await using DbConnection connection = CreateConnection();
        await connection.OpenAsync(cancellationToken);
        if (count > 1) await FillPoolAsync(count - 1);
    }

    private async Task PollAsync(int expected)
    {
        await using DbConnection connection = CreateConnection();
        int rows;
        while ((rows = await connection.ExecuteScalarAsync<int>("SELECT count(*) FROM effects")) < expected)
            await Task.Delay(TimeSpan.FromMilliseconds(1), cancellationToken);
        if (rows > expected) throw new InvalidOperationException($"{NameOf(server)} has {rows} rows instead of {expected}.");
    }

    private IHost Build(Action<IServiceCollection> register)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        register(AddShop(builder.Services));
        return Own(builder.Build());
    }

    private DbConnection CreateConnection() => server switch
    {
        null => new SqliteConnection(connectionString),
        { IsMySql: true } => new MySqlConnection(connectionString),
        _ => new NpgsqlConnection(connectionString),
    };
}
