namespace Tenure.Contract;

/// <summary>
/// Tests what an election guarantees on every backend. To test a backend, inherit this class and implement
/// the methods that create the service. A backend that passes gives the guarantees in docs/backends.
/// </summary>
public abstract partial class ElectionContract : ElectionTestBase
{
    /// <summary>How many leaderships are lost in a row, to check that nothing of them remains.</summary>
    protected virtual int Losses => 1000;

    /// <summary>Returns the service. The tests share it, and each test uses its own election.</summary>
    protected abstract Task<ICoordinator> CoordinatorAsync();

    [SkippableFact]
    public async Task One_of_three_candidates_leads_at_a_time_and_each_with_a_higher_token()
    {
        ICoordinator coordinator = await CoordinatorAsync();
        int leaders = 0;
        var tokens = new List<long>();

        await Task.WhenAll(new[] { "a", "b", "c" }.Select(async id =>
        {
            LeaderElection candidate = SteadyCandidate(coordinator, id);
            for (int turn = 0; turn < 3; turn++)
            {
                await using Leadership leadership = await CampaignAsync(candidate);
                Interlocked.Increment(ref leaders).ShouldBe(1);
                leadership.Remaining.ShouldBeInRange(TimeSpan.FromTicks(1), SteadyLease);
                leadership.Token.Scope.ShouldBe(Election);
                leadership.Token.Holder.ShouldBe(id);
                tokens.Add(leadership.Token.Number);
                Interlocked.Decrement(ref leaders);
            }
        }));

        tokens.Count.ShouldBe(9);
        tokens.ShouldBe(tokens.Order().Distinct(), "each token must be higher than all before");
    }

