using Microsoft.Extensions.Logging.Abstractions;

namespace Tenure.Tests.Elections;

public sealed class LeadershipTests : IDisposable
{
    private readonly ManualTime _time = new();
    private readonly MemoryBackend _backend = new();
    private readonly LeaderElectionOptions _options = new() { CandidateId = "a" };
    private readonly LeaderElection _election;

    public LeadershipTests() =>
        _election = new LeaderElection(new("work", _options, ElectionRuntime.Of(_time), NullLogger.Instance), _backend);

    public void Dispose() => _election.Dispose();

    [Fact]
    public async Task A_leader_has_a_token_of_its_election_and_the_time_of_its_lease()
    {
        await using Leadership leadership = await _election.CampaignAsync();

        leadership.Token.ShouldBe(FencingToken.Create("work", 1, "a"));
        leadership.Remaining.TotalSeconds.ShouldBe(9.70, tolerance: 0.01);
        leadership.Lost.IsCancellationRequested.ShouldBeFalse();
        leadership.LossReason.ShouldBeNull();
    }

    [Fact]
    public async Task Nothing_remains_at_the_first_read_after_a_pause_and_the_loss_is_signalled()
    {
        await using Leadership leadership = await _election.CampaignAsync();
        _time.Pause(TimeSpan.FromSeconds(9.6));
        leadership.Remaining.ShouldBeGreaterThan(TimeSpan.Zero);

        _time.Pause(TimeSpan.FromSeconds(0.2));

        leadership.Remaining.ShouldBe(TimeSpan.Zero);
        await LostAsync(leadership); // No timer has fired: the read alone has noticed.
        leadership.LossReason.ShouldBe(LossReason.Paused);
    }

    [Fact]
    public async Task Time_that_only_the_wall_clock_saw_has_passed_too()
    {
        await using Leadership leadership = await _election.CampaignAsync();

        _time.MoveWallClock(TimeSpan.FromHours(1));

        leadership.Remaining.ShouldBe(TimeSpan.Zero);
    }

    [Fact]
    public async Task A_wall_clock_that_is_set_back_gives_no_time()
    {
        await using Leadership leadership = await _election.CampaignAsync();
        TimeSpan before = leadership.Remaining;

        _time.MoveWallClock(TimeSpan.FromHours(-1));
        leadership.Remaining.ShouldBe(before);

        _time.Pause(TimeSpan.FromSeconds(5));
        leadership.Remaining.ShouldBe(before - TimeSpan.FromSeconds(5));
    }

    [Fact]
    public async Task Renewals_extend_the_time()
    {
        await using Leadership leadership = await _election.CampaignAsync();
        _time.Advance(TimeSpan.FromSeconds(3.4));

        await Eventually.IsTrueAsync("the renewal is answered", () => leadership.Remaining > TimeSpan.FromSeconds(9));
    }

    [Fact]
    public async Task Without_renewals_the_leadership_is_lost_before_the_lease_is_over()
    {
        // No retry can then be late by a whole interval, which would count as a pause.
        _options.RenewInterval = TimeSpan.FromSeconds(4.8);
        await using Leadership leadership = await _election.CampaignAsync();
        _backend.Failure = MemoryBackend.Unreachable;
        _time.Advance(TimeSpan.FromSeconds(4.9));
        await Eventually.IsTrueAsync("a renewal has failed", () => _backend.Renewals > 0);

        _time.Advance(TimeSpan.FromSeconds(4.9)); // That makes 9.8 s of the lease's ten.

        await LostAsync(leadership);
        leadership.LossReason.ShouldBe(LossReason.DeadlinePassed);
        leadership.Remaining.ShouldBe(TimeSpan.Zero);
    }

    /// <summary>The timer would count its time from the end of the pause.</summary>
    [Fact]
    public async Task A_pause_while_the_timer_is_set_does_not_delay_the_loss()
    {
        await using Leadership leadership = await _election.CampaignAsync();
        _backend.Unanswered = [];
        _time.SettingTimer = () =>
        {
            _time.SettingTimer = null;
            _time.Pause(TimeSpan.FromSeconds(60));
        };

        _time.Advance(TimeSpan.FromSeconds(3.4)); // A renewal is due, and the timer is set for the next one.

        await LostAsync(leadership);
    }

    [Fact]
    public async Task A_service_that_responds_later_than_the_next_renewal_is_due_keeps_its_leader()
    {
        await using Leadership leadership = await _election.CampaignAsync();
        _backend.Unanswered = [];
        _time.Advance(TimeSpan.FromSeconds(3.4));
        await Eventually.IsTrueAsync("a renewal waits for its response", () => _backend.Unanswered.Count == 1);
        _time.Advance(TimeSpan.FromSeconds(3.4));
        await Eventually.IsTrueAsync("two renewals wait for their answers", () => _backend.Unanswered.Count == 2);

        _backend.Unanswered.First().SetResult();

        // The first was sent after 3.3 s, so it is good for 13 s.
        await Eventually.IsTrueAsync("the first one's answer counts", () => leadership.Remaining > TimeSpan.FromSeconds(6));
    }

