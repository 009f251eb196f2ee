using Tenure.Contract;

namespace Tenure.Tests.ZooKeeper;

[Collection(nameof(OneZooKeeper))]
[Trait("Category", "All")]
public sealed class ZooKeeperPartitionTests(ZooKeeperElectionTests.SharedServer shared)
    : PartitionContract
{
    protected override async Task<ICoordinator> CoordinatorAsync() => await shared.CoordinatorAsync();
}