    [SkippableFact]
    public async Task A_leadership_that_is_renewed_outlives_its_lease()
    {
        await using Leadership leadership = await CampaignAsync(SteadyCandidate(await CoordinatorAsync(), "a", lease: Lease * 2));

        // Six renewals take as long as this lease.
        for (int renewal = 0; renewal < 7; renewal++) await RenewedAsync(leadership);

        leadership.Lost.IsCancellationRequested.ShouldBeFalse();
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_resigned_leadership_has_nothing_left_and_the_next_follows_with_a_higher_token()
    {
        ICoordinator coordinator = await CoordinatorAsync();
        LeaderElection a = SteadyCandidate(coordinator, "a"), b = SteadyCandidate(coordinator, "b");
        Leadership first = await CampaignAsync(a);
        bool drained = false;
        first.Lost.Register(() => drained = true);
        Task<Leadership> campaign = await QueueAsync(coordinator, b);

        await first.ResignAsync();

        drained.ShouldBeTrue();
        first.LossReason.ShouldBe(LossReason.Resigned);
        first.Remaining.ShouldBe(TimeSpan.Zero);
        await using Leadership second = await campaign.WaitAsync(Deadline);
        second.Token.ShouldBeGreaterThan(first.Token);
        (await a.GetLeaderAsync()).ShouldBe(new LeaderInfo("b", second.Token.Number));
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_candidate_that_leaves_the_queue_lets_nobody_past_the_leader()
    {
        ICoordinator coordinator = await CoordinatorAsync();
        await using Leadership first = await CampaignAsync(SteadyCandidate(coordinator, "a"));
        using CancellationTokenSource leaves = new();
        Task<Leadership> second = await QueueAsync(coordinator, SteadyCandidate(coordinator, "b"), leaves.Token);
        Task<Leadership> third = await QueueAsync(coordinator, SteadyCandidate(coordinator, "c"));

        await leaves.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(second.WaitAsync(Deadline));
        await RenewedAsync(first);
        third.IsCompleted.ShouldBeFalse();

        await first.ResignAsync();
        await using Leadership last = await third.WaitAsync(Deadline);
        last.Token.ShouldBeGreaterThan(first.Token);
    }

    [SkippableFact]
    public async Task A_campaign_that_is_cancelled_before_it_began_leaves_no_trace()
    {
        ICoordinator coordinator = await CoordinatorAsync();
        LeaderElection candidate = Candidate(coordinator, "a");

        await Should.ThrowAsync<OperationCanceledException>(candidate.CampaignAsync(new CancellationToken(canceled: true)).AsTask());

        (await candidate.GetLeaderAsync()).ShouldBeNull();
        (await coordinator.CountCandidatesAsync(Election) ?? 0).ShouldBe(0);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_candidate_that_dies_is_followed_and_its_loss_is_told_before()
    {
        ICoordinator coordinator = await CoordinatorAsync();
        LeaderElection dying = Candidate(coordinator, "a");
        Leadership leadership = await CampaignAsync(dying);
        bool isLost = false;
        leadership.Lost.Register(() => isLost = true);
        Task<Leadership> campaign = await QueueAsync(coordinator, Candidate(coordinator, "b"));

        dying.Dispose();

        await using Leadership next = await campaign.WaitAsync(Deadline);
        isLost.ShouldBeTrue("another leads, and the previous one still considers itself leader");
        leadership.Remaining.ShouldBe(TimeSpan.Zero);
        next.Token.ShouldBeGreaterThan(leadership.Token);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_candidate_that_dies_in_the_line_holds_nobody_up()
    {
        ICoordinator coordinator = await CoordinatorAsync();
        Leadership first = await CampaignAsync(Candidate(coordinator, "a"));
        LeaderElection dying = Candidate(coordinator, "b");
        Task<Leadership> lost = await QueueAsync(coordinator, dying);
        Task<Leadership> campaign = await QueueAsync(coordinator, Candidate(coordinator, "c"));

        dying.Dispose();
        await first.ResignAsync();

        await using Leadership next = await campaign.WaitAsync(Deadline);
        next.Token.ShouldBeGreaterThan(first.Token);
        lost.IsCompletedSuccessfully.ShouldBeFalse();
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_leader_that_is_deposed_by_hand_is_told_and_wins_again_with_a_higher_token()
    {
        ICoordinator coordinator = await CoordinatorAsync();
        LeaderElection candidate = SteadyCandidate(coordinator, "a");
        await using Leadership leadership = await CampaignAsync(candidate);

        await coordinator.DeposeAsync(Election);

        await LostAsync(leadership);
        leadership.LossReason.ShouldBeOneOf(LossReason.Removed, LossReason.LeaseGone);
        leadership.Remaining.ShouldBe(TimeSpan.Zero);
        await using Leadership next = await CampaignAsync(candidate);
        next.Token.ShouldBeGreaterThan(leadership.Token);
    }

    [SkippableFact]
    public async Task An_observer_sees_each_leader_and_when_there_is_none()
    {
        ICoordinator coordinator = await CoordinatorAsync();
        LeaderElection a = SteadyCandidate(coordinator, "a"), b = SteadyCandidate(coordinator, "b");
        using CancellationTokenSource deadline = new(Deadline);
        await using IAsyncEnumerator<LeaderInfo?> seen = b.ObserveAsync(deadline.Token).GetAsyncEnumerator(deadline.Token);

        (await NextAsync()).ShouldBeNull();
        Leadership first = await CampaignAsync(a);
        (await NextAsync()).ShouldBe(new LeaderInfo("a", first.Token.Number));
        await first.ResignAsync();
        (await NextAsync()).ShouldBeNull();
        await using Leadership second = await CampaignAsync(b);
        (await NextAsync()).ShouldBe(new LeaderInfo("b", second.Token.Number));

        async Task<LeaderInfo?> NextAsync()
        {
            (await seen.MoveNextAsync()).ShouldBeTrue();
            return seen.Current;
        }
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_process_that_was_paused_knows_at_its_first_look_that_nothing_remains()
    {
        ICoordinator coordinator = await CoordinatorAsync();
        ShiftedTime time = new();
        LeaderElection candidate = Candidate(coordinator, "a", SteadyLease, time);
        await using Leadership leadership = await CampaignAsync(candidate);

        time.Pause(SteadyLease);

        leadership.Remaining.ShouldBe(TimeSpan.Zero);
        await LostAsync(leadership);
        leadership.LossReason.ShouldBe(LossReason.Paused);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_wall_clock_that_jumps_ahead_ends_the_leadership_and_one_that_is_set_back_gives_no_time()
    {
        ShiftedTime time = new();
        await using Leadership leadership = await CampaignAsync(Candidate(await CoordinatorAsync(), "a", SteadyLease, time));

        time.SetWallClock(-TimeSpan.FromHours(1));
        leadership.Remaining.ShouldBeInRange(TimeSpan.FromTicks(1), SteadyLease);

        time.SetWallClock(TimeSpan.FromHours(1));
        leadership.Remaining.ShouldBe(TimeSpan.Zero);
        await LostAsync(leadership);
    }

    [SkippableFact]
    public async Task Work_that_takes_long_to_end_keeps_the_lease_until_it_has_ended()
    {
        ICoordinator coordinator = await CoordinatorAsync();
        Leadership leadership = await CampaignAsync(SteadyCandidate(coordinator, "a"));
        using ManualResetEventSlim working = new();
        leadership.Lost.Register(working.Wait);
        Task<Leadership> campaign = await QueueAsync(coordinator, SteadyCandidate(coordinator, "b"));

        Task resigned = leadership.ResignAsync();
        TimeSpan left = leadership.Remaining;
        await UntilAsync("a renewal beside the work", () =>
        {
            // Compare with the previous value: the first one may already be the highest possible, and no later value
            // would be higher.
            (TimeSpan before, left) = (left, leadership.Remaining);
            return Task.FromResult(left > before || left == TimeSpan.Zero);
        });
        leadership.Remaining.ShouldBeGreaterThan(TimeSpan.Zero);
        campaign.IsCompleted.ShouldBeFalse();

        working.Set();
        await resigned.WaitAsync(Deadline);
        await (await campaign.WaitAsync(Deadline)).DisposeAsync();
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_blocked_callback_of_a_lost_leadership_stops_no_renewal_of_another()
    {
        ICoordinator coordinator = await CoordinatorAsync();
        using ManualResetEventSlim blocked = new();
        TaskCompletionSource entered = new(TaskCreationOptions.RunContinuationsAsynchronously);
        LeaderElection candidate = SteadyCandidate(coordinator, "a");
        Leadership losing = await CampaignAsync(candidate);
        losing.Lost.Register(() =>
        {
            entered.SetResult();
            blocked.Wait();
        });

        await coordinator.DeposeAsync(Election);
        await entered.Task.WaitAsync(Deadline);

        await using (Leadership next = await CampaignAsync(candidate)) await RenewedAsync(next);
        blocked.Set();
        await losing.DisposeAsync();
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task Work_that_throws_gives_the_leadership_up()
    {
        ICoordinator coordinator = await CoordinatorAsync();
        LeaderElection a = SteadyCandidate(coordinator, "a");
        Task<Leadership>? campaign = null;

        await Should.ThrowAsync<InvalidOperationException>(async () =>
        {
            await using Leadership leadership = await CampaignAsync(a);
            campaign = await QueueAsync(coordinator, SteadyCandidate(coordinator, "b"));
            leadership.Lost.Register(() => throw new NotSupportedException("a callback's mistake"));
            throw new InvalidOperationException("the work's mistake");
        });

        await (await campaign!.WaitAsync(Deadline)).DisposeAsync();
    }

    [SkippableFact]
    public async Task A_campaign_that_is_cancelled_at_any_moment_leaves_nothing_in_the_way()
    {
        ICoordinator coordinator = await CoordinatorAsync();
        LeaderElection candidate = Candidate(coordinator, "a");
        for (int microseconds = 20; microseconds < 100_000; microseconds = microseconds * 3 / 2)
        {
            using CancellationTokenSource cancelled = new(TimeSpan.FromMicroseconds(microseconds));
            try
            {
                await (await candidate.CampaignAsync(cancelled.Token)).DisposeAsync();
            }
            catch (OperationCanceledException)
            {
                // The campaign ended while one of its requests was on the way.
            }

            (await coordinator.CountCandidatesAsync(Election) ?? 0).ShouldBe(0);
        }

        await (await CampaignAsync(Candidate(coordinator, "b"))).DisposeAsync();
    }

    [SkippableFact]
    public async Task A_thousand_lost_leaderships_leave_nothing_behind()
    {
        ICoordinator coordinator = await CoordinatorAsync();
        ShiftedTime time = new();
        LeaderElection candidate = Candidate(coordinator, "a", time: time);
        List<WeakReference> leaderships = [];
        for (int loss = 0; loss < Losses; loss++) leaderships.Add(await LoseAsync(candidate, time));

        await UntilAsync("all but the last ones are forgotten", () =>
        {
            GC.Collect();
            GC.WaitForPendingFinalizers();
            return Task.FromResult(leaderships.Count(each => each.IsAlive) <= 3);
        });
        (await coordinator.CountCandidatesAsync(Election) ?? 0).ShouldBe(0);
    }

    private static async Task<WeakReference> LoseAsync(LeaderElection candidate, ShiftedTime time)
    {
        await using Leadership leadership = await CampaignAsync(candidate);
        time.Pause(TimeSpan.FromDays(1));
        leadership.Remaining.ShouldBe(TimeSpan.Zero);
        await LostAsync(leadership);
        return new WeakReference(leadership);
    }
}
