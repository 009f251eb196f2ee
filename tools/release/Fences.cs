// keep-release.sh compiles this program against a release. It writes the fences that the release's command cannot
// write, for an election and for a partition. The highest token of each is 34. Arguments: the kind of store, and where it is.
using System.Data.Common;
using Microsoft.Data.Sqlite;
using MySqlConnector;
using Npgsql;
using SQLitePCL;
using StackExchange.Redis;
using Tenure;

FencingToken leader = FencingToken.Create("job", 34, "worker"), owner = FencingToken.Create("orders/acme", 34, "worker");
if (args[0] == "sqlite") raw.SetProvider(new SQLite3Provider_sqlite3());
await (args[0] switch
{
    "postgres" => WriteTablesAsync(new NpgsqlConnection(args[1])),
    "mysql" => WriteTablesAsync(new MySqlConnection(args[1])),
    "sqlite" => WriteTablesAsync(new SqliteConnection(args[1])),
    "redis" => WriteKeysAsync((await ConnectionMultiplexer.ConnectAsync(args[1])).GetDatabase()),
    _ => WriteObjectAsync(new FileObject(args[1])),
});

// Each fence also gets an entry of its log, and the job a tick.
async Task WriteTablesAsync(DbConnection connection)
{
    await connection.OpenAsync();
    SqlFence job = new("job"), orders = SqlFence.ForGroup("orders");
    Tick tick = new("job", new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));
    byte[] entry = [0, 255];
    await job.ProvisionAsync(connection);
    await job.ExecuteAsync(connection, leader, async (_, transaction, _) =>
    {
        if (await job.ClaimOnceAsync(transaction, leader, tick)) await job.AppendLogAsync(transaction, leader, entry);
    });
    await orders.ProvisionAsync(connection);
    await orders.ExecuteAsync(connection, owner, (_, transaction, _) => orders.AppendLogAsync(transaction, owner, entry));
}

async Task WriteKeysAsync(IDatabase redis)
{
    RedisFence fence = new(redis, "job:fence");
    await fence.ProvisionAsync("job");
    await fence.RaiseAsync(leader);
    GroupFence<RedisFence> group = RedisFence.ForGroup("orders", redis, "orders:fence");
    await group.ProvisionAsync();
    await group.RaiseAsync(owner);
}

async Task WriteObjectAsync(FileObject file) =>
    await (await FencedObject.ProvisionAsync(file, "job")).WriteAsync("second\n"u8.ToArray(), leader);

/// <summary>An object in a file, for a single process. Its content is its version.</summary>
internal sealed class FileObject(string path) : IVersionedObject
{
    private readonly Lock _gate = new();

    public string Name => path;

    private string? Version => File.Exists(path) ? File.ReadAllText(path) : null;

    public Task<VersionedContent?> ReadAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
            return Task.FromResult(Version is { } text ? new VersionedContent(File.ReadAllBytes(path), text) : null);
    }

    public Task<string?> TryWriteAsync(
        ReadOnlyMemory<byte> content, string? expected, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (Version != expected) return Task.FromResult<string?>(null);
            File.WriteAllBytes(path, content.Span);
            return Task.FromResult(Version);
        }
    }
}
