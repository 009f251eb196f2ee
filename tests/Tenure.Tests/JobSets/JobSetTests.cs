using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Tenure.Tests.Hosting;
using Tenure.Tests.Records;
using static Tenure.Tests.JobSets.SetReplicas;

namespace Tenure.Tests.JobSets;

/// <summary>Where and when the jobs of a set run.</summary>
public sealed class JobSetTests
{
    [Fact]
    public async Task Each_tick_runs_once_on_a_replica_with_its_code_and_an_idle_job_has_no_candidate()
    {
        await using SetReplicas replicas = new();
        await replicas.StartAsync("old", jobs => jobs.AddJob("sync", "@hourly", replicas.Run));
        await replicas.StartAsync(
            "new", jobs => jobs.AddJob("sync", "@hourly", replicas.Run).AddJob("report", "30 2 * * *", replicas.Run));

        await replicas.AdvanceAsync(Hour * 3);

        replicas.Ticks.ShouldBe(["report 02:30", "sync 01:00", "sync 02:00", "sync 03:00"]);
        replicas.Started.Single(run => run.Tick.Job == "report").Replica.ShouldBe("new");
        await Eventually.IsTrueAsync("the lease is released", () => replicas.Elections.CountCandidates("sync") == 0);
        (await replicas.Jobs.ListJobsAsync()).Select(job => (job.Name, job.Runs.Count)).ShouldBe([("report", 1), ("sync", 3)]);
    }

