using Dapper;
using Npgsql;

namespace Tenure.Sql.Tests;

/// <summary>Gives each test a database of its own, with the fence of the set <c>shop</c>.</summary>
public abstract class BurstTestBase(SharedPostgres shared) : IAsyncLifetime
{
    protected SqlFence Fence { get; } = new("shop");

    protected string ConnectionString { get; private set; } = "";

    protected NpgsqlDataSource Source { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        PostgresServer server = await shared.Server;
        string database = $"burst_{Guid.NewGuid():n}";
        await server.AskAsync($"CREATE DATABASE {database}");
        ConnectionString = $"{server.ConnectionString};Database={database}";
        Source = NpgsqlDataSource.Create($"{ConnectionString};Pooling=true");
        await using NpgsqlConnection connection = await Source.OpenConnectionAsync();
        await Fence.ProvisionAsync(connection);
    }

    public virtual Task DisposeAsync() => Source.DisposeAsync().AsTask();

    protected static string[] Jobs(int count) => [.. Enumerable.Range(0, count).Select(number => $"job-{number}")];

    protected async Task<long> AskAsync(string statement)
    {
        await using NpgsqlConnection connection = await Source.OpenConnectionAsync();
        return await connection.ExecuteScalarAsync<long>(statement);
    }

    /// <summary>Counts the transactions that have written these rows last.</summary>
    protected Task<long> CountCommitsAsync(string rows) => AskAsync($"SELECT count(DISTINCT xmin::text) FROM {rows}");

    /// <summary>Locks the rows until the connection is closed.</summary>
    protected async Task<NpgsqlConnection> LockAsync(string rows)
    {
        NpgsqlConnection connection = await Source.OpenConnectionAsync();
        await connection.BeginTransactionAsync();
        (await connection.QueryAsync($"SELECT * FROM {rows} FOR UPDATE")).ShouldNotBeEmpty();
        return connection;
    }
}
