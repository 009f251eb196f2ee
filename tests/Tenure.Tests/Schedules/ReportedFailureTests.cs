using Microsoft.Extensions.Hosting;

namespace Tenure.Tests.Schedules;

/// <summary>Failures that users of other schedulers have reported. Each test names its report.</summary>
public sealed class ReportedFailureTests
{
    /// <summary>quartznet/quartznet#397: two nodes fired the same trigger.</summary>
    [Fact]
    public async Task Three_replicas_start_each_tick_once_while_they_are_replaced()
    {
        await using Replicas replicas = new();
        Queue<IHost> hosts = [];
        for (int count = 0; count < 3; count++) hosts.Enqueue(await replicas.StartAsync("0 * * * *"));

        for (int hour = 1; hour <= 6; hour++)
        {
            await replicas.AdvanceAsync(TimeSpan.FromMinutes(59));
            hosts.Enqueue(await replicas.StartAsync("0 * * * *"));
            await Task.WhenAll(hosts.Dequeue().StopAsync(), replicas.AdvanceAsync(TimeSpan.FromMinutes(1)));
        }

        replicas.Started.Select(tick => tick.Time.Hour).ShouldBe([1, 2, 3, 4, 5, 6]);
        (await replicas.StatusAsync()).Runs.DistinctBy(run => run.CandidateId).Count().ShouldBeGreaterThan(1);
    }

    /// <summary>
    /// quartznet/quartznet#1758: after a misfire, a long job also ran on a second node.
    /// hangfire-postgres/Hangfire.PostgreSql#130: long jobs were started again and again.
    /// </summary>
    [Fact]
    public async Task A_run_that_outlasts_ticks_and_leases_is_neither_overlapped_nor_repeated()
    {
        await using Replicas replicas = new();
        TaskCompletionSource finish = new();
        TaskCompletionSource<Leadership> running = new();
        replicas.Work = (_, leadership, _) => running.TrySetResult(leadership) ? finish.Task : Task.CompletedTask;
        for (int count = 0; count < 2; count++)
        {
            await replicas.StartAsync(
                "0 * * * *",
                job => job.Attempts = 3,
                election => election.Configure(options => options.RenewInterval = TimeSpan.FromMilliseconds(20)));
        }

        replicas.Clock.Advance(TimeSpan.FromHours(1));
        Leadership leader = await running.Task.WaitAsync(Eventually.Deadline);
        replicas.Clock.Advance(TimeSpan.FromHours(5.5));
        TimeSpan least = leader.Remaining;
        await Eventually.IsTrueAsync("the lease is renewed during the run", () => leader.Remaining is var left && least < (least = left));
        replicas.Times.ShouldBe(["01 01:00"]);
        finish.SetResult();
        await replicas.AdvanceAsync(TimeSpan.Zero);

        replicas.Times.ShouldBe(["01 01:00", "01 06:00"]);
    }

    /// <summary>
    /// quartznet/quartznet#2202: a trigger stayed blocked, and its job never ran again.
    /// quartznet/quartznet#3759: a killed run was silently lost, although it asked for recovery.
    /// </summary>
    [Theory]
    [InlineData(1, new[] { 1, 1 }, "will not be retried")]
    [InlineData(2, new[] { 1, 2, 1 }, "will be retried")]
    public async Task A_run_that_never_reports_its_end_is_reported_and_blocks_nothing(int attempts, int[] expected, string outlook)
    {
        await using Replicas replicas = new();
        TaskCompletionSource never = new();
        replicas.Work = (_, _, _) => never.Task;
        for (int count = 0; count < 2; count++) await replicas.StartAsync("0 * * * *", job => job.Attempts = attempts);
        replicas.Clock.Advance(TimeSpan.FromHours(1));
        await replicas.StartsAsync(1);
        replicas.Work = (_, _, _) => Task.CompletedTask;

        replicas.Elections.Depose("job");
        await replicas.AdvanceAsync(TimeSpan.FromHours(1));
        never.SetResult();

        replicas.Started.Select(tick => tick.Attempt).ShouldBe(expected);
        replicas.Started.Select(tick => tick.Id).Distinct().ShouldBe(["job/2027-01-01T01:00:00Z", "job/2027-01-01T02:00:00Z"]);
        (await replicas.StatusAsync()).Runs[^1].Result.ShouldBe(RunResult.Interrupted);
        await replicas.LogsAsync($"reported no result, and {outlook}");
    }

