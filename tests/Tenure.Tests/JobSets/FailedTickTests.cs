using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using static Tenure.Tests.JobSets.SetReplicas;

namespace Tenure.Tests.JobSets;

/// <summary>Nothing but an operator makes a failure disappear.</summary>
public sealed class FailedTickTests
{
    [Fact]
    public async Task A_failed_tick_is_listed_until_it_succeeds_or_is_dismissed()
    {
        await using SetReplicas replicas = new();
        replicas.Work = (tick, _) => tick.Time.Hour == 2 || tick.IsRerun ? Task.CompletedTask : throw new IOException();
        IHost host = await replicas.StartAsync("a", jobs => jobs.AddJob("job", "@hourly", replicas.Run, job => job.Attempts = 2));
        ScheduledJob job = replicas.Jobs.GetJob("job");
        await replicas.AdvanceAsync(Hour * 3);
        DateTimeOffset first = (await job.GetStatusAsync())!.FailedTicks.ShouldHaveSingleItem();
        await replicas.AdvanceAsync(Hour / 2);
        await ReportsAsync(host, "failed ticks to run again or dismiss: 2 ('job': 2)");

        await job.RunAgainAsync(first);
        (await ReportsAsync(host, "failed ticks to run again or dismiss: 1")).Status.ShouldBe(HealthStatus.Degraded);
        (await job.GetStatusAsync())!.FailedTicks.ShouldHaveSingleItem().Hour.ShouldBe(3);

        await job.DismissFailuresAsync();
        (await HealthAsync(host, health => health.Data["failedTicks"] is 0)).Status.ShouldBe(HealthStatus.Healthy);
    }

    [Fact]
    public async Task The_removal_of_a_job_that_a_replica_still_has_keeps_its_history()
    {
        await using SetReplicas replicas = new();
        replicas.Work = (_, _) => throw new IOException("no prices");
        await replicas.StartAsync("a", jobs => jobs.AddJob("job", "@hourly", replicas.Run, job => job.KeepErrorMessages = true));
        await replicas.AdvanceAsync(Hour);
        await Eventually.IsTrueAsync("the job is idle", () => replicas.Elections.CountCandidates("job") == 0);
        await replicas.StartWithoutJobsAsync();

        await replicas.Jobs.GetJob("job").RemoveAsync();

        await replicas.StatusAsync("job", _ => true);
        (await replicas.Jobs.GetJob("job").GetHistoryAsync()).ShouldHaveSingleItem().ErrorMessage.ShouldBe("no prices");
    }
}
