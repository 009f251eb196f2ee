namespace Tenure.Contract;

/// <summary>
/// Tests what is guaranteed if candidates have a preference. This needs a service that can hold two elections at the
/// same time.
/// </summary>
public abstract partial class PreferenceContract : ElectionContract
{
    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_standby_is_told_that_a_preferred_candidate_waits_and_hands_over_when_its_work_has_ended()
    {
        ICoordinator coordinator = await CoordinatorAsync();
        Leadership standby = await CampaignAsync(SteadyCandidate(coordinator, "a", Preference.Standby));

        Task<Leadership> campaign = CampaignAsync(SteadyCandidate(coordinator, "b", Preference.Preferred));
        await LostAsync(standby);

        standby.LossReason.ShouldBe(LossReason.HandedOver);
        standby.Remaining.ShouldBeGreaterThan(TimeSpan.Zero, "its work is still running");
        campaign.IsCompleted.ShouldBeFalse();
        await standby.ResignAsync();
        await using Leadership preferred = await campaign;
        preferred.Token.ShouldBeGreaterThan(standby.Token);
    }

    [SkippableFact]
    public async Task A_standby_whose_turn_comes_first_leaves_it_to_the_preferred_candidate()
    {
        ICoordinator coordinator = await CoordinatorAsync();
        Leadership first = await CampaignAsync(SteadyCandidate(coordinator, "a", Preference.Standby));
        Task<Leadership> second = await QueueAsync(coordinator, SteadyCandidate(coordinator, "c", Preference.Standby));
        Task<Leadership> campaign = CampaignAsync(SteadyCandidate(coordinator, "b", Preference.Preferred));
        await LostAsync(first);

        await first.ResignAsync();

        await using (Leadership preferred = await campaign)
        {
            await RenewedAsync(preferred);
            second.IsCompleted.ShouldBeFalse();
        }

        await (await second.WaitAsync(Deadline)).DisposeAsync();
    }

    [SkippableFact]
    public async Task A_preferred_leader_gives_way_to_nobody()
    {
        ICoordinator coordinator = await CoordinatorAsync();
        await using Leadership leader = await CampaignAsync(SteadyCandidate(coordinator, "a", Preference.Preferred));
        LeaderElection other = SteadyCandidate(coordinator, "b", Preference.Preferred);
        Task<Leadership> campaign = await QueueAsync(coordinator, other);
        LeaderElection preferenceElection = Candidate(coordinator, "c", election: Board);
        await UntilAsync("the other one is in the preference election", async () => await preferenceElection.GetLeaderAsync() is not null);

        await RenewedAsync(leader);
        await RenewedAsync(leader);

        campaign.IsCompleted.ShouldBeFalse();
        await leader.ResignAsync();
        await (await campaign.WaitAsync(Deadline)).DisposeAsync();
    }

    [SkippableFact]
    public async Task A_preferred_candidate_that_hangs_keeps_a_standby_from_leading_no_longer_than_a_crash_would()
    {
        ICoordinator coordinator = await CoordinatorAsync();
        await using Leadership request = await CampaignAsync(SteadyCandidate(coordinator, "b", election: Board));

        // The standby first waits for the length of its own lease.
        LeaderElection candidate = SteadyCandidate(coordinator, "a", Preference.Standby, Lease * 2);
        Leadership standby = await CampaignAsync(candidate);
        if (!await IsKeptAsync(standby, request))
        {
            // On a busy machine the standby may see the request only after its victory, and then hand over. It does so
            // only once for each request.
            await standby.ResignAsync();
            standby = await CampaignAsync(candidate);
            (await IsKeptAsync(standby, request)).ShouldBeTrue();
        }

        await standby.ResignAsync();
    }

    [SkippableFact]
    public async Task A_leadership_that_is_handed_over_and_that_nobody_disposes_of_runs_out()
    {
        ICoordinator coordinator = await CoordinatorAsync();
        Leadership forgotten = await CampaignAsync(
            Candidate(coordinator, "a", preference: Preference.Standby, drainTimeout: TimeSpan.FromMilliseconds(100)));

        await using Leadership preferred = await CampaignAsync(Candidate(coordinator, "b", preference: Preference.Preferred));

        forgotten.LossReason.ShouldBe(LossReason.HandedOver);
        forgotten.Remaining.ShouldBe(TimeSpan.Zero);
        preferred.Token.ShouldBeGreaterThan(forgotten.Token);
    }

    /// <summary>
    /// Whether the standby continues to lead while the request is on the preference election. Returns false if it has handed over.
    /// </summary>
    private static async Task<bool> IsKeptAsync(Leadership standby, Leadership request)
    {
        try
        {
            await RenewedAsync(standby);
            await RenewedAsync(request);
            await RenewedAsync(standby);
            return true;
        }
        catch (ShouldAssertException) when (standby.LossReason == LossReason.HandedOver)
        {
            return false;
        }
    }
}
