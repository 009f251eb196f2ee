namespace Tenure.Contract;

// A network that fails in one direction. A candidate that receives nothing may still reach the service, and must not keep
// its lease alive or take it again and again.
public abstract partial class RemoteElectionContract
{
    /// <summary>How late a busy machine may be, in addition to <see cref="MaxTakeoverTime"/>.</summary>
    private static readonly TimeSpan BusyMachine = TimeSpan.FromSeconds(8);

    /// <summary>The lease of a candidate that is cut off. It should be longer than the client's pauses between its retries.</summary>
    protected virtual TimeSpan OneWayLease => Lease * 2;

    /// <summary>
    /// How long an election may be without a leader after a candidate has been cut off in one direction. The default is one and a
    /// half leases, because a renewal may still arrive after the fault has begun.
    /// </summary>
    protected virtual TimeSpan MaxTakeoverTime(TimeSpan lease) => lease * 1.5;

    [SkippableTheory]
    [InlineData("responses")]
    [InlineData("requests")]
    [Trait("Category", "Liveness")]
    public async Task A_leader_that_is_cut_off_in_one_direction_is_replaced_in_time(string lost)
    {
        IRemoteCoordinator coordinator = await SharedAsync();
        using Relay way = new(coordinator.Port);
        LeaderElection faulty = Candidate(coordinator, "a", way, OneWayLease);
        Leadership first = await CampaignAsync(faulty);
        Task<Leadership> standby = await QueueAsync(coordinator, SteadyCandidate(coordinator, "b"));
        Task<Leadership> again = CampaignAgainAsync();

        CutOff(way, lost);

        await using (Leadership next = await standby.WaitAsync(MaxTakeoverTime(OneWayLease) + BusyMachine))
        {
            first.Remaining.ShouldBe(TimeSpan.Zero, "another leads, and the previous one still considers itself leader");
            next.Token.ShouldBeGreaterThan(first.Token);
            again.IsCompleted.ShouldBeFalse("the candidate that is cut off must neither win nor give up");
        }

        way.Break();
        await using Leadership last = await again.WaitAsync(Deadline);
        last.Token.ShouldBeGreaterThan((await standby).Token);

        // As a host does: it releases what it has lost, and takes part again.
        async Task<Leadership> CampaignAgainAsync()
        {
            await LostAsync(first);
            await first.DisposeAsync();
            return await faulty.CampaignAsync();
        }
    }

    [SkippableTheory]
    [InlineData("responses")]
    [InlineData("requests")]
    [Trait("Category", "Liveness")]
    public async Task A_standby_that_is_cut_off_in_one_direction_does_not_hold_up_the_next(string lost)
    {
        IRemoteCoordinator coordinator = await SharedAsync();
        using Relay way = new(coordinator.Port);
        Leadership first = await CampaignAsync(SteadyCandidate(coordinator, "a"));
        Task<Leadership> faulty = await QueueAsync(coordinator, Candidate(coordinator, "b", way, OneWayLease));
        await UntilAsync("the standby has reached the backend", () => Task.FromResult(way.Responses > 0));
        Task<Leadership> standby = await QueueAsync(coordinator, SteadyCandidate(coordinator, "c"));

        CutOff(way, lost);
        await first.DisposeAsync();

        await using (Leadership next = await standby.WaitAsync(MaxTakeoverTime(OneWayLease) + BusyMachine))
        {
            next.Token.ShouldBeGreaterThan(first.Token);
            faulty.IsCompleted.ShouldBeFalse("the candidate that is cut off must neither win nor give up");
        }

        way.Break();
        await using Leadership last = await faulty.WaitAsync(Deadline);
        last.Token.ShouldBeGreaterThan((await standby).Token);
    }

    private static void CutOff(Relay way, string lost)
    {
        if (lost == "responses") way.HoldAnswers();
        else way.HoldRequests();
    }
}
