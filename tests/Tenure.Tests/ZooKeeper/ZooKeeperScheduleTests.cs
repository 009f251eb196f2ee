using Tenure.Contract;

namespace Tenure.Tests.ZooKeeper;

[Collection(nameof(OneZooKeeper))]
[Trait("Category", "All")]
public sealed class ZooKeeperScheduleTests(ZooKeeperElectionTests.SharedServer shared)
    : ScheduleContract
{
    protected override async Task<ICoordinator> CoordinatorAsync() => await shared.CoordinatorAsync();
}
