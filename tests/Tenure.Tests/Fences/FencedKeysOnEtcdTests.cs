namespace Tenure.Tests.Fences;

[Trait("Category", "All")]
public sealed class FencedKeysOnEtcdTests(FencedKeysOnEtcdTests.Server server)
    : FencedKeysSuite(server), IClassFixture<FencedKeysOnEtcdTests.Server>
{
    public sealed class Server()
        : EtcdCompatibleServer(async () => await RealEtcdCluster.StartAsync(new(InMemory: true)));
}
