using System.Diagnostics;

namespace Tenure.Contract;

/// <summary>Tests what an election guarantees when the service or its connection fails, hangs or restarts.</summary>
public abstract partial class RemoteElectionContract : PreferenceContract
{
    /// <summary>How many candidates wait when we measure the cost of a handover.</summary>
    private const int Crowd = 50;

    /// <summary>
    /// A lease longer than any test. An entry that was left behind would block the election until the test fails.
    /// </summary>
    private static readonly TimeSpan EndlessLease = Deadline * 2;

    /// <summary>Returns a service that the tests share. No test may harm it.</summary>
    protected abstract Task<IRemoteCoordinator> SharedAsync();

    /// <summary>Starts a service for one test, which may harm it.</summary>
    protected abstract Task<IRemoteCoordinator> StartAsync();

    /// <summary>The lease if the service stops for a while. It must not expire before that on a busy machine.</summary>
    protected virtual TimeSpan LongLease => TimeSpan.FromSeconds(8);

    /// <summary>
    /// How many requests each waiting candidate may send when another one becomes the leader. The limit is less than
    /// one, unless the service can only wake all candidates and each must read what has happened.
    /// </summary>
    protected virtual double QuestionsPerWaiting => 1;

    /// <summary>
    /// Whether the service notifies waiting candidates of a change. Where they have to poll, nobody counts their requests.
    /// </summary>
    protected virtual bool HearsOfChanges => true;

    protected sealed override async Task<ICoordinator> CoordinatorAsync() => await SharedAsync();

