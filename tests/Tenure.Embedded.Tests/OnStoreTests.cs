using Tenure.Contract;

namespace Tenure.Embedded.Tests;

/// <summary>The contract of elections, kept by the store of an embedded cluster.</summary>
[Trait("Category", "All")]
public sealed class OnStoreTests(SharedStore shared) : PreferenceContract, IClassFixture<SharedStore>
{
    protected override int Losses => TestRun.Choose(30, 100);

    protected override Task<ICoordinator> CoordinatorAsync() => Task.FromResult<ICoordinator>(shared.Coordinator);

    /// <summary>The elections of a node share its lease, which the other one keeps alive.</summary>
    [Fact]
    [Trait("Category", "Liveness")]
    public async Task A_leader_whose_work_does_not_end_in_time_is_followed_though_another_of_its_node_renews()
    {
        EmbeddedNode node = shared.Coordinator.NodeOf("a");
        using LeaderElection stuck =
            Create(Election, "stuck"), next = Create(Election, "next"), other = Create($"{Election}-other", "other");
        Leadership first = await CampaignAsync(stuck);
        await using Leadership staying = await CampaignAsync(other);
        using ManualResetEventSlim working = new();
        first.Lost.Register(working.Wait);

        await first.ResignAsync();

        await using (Leadership second = await CampaignAsync(next)) second.Token.ShouldBeGreaterThan(first.Token);
        working.Set();

        LeaderElection Create(string election, string id) => EmbeddedElection.Create(
            election,
            node,
            new LeaderElectionOptions { CandidateId = id, LeaseDuration = Lease, DrainTimeout = TimeSpan.FromMilliseconds(100) });
    }
}
