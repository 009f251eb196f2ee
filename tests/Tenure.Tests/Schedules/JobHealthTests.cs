using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Tenure.Tests.JobSets;
using static Tenure.Tests.Schedules.MonitoredJob;

namespace Tenure.Tests.Schedules;

/// <summary>What the health check says about a job.</summary>
public sealed class JobHealthTests : IAsyncLifetime
{
    private readonly MonitoredJob _job = new("report");

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _job.DisposeAsync().AsTask();

    [Fact]
    public async Task A_failure_at_night_is_reported_in_the_morning_also_by_a_new_replica_until_a_run_succeeds()
    {
        _job.Work = (_, _, _) => throw new FormatException("the customer's secret");
        IHost first = await _job.StartAsync();
        await _job.RunAsync(FirstTick, RunResult.Failed);
        _job.Clock.Pause(TimeSpan.FromHours(6));

        await IsFailingAsync(first);
        await first.StopAsync();
        IHost next = await _job.StartAsync();
        await IsFailingAsync(next);

        _job.Work = (_, _, _) => Task.CompletedTask;
        await _job.Job.RunNowAsync();
        await IsHealthyAsync(next);

        async Task IsFailingAsync(IHost host)
        {
            HealthReportEntry health = await SetReplicas.ReportsAsync(host, "the job is failing, and it has never succeeded");
            (health.Status, health.Data["problems"]).ShouldBe((HealthStatus.Degraded, "job_failing"));
            health.Description.ShouldNotBeNull().ShouldNotContain("secret");
        }
    }

    [Theory]
    [InlineData(1, HealthStatus.Healthy)]
    [InlineData(60, HealthStatus.Degraded)]
    public async Task A_failure_is_healthy_only_before_a_quick_retry(int minutes, HealthStatus status)
    {
        _job.Work = (_, _, _) => throw new FormatException();
        IHost host = await _job.StartAsync(options => (options.Attempts, options.RetryDelay) = (3, TimeSpan.FromMinutes(minutes)));
        await _job.RunAsync(FirstTick, RunResult.Failed);

        (await SetReplicas.HealthAsync(host, health => health.Data["running"] is 0)).Status.ShouldBe(status);
    }

    [Fact]
    public async Task A_run_that_hangs_makes_the_job_overdue_until_it_is_paused()
    {
        TaskCompletionSource end = new();
        _job.Work = (_, _, _) => end.Task;
        IHost[] hosts = [await _job.StartAsync(), await _job.StartAsync()];
        await _job.RunAsync(FirstTick, RunResult.Running);

        _job.Clock.Pause(TimeSpan.FromHours(25));
        foreach (IHost host in hosts)
        {
            (await SetReplicas.ReportsAsync(host, "overdue since 2026-01-02T02:30:00Z, because its last run has not ended"))
                .Data["problems"].ShouldBe("job_overdue");
        }

        await _job.Job.PauseAsync();
        foreach (IHost host in hosts) await IsHealthyAsync(host);
        end.SetResult();
    }

    [Fact]
    public async Task A_last_tick_in_the_future_is_reported_until_the_advised_reset()
    {
        IHost host = await _job.StartAsync();
        await _job.RunAsync(FirstTick.AddYears(1), RunResult.Succeeded);
        _job.Clock.MoveWallClock(TimeSpan.FromDays(-300));

        HealthReportEntry health = await SetReplicas.ReportsAsync(host, "ScheduledJob.ResetAsync or: tenure schedule report --reset");
        (health.Status, health.Data["problems"]).ShouldBe((HealthStatus.Degraded, "job_in_future"));

        await _job.Job.ResetAsync();
        await IsHealthyAsync(host);
        await Eventually.IsTrueAsync("a replica has stored the next tick", async token =>
            (await _job.Job.GetStatusAsync(token))!.NextTick == DateTimeOffset.Parse("2026-03-08T02:30:00Z"));
    }

    private static Task IsHealthyAsync(IHost host) => SetReplicas.HealthAsync(host, health => health.Status == HealthStatus.Healthy);
}
