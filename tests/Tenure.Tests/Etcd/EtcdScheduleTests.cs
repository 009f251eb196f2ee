using Tenure.Contract;
using Tenure.Testing.Elections;
using Tenure.Tests.Fences;

namespace Tenure.Tests.Etcd;

/// <summary>Schedules on Debian's etcd and on our server.</summary>
public abstract class EtcdScheduleTests(EtcdCompatibleServer server) : ScheduleContract
{
    protected override async Task<ICoordinator> CoordinatorAsync() => new EtcdCoordinator(await server.Cluster);

    [Trait("Category", "All")]
    public sealed class OnEtcd(FencedKeysOnEtcdTests.Server shared)
        : EtcdScheduleTests(shared), IClassFixture<FencedKeysOnEtcdTests.Server>;

    public sealed class OnTenure(FencedKeysOnTenureTests.Server shared)
        : EtcdScheduleTests(shared), IClassFixture<FencedKeysOnTenureTests.Server>;
}
