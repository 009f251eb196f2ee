using System.Text.Json.Nodes;

namespace Tenure.Consul.Tests;

public sealed class StoredRecordTests() : StoredRecordSuite("consul.json"), IAsyncLifetime
{
    private ConsulServer? _server;

    protected override bool ExportsTokens => false;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await (_server?.DisposeAsync() ?? default);

    protected override async Task<string[]> StartAsync() =>
        ["--backend", "consul", "--endpoints", (_server = await ConsulServer.StartAsync()).Address];

    protected override async Task ExportAsync(string file) =>
        await File.WriteAllTextAsync(file, await _server!.AskAsync(HttpMethod.Get, "/v1/kv/?recurse&pretty"));

    protected override async Task ImportAsync(string file)
    {
        foreach (JsonNode? pair in JsonNode.Parse(await File.ReadAllTextAsync(file))!.AsArray())
        {
            string set = $$"""{"Verb":"set","Key":"{{pair!["Key"]}}","Flags":{{pair["Flags"]}},"Value":"{{pair["Value"]}}"}""";
            await _server!.AskAsync(HttpMethod.Put, "/v1/txn", $$"""[{"KV":{{set}} }]""");
        }
    }
}
