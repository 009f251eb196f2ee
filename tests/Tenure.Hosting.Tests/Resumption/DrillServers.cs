using System.Collections.Concurrent;
using MySqlConnector;

namespace Tenure.Hosting.Tests.Resumption;

/// <summary>The servers that all rows share. Each starts when the first row needs it.</summary>
internal sealed class DrillServers : IAsyncDisposable
{
    private readonly Lazy<Task<PostgresServer>> _postgres = new(StartPostgresAsync);
    private readonly Lazy<Task<MySqlServer>> _mariaDb = new(MySqlServer.StartMariaDbAsync);
    private readonly ConcurrentDictionary<Backend, Lazy<Task<DrillBackend>>> _backends = [];

    /// <summary>The rows start their processes in turn, so that the starts leave a core to the rows that measure.</summary>
    public SemaphoreSlim Starts { get; } = new(1);

    public Task<DrillBackend> BackendAsync(DrillRow row) =>
        _backends.GetOrAdd(row.Backend, _ => new(() => DrillBackend.StartAsync(row))).Value;

    public async Task<DrillDatabase> CreateDatabaseAsync(bool isPostgres, string name)
    {
        if (isPostgres)
        {
            PostgresServer postgres = await _postgres.Value;
            await postgres.AskAsync($"CREATE DATABASE {name} OWNER app");
            return new DrillDatabase(isPostgres, postgres.Port, name);
        }

        MySqlServer mariaDb = await _mariaDb.Value;
        await using MySqlDataSource admin = new(mariaDb.AdminConnectionString);
        await using var create = admin.CreateCommand($"CREATE DATABASE {name}; GRANT ALL ON {name}.* TO app");
        await create.ExecuteNonQueryAsync();
        return new DrillDatabase(isPostgres, mariaDb.Port, name);
    }

    /// <summary>Hundreds of PostgreSQL's databases would fill the memory.</summary>
    public async Task DropDatabaseAsync(bool isPostgres, string name)
    {
        if (isPostgres) await (await _postgres.Value).AskAsync($"DROP DATABASE IF EXISTS {name} WITH (FORCE)");
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync(_postgres);
        await StopAsync(_mariaDb);
        foreach (Lazy<Task<DrillBackend>> backend in _backends.Values) await StopAsync(backend);
        Starts.Dispose();

        static async Task StopAsync<T>(Lazy<Task<T>> server)
            where T : IAsyncDisposable
        {
            if (server is { IsValueCreated: true, Value.IsCompletedSuccessfully: true }) await (await server.Value).DisposeAsync();
        }
    }

    private static async Task<PostgresServer> StartPostgresAsync()
    {
        PostgresServer server = await PostgresServer.StartAsync(new() { ["max_connections"] = "400" });
        await server.AskAsync("CREATE ROLE app LOGIN");
        return server;
    }
}
