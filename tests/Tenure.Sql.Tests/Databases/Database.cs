using System.Data.Common;
using System.Net.Sockets;
using Microsoft.Data.SqlClient;
using Microsoft.Data.Sqlite;
using MySqlConnector;
using Npgsql;

namespace Tenure.Sql.Tests;

/// <summary>A database for all tests of a class. It starts with the first test that needs it.</summary>
public abstract class Database : IAsyncLifetime
{
    private readonly Lazy<Task<string>> _started;

    /// <summary>Npgsql reads the catalog of types for each data source, which costs more than connecting.</summary>
    private readonly Lazy<Task<DbDataSource>> _unpooled;
    private DbDataSource? _pool;

    protected Database()
    {
        _started = new(StartAsync);
        _unpooled = new(async () => Source(Dialect, await _started.Value + ";Pooling=false"));
    }

    public abstract SqlDialect Dialect { get; }

    /// <summary>The text with which another process can connect, too.</summary>
    public Task<string> ConnectionStringAsync() => _started.Value;

    /// <summary>Opens a connection without a pool, so none outlives a restart.</summary>
    public async Task<DbConnection> OpenAsync() => await (await _unpooled.Value).OpenConnectionAsync();

    /// <summary>
    /// Returns the pool that the tests share. The idle connections of a pool for each test would stay open, and add up
    /// to the server's limit.
    /// </summary>
    public async Task<DbDataSource> PoolAsync()
    {
        string connectionString = await _started.Value;
        return _pool ??= Source(Dialect, connectionString);
    }

    /// <summary>Kills the server, and starts it again. Without a server, nothing happens.</summary>
    public virtual Task RestartAsync() => Task.CompletedTask;

    public Task InitializeAsync() => Task.CompletedTask;

    public virtual async Task DisposeAsync()
    {
        if (_pool is not null) await _pool.DisposeAsync();
    }

    /// <summary>Opens a database with its usual driver.</summary>
    public static DbDataSource Source(SqlDialect dialect, string connectionString) => dialect switch
    {
        SqlDialect.PostgreSql => NpgsqlDataSource.Create(connectionString),
        SqlDialect.MySql => new MySqlDataSource(connectionString),
        SqlDialect.SqlServer => SqlClientFactory.Instance.CreateDataSource(connectionString),
        _ => SqliteFactory.Instance.CreateDataSource(connectionString),
    };

    /// <summary>Whether a driver reports a failed request. At the start of a transaction, MySqlConnector does not wrap it.</summary>
    public static bool IsFailure(Exception exception) => exception is DbException or IOException or SocketException;

    /// <summary>Starts the database, and returns the text with which somebody connects.</summary>
    protected abstract Task<string> StartAsync();
}
