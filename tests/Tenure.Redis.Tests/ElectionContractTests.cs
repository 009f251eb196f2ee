using Tenure.Contract;

namespace Tenure.Redis.Tests;

public abstract class DeploymentContract(SharedDeployment shared)
    : RemoteElectionContract, IClassFixture<SharedDeployment>
{
    protected override int Losses => TestRun.Choose(50, base.Losses);

    /// <summary>
    /// A message wakes all candidates. Each reads after the release and after the take, and on a busy machine also
    /// loses a race for the key in between.
    /// </summary>
    protected override double QuestionsPerWaiting => 5;

    protected abstract Task<Deployment> DeployAsync();

    protected override async Task<IRemoteCoordinator> SharedAsync() =>
        new RedisCoordinator(await shared.GetAsync(DeployAsync), PollInterval);

    protected override async Task<IRemoteCoordinator> StartAsync() =>
        new RedisCoordinator(await DeployAsync(), TimeSpan.FromSeconds(1));

    /// <summary>The tests pass only if the notifications work.</summary>
    private static TimeSpan PollInterval => TimeSpan.FromMinutes(10);
}

public sealed class RedisContractTests(SharedDeployment shared) : DeploymentContract(shared)
{
    protected override Task<Deployment> DeployAsync() => Deployment.SingleAsync(RedisServer.Redis);
}

[Trait("Category", "Long")]
public sealed class ValkeyContractTests(SharedDeployment shared) : DeploymentContract(shared)
{
    protected override Task<Deployment> DeployAsync() => Deployment.SingleAsync(RedisServer.Valkey);
}

/// <summary>The primary stays the same here; <see cref="DataLossTests"/> has the failover.</summary>
[Trait("Category", "Long")]
public sealed class SentinelContractTests(SharedDeployment shared) : DeploymentContract(shared)
{
    protected override Task<Deployment> DeployAsync() => Deployment.BehindSentinelAsync(downAfter: 600_000);
}
