using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.Tests.Schedules;

/// <summary>What a host does with a job when it runs, fails, stops and is controlled.</summary>
public sealed class HostedJobTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public async Task A_failed_run_is_logged_and_stored_and_is_retried_after_growing_delays()
    {
        await using Replicas replicas = new();
        replicas.Work = (tick, _, _) => tick.Attempt < 3 ? throw new IOException("customer 4711") : Task.CompletedTask;
        await replicas.StartAsync("@hourly", job => job.Attempts = 5);

        await replicas.AdvanceAsync(Hour * 1.5);

        JobStatus status = await replicas.StatusAsync();
        status.Runs.Select(run => (run.Result, run.Error, (int)(run.Started - run.Tick.Time).TotalSeconds))
            .ShouldBe([(RunResult.Succeeded, null, 310), (RunResult.Failed, "IOException", 10), (RunResult.Failed, "IOException", 0)]);
        status.GetNextTicks().Take(2).Select(tick => tick.Hour).ShouldBe([2, 3]);
        await replicas.LogsAsync("succeeded");
        replicas.Log.Lines.Count(line => line is { Level: LogLevel.Error, Trace.Message: "customer 4711" }).ShouldBe(2);
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task A_host_that_stops_finishes_its_run_and_leaves_the_next_tick_to_its_successor()
    {
        await using Replicas replicas = new();
        TaskCompletionSource finish = new();
        replicas.Work = (_, _, lost) => finish.Task.WaitAsync(lost);
        IHost first = await replicas.StartAsync("@hourly");
        replicas.Clock.Advance(Hour);
        await replicas.StartsAsync(1);
        await replicas.StartAsync("@hourly");

        Task stopped = first.StopAsync();
        await replicas.LogsAsync("lets tick 2027-01-01T01:00:00Z run for up to");
        replicas.Clock.Advance(Hour);
        finish.SetResult();
        await stopped;
        await replicas.AdvanceAsync(TimeSpan.Zero);

        (await replicas.StatusAsync()).Runs.Select(run => (run.Result, run.CandidateId))
            .ShouldBe([(RunResult.Succeeded, "replica-1"), (RunResult.Succeeded, "replica-0")]);
    }

    [Fact]
    public async Task A_run_that_outlasts_the_drain_timeout_is_cancelled_and_interrupted()
    {
        await using Replicas replicas = new();
        replicas.Work = (_, _, lost) => Task.Delay(Timeout.Infinite, lost);
        IHost host = await replicas.StartAsync(
            "@hourly", election: election => election.Configure(options => options.DrainTimeout = TimeSpan.FromMilliseconds(50)));
        replicas.Clock.Advance(Hour);
        await replicas.StartsAsync(1);

        await host.StopAsync();

        (await replicas.StatusAsync()).Runs.ShouldHaveSingleItem().Result.ShouldBe(RunResult.Interrupted);
    }

    [Fact]
    public async Task A_loss_cancels_the_run_at_once()
    {
        await using Replicas replicas = new();
        replicas.Work = (_, _, lost) => Task.Delay(Timeout.Infinite, lost);
        await replicas.StartAsync("@hourly", election: election => election.Configure(options => options.DrainTimeout = Hour));
        replicas.Clock.Advance(Hour);
        await replicas.StartsAsync(1);

        await using Leadership other = await replicas.Elections.TakeOverAsync("job").WaitAsync(Eventually.Deadline);

        await replicas.StatusAsync(status => status.Runs[0].Result == RunResult.Interrupted);
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task A_refused_token_interrupts_the_run_and_ends_the_leadership()
    {
        await using Replicas replicas = new();
        MemoryFence fence = new("job");
        await fence.RaiseAsync(FencingToken.Create("job", 4711, "another"));
        Leadership? first = null;
        replicas.Work = (_, leadership, lost) => fence.RaiseAsync((first = leadership).Token, lost);
        await replicas.StartAsync("@hourly");

        await replicas.AdvanceAsync(Hour);

        (await replicas.StatusAsync()).Runs.ShouldHaveSingleItem().Result.ShouldBe(RunResult.Interrupted);
        await replicas.LogsAsync("tenure lift job --above 4711");
        await Eventually.IsTrueAsync("the host resigns", () => first!.LossReason is not null);
    }

    [Fact]
    public async Task A_paused_job_runs_only_on_request_and_does_not_make_up_for_the_pause()
    {
        await using Replicas replicas = new();
        await replicas.StartAsync("@hourly");

        await replicas.Job.PauseAsync();
        await replicas.AdvanceAsync(Hour * 2.5);
        await replicas.Job.RunNowAsync();
        await replicas.AdvanceAsync(Hour * 2);
        (await replicas.StatusAsync()).NextTick.ShouldBeNull();
        await replicas.Job.ResumeAsync();
        await replicas.AdvanceAsync(Hour);

        replicas.Times.ShouldBe(["01 02:30", "01 05:00"]);
        JobStatus status = await replicas.StatusAsync();
        status.Runs.Select(run => run.IsManual).ShouldBe([false, true]);
        status.SkippedTicks.ShouldBe(0);
    }

    [Fact]
    public async Task A_rename_is_rolled_out_and_back_and_each_tick_starts_once()
    {
        await using Replicas replicas = new();
        IHost running = await replicas.StartAsync("@hourly");
        foreach ((string name, string? former) in new[] { ("new", "job"), ("new", null), ("newer", "new"), ("job", null) })
        {
            IHost next = replicas.Build(name, "@hourly", job => job.FormerName = former);
            await next.StartAsync();
            await replicas.AdvanceAsync(Hour);
            await running.StopAsync();
            await replicas.AdvanceAsync(Hour);
            running = next;
        }

        replicas.Started.Select(tick => tick.Id)
            .ShouldBe(Enumerable.Range(1, 8).Select(hour => $"job/2027-01-01T0{hour}:00:00Z"));
        (await replicas.StatusAsync()).Name.ShouldBe("newer");
    }

    [Fact]
    public async Task A_retry_that_is_requested_and_then_cancelled_starts_no_other_run()
    {
        await using Replicas replicas = new();
        replicas.Work = (_, _, _) => throw new IOException();
        IHost host = await replicas.StartAsync("@hourly", job => job.Attempts = 2);
        await replicas.AdvanceAsync(Hour);
        await host.StopAsync();

        await replicas.Job.RunAgainAsync(replicas.Started[0]);
        (await replicas.Job.CancelRunAsync()).ShouldBeTrue();
        await replicas.StartAsync("@hourly");
        await replicas.AdvanceAsync(Hour / 2);

        replicas.Started.Count.ShouldBe(1);
    }

    [Theory]
    [InlineData("job", null)]
    [InlineData("new", "job")]
    public async Task A_job_is_paused_and_requested_before_its_first_start(string name, string? former)
    {
        await using Replicas replicas = new();
        IHost host = replicas.Build(name, "@hourly", job => job.FormerName = former);

        await replicas.Job.PauseAsync();
        await replicas.Job.RunNowAsync();
        await host.StartAsync();
        await replicas.AdvanceAsync(3 * Hour);

        replicas.Started.Select(tick => (tick.Job, tick.IsManual)).ShouldBe([("job", true)]);
    }

    [Fact]
    public async Task A_job_that_nobody_has_led_has_no_status_and_cannot_be_changed()
    {
        using LeaderElection election = LeaderElection.CreateInMemory("typo", new InMemoryElections());
        ScheduledJob job = new(election);

        (await job.GetStatusAsync()).ShouldBeNull();
        (await Should.ThrowAsync<LeaderElectionException>(job.PauseAsync())).Message.ShouldStartWith("Job 'typo' does not exist");
    }
}
