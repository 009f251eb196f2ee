namespace Tenure.Contract;

public abstract partial class ElectionContract
{
    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task An_eviction_ends_the_leadership_that_it_names_and_no_other()
    {
        ICoordinator coordinator = await CoordinatorAsync();
        TimeSpan lease = 2 * Deadline;
        LeaderElection a = Candidate(coordinator, "a", lease), b = Candidate(coordinator, "b", lease);
        if (b.Backend.Capabilities.DetectsCrashes) return;
        Leadership first = await CampaignAsync(a);
        LeaderInfo leader = new("a", first.Token.Number);
        Task<Leadership> campaign = await QueueAsync(coordinator, b);

        (await EvictAsync(b, leader with { TokenNumber = leader.TokenNumber - 1 })).ShouldBeFalse();
        (await b.GetLeaderAsync()).ShouldBe(leader);
        await EvictAsync(b, leader);

        await using Leadership second = await campaign.WaitAsync(Deadline);
        second.Token.ShouldBeGreaterThan(first.Token);
        await LostAsync(first);
        (await EvictAsync(a, leader)).ShouldBeFalse();
        (await a.GetLeaderAsync()).ShouldBe(new LeaderInfo("b", second.Token.Number));
    }

    private static async Task<bool> EvictAsync(LeaderElection candidate, LeaderInfo leader)
    {
        using CancellationTokenSource deadline = new(Deadline);
        while (true)
        {
            try
            {
                return await candidate.Backend.TryEvictAsync(leader, deadline.Token);
            }
            catch (LeaderElectionException exception) when (exception.IsTransient)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(100), deadline.Token);
            }
            catch (NotSupportedException exception)
            {
                throw new SkipException($"{nameof(LeaderElectionOptions.FastTakeover)}: {exception.Message}");
            }
        }
    }
}
