using Tenure.Jobs;
using Tenure.Protocols.Schedules;

namespace Tenure.Tests.Schedules;

/// <summary>An operator's action whose request or response is lost, while the leader and other operators go on.</summary>
public sealed class LostResponseTests : IAsyncLifetime, IDisposable
{
    private readonly RecordStore _store = new();
    private readonly JobScheduler _leader =
        new(new ScheduleOptions { Expression = Schedule.Never, Attempts = 1 }.ToPlan(), token: 1, "leader");
    private readonly List<RunState> _started = [];

    public enum Loss
    {
        Request,
        Response,

        /// <summary>The store's client retries by itself, so Tenure sees only a refusal.</summary>
        HiddenResponse,
    }

    private ScheduledJob Job => new(_store.Open("job"));

    private ScheduleDocument Record => field ??= new(_store.Open("job"));

    private static long Now => Timetable.Now(TimeProvider.System);

    public Task InitializeAsync() => LeadAsync(result: null);

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose() => _store.Dispose();

    [Theory]
    [InlineData(Loss.Request, true)]
    [InlineData(Loss.Response, false)]
    [InlineData(Loss.Response, true)]
    [InlineData(Loss.HiddenResponse, false)]
    [InlineData(Loss.HiddenResponse, true)]
    public async Task One_request_is_one_run(Loss loss, bool endsMeanwhile)
    {
        Lose(loss, () => LeadAsync(endsMeanwhile ? RunStatus.Succeeded : null));

        await Job.RunNowAsync();

        await LeadAsync(RunStatus.Succeeded);
        _started.ShouldHaveSingleItem();
    }

    [Fact]
    public async Task A_lost_request_is_not_satisfied_by_an_earlier_run_or_a_rerun()
    {
        DateTimeOffset tick = await FailAsync();
        await Job.RunNowAsync();
        await LeadAsync(result: null);
        await Job.RunAgainAsync(tick);
        Lose(Loss.Request, () => LeadAsync(RunStatus.Succeeded));

        await Job.RunNowAsync();

        await LeadAsync(RunStatus.Succeeded);
        _started.Select(run => run.IsRerun).ShouldBe([false, false, true, false]);
    }

