using Microsoft.Extensions.Time.Testing;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;

namespace Tenure.Tests.Schedules;

/// <summary>Actions that name the state which their operator has seen. The test takes the steps of the job's leader.</summary>
public sealed class ExpectedStateTests : IAsyncLifetime, IDisposable
{
    private readonly RecordStore _store = new();
    private readonly JobScheduler _leader = new(
        new ScheduleOptions { Expression = "@every 1m", Attempts = 2, RetryDelay = TimeSpan.FromSeconds(10) }.ToPlan(), token: 1, "leader");

    private readonly FakeTimeProvider _clock = new(DateTimeOffset.Parse("2027-01-01T00:00:01Z"));

    private ScheduledJob Job => new(_store.Open("job"), _clock);

    private ScheduleDocument Record => field ??= new(_store.Open("job"));

    public Task InitializeAsync() => LeadAsync(RunStatus.Succeeded);

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task A_request_takes_effect_once_and_planned_runs_do_not_stand_in_its_way()
    {
        ScheduledJob seen = await SeeAsync();
        await TickAsync(RunStatus.Succeeded);

        await seen.RunNowAsync();

        await RefusedAsync(seen.RunNowAsync(), "a run is already requested");
        (await LeadAsync(RunStatus.Succeeded)).ShouldBe(1);
        await RefusedAsync(seen.RunNowAsync(), "a run has started");
        for (int tick = 0; tick < ScheduleState.MaxRuns; tick++) await TickAsync(RunStatus.Succeeded);
        await RefusedAsync(seen.RunNowAsync(), "too many runs");
    }

    [Fact]
    public async Task A_request_for_a_retry_never_becomes_a_run_of_its_own()
    {
        ScheduledJob idle = await SeeAsync();
        await TickAsync(RunStatus.Failed);
        ScheduledJob retrying = await SeeAsync();
        await RefusedAsync(idle.RunNowAsync(), "waits for its retry");

        await retrying.RunNowAsync();

        await LeadAsync(RunStatus.Succeeded);
        await RefusedAsync(retrying.RunNowAsync(), "a run has started");
        await RefusedAsync(idle.RunNowAsync(), "a run has started");
    }

    [Fact]
    public async Task One_status_serves_for_each_of_its_failed_ticks_once()
    {
        DateTimeOffset[] ticks = [await FailAsync(), await FailAsync()];
        ScheduledJob seen = await SeeAsync();

        foreach (DateTimeOffset tick in ticks)
        {
            await seen.RunAgainAsync(tick);
            await RefusedAsync(seen.RunAgainAsync(tick), "already waits");
            (await LeadAsync(RunStatus.Succeeded)).ShouldBe(1);
            await RefusedAsync(seen.RunAgainAsync(tick), "has succeeded");
        }
    }

    [Fact]
    public async Task A_dismissed_tick_is_not_run_and_a_tick_that_has_failed_again_is_not_dismissed()
    {
        DateTimeOffset tick = await FailAsync();
        ScheduledJob first = await SeeAsync();
        await Job.RunAgainAsync(tick);
        await LeadAsync(RunStatus.Failed);
        await RefusedAsync(first.DismissFailuresAsync(), "failed ticks have changed");
        await Job.CancelRunAsync();
        ScheduledJob second = await SeeAsync();

        await second.DismissFailuresAsync();

        await RefusedAsync(second.DismissFailuresAsync(), "failed ticks have changed");
        await RefusedAsync(second.RunAgainAsync(tick), "failed ticks have changed");
    }

    [Fact]
    public async Task The_check_is_part_of_the_write()
    {
        DateTimeOffset tick = await FailAsync();
        ScheduledJob seen = await SeeAsync();
        _store.BeforeWrite = async _ =>
        {
            _store.BeforeWrite = _ => Task.CompletedTask;
            await Job.RunAgainAsync(tick);
            await LeadAsync(RunStatus.Succeeded);
        };

        await RefusedAsync(seen.RunAgainAsync(tick), "has succeeded");

        (await LeadAsync(RunStatus.Succeeded)).ShouldBe(0);
    }

    [Fact]
    public async Task A_call_whose_own_write_has_landed_does_not_say_that_nothing_was_done()
    {
        ScheduledJob seen = await SeeAsync();
        _store.Respond = async write =>
        {
            _store.Respond = next => next();
            await write();
            await LeadAsync(RunStatus.Succeeded);
            throw new IOException("the response is lost");
        };

        await seen.RunNowAsync();

        (await Job.GetStatusAsync())!.Runs.ShouldHaveSingleItem();
    }

    [Fact]
    public async Task A_late_pause_does_not_undo_a_resumption()
    {
        ScheduledJob seen = await SeeAsync();
        await seen.PauseAsync();
        await Job.ResumeAsync();

        await RefusedAsync(seen.PauseAsync(), "paused, resumed or renamed");
    }

    [Fact]
    public async Task A_cancellation_hits_only_the_attempt_that_was_seen()
    {
        await TickAsync(RunStatus.Failed);
        ScheduledJob seen = await SeeAsync();
        await TickAsync(RunStatus.Failed);

        await RefusedAsync(seen.CancelRunAsync(), "another one has taken its place");

        (await (await SeeAsync()).CancelRunAsync()).ShouldBeTrue();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_pause_holds_back_the_retry_of_a_requested_run_until_it_is_requested_again(bool isRerun)
    {
        DateTimeOffset tick = await FailAsync();
        await Job.PauseAsync();
        await RequestAsync();
        (await LeadAsync(RunStatus.Failed)).ShouldBe(1);

        (await TickAsync(RunStatus.Failed)).ShouldBe(0);

        await RequestAsync();
        (await LeadAsync(RunStatus.Succeeded)).ShouldBe(1);

        Task RequestAsync() => isRerun ? Job.RunAgainAsync(tick) : Job.RunNowAsync();
    }

    [Theory]
    [InlineData("")]
    [InlineData("latest")]
    [InlineData("-0000000000000000000000000000000000000000000001")]
    public void Other_text_is_no_version(string text) => Should.Throw<ArgumentException>(() => Job.IfUnchanged(text));

    private static async Task RefusedAsync(Task action, string words) =>
        (await Should.ThrowAsync<JobChangedException>(action)).Message.ShouldContain(words);

    private async Task<ScheduledJob> SeeAsync() => Job.IfUnchanged((await Job.GetStatusAsync())!.Version);

    private async Task<DateTimeOffset> FailAsync()
    {
        await TickAsync(RunStatus.Failed);
        _clock.Advance(TimeSpan.FromSeconds(10));
        await LeadAsync(RunStatus.Failed);
        return (await Job.GetStatusAsync())!.FailedTicks[0];
    }

    private Task<int> TickAsync(RunStatus result)
    {
        _clock.Advance(TimeSpan.FromMinutes(1));
        return LeadAsync(result);
    }

    /// <summary>Returns how many runs were due.</summary>
    private async Task<int> LeadAsync(RunStatus result)
    {
        for (int runs = 0; ;)
        {
            Versioned<ScheduleState?> seen = await Record.ReadAsync(default);
            long now = Timetable.Now(_clock);
            switch (_leader.Decide(seen.State, now, LeadershipPhase.Leading))
            {
                case ScheduleStep.Write(var state):
                    await Record.TryWriteAsync(state, seen.Version, default);
                    break;
                case ScheduleStep.Run(var run):
                    runs++;
                    _leader.Ended(run, result, result == RunStatus.Failed ? "an error" : null, now);
                    break;
                default:
                    return runs;
            }
        }
    }
}
