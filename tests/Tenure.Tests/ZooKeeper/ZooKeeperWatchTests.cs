using Tenure.Contract;
using Tenure.ZooKeeper;

namespace Tenure.Tests.ZooKeeper;

/// <summary>What happens between a read and the watch that is to tell of the next change.</summary>
[Collection(nameof(OneZooKeeper))]
[Trait("Category", "Liveness")]
[Trait("Category", "All")]
public sealed class ZooKeeperWatchTests(ZooKeeperElectionTests.SharedServer shared)
    : ElectionTestBase
{
    [SkippableFact]
    public async Task A_leader_that_leaves_between_the_read_and_the_watch_is_followed()
    {
        ZooKeeperCoordinator coordinator = await shared.CoordinatorAsync();
        Leadership first = await CampaignAsync(Candidate(coordinator, "a"));
        using RequestGate gate = new(coordinator.Port, _ => first.ResignAsync());
        using LeaderElection candidate = CandidateBehind(gate);

        await using Leadership second = await CampaignAsync(candidate);

        second.Token.ShouldBeGreaterThan(first.Token);
    }

    [SkippableFact]
    public async Task A_leadership_that_has_passed_on_is_not_taken_for_ones_own_where_a_znode_has_the_same_name()
    {
        ZooKeeperCoordinator coordinator = await shared.CoordinatorAsync();
        int looks = 0;
        using RequestGate gate = new(coordinator.Port, async path =>
        {
            // The first read leaves the watch. It tells of the removal, and before the second look somebody else is there.
            if (Interlocked.Increment(ref looks) == 2) await coordinator.CreateAsync(path, CreateMode.Ephemeral);
        });
        using LeaderElection candidate = CandidateBehind(gate);
        Leadership leadership = await CampaignAsync(candidate);
        await UntilAsync("the leader watches its znode", () => Task.FromResult(gate.Passed == 1));
        QueuedCandidate own = (await coordinator.QueueAsync(Election)).Candidates[0];
        gate.HoldsPlainReads = true;

        await coordinator.DeleteAsync(new ElectionPaths("", Election).Candidate(own.Name));

        await LostAsync(leadership);
        gate.Passed.ShouldBeGreaterThan(1, "the other znode was never created");
        leadership.LossReason.ShouldBe(LossReason.Removed);
    }

    /// <summary>Its session outlives every test, so that nothing but a read can tell it anything.</summary>
    private LeaderElection CandidateBehind(RequestGate gate) => LeaderElection.CreateZooKeeper(
        Election,
        new ZooKeeperOptions { ConnectString = gate.Open(), AttemptTimeout = TimeSpan.FromSeconds(15) },
        new LeaderElectionOptions { CandidateId = "b", LeaseDuration = TimeSpan.FromSeconds(60) });
}
