namespace Tenure.Contract;

// What a service needs besides the campaign itself: a try without waiting, the leader's address, and a watchdog.
public abstract partial class ElectionContract
{
    [SkippableFact]
    public async Task A_try_wins_a_free_election_and_leaves_nothing_behind_where_another_leads()
    {
        ICoordinator coordinator = await CoordinatorAsync();
        LeaderElection a = SteadyCandidate(coordinator, "a"), b = SteadyCandidate(coordinator, "b");

        Leadership first = (await TryAsync(a)).ShouldNotBeNull();
        (await TryAsync(b)).ShouldBeNull();
        (await coordinator.CountCandidatesAsync(Election) ?? 1).ShouldBe(1);

        await first.DisposeAsync();
        Leadership? second = null;
        await UntilAsync("the next try wins", async () => (second = await TryAsync(b)) is not null);
        second!.Token.ShouldBeGreaterThan(first.Token);
        await second.DisposeAsync();
    }

    [SkippableFact]
    public async Task Others_see_the_address_of_the_leader()
    {
        ICoordinator coordinator = await CoordinatorAsync();
        LeaderElectionOptions options = new()
        {
            CandidateId = "a",
            LeaseDuration = Lease * 4,
            Address = new Uri("https://[::1]:8443/shop"),
        };
        using LeaderElection candidate = coordinator.CreateCandidate(Election, options, TimeProvider.System);
        await using Leadership leadership = await CampaignAsync(candidate);

        LeaderInfo leader = (await Candidate(coordinator, "b").GetLeaderAsync()).ShouldNotBeNull();

        leader.Address.ShouldBe(options.Address);
        leader.CandidateId.ShouldBe(leadership.Token.Holder);
    }

    [SkippableFact]
    public async Task A_leader_whose_work_hangs_is_followed_although_it_never_resigns()
    {
        ICoordinator coordinator = await CoordinatorAsync();
        await using Leadership hung = await CampaignAsync(Candidate(coordinator, "a", Lease * 2));
        Task<Leadership> campaign = await QueueAsync(coordinator, Candidate(coordinator, "b"));

        using Watchdog watchdog = hung.StartWatchdog(TimeSpan.FromMilliseconds(10));

        await using Leadership next = await campaign.WaitAsync(Deadline);
        hung.LossReason.ShouldBe(LossReason.Stalled);
        next.Token.ShouldBeGreaterThan(hung.Token);
    }

    /// <summary>Without the rule, the quicker candidate wins: that is the former leader wherever the other one polls.</summary>
    [SkippableFact]
    public async Task A_leader_that_gives_up_goes_last_and_leads_again_when_nobody_else_waits()
    {
        ICoordinator coordinator = await CoordinatorAsync();
        LeaderElection sick = SteadyCandidate(coordinator, "a"), sound = SteadyCandidate(coordinator, "b");
        Leadership hung = await CampaignAsync(sick);
        Task<Leadership> waiting = await QueueAsync(coordinator, sound);

        using (hung.StartWatchdog(TimeSpan.FromMilliseconds(10))) await LostAsync(hung);
        await hung.DisposeAsync();
        Task<Leadership> again = CampaignAsync(sick);

        (await Task.WhenAny(waiting, again).WaitAsync(Deadline)).ShouldBeSameAs(waiting, "the candidate that has waited must lead next");
        await (await waiting).DisposeAsync();
        await (await again).DisposeAsync();
    }

    /// <summary>A try does not retry, and a busy machine can miss the timeout of a request.</summary>
    private static async Task<Leadership?> TryAsync(LeaderElection candidate)
    {
        using CancellationTokenSource deadline = new(Deadline);
        while (true)
        {
            try
            {
                return await candidate.TryCampaignAsync(deadline.Token);
            }
            catch (LeaderElectionException exception) when (exception.IsTransient && !deadline.IsCancellationRequested)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(100), deadline.Token);
            }
        }
    }
}
