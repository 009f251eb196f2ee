using Tenure.Contract;

namespace Tenure.Redis.Tests;

public sealed class RedisScheduleTests(SharedDeployment shared) : ScheduleContract, IClassFixture<SharedDeployment>
{
    protected override async Task<ICoordinator> CoordinatorAsync() =>
        new RedisCoordinator(await shared.GetAsync(() => Deployment.SingleAsync(RedisServer.Redis)), TimeSpan.FromSeconds(1));
}

[Trait("Category", "All")]
public sealed class SentinelScheduleTests(SharedDeployment shared) : ScheduleContract, IClassFixture<SharedDeployment>
{
    protected override async Task<ICoordinator> CoordinatorAsync() =>
        new RedisCoordinator(await shared.GetAsync(() => Deployment.BehindSentinelAsync()), TimeSpan.FromSeconds(1));
}

[Trait("Category", "All")]
public sealed class ClusterScheduleTests(SharedDeployment shared) : ScheduleContract, IClassFixture<SharedDeployment>
{
    protected override async Task<ICoordinator> CoordinatorAsync() =>
        new RedisCoordinator(await shared.GetAsync(Deployment.ClusterAsync), TimeSpan.FromSeconds(1));
}
