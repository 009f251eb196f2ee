using System.Text.Json.Nodes;
using Tenure.Kubernetes.Tests.Servers;

namespace Tenure.Kubernetes.Tests;

public sealed class StoredRecordTests() : StoredRecordSuite("kubernetes.json"), IAsyncLifetime
{
    /// <summary>The stand-in cannot list Leases. The first member of a group takes one of four seats.</summary>
    private static readonly string[] Names =
    [
        Election, $"{Election}.tenure-record.tenure-beacon", Job, $"{Job}.tenure-record.schedule", Group, $"{Group}.tenure-record.group",
        .. Enumerable.Range(0, 4).Select(seat => $"{Group}.seat-{seat}"),
    ];

    private ApiServer? _server;

    protected override bool ExportsTokens => false;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await (_server?.DisposeAsync() ?? default);

    protected override async Task<string[]> StartAsync() =>
        ["--kubeconfig", (_server = await ChosenApiServer.StartAsync()).KubeConfig, "--namespace", "default"];

    protected override async Task ExportAsync(string file)
    {
        JsonObject?[] leases = await Task.WhenAll(Names.Select(_server!.ReadAsync));
        await File.WriteAllTextAsync(file, $"{new JsonArray([.. leases.OfType<JsonObject>()])}\n");
    }

    protected override async Task ImportAsync(string file)
    {
        foreach (JsonNode? lease in JsonNode.Parse(await File.ReadAllTextAsync(file))!.AsArray())
        {
            JsonNode metadata = lease!["metadata"]!;
            await _server!.CreateAsync($"{metadata["name"]}", $"{lease["spec"]}", $"{metadata["annotations"] ?? new JsonObject()}");
        }
    }
}
