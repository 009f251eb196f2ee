using Tenure.Contract;
using Tenure.Testing.Elections;
using Tenure.Tests.Fences;

namespace Tenure.Tests.Etcd;

/// <summary>Groups on Debian's etcd and on our server.</summary>
public abstract class EtcdPartitionTests(EtcdCompatibleServer server) : PartitionContract
{
    protected override async Task<ICoordinator> CoordinatorAsync() => new EtcdCoordinator(await server.Cluster);

    [Trait("Category", "All")]
    public sealed class OnEtcd(FencedKeysOnEtcdTests.Server shared)
        : EtcdPartitionTests(shared), IClassFixture<FencedKeysOnEtcdTests.Server>;

    [Trait("Category", "All")]
    public sealed class OnTenure(FencedKeysOnTenureTests.Server shared)
        : EtcdPartitionTests(shared), IClassFixture<FencedKeysOnTenureTests.Server>;
}
