using Tenure.Contract;
using Tenure.Testing.Elections;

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

    protected virtual IRemoteCoordinator CoordinatorOf(Deployment deployment, TimeSpan pollInterval) =>
        new RedisCoordinator(deployment, pollInterval);

    protected override async Task<IRemoteCoordinator> SharedAsync() => CoordinatorOf(await shared.GetAsync(DeployAsync), PollInterval);

    protected override async Task<IRemoteCoordinator> StartAsync() => CoordinatorOf(await DeployAsync(), TimeSpan.FromSeconds(1));

    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Long")]
    public async Task A_leader_keeps_its_lease_while_responses_take_a_third_of_it(bool isSlowFromStart) =>
        await SlowBackend.KeepsItsLeaderAsync(await SharedAsync(), isSlowFromStart);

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
[Trait("Category", "All")]
public sealed class SentinelContractTests(SharedDeployment shared) : DeploymentContract(shared)
{
    protected override Task<Deployment> DeployAsync() => Deployment.BehindSentinelAsync();
}

[Trait("Category", "All")]
public sealed class ClusterContractTests(SharedDeployment shared) : DeploymentContract(shared)
{
    protected override Task<Deployment> DeployAsync() => Deployment.ClusterAsync();

    protected override IRemoteCoordinator CoordinatorOf(Deployment deployment, TimeSpan pollInterval) =>
        new RedisCoordinator(deployment, pollInterval) { KeyPrefix = Deployment.TaggedPrefix };
}

/// <summary>The move never ends, so the cluster redirects each request.</summary>
[Trait("Category", "All")]
public sealed class MovingSlotContractTests(SharedDeployment shared) : DeploymentContract(shared)
{
    protected override async Task<Deployment> DeployAsync()
    {
        Deployment cluster = await Deployment.ClusterAsync();
        await cluster.BeginMoveAsync();
        return cluster;
    }

    protected override IRemoteCoordinator CoordinatorOf(Deployment deployment, TimeSpan pollInterval) =>
        new RedisCoordinator(deployment, pollInterval) { KeyPrefix = Deployment.TaggedPrefix, Port = deployment.Other.Port };
}