    [Theory]
    [InlineData(Loss.Response)]
    [InlineData(Loss.HiddenResponse)]
    public async Task One_request_for_a_tick_is_one_rerun(Loss loss)
    {
        DateTimeOffset tick = await FailAsync();
        Lose(loss, () => LeadAsync(RunStatus.Failed));

        await Job.RunAgainAsync(tick);

        await LeadAsync(RunStatus.Succeeded);
        _started.Count(run => run.IsRerun).ShouldBe(1);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_request_for_a_waiting_retry_starts_no_other_run(bool isCancelled)
    {
        DateTimeOffset tick = await FailAsync();
        await Record.UpdateAsync(seen => seen.State! with { RetryAt = Now + TimeSpan.MillisecondsPerHour }, default);
        Lose(Loss.Response, () => isCancelled ? Job.CancelRunAsync() : LeadAsync(result: null));

        await (isCancelled ? Job.RunNowAsync() : Job.RunAgainAsync(tick));

        await LeadAsync(RunStatus.Succeeded);
        _started.Count.ShouldBe(isCancelled ? 1 : 2);
    }

    [Theory]
    [InlineData(Loss.Response)]
    [InlineData(Loss.HiddenResponse)]
    public async Task A_pause_and_a_resumption_do_not_undo_a_later_action(Loss loss)
    {
        Lose(loss, () => Job.ResumeAsync());
        await Job.PauseAsync();
        (await StatusAsync()).IsPaused.ShouldBeFalse();

        Lose(Loss.Request, () => Job.RunNowAsync());
        await Job.PauseAsync();
        (await StatusAsync()).IsPaused.ShouldBeTrue();

        Lose(loss, () => Job.PauseAsync());
        await Job.ResumeAsync();
        (await StatusAsync()).IsPaused.ShouldBeTrue();
    }

    [Theory]
    [InlineData(Loss.Response)]
    [InlineData(Loss.HiddenResponse)]
    public async Task A_cancellation_reports_its_effect_and_spares_a_later_rerun(Loss loss)
    {
        await Job.RunNowAsync();
        await LeadAsync(result: null);
        DateTimeOffset tick = (await StatusAsync()).Runs[0].Tick.Time;
        Lose(loss, async () =>
        {
            await LeadAsync(RunStatus.Interrupted);
            await Job.RunAgainAsync(tick);
        });
        (await Job.CancelRunAsync()).ShouldBeTrue();
        (await StatusAsync()).State.Reruns.ShouldNotBeNull();

        Lose(loss, () => Job.PauseAsync());
        (await Job.CancelRunAsync()).ShouldBeTrue();
        (await StatusAsync()).State.Reruns.ShouldBeNull();
    }

    [Theory]
    [InlineData(Loss.Response)]
    [InlineData(Loss.HiddenResponse)]
    public async Task A_dismissal_spares_a_later_failure(Loss loss)
    {
        await FailAsync();
        Lose(loss, FailAsync);

        await Job.DismissFailuresAsync();

        (await StatusAsync()).State.FailedRanges.ShouldBe([new(_started[1].Tick)]);
    }

    [Fact]
    public async Task An_action_without_a_trace_is_an_error_and_is_not_repeated()
    {
        DateTimeOffset tick = await FailAsync();
        Lose(Loss.Response, () => Job.CancelRunAsync());
        await ShouldBeUnknownAsync(Job.RunAgainAsync(tick));
        (await StatusAsync()).State.Reruns.ShouldBeNull();

        // The alias exists afterwards, so the record's write is the only one.
        await Job.RenameAsync("second");
        await Job.RenameAsync("third");
        Lose(Loss.Response, () => Job.RenameAsync("fourth"));
        await ShouldBeUnknownAsync(Job.RenameAsync("second"));
        (await StatusAsync()).Name.ShouldBe("fourth");

        long future = Now + TimeSpan.MillisecondsPerDay;
        await RunAheadAsync();
        Lose(Loss.Response, RunAheadAsync);
        await ShouldBeUnknownAsync(Job.ResetAsync());
        (await StatusAsync()).State.Cursor.ShouldBe(future);

        Lose(Loss.Response, () => LeadAsync(result: null));
        await ShouldBeUnknownAsync(Job.RemoveAsync());
        (await StatusAsync()).Runs.ShouldNotBeEmpty();

        Task RunAheadAsync() => Record.UpdateAsync(seen => seen.State! with { Cursor = future }, default);
    }

    [Fact]
    public async Task An_action_that_still_shows_succeeds()
    {
        DateTimeOffset tick = await FailAsync();
        Lose(Loss.Response, () => Job.PauseAsync());

        await Job.RunAgainAsync(tick);

        (await StatusAsync()).State.Reruns!.ShouldHaveSingleItem();
    }

    [Fact]
    public async Task An_outage_after_the_write_is_reported_as_an_unknown_outcome()
    {
        _store.Respond = async write => throw new IOException($"no response with the version {await write()}");

        await ShouldBeUnknownAsync(Job.RunNowAsync());
    }

    private static async Task ShouldBeUnknownAsync(Task action) =>
        (await Should.ThrowAsync<LeaderElectionException>(action)).Message.ShouldContain("may have taken effect");

    private async Task<JobStatus> StatusAsync() => (await Job.GetStatusAsync())!;

    /// <summary>Applies to the next write. What happens meanwhile precedes its retry.</summary>
    private void Lose(Loss loss, Func<Task> meanwhile) => _store.Respond = async write =>
    {
        _store.Respond = next => next();
        if (loss != Loss.Request) await write();
        await meanwhile();
        return loss == Loss.HiddenResponse ? await write() : throw new IOException("the connection was reset");
    };

    private async Task<DateTimeOffset> FailAsync()
    {
        await Job.RunNowAsync();
        await LeadAsync(RunStatus.Failed);
        return DateTimeOffset.FromUnixTimeMilliseconds(_started[^1].Tick);
    }

    /// <summary>Takes the leader's steps until it is idle. Without a result, it stops in the first run.</summary>
    private async Task LeadAsync(RunStatus? result)
    {
        while (true)
        {
            (ScheduleState? state, string? version) = await Record.ReadAsync(default);
            switch (_leader.Decide(state, Now, LeadershipPhase.Leading))
            {
                case ScheduleStep.Write(ScheduleState next):
                    await Record.TryWriteAsync(next, version, default);
                    break;
                case ScheduleStep.Run(RunState run):
                    if (!_started.Exists(run.IsSameRun)) _started.Add(run);
                    if (result is null) return;
                    _leader.Ended(run with { IsFinal = true }, result.Value, error: null, Now);
                    break;
                default:
                    return;
            }
        }
    }
}
