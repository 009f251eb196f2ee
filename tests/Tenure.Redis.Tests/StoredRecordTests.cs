using System.Text.Json;

namespace Tenure.Redis.Tests;

/// <summary>All keys of records and fences are hashes.</summary>
public sealed class StoredRecordTests() : StoredRecordSuite("redis.json"), IAsyncLifetime
{
    private RedisServer? _server;

    protected override string[] FenceArguments => ["redis", _server!.Address];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await (_server?.DisposeAsync() ?? default);

    protected override async Task<string[]> StartAsync() =>
        ["--backend", "redis", "--connection", (_server = await RedisServer.StartAsync()).Address, "--wait-if-missing", "false"];

    protected override async Task ExportAsync(string file)
    {
        await using ConnectionMultiplexer redis = await _server!.ConnectAsync();
        List<Field> fields = [];
        await foreach (RedisKey key in redis.GetServers()[0].KeysAsync())
            fields.AddRange((await redis.GetDatabase().HashGetAllAsync(key)).Select(entry => new Field(key!, entry.Name!, entry.Value!)));
        await File.WriteAllTextAsync(file, $"{JsonSerializer.SerializeToNode(fields)}\n");
    }

    protected override async Task ImportAsync(string file)
    {
        await using ConnectionMultiplexer redis = await _server!.ConnectAsync();
        foreach (Field field in JsonSerializer.Deserialize<Field[]>(await File.ReadAllTextAsync(file))!)
            await redis.GetDatabase().HashSetAsync(field.Key, field.Name, field.Value);
    }

    protected override async Task CheckFencesAsync()
    {
        await using ConnectionMultiplexer redis = await _server!.ConnectAsync();
        await CheckFenceAsync(new RedisFence(redis.GetDatabase(), "job:fence"), "job");
        await CheckFenceAsync(RedisFence.ForGroup("orders", redis.GetDatabase(), "orders:fence"), "orders/acme");
    }

    private sealed record Field(string Key, string Name, byte[] Value);
}
