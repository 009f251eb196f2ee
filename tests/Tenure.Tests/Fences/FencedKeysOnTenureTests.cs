namespace Tenure.Tests.Fences;

[Trait("Category", "All")]
public sealed class FencedKeysOnTenureTests(FencedKeysOnTenureTests.Server server)
    : FencedKeysSuite(server), IClassFixture<FencedKeysOnTenureTests.Server>
{
    public sealed class Server()
        : EtcdCompatibleServer(async () => await TenureCluster.StartAsync(new(InMemory: true)));
}