    [Fact]
    public async Task A_lease_that_the_service_has_forgotten_is_lost_at_the_next_renewal()
    {
        await using Leadership leadership = await _election.CampaignAsync();
        _backend.Granted = TimeSpan.Zero;

        _time.Advance(TimeSpan.FromSeconds(3.4));

        await LostAsync(leadership);
        leadership.LossReason.ShouldBe(LossReason.LeaseGone);
        leadership.Remaining.ShouldBe(TimeSpan.Zero);
    }

    [Fact]
    public async Task The_reason_is_known_when_the_loss_is_signalled()
    {
        await using Leadership leadership = await _election.CampaignAsync();
        TaskCompletionSource<LossReason?> reason = new(TaskCreationOptions.RunContinuationsAsynchronously);
        leadership.Lost.Register(() => reason.SetResult(leadership.LossReason));

        _backend.RemoveLeader();

        (await reason.Task.WaitAsync(Eventually.Deadline)).ShouldBe(LossReason.Removed);
    }

    [Fact]
    public async Task A_service_that_refuses_to_go_on_is_a_reason_of_its_own()
    {
        await using Leadership leadership = await _election.CampaignAsync();

        _backend.Refuse(new LeaderElectionException("no permission", isTransient: false));

        await LostAsync(leadership);
        leadership.LossReason.ShouldBe(LossReason.Refused);
    }

    [Fact]
    public async Task A_resignation_waits_for_the_callbacks_and_renews_meanwhile()
    {
        Leadership leadership = await _election.CampaignAsync();
        using ManualResetEventSlim working = new();
        leadership.Lost.Register(working.Wait);

        Task resigned = leadership.ResignAsync();
        leadership.Lost.IsCancellationRequested.ShouldBeTrue();
        _time.Advance(TimeSpan.FromSeconds(3.4));
        await Eventually.IsTrueAsync("the lease is renewed", () => leadership.Remaining > TimeSpan.FromSeconds(9));
        _backend.Candidates.ShouldBe(1);
        resigned.IsCompleted.ShouldBeFalse();

        working.Set();
        await resigned.WaitAsync(Eventually.Deadline);
        _backend.Candidates.ShouldBe(0);
        leadership.Remaining.ShouldBe(TimeSpan.Zero);
        leadership.LossReason.ShouldBe(LossReason.Resigned);
    }

    [Fact]
    public async Task A_lease_that_is_lost_while_the_work_is_ending_leaves_it_no_time()
    {
        Leadership leadership = await _election.CampaignAsync();
        using ManualResetEventSlim working = new();
        leadership.Lost.Register(working.Wait);
        Task resigned = leadership.ResignAsync();
        leadership.Remaining.ShouldBeGreaterThan(TimeSpan.Zero);

        _backend.RemoveLeader();

        await Eventually.IsTrueAsync("nothing is left", () => leadership.Remaining == TimeSpan.Zero);
        leadership.LossReason.ShouldBe(LossReason.Resigned);
        working.Set();
        await resigned.WaitAsync(Eventually.Deadline);
    }

    [Fact]
    public async Task A_resignation_whose_callbacks_never_end_lets_the_lease_run_out()
    {
        _options.DrainTimeout = TimeSpan.FromSeconds(5);
        Leadership leadership = await _election.CampaignAsync();
        using ManualResetEventSlim working = new();
        leadership.Lost.Register(working.Wait);

        Task resigned = leadership.ResignAsync();
        _time.Advance(TimeSpan.FromSeconds(5));
        await resigned.WaitAsync(Eventually.Deadline);
        _backend.Candidates.ShouldBe(1);
        await Eventually.IsTrueAsync("it renewed while it waited", () => _backend.Renewals == 1);
        _time.Advance(TimeSpan.FromSeconds(10));

        _backend.Renewals.ShouldBe(1);
        leadership.Remaining.ShouldBe(TimeSpan.Zero);
        working.Set();
    }

    [Fact]
    public async Task A_callback_that_throws_does_not_keep_the_leadership()
    {
        Leadership leadership = await _election.CampaignAsync();
        leadership.Lost.Register(() => throw new InvalidOperationException("a user's mistake"));

        await leadership.DisposeAsync();

        _backend.Candidates.ShouldBe(0);
    }

