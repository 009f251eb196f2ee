using Tenure.Contract;

namespace Tenure.Tests.ZooKeeper;

/// <summary>Elections on Debian's ZooKeeper while the thread pool is starved.</summary>
[CollectionDefinition(nameof(ZooKeeperThreadPoolTests), DisableParallelization = true)]
[Collection(nameof(ZooKeeperThreadPoolTests))]
[Trait("Category", "All")]
public sealed class ZooKeeperThreadPoolTests(ZooKeeperElectionTests.SharedServer shared)
    : ThreadPoolContract, IClassFixture<ZooKeeperElectionTests.SharedServer>
{
    protected override async Task<ICoordinator> CoordinatorAsync() => await shared.CoordinatorAsync();

    [SkippableFact]
    public async Task A_leader_connects_again_while_the_pool_is_starved()
    {
        ZooKeeperServers servers = (await shared.CoordinatorAsync()).Servers;
        using LineLog log = new();
        using LeaderElection candidate = LeaderElection.CreateZooKeeper(
            Election,
            new ZooKeeperOptions { ConnectString = servers.ConnectString },
            new LeaderElectionOptions { LeaseDuration = TimeSpan.FromSeconds(10) },
            loggerFactory: log);
        await using Leadership leadership = await CampaignAsync(candidate);
        // By then the leader has set its watch. Otherwise that request would time out first, and no renewal.
        await RenewedAsync(leadership);

        using StarvedThreadPool pool = new();
        servers.All[0].Process.Send(Signal.Stop);
        bool isClosed = log.BlockUntil(eventId: 5); // A request without a response closes the connection.
        TimeSpan left = leadership.Remaining;
        servers.All[0].Process.Send(Signal.Continue);

        isClosed.ShouldBeTrue();
        SpinWait.SpinUntil(() => leadership.Remaining > left || leadership.LossReason is not null, Deadline).ShouldBeTrue();
        leadership.LossReason.ShouldBeNull();
    }
}
