using System.IO.Compression;
using System.Text.Json.Nodes;
using Tenure.Testing;
using Tenure.Testing.Elections;

namespace Tenure.Cli.Tests.Run;

[Trait("Category", "All")]
public sealed class LocalStoredRecordTests() : StoredRecordSuite("local.zip"), IDisposable
{
    private readonly TempFolder _folder = new();

    protected override bool HasBeacons => false;

    public void Dispose() => _folder.Dispose();

    protected override Task<string[]> StartAsync() => Task.FromResult<string[]>(["--directory", _folder["elections"]]);

    protected override Task ExportAsync(string file) => ZipFile.CreateFromDirectoryAsync(_folder["elections"], file);

    protected override Task ImportAsync(string file) => ZipFile.ExtractToDirectoryAsync(file, _folder["elections"]);
}

[Trait("Category", "All")]
public sealed class EtcdStoredRecordTests() : StoredRecordSuite("etcd.json"), IAsyncLifetime
{
    private RealEtcdCluster? _etcd;

    protected override bool ExportsTokens => false;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await (_etcd?.DisposeAsync() ?? default);

    protected override async Task<string[]> StartAsync() =>
        ["--endpoints", (_etcd = await RealEtcdCluster.StartAsync(new(InMemory: true))).Endpoints];

    protected override async Task ExportAsync(string file) =>
        await File.WriteAllLinesAsync(file, await new Etcdctl(_etcd!.Endpoints).RunAsync("get", "", "--prefix", "--write-out", "json"));

    protected override async Task ImportAsync(string file)
    {
        using HttpClient client = new(new SocketsHttpHandler { UseProxy = false });
        foreach (JsonNode? pair in JsonNode.Parse(await File.ReadAllTextAsync(file))!["kvs"]!.AsArray())
        {
            using StringContent put = new($$"""{"key":"{{pair!["key"]}}","value":"{{pair["value"]}}"}""");
            using HttpResponseMessage response = await client.PostAsync(new Uri($"{_etcd!.Members[0].ClientUrl}/v3/kv/put"), put);
            response.EnsureSuccessStatusCode();
        }
    }
}

[Trait("Category", "All")]
public sealed class ZooKeeperStoredRecordTests() : StoredRecordSuite("zookeeper.zip"), IAsyncLifetime
{
    private ZooKeeperServers? _servers;

    private ZooKeeperServer Server => _servers!.All[0];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await (_servers?.DisposeAsync() ?? default);

    protected override async Task<string[]> StartAsync() =>
        ["--backend", "zookeeper", "--endpoints", (_servers = await ZooKeeperServers.StartAsync(1)).ConnectString];

    protected override async Task ExportAsync(string file)
    {
        await Server.KillAsync();
        await ZipFile.CreateFromDirectoryAsync(Server.DataFolder, file);
    }

    protected override async Task ImportAsync(string file)
    {
        await Server.KillAsync();
        Server.Forget();
        await ZipFile.ExtractToDirectoryAsync(file, Server.DataFolder);
        await _servers!.StartAsync();
    }
}
