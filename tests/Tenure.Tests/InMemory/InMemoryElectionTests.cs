using Tenure.Contract;

namespace Tenure.Tests.InMemory;

/// <summary>The contract of elections, kept in memory.</summary>
public sealed class InMemoryElectionTests : PreferenceContract
{
    private readonly MemoryCoordinator _coordinator = new();

    /// <summary>No renewal is due, which would restore a deadline that the handover has dropped.</summary>
    [Fact]
    public async Task A_handover_leaves_the_remaining_time_to_the_work()
    {
        using LeaderElection election =
            _coordinator.CreateCandidate(Election, new() { LeaseDuration = TimeSpan.FromMinutes(10) }, TimeProvider.System);
        await using Leadership leadership = await CampaignAsync(election);

        leadership.HandOver();
        await LostAsync(leadership);

        leadership.LossReason.ShouldBe(LossReason.HandedOver);
        leadership.Remaining.ShouldBeGreaterThan(TimeSpan.Zero);
    }

    protected override Task<ICoordinator> CoordinatorAsync() => Task.FromResult<ICoordinator>(_coordinator);

    internal sealed class MemoryCoordinator : ICoordinator
    {
        private readonly InMemoryElections _elections = new();

        public LeaderElection CreateCandidate(string election, LeaderElectionOptions options, TimeProvider time) =>
            LeaderElection.CreateInMemory(election, _elections, options, time);

        public Task DeposeAsync(string election)
        {
            _elections.Depose(election);
            return Task.CompletedTask;
        }

        public Task<int?> CountCandidatesAsync(string election) => Task.FromResult<int?>(_elections.CountCandidates(election));

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
