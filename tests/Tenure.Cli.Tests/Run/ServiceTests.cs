using Tenure.Testing;

namespace Tenure.Cli.Tests.Run;

[Trait("Category", "All")]
public sealed class LocalRunTests : MixedVersionSuite, IDisposable
{
    private readonly TempFolder _folder = new();

    protected override bool NeedsMachineLock => true;

    public void Dispose() => _folder.Dispose();

    protected override Task<string[]> PlaceAsync() => Task.FromResult<string[]>(["--directory", _folder["elections"]]);
}

[Trait("Category", "All")]
public sealed class EtcdRunTests : MixedVersionSuite, IAsyncLifetime
{
    private RealEtcdCluster? _etcd;

    public Task InitializeAsync() => Task.CompletedTask;

    [SkippableTheory]
    [InlineData(TwoAddresses.Fault.Refuses)]
    [InlineData(TwoAddresses.Fault.Hangs)]
    [InlineData(TwoAddresses.Fault.Closes)]
    public async Task A_name_leads_to_its_next_address_if_the_first_does_not_serve(TwoAddresses.Fault fault)
    {
        using TwoAddresses name = new(new Uri((await PlaceAsync())[^1]).Port, fault);

        await name.ShouldLeadAsync("--endpoints", $"http://{name.Address}");
    }

    public async Task DisposeAsync()
    {
        if (_etcd is not null) await _etcd.DisposeAsync();
    }

    protected override async Task<string[]> PlaceAsync()
    {
        _etcd = await RealEtcdCluster.StartAsync(new(InMemory: true));
        return ["--endpoints", _etcd.Endpoints];
    }
}

[Collection(nameof(SharedZooKeeper))]
[Trait("Category", "All")]
public sealed class ZooKeeperRunTests(SharedZooKeeper zooKeeper) : MixedVersionSuite
{
    /// <summary>The server's longest session.</summary>
    protected override int LongLeaseSeconds => 60;

    protected override async Task<string[]> PlaceAsync() =>
        ["--backend", "zookeeper", "--endpoints", await zooKeeper.AddressAsync()];

    [SkippableTheory]
    [InlineData(TwoAddresses.Fault.Refuses)]
    [InlineData(TwoAddresses.Fault.Hangs)]
    [InlineData(TwoAddresses.Fault.Closes)]
    public async Task A_name_leads_to_its_next_address_if_the_first_does_not_serve(TwoAddresses.Fault fault)
    {
        using TwoAddresses name = new(new Uri($"tcp://{await zooKeeper.AddressAsync()}").Port, fault);

        await name.ShouldLeadAsync("--backend", "zookeeper", "--endpoints", name.Address);
    }
}
