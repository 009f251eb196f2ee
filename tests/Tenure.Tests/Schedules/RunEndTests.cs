using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Tenure.Tests.Hosting;

namespace Tenure.Tests.Schedules;

/// <summary>How a run ends after a stop, a loss, a timeout and an operator's request, and what follows.</summary>
public sealed class RunEndTests : IAsyncLifetime
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(50);

    private readonly Replicas _replicas = new();
    private readonly TaskCompletionSource _finish = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        _finish.TrySetResult();
        await _replicas.DisposeAsync();
    }

    [Fact]
    public async Task Work_that_returns_when_it_is_stopped_survives_more_stops_than_it_has_attempts()
    {
        _replicas.Work = (tick, _, lost) => tick.Attempt < 4 ? ReturnOnAsync(lost) : Task.CompletedTask;
        IHost host = await StartAsync(DrainBriefly);
        await BeginRunAsync();

        for (int starts = 2; starts <= 4; starts++)
        {
            // The drain timeout also limits the disposal after the last run.
            IHost next = await StartAsync(starts < 4 ? DrainBriefly : null);
            await host.StopAsync();
            await _replicas.StartsAsync(starts);
            host = next;
        }

        (await EndedAsync()).Result.ShouldBe(RunResult.Succeeded);

        Task<IHost> StartAsync(Action<LeaderElectionBuilder>? drain) => _replicas.StartAsync("@hourly", job => job.Attempts = 2, drain);
    }

    [Fact]
    public async Task A_stop_is_stored_before_the_run_ends_because_a_kill_may_follow()
    {
        _replicas.Work = (_, _, _) => _finish.Task;
        IHost host = await _replicas.StartAsync("@hourly", job => job.Attempts = 2);
        await BeginRunAsync();

        Task stopped = host.StopAsync();
        await _replicas.StatusAsync(status => status.State.Last!.IsStopped);
        _finish.SetResult();
        await stopped;

        (await EndedAsync()).Result.ShouldBe(RunResult.Succeeded);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Work_that_returns_on_the_leaderships_own_token_is_interrupted(bool isHandover)
    {
        _replicas.Work = (_, leadership, _) =>
        {
            Task work = ReturnOnAsync(leadership.Lost);
            if (isHandover) leadership.HandOver();
            else _replicas.Elections.Depose("job");
            return work;
        };
        await _replicas.StartAsync("@hourly");

        await BeginRunAsync();

        (await EndedAsync()).Result.ShouldBe(RunResult.Interrupted);
    }

    [Fact]
    public async Task A_timeout_fails_the_run_and_its_retry_has_the_delay()
    {
        _replicas.Work = (_, _, lost) => ReturnOnAsync(lost);
        await _replicas.StartAsync("@hourly", job =>
        {
            job.Timeout = Moment;
            job.Attempts = 2;
        });

        await BeginRunAsync();

        (await EndedAsync()).Error.ShouldBe("a timeout of 0.05 s");
        (await _replicas.StatusAsync()).NextAttempt.ShouldBe(_replicas.Clock.GetUtcNow().AddSeconds(10));
        (await _replicas.Job.CancelRunAsync()).ShouldBeTrue();
        await _replicas.LogsAsync("gets no further attempt, because an operator has cancelled it");
    }

    [Fact]
    public async Task Work_that_ignores_its_timeout_is_reported_and_the_job_goes_on_with_a_new_token()
    {
        TaskCompletionSource<long> firstToken = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _replicas.Work = (_, leadership, _) =>
        {
            firstToken.SetResult(leadership.Token.Number);
            return _finish.Task;
        };
        IHost host = await _replicas.StartAsync("@hourly", job => job.Timeout = Moment, DrainBriefly);
        await BeginRunAsync();
        long token = await firstToken.Task;

        (await EndedAsync()).Error.ShouldEndWith("which the work ignored");
        _replicas.Work = (_, _, _) => Task.CompletedTask;
        await _replicas.AdvanceAsync(Hour);

        _replicas.Started.Count.ShouldBe(2);
        (await _replicas.StatusAsync()).State.Token.ShouldBeGreaterThan(token);
        (await IsReportedAsync()).ShouldBeTrue();
        _finish.SetResult();
        await Eventually.IsTrueAsync("the report ends", async _ => !await IsReportedAsync());

        async Task<bool> IsReportedAsync() => (await host.Get<HealthCheckService>().CheckHealthAsync())
            .Entries.Values.Single().Description!.Contains("its work still runs", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cancelled_run_is_not_retried_and_can_be_run_again_with_its_own_time()
    {
        _replicas.Work = (tick, _, lost) => tick.IsRerun ? Task.CompletedTask : ReturnOnAsync(lost);
        await _replicas.StartAsync("@hourly", job => job.Attempts = 3);
        (await _replicas.Job.CancelRunAsync()).ShouldBeFalse();
        await BeginRunAsync();

        (await _replicas.Job.CancelRunAsync()).ShouldBeTrue();
        await _replicas.AdvanceAsync(Hour / 2);
        JobRun cancelled = await EndedAsync();
        await _replicas.Job.RunAgainAsync(cancelled.Tick);
        await _replicas.AdvanceAsync(TimeSpan.Zero);

        cancelled.Error.ShouldBe("a cancellation by an operator");
        _replicas.Started.ShouldBe([cancelled.Tick, cancelled.Tick]);
        _replicas.Started[1].IsManual.ShouldBeTrue();
    }

    [Theory]
    [InlineData("2027-01-01T00:30:00Z", "is not a tick")]
    [InlineData("0001-01-01T00:00:00Z", "is not a tick")]
    [InlineData("9999-12-31T23:00:00Z", "is not a tick")]
    [InlineData("2027-01-01T01:00:00Z", "has not been started")]
    public async Task Only_a_past_tick_can_be_run_again(string instant, string problem)
    {
        await _replicas.StartAsync("@hourly");

        var refusal = await Should.ThrowAsync<LeaderElectionException>(
            () => _replicas.Job.RunAgainAsync(DateTimeOffset.Parse(instant)));

        refusal.Message.ShouldContain(problem);
    }

    [Fact]
    public async Task A_change_during_a_downtime_runs_the_shared_ticks_and_reports_the_others()
    {
        await (await _replicas.StartAsync("0 1,2,4 * * *")).StopAsync();
        _replicas.Clock.Advance(Hour * 6);

        await _replicas.StartAsync("0 2-5 * * *", job => job.Missed = MissedTicks.All);
        await _replicas.AdvanceAsync(TimeSpan.Zero);

        _replicas.Times.ShouldBe(["01 02:00", "01 04:00"]);
        (await _replicas.StatusAsync()).SkippedByReason.ShouldHaveSingleItem()
            .ShouldBe(new(TickSkipReason.ScheduleChanged, 1));
        await _replicas.LogsAsync("to 2027-01-01T01:00:00Z: schedule changed");
    }

    private static async Task ReturnOnAsync(CancellationToken token) =>
        await Task.WhenAny(Task.Delay(Timeout.Infinite, token));

    private static void DrainBriefly(LeaderElectionBuilder election) =>
        election.Configure(options => options.DrainTimeout = Moment);

    private Task BeginRunAsync()
    {
        _replicas.Clock.Advance(Hour);
        return _replicas.StartsAsync(1);
    }

    private async Task<JobRun> EndedAsync() =>
        (await _replicas.StatusAsync(status => status.Runs[0].Result != RunResult.Running)).Runs[0];
}