    /// <summary>quartznet/quartznet#2475: in autumn's repeated hour, a trigger fired without a pause.</summary>
    [Theory]
    [InlineData("30 2 * * *", new[] { "31 00:30" })]
    [InlineData("30 * * * *", new[] { "30 23:30", "31 00:30", "31 01:30", "31 02:30" })]
    public async Task The_repeated_hour_of_autumn_repeats_no_tick(string expression, string[] expected)
    {
        await using Replicas replicas = new("2027-10-30T23:00:00Z");
        await replicas.StartAsync(expression, job => job.TimeZone = "Europe/Berlin");

        await replicas.AdvanceAsync(TimeSpan.FromHours(4));

        replicas.Times.ShouldBe(expected);
    }

    /// <summary>HangfireIO/Hangfire#537: spring's missing hour threw, and no recurring job ran.</summary>
    [Fact]
    public async Task A_tick_in_the_missing_hour_of_spring_runs_at_its_end()
    {
        await using Replicas replicas = new("2027-03-27T00:00:00Z");
        await replicas.StartAsync("30 2 * * *", job => job.TimeZone = "Europe/Berlin");

        await replicas.AdvanceAsync(TimeSpan.FromDays(3));

        replicas.Times.ShouldBe(["27 01:30", "28 01:00", "29 00:30"]);
    }

    /// <summary>HangfireIO/Hangfire#728: a changed expression fired at once.</summary>
    [Fact]
    public async Task A_changed_expression_counts_from_the_change()
    {
        await using Replicas replicas = new();
        IHost old = await replicas.StartAsync("0 2 * * *");
        await replicas.AdvanceAsync(TimeSpan.FromHours(12));
        await old.StopAsync();

        // As in a user's test, nothing waits until the new schedule is stored.
        await replicas.Build("job", "0 5 * * *", configure: null).StartAsync();
        await replicas.AdvanceAsync(TimeSpan.FromDays(1));

        replicas.Times.ShouldBe(["01 02:00", "02 05:00"]);
    }

    /// <summary>kubernetes/kubernetes#42649: after a night's downtime, too many missed starts stopped jobs.</summary>
    [Fact]
    public async Task A_job_goes_on_after_hundreds_of_missed_ticks()
    {
        await using Replicas replicas = new();
        await (await replicas.StartAsync("*/2 * * * *")).StopAsync();
        replicas.Clock.Advance(TimeSpan.FromMinutes((12 * 60) + 1.5));

        await replicas.StartAsync("*/2 * * * *");
        await replicas.AdvanceAsync(TimeSpan.Zero);
        await replicas.AdvanceAsync(TimeSpan.FromMinutes(1));

        replicas.Times.ShouldBe(["01 12:00", "01 12:02"]);
        (await replicas.StatusAsync()).SkippedTicks.ShouldBe(359);
        await replicas.LogsAsync("skipped 359 missed ticks, beginning with 2027-01-01T00:02:00Z");
    }

    /// <summary>dotnet/runtime#113089: a timer woke early, and the job for midnight ran twice.</summary>
    [Fact]
    public async Task A_timer_that_is_ahead_of_the_clock_starts_no_tick_early_or_twice()
    {
        await using Replicas replicas = new("2027-01-01T23:59:30Z");
        await replicas.StartAsync("@daily");
        await replicas.AdvanceAsync(TimeSpan.Zero);

        // The wall clock goes back, so the timers expire 5 ms before midnight, and midnight comes twice.
        for (int round = 0; round < 2; round++)
        {
            replicas.Clock.AdjustTime(DateTimeOffset.Parse("2027-01-01T23:59:29.995Z"));
            await replicas.AdvanceAsync(TimeSpan.FromSeconds(30));
            await replicas.AdvanceAsync(TimeSpan.FromSeconds(1));
        }

        JobRun run = (await replicas.StatusAsync()).Runs.ShouldHaveSingleItem();
        run.Started.ShouldBe(DateTimeOffset.Parse("2027-01-02T00:00:00Z"));
        replicas.Started.Count.ShouldBe(1);
    }
}