    [Fact]
    public async Task Jobs_at_one_instant_fill_the_slots_of_all_replicas_and_no_more()
    {
        await using SetReplicas replicas = new();
        TaskCompletionSource finish = new(TaskCreationOptions.RunContinuationsAsynchronously);
        replicas.Work = (_, lost) => finish.Task.WaitAsync(lost);
        List<IHost> hosts = [];
        foreach (string id in new[] { "a", "b", "c" }) hosts.Add(await replicas.StartAsync(id, Add, slots: 4));

        replicas.Clock.Advance(Hour);
        await replicas.StartsAsync(12);
        foreach (IHost host in hosts) await ReportsAsync(host, "36 jobs, 4 running here; further jobs wait");
        replicas.Started.CountBy(run => run.Replica).Select(count => count.Value).ShouldBe([4, 4, 4]);
        finish.SetResult();
        await replicas.AdvanceAsync(TimeSpan.Zero);

        replicas.Ticks.ShouldBe(Enumerable.Range(10, 36).Select(number => $"job-{number} 01:00"));

        void Add(TenureBuilder jobs)
        {
            foreach (int number in Enumerable.Range(10, 36)) jobs.AddJob($"job-{number}", "@hourly", replicas.Run);
        }
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task A_job_that_is_always_due_soon_shares_its_slot()
    {
        await using SetReplicas replicas = new();
        await replicas.StartAsync(
            "a", jobs => jobs.AddJob("often", "@every 1s", replicas.Run).AddJob("manual", Schedule.Never, replicas.Run), slots: 1);
        await replicas.AdvanceAsync(TimeSpan.FromSeconds(2));

        await replicas.Jobs.GetJob("manual").RunNowAsync();
        await replicas.AdvanceAsync(TimeSpan.FromSeconds(1));

        replicas.Started.Select(run => run.Tick.IsManual).ShouldBe([false, false, true, false]);
    }

    [Fact]
    public async Task A_standby_continues_the_tick_of_a_replica_that_stops()
    {
        await using SetReplicas replicas = new();
        replicas.Work = (tick, lost) => tick.Attempt == 1 ? Task.Delay(Timeout.Infinite, lost) : Task.CompletedTask;
        IHost first = await replicas.StartAsync("old", Add);
        replicas.Clock.Advance(Hour);
        await replicas.StartsAsync(1);
        await replicas.StartAsync("new", Add);

        await first.StopAsync();
        await replicas.AdvanceAsync(TimeSpan.Zero);

        replicas.Started.Select(run => (run.Replica, run.Tick.Attempt)).ShouldBe([("old", 1), ("new", 2)]);

        void Add(TenureBuilder jobs) => jobs.AddJob("long", "@hourly", replicas.Run, job => job.Attempts = 2);
    }

    [Fact]
    public async Task A_renamed_job_shares_its_ticks_with_replicas_that_have_the_old_name()
    {
        await using SetReplicas replicas = new();
        IHost old = await replicas.StartAsync("old", jobs => jobs.AddJob("billing", "@hourly", replicas.Run));
        IHost renamed = await replicas.StartAsync(
            "new", jobs => jobs.AddJob("invoices", "@hourly", replicas.Run, job => job.FormerName = "billing"));
        await replicas.AdvanceAsync(Hour);
        await Task.WhenAll(old.StopAsync(), renamed.StopAsync());
        IHost later = await replicas.StartAsync("later", jobs => jobs.AddJob("invoices", "@hourly", replicas.Run));
        await replicas.AdvanceAsync(Hour * 1.5);
        await later.Get<ScheduledJob>().RunNowAsync();
        await replicas.AdvanceAsync(TimeSpan.Zero);

        replicas.Ticks.ShouldBe(["billing 01:00", "billing 02:00", "billing 02:30"]);
        (await replicas.Jobs.ListJobsAsync()).ShouldHaveSingleItem().Name.ShouldBe("invoices");
    }

    [Fact]
    public async Task The_newest_schedule_applies_while_its_replica_lives_and_both_sides_report_it()
    {
        await using SetReplicas replicas = new();
        IHost old = await replicas.StartAsync("old", jobs => jobs.AddJob("job", "10 * * * *", replicas.Run));
        IHost canary = await replicas.StartAsync("canary", jobs => jobs.AddJob("job", "20 * * * *", replicas.Run));
        await Eventually.IsTrueAsync("the old replica knows", () =>
            old.Get<JobSet>().FindDeclared("job")!.State!.Expression == "20 * * * *");

        await PassAsync(minutes: 10, isAcknowledged: true);
        await PassAsync(minutes: 10, isAcknowledged: true);
        await replicas.AdvanceAsync(TimeSpan.Zero);
        (await ReportsAsync(old, "this replica has schedule '10 * * * *'")).Data["problems"].ShouldBe("job_conflict");
        (await ReportsAsync(canary, "'old' has schedule '10 * * * *'")).Status.ShouldBe(HealthStatus.Degraded);
        await replicas.LogsAsync("'old' has schedule");

        await canary.StopAsync();
        await PassAsync(minutes: 2, isAcknowledged: false);
        replicas.Clock.Advance(TimeSpan.FromSeconds(30));
        await replicas.StatusAsync("job", job => job.Expression == "10 * * * *");
        await old.Services.AdvanceJobsAsync(Hour, replicas.Clock.Advance);
        replicas.Ticks.ShouldBe(["job 00:20", "job 01:10"]);

        Task PassAsync(int minutes, bool isAcknowledged)
        {
            replicas.Clock.Advance(TimeSpan.FromMinutes(minutes));
            long now = replicas.Clock.GetUtcNow().ToUnixTimeMilliseconds();
            return replicas.StatusAsync(
                "job", job => job.State.Rival is { } rival && rival.At == now && rival.IsAcknowledged == isAcknowledged);
        }
    }

    [Fact]
    public async Task One_health_check_names_the_failing_jobs_on_every_replica()
    {
        await using SetReplicas replicas = new();
        replicas.Work = (tick, _) => tick.Job == "job-0" || tick.IsRerun ? Task.CompletedTask : throw new IOException();
        IHost[] hosts = [await replicas.StartAsync("a", Add), await replicas.StartAsync("b", Add)];

        await replicas.AdvanceAsync(Hour);
        foreach (IHost host in hosts)
        {
            HealthReportEntry health = await ReportsAsync(host, "'job-3': the job is failing, and it has never succeeded; likewise 2 more");
            health.Data["problems"].ShouldBe("job_failing");
        }

        replicas.Clock.Advance(Hour / 2);
        foreach (Tick tick in replicas.Started.Select(run => run.Tick).ToArray()) await replicas.Jobs.GetJob(tick.Job).RunAgainAsync(tick);
        foreach (IHost host in hosts) await HealthAsync(host, health => health.Status == HealthStatus.Healthy);

        void Add(TenureBuilder jobs)
        {
            for (int number = 0; number < 6; number++) jobs.AddJob($"job-{number}", "@hourly", replicas.Run);
        }
    }

    [Fact]
    public async Task A_damaged_record_stops_its_job_alone_until_it_is_repaired()
    {
        await using SetReplicas replicas = new();
        IHost host = await replicas.StartAsync(
            "a", jobs => jobs.AddJob("bad", "@hourly", replicas.Run).AddJob("good", "@hourly", replicas.Run));
        using LeaderElection election = Jobs.JobCandidates.OpenJob(host.Services.Election("shop"), "bad");
        IVersionedObject record = election.OpenRecord("schedule");
        VersionedContent intact = (await record.ReadAsync(default))!;
        await record.OverwriteAsync("schedule 1\n{"u8.ToArray());

        replicas.Clock.Advance(Hour);
        await replicas.StartsAsync(1);
        (await ReportsAsync(host, "is damaged")).Data["problems"].ShouldBe("job_unreadable");
        await record.OverwriteAsync(intact.Content);
        await replicas.StartsAsync(2);

        replicas.Ticks.ShouldBe(["bad 01:00", "good 01:00"]);
        await HealthAsync(host, health => health.Status == HealthStatus.Healthy);
    }
}