    [Fact]
    public async Task After_a_loss_disposing_gives_back_what_is_left_and_a_new_campaign_wins()
    {
        Leadership leadership = await _election.CampaignAsync();
        _time.Pause(TimeSpan.FromSeconds(10));
        leadership.Remaining.ShouldBe(TimeSpan.Zero);
        await LostAsync(leadership);
        _backend.Candidates.ShouldBe(1);

        await leadership.DisposeAsync();
        await leadership.DisposeAsync();

        _backend.Candidates.ShouldBe(0);
        await using Leadership next = await _election.CampaignAsync();
        next.Token.ShouldBeGreaterThan(leadership.Token);
    }

    [Fact]
    public async Task A_campaign_that_fails_is_retried()
    {
        _backend.Failure = MemoryBackend.Unreachable;
        Task<Leadership> campaign = _election.CampaignAsync().AsTask();
        await Eventually.IsTrueAsync("several attempts", () =>
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            return _backend.Sessions > 3;
        });

        _backend.Failure = null;
        await Eventually.IsTrueAsync("the campaign is won", () =>
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            return campaign.IsCompleted;
        });
        await (await campaign).DisposeAsync();
    }

    [Fact]
    public async Task A_campaign_that_can_never_succeed_says_so()
    {
        _backend.Failure = new LeaderElectionException("no permission", isTransient: false);

        (await Should.ThrowAsync<LeaderElectionException>(_election.CampaignAsync().AsTask())).Message.ShouldBe("no permission");
    }

    [Fact]
    public async Task A_number_that_cannot_be_a_token_ends_the_campaign_and_leaves_nothing()
    {
        _backend.LastNumber = -1;

        LeaderElectionException refusal = await Should.ThrowAsync<LeaderElectionException>(
            _election.CampaignAsync().AsTask().WaitAsync(Eventually.Deadline));

        refusal.Message.ShouldBe("the backend gave token number 0, but it must be positive");
        await Eventually.IsTrueAsync("the entry is gone", () => _backend.Candidates == 0);
    }

    [Fact]
    public async Task A_campaign_that_is_given_up_removes_also_an_entry_that_was_on_its_way()
    {
        _backend.OnTheWay = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using CancellationTokenSource cancelled = new();
        Task<Leadership> campaign = _election.CampaignAsync(cancelled.Token).AsTask();
        await Eventually.IsTrueAsync("a session", () => _backend.Sessions == 1);

        await cancelled.CancelAsync();
        await Assert.ThrowsAsync<TimeoutException>(() => campaign.WaitAsync(TimeSpan.FromMilliseconds(500)));
        _backend.OnTheWay.SetResult();

        await Should.ThrowAsync<OperationCanceledException>(campaign.WaitAsync(Eventually.Deadline));
        await Eventually.IsTrueAsync("the entry is written", () => _backend.Entries == 1);
        _backend.Candidates.ShouldBe(0);
    }

    [Fact]
    public async Task A_cancelled_campaign_has_left_the_queue_when_it_throws()
    {
        await using Leadership leadership = await _election.CampaignAsync();
        using CancellationTokenSource cancelled = new();
        Task<Leadership> campaign = _election.CampaignAsync(cancelled.Token).AsTask();
        await Eventually.IsTrueAsync("it stands", () => _backend.Candidates == 2);

        await cancelled.CancelAsync();

        (await Should.ThrowAsync<OperationCanceledException>(campaign)).CancellationToken.ShouldBe(cancelled.Token);
        _backend.Candidates.ShouldBe(1);
    }

    [Fact]
    public async Task A_campaign_that_was_granted_nothing_has_nothing_to_give_back()
    {
        LineLog log = new();
        using LeaderElection election = new(new("work", _options, ElectionRuntime.Of(_time), log), _backend);
        _backend.IsTaken = true;
        _backend.ReleaseFailure = MemoryBackend.Unreachable;
        using CancellationTokenSource cancelled = new();
        Task<Leadership> campaign = election.CampaignAsync(cancelled.Token).AsTask();
        await cancelled.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(campaign.WaitAsync(Eventually.Deadline));
        _backend.IsTaken = false;
        _backend.ReleaseFailure = new LeaderElectionException("later", isTransient: true);

        await (await election.CampaignAsync()).DisposeAsync(); // That one had something, and comes behind in the log.

        await Eventually.IsTrueAsync(
            "the trouble is told", () => log.Lines.Any(line => line.Text.EndsWith("later", StringComparison.Ordinal)));
        log.Lines.Count(line => line.Text.Contains("could not release the lease", StringComparison.Ordinal)).ShouldBe(1);
    }

    private static async Task LostAsync(Leadership leadership)
    {
        TaskCompletionSource lost = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using CancellationTokenRegistration registration = leadership.Lost.Register(lost.SetResult);
        await lost.Task.WaitAsync(Eventually.Deadline);
    }
}
