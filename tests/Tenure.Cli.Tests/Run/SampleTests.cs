using Tenure.Testing;

namespace Tenure.Cli.Tests.Run;

[Trait("Category", "All")]
public sealed class LocalSampleTests : SampleSuite, IDisposable
{
    private readonly TempFolder _folder = new();

    protected override string Sample => "LocalWorker";

    public void Dispose() => _folder.Dispose();

    protected override Task<string[]> ArgumentsAsync() => Task.FromResult<string[]>(["--directory", _folder["elections"]]);
}

[Trait("Category", "All")]
public sealed class EtcdSampleTests : SampleSuite, IAsyncLifetime
{
    private RealEtcdCluster? _etcd;

    protected override string Sample => "EtcdWorker";

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        if (_etcd is not null) await _etcd.DisposeAsync();
    }

    protected override async Task<string[]> ArgumentsAsync()
    {
        _etcd = await RealEtcdCluster.StartAsync(new(InMemory: true));
        return ["--etcd", _etcd.Endpoints.Split(',')[0]];
    }
}

[Collection(nameof(SharedZooKeeper))]
[Trait("Category", "All")]
public sealed class ZooKeeperSampleTests(SharedZooKeeper zooKeeper) : SampleSuite
{
    protected override string Sample => "ZooKeeperWorker";

    protected override async Task<string[]> ArgumentsAsync() => ["--zookeeper", await zooKeeper.AddressAsync()];
}
