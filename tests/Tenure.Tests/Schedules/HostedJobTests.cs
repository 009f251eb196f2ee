using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.Tests.Schedules;

/// <summary>What a host does with a job when it runs, fails, stops and is controlled.</summary>
public sealed class HostedJobTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public async Task A_failed_run_is_logged_and_stored_without_its_message_and_keeps_the_leadership()
    {
        await using Replicas replicas = new();
        HashSet<Leadership?> leaderships = [];
        replicas.Work = (tick, _, _) =>
        {
            leaderships.Add(Leadership.Current);
            return tick.Attempt < 3 ? throw new IOException("customer 4711") : Task.CompletedTask;
        };
        await replicas.StartAsync("@hourly", job => job.Attempts = 5);

        await replicas.AdvanceAsync(Hour * 1.5);

        JobStatus status = await replicas.StatusAsync();
        status.Runs.Select(run => (run.Result, run.Error, run.Started.Second))
            .ShouldBe([(RunResult.Succeeded, null, 30), (RunResult.Failed, "IOException", 10), (RunResult.Failed, "IOException", 0)]);
        status.GetNextTicks().Take(2).Select(tick => tick.Hour).ShouldBe([2, 3]);
        leaderships.ShouldHaveSingleItem().ShouldNotBeNull().LossReason.ShouldBeNull();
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
        await replicas.StartAsync("@hourly");
        replicas.Clock.Advance(Hour);
        await replicas.StartsAsync(1);

        Task stopped = first.StopAsync();
        await replicas.LogsAsync("lets tick 2027-01-01T01:00:00Z run for up to");
        replicas.Clock.Advance(Hour);
        finish.SetResult();
        await stopped;
        await replicas.AdvanceAsync(TimeSpan.Zero);

        (await replicas.StatusAsync()).Runs.Select(run => (run.Result, run.CandidateId[..9]))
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
    public async Task A_standby_finishes_its_run_before_it_hands_over()
    {
        await using Replicas replicas = new();
        TaskCompletionSource finish = new();
        replicas.Work = (_, _, lost) => finish.Task.WaitAsync(lost);
        await replicas.StartAsync("@hourly", election: Prefer(Preference.Standby));
        replicas.Clock.Advance(Hour);
        await replicas.StartsAsync(1);

        Task<IHost> preferred = replicas.StartAsync("@hourly", election: Prefer(Preference.Preferred));
        await replicas.LogsAsync("lets tick");
        finish.SetResult();

        JobStatus ended = await replicas.StatusAsync(status => status.Runs[0].Result != RunResult.Running);
        ended.Runs[0].Result.ShouldBe(RunResult.Succeeded);
        await preferred;

        static Action<LeaderElectionBuilder> Prefer(Preference preference) =>
            election => election.Configure(options => options.Preference = preference);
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
    public async Task A_job_that_nobody_has_led_has_no_status_and_cannot_be_changed()
    {
        using LeaderElection election = LeaderElection.CreateInMemory("typo", new InMemoryElections());
        ScheduledJob job = new(election);

        (await job.GetStatusAsync()).ShouldBeNull();
        (await Should.ThrowAsync<LeaderElectionException>(job.PauseAsync())).Message.ShouldStartWith("Job 'typo' does not exist");
    }

    [Fact]
    public async Task A_job_runs_beside_other_works_of_its_election()
    {
        await using Replicas replicas = new();
        await replicas.StartAsync("@hourly", election: election => election.RunWhileLeader((_, _) => Task.CompletedTask));

        await replicas.AdvanceAsync(Hour * 2);

        replicas.Times.ShouldBe(["01 01:00", "01 02:00"]);
    }
}
