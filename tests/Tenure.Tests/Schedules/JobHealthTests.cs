using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Tenure.Jobs;
using Tenure.Tests.Elections;
using Tenure.Tests.Hosting;
using Tenure.Tests.Records;
using static Tenure.Tests.Schedules.MonitoredJob;

namespace Tenure.Tests.Schedules;

/// <summary>What the health of a job that holds its lease all the time says, on the leader and on standbys.</summary>
public sealed class JobHealthTests : IAsyncLifetime
{
    private readonly MonitoredJob _job = new("report") { IsPermanent = true };

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _job.DisposeAsync().AsTask();

    [Fact]
    public async Task The_leader_and_a_standby_report_the_last_and_the_next_run()
    {
        IHost[] hosts = [await _job.StartAsync(), await _job.StartAsync()];
        await _job.RunAsync(FirstTick, RunResult.Succeeded);
        JobRun run = (await _job.Job.GetStatusAsync())!.Runs[0];

        foreach (IHost host in hosts)
        {
            HealthReportEntry health = await _job.ReportsAsync(host, "; last run: tick 2026-01-01T02:30:00Z succeeded after ");

            health.Status.ShouldBe(HealthStatus.Healthy);
            health.Description.ShouldNotBeNull().ShouldContain("; next tick: 2026-01-02T02:30:00Z");
            health.Data.Where(entry => entry.Key is not ("election" or "leads" or "token" or "asOf")).Select(entry => entry.Value)
                .ShouldBe([false, FirstTick, run.Started, run.Duration!, "succeeded", run.Started + run.Duration!, FirstTick.AddDays(1)]);
        }
    }

    [Fact]
    public async Task A_failure_at_night_is_reported_in_the_morning_also_after_a_takeover_until_a_run_succeeds()
    {
        _job.Work = (_, _, _) => throw new FormatException("the customer's secret");
        IHost[] hosts = [await _job.StartAsync(), await _job.StartAsync()];
        await _job.RunAsync(FirstTick, RunResult.Failed);
        _job.Clock.Pause(TimeSpan.FromHours(6));

        foreach (IHost host in hosts) await IsFailingAsync(host);
        await hosts[0].StopAsync();
        await _job.ReportsAsync(hosts[1], "leads with token 2");
        await IsFailingAsync(hosts[1]);

        _job.Work = (_, _, _) => Task.CompletedTask;
        await _job.Job.RunNowAsync();
        (await _job.ReportsAsync(hosts[1], "succeeded after")).Status.ShouldBe(HealthStatus.Healthy);

        async Task IsFailingAsync(IHost host)
        {
            HealthReportEntry health = await _job.ReportsAsync(host, "the job is failing, and it has never succeeded");
            (health.Status, health.Data["problems"]).ShouldBe((HealthStatus.Degraded, "job_failing"));
            health.Description.ShouldNotBeNull().ShouldContain("failed with FormatException");
            health.Description.ShouldNotContain("secret");
        }
    }

    [Theory]
    [InlineData(1, "02:31", HealthStatus.Healthy)]
    [InlineData(60, "03:30", HealthStatus.Degraded)]
    public async Task A_failure_is_healthy_only_before_a_quick_retry(int minutes, string retry, HealthStatus status)
    {
        _job.Work = (_, _, _) => throw new FormatException();
        IHost host = await _job.StartAsync(options => (options.Attempts, options.RetryDelay) = (3, TimeSpan.FromMinutes(minutes)));
        await _job.RunAsync(FirstTick, RunResult.Failed);

        (await _job.ReportsAsync(host, $"next attempt: 2026-01-01T{retry}", TimeSpan.Zero)).Status.ShouldBe(status);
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
            (await _job.ReportsAsync(host, "overdue since 2026-01-02T02:30:00Z, because its last run has not ended"))
                .Data["problems"].ShouldBe("job_overdue");
        }

        await _job.Job.PauseAsync();
        foreach (IHost host in hosts) (await _job.ReportsAsync(host, "the job is paused")).Status.ShouldBe(HealthStatus.Healthy);
        end.SetResult();
    }

    [Fact]
    public async Task A_standby_that_is_rarely_probed_does_not_take_its_old_copy_for_an_overdue_job()
    {
        await _job.StartAsync();
        IHost standby = await _job.StartAsync();
        await _job.ReportsAsync(standby, "the job has not run yet", TimeSpan.Zero);
        await _job.RunAsync(FirstTick, RunResult.Succeeded);
        _job.Clock.Pause(TimeSpan.FromHours(6));

        (await _job.ReportsAsync(standby, "stands by")).Status.ShouldBe(HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_last_tick_in_the_future_is_reported_until_the_advised_reset()
    {
        IHost host = await _job.StartAsync();
        await _job.RunAsync(FirstTick.AddYears(1), RunResult.Succeeded);
        _job.Clock.MoveWallClock(TimeSpan.FromDays(-300));

        HealthReportEntry health = await _job.ReportsAsync(host, "ScheduledJob.ResetAsync or: tenure schedule report --reset");
        (health.Status, health.Data["problems"]).ShouldBe((HealthStatus.Degraded, "job_in_future"));

        await _job.Job.ResetAsync();
        (await _job.ReportsAsync(host, "next tick: 2026-03-08T02:30:00Z")).Status.ShouldBe(HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_damaged_record_is_reported_by_every_replica()
    {
        IHost[] hosts = [await _job.StartAsync(), await _job.StartAsync()];
        IVersionedObject record = hosts[0].Get<ILeaderElection>().OpenRecord("schedule");

        await record.OverwriteAsync("schedule 1\n{"u8.ToArray());

        foreach (IHost host in hosts)
        {
            HealthReportEntry health = await _job.ReportsAsync(host, "is damaged, and was not changed");
            health.Status.ShouldBe(HealthStatus.Degraded);
            health.Data["problems"].ShouldBeOfType<string>().ShouldContain("job_unreadable");
        }
    }

    [Fact]
    public async Task A_report_waits_for_no_request_and_causes_one_read_in_a_lease()
    {
        ManualTime time = new();
        StalledRecord record = new();
        using LeaderElection election = RecordElection.Create("work", _ => record, timeProvider: time);
        JobMonitor monitor = new(election, time);
        time.Advance(TimeSpan.FromSeconds(30));
        record.Reads.ShouldBe(0);

        monitor.Report().Describe().ShouldBe(["the job's record has not been read yet"]);
        record.Response.SetResult(null);
        await Eventually.IsTrueAsync("the record is read", () => monitor.Report().Describe().Contains("no replica has led the job yet"));
        for (int second = 0; second < 9; second++, time.Advance(TimeSpan.FromSeconds(1))) monitor.Report();
        record.Reads.ShouldBe(1);

        record.Response = new();
        await Eventually.IsTrueAsync("the read times out", () =>
        {
            time.Advance(TimeSpan.FromSeconds(1));
            return monitor.Report().Problems().Any(problem => problem.Kind == "job_unreadable");
        });
    }

    /// <summary>A stand-in for a store that responds when the test says so.</summary>
    private sealed class StalledRecord : IVersionedObject
    {
        private int _reads;

        public string Name => "stalled";

        public int Reads => Volatile.Read(ref _reads);

        public TaskCompletionSource<VersionedContent?> Response { get; set; } = new();

        public Task<VersionedContent?> ReadAsync(CancellationToken cancellationToken)
        {
            Interlocked.Increment(ref _reads);
            return Response.Task;
        }

        public Task<string?> TryWriteAsync(ReadOnlyMemory<byte> content, string? expected, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }
}
