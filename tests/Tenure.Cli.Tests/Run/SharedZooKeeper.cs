using Tenure.Testing;

namespace Tenure.Cli.Tests.Run;

/// <summary>One server for all tests of its collection, started by the first.</summary>
[CollectionDefinition(nameof(SharedZooKeeper))]
public sealed class SharedZooKeeper : IAsyncLifetime, ICollectionFixture<SharedZooKeeper>
{
    private ZooKeeperServers? _servers;

    public async Task<string> AddressAsync() => (_servers ??= await ZooKeeperServers.StartAsync(1)).ConnectString;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        if (_servers is not null) await _servers.DisposeAsync();
    }
}