    [SkippableFact]
    public async Task A_service_that_hangs_ends_the_leadership_before_the_lease_is_over()
    {
        await using IRemoteCoordinator coordinator = await StartAsync();
        // A higher clock drift gives a busy machine most of a second between the end of the leadership and the end of
        // the lease.
        LeaderElection candidate = Candidate(coordinator, "a", LongLease, clockDrift: 0.05);
        await using Leadership leadership = await CampaignAsync(candidate);

        await coordinator.PauseAsync();
        // A clock would also measure how late the busy machine wakes a task. Of two timers, the one that is due first
        // fires first.
        using CancellationTokenSource leaseIsOver = new(LongLease);
        TaskCompletionSource<(bool WasInTime, TimeSpan After)> notified = new(TaskCreationOptions.RunContinuationsAsynchronously);
        long paused = Stopwatch.GetTimestamp();
        leadership.Lost.Register(() => notified.SetResult((!leaseIsOver.IsCancellationRequested, Stopwatch.GetElapsedTime(paused))));
        (bool wasInTime, TimeSpan after) = await notified.Task.WaitAsync(Deadline);

        wasInTime.ShouldBeTrue($"another may lead when the lease is over, and the loss was reported after {after}");
        leadership.LossReason.ShouldBe(LossReason.DeadlinePassed);
        leadership.Remaining.ShouldBe(TimeSpan.Zero);
        await coordinator.ResumeAsync();
        await using Leadership next = await CampaignAsync(candidate);
        next.Token.ShouldBeGreaterThan(leadership.Token);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_campaign_ends_with_the_candidate_that_is_disposed_of()
    {
        ICoordinator coordinator = await CoordinatorAsync();
        await using Leadership leadership = await CampaignAsync(SteadyCandidate(coordinator, "a"));
        LeaderElection waiting = Candidate(coordinator, "b");
        Task<Leadership> campaign = await QueueAsync(coordinator, waiting);

        waiting.Dispose();

        (await Should.ThrowAsync<LeaderElectionException>(campaign.WaitAsync(Deadline))).IsTransient.ShouldBeFalse();
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task After_a_restart_of_the_service_nobody_leads_with_an_old_token()
    {
        await using IRemoteCoordinator coordinator = await StartAsync();
        LeaderElection a = Candidate(coordinator, "a", LongLease), b = Candidate(coordinator, "b", LongLease);
        Leadership first = await CampaignAsync(a);
        Task<Leadership> campaign = await QueueAsync(coordinator, b);

        await coordinator.RestartAsync();

        await first.DisposeAsync(); // The leadership may have survived the restart or not.
        await using Leadership second = await campaign.WaitAsync(Deadline);
        second.Token.ShouldBeGreaterThan(first.Token);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_leader_whose_answers_are_lost_is_told_before_another_leads_and_can_lead_again()
    {
        IRemoteCoordinator coordinator = await SharedAsync();
        using Relay way = new(coordinator.Port);
        // A higher clock drift gives a busy machine most of a second between the end of the leadership and the end of
        // the lease.
        LeaderElection candidate = Candidate(coordinator, "a", way, Lease * 2, clockDrift: 0.1);
        await using Leadership leadership = await CampaignAsync(candidate);
        bool isLost = false;
        leadership.Lost.Register(() => isLost = true);
        Task<Leadership> campaign = await QueueAsync(coordinator, Candidate(coordinator, "b"));

        way.HoldAnswers();

        await using (Leadership next = await campaign.WaitAsync(Deadline))
        {
            isLost.ShouldBeTrue("another leads, and the previous one still considers itself leader");
            leadership.Remaining.ShouldBe(TimeSpan.Zero);
            next.Token.ShouldBeGreaterThan(leadership.Token);
            way.Pass();
            leadership.Remaining.ShouldBe(TimeSpan.Zero);
        }

        await using Leadership again = await CampaignAsync(candidate);
        again.Token.ShouldBeGreaterThan(leadership.Token);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_campaign_that_loses_any_of_its_answers_wins_and_leaves_nothing_in_the_way()
    {
        IRemoteCoordinator coordinator = await SharedAsync();
        LeaderElection observer = Candidate(coordinator, "observer");
        List<long> tokens = [];
        bool isOver = false;
        while (!isOver)
        {
            using Relay way = new(coordinator.Port);
            Task responded = way.HoldFromAsync(tokens.Count + 1);
            Task<Leadership> campaign = CampaignAsync(Candidate(coordinator, "a", way, EndlessLease));
            isOver = await Task.WhenAny(responded, campaign) == campaign;
            way.Break();

            await using (Leadership leadership = await campaign)
            {
                tokens.Add(leadership.Token.Number);
                (await observer.GetLeaderAsync()).ShouldBe(new LeaderInfo("a", leadership.Token.Number));
                (await coordinator.CountCandidatesAsync(Election) ?? 1).ShouldBe(1);
            }

            // A client that is still reconnecting releases in the background, and needs the relay for that.
            await UntilAsync("the release", async () => await observer.GetLeaderAsync() is null);
        }

        tokens.ShouldBe(tokens.Order().Distinct(), "each token must be higher than all before");
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_campaign_that_is_cancelled_while_it_waits_for_any_answer_leaves_nothing_in_the_way()
    {
        IRemoteCoordinator coordinator = await SharedAsync();
        bool isOver = false;
        for (int response = 1; !isOver; response++)
        {
            using Relay way = new(coordinator.Port);
            using CancellationTokenSource cancelled = new();
            Task responded = way.HoldFromAsync(response);
            Task<Leadership> campaign = Candidate(coordinator, "a", way, EndlessLease).CampaignAsync(cancelled.Token).AsTask();
            await Task.WhenAny(responded, campaign).WaitAsync(Deadline);

            await cancelled.CancelAsync();
            way.Pass();

            isOver = await IsWonAsync(campaign);
            (await coordinator.CountCandidatesAsync(Election) ?? 0).ShouldBe(0);
            await (await CampaignAsync(Candidate(coordinator, "b", EndlessLease))).DisposeAsync();
        }
    }

    [SkippableFact]
    public async Task The_time_that_an_answer_takes_is_not_believed_in()
    {
        IRemoteCoordinator coordinator = await SharedAsync();
        using Relay way = new(coordinator.Port);
        LeaderElectionOptions options = new() { CandidateId = "a", LeaseDuration = LongLease, RenewInterval = LongLease / 6 };
        using LeaderElection candidate = coordinator.CreateCandidate(Election, options, way.Port);
        await using Leadership leadership = await CampaignAsync(candidate);

        way.Delay = TimeSpan.FromSeconds(0.5);
        await RenewedAsync(leadership); // The response to the last renewal may have passed just before.
        await RenewedAsync(leadership);

        leadership.Remaining.ShouldBeLessThanOrEqualTo(LongLease - way.Delay);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task Of_fifty_who_wait_few_ask_when_the_leader_goes()
    {
        Skip.IfNot(HearsOfChanges, "candidates of this backend have to poll");
        const int Handovers = 10;
        IRemoteCoordinator coordinator = await SharedAsync();
        using Relay way = new(coordinator.Port);
        Leadership leadership = await CampaignAsync(Candidate(coordinator, "leader", way, EndlessLease));

        // Candidates spread their attempts over a multiple of the latency that they have seen. On one machine, that would be
        // less than the time that it takes to notify them all.
        way.Delay = TimeSpan.FromMilliseconds(100);
        List<Task<Leadership>> waiting =
            [.. Enumerable.Range(0, Crowd).Select(i => Candidate(coordinator, $"{i}", way, EndlessLease).CampaignAsync().AsTask())];
        int before = await QuietAsync(way);
        way.Delay = TimeSpan.Zero;

        for (int handover = 0; handover < Handovers; handover++)
        {
            await leadership.ResignAsync();
            Task<Leadership> next = await Task.WhenAny(waiting).WaitAsync(Deadline);
            waiting.Remove(next);
            leadership = await next;
        }

        double each = (double)(await QuietAsync(way) - before) / Handovers;
        each.ShouldBeInRange(1, QuestionsPerWaiting * Crowd);
        await leadership.DisposeAsync();
    }

    /// <summary>Returns whether a cancelled campaign had already won. If so, it resigns.</summary>
    private static async Task<bool> IsWonAsync(Task<Leadership> campaign)
    {
        try
        {
            await (await campaign.WaitAsync(Deadline)).DisposeAsync();
            return true;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    /// <summary>Waits until no more requests arrive, and returns their number.</summary>
    private static async Task<int> QuietAsync(Relay way)
    {
        (int requestCount, long since) = (0, Stopwatch.GetTimestamp());
        await UntilAsync("nobody asks any more", () =>
        {
            if (way.Questions != requestCount) (requestCount, since) = (way.Questions, Stopwatch.GetTimestamp());
            return Task.FromResult(Stopwatch.GetElapsedTime(since) > TimeSpan.FromSeconds(1));
        });
        return requestCount;
    }
}
