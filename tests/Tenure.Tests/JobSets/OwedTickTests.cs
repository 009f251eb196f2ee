using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;
using static Tenure.Tests.JobSets.SetReplicas;
using Tenant = (string Name, string Expression);

namespace Tenure.Tests.JobSets;

/// <summary>What becomes of the ticks of tenants that change, leave, are renamed or crash. The clock starts at midnight.</summary>
public sealed class OwedTickTests : IAsyncLifetime
{
    private readonly SetReplicas _replicas = new();
    private readonly TaskCompletionSource _finish = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Tenant[] _tenants = [];

    private ScheduledJob Acme => _replicas.Jobs.GetJob("bill", "acme");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        _finish.TrySetResult();
        await _replicas.DisposeAsync();
    }

    /// <param name="busy">The tenant whose run has the only slot.</param>
    [Theory]
    [InlineData("other")]
    [InlineData("acme")]
    public async Task A_new_schedule_is_stored_without_a_slot_and_its_tick_runs_late(string busy)
    {
        _replicas.Work = (_, _) => _finish.Task;
        await StartAsync([("acme", Schedule.Never), ("other", Schedule.Never)], slots: 1);
        await _replicas.Jobs.GetJob("bill", busy).RunNowAsync();
        await _replicas.StartsAsync(1);

        await ListAsync(("acme", "30 2 * * *"), ("other", Schedule.Never));
        await _replicas.StatusAsync("bill:acme", status => status.Expression == "30 2 * * *");
        _replicas.Clock.Advance(Hour * 3);
        _finish.SetResult();

        await _replicas.StartsAsync(2);
        _replicas.Ticks.ShouldContain("bill:acme 02:30");
    }

    [Fact]
    public async Task An_operator_runs_the_day_that_a_change_has_dropped_and_a_repeated_day_is_logged()
    {
        await StartAsync([("acme", "0 9 * * *")]);
        await _replicas.AdvanceAsync(Hour * 5);

        await ListAsync(("acme", "0 2 * * *"));
        await _replicas.LogsAsync("leaves a period without a tick. To make up for it, run the skipped tick 2027-01-01T02:00:00Z");
        await Acme.RunAgainAsync((await Acme.GetStatusAsync())!.Skips.ShouldHaveSingleItem().First);
        await _replicas.AdvanceAsync(TimeSpan.Zero);
        await ListAsync(("acme", "0 9 * * *"));

        _replicas.Ticks.ShouldBe(["bill:acme 02:00"]);
        await _replicas.LogsAsync("repeats a period: its tick 2027-01-01T09:00:00Z is in the same one as the tick 2027-01-01T02:00:00Z");
    }

    [Fact]
    public async Task An_operator_runs_any_tick_that_a_change_has_skipped()
    {
        await (await StartAsync([("acme", "@hourly")])).StopAsync();
        _replicas.Clock.Advance(Hour * 5);
        await StartAsync([("acme", "@yearly")]);
        await _replicas.StatusAsync("bill:acme", status => status.Expression == "@yearly");

        await Acme.RunAgainAsync(_replicas.Clock.GetUtcNow() - (Hour * 2));

        await _replicas.StartsAsync(1);
        _replicas.Ticks.ShouldBe(["bill:acme 03:00"]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_source_without_names_is_a_problem_and_loses_no_tick(bool restarts)
    {
        Tenant[] tenants = [("acme", "0 1 * * *"), ("other", "0 1 * * *")];
        IHost host = await StartAsync(tenants);
        await CatalogHasAsync(host, 2);
        if (restarts) await host.StopAsync();
        if (restarts) host = await StartAsync([]);
        for (int read = 0; read < 4; read++) await ListAsync();

        (await ReportsAsync(host, "lacks 2 of the 2 names whose jobs are stored")).Data["problems"].ShouldBe("job_source_failing");
        _replicas.Clock.Advance(Hour * 9);
        await ListAsync(tenants);
        await _replicas.AdvanceAsync(TimeSpan.Zero);

        _replicas.Ticks.ShouldBe(["bill:acme 01:00", "bill:other 01:00"]);
        await HealthAsync(host, health => health.Status == HealthStatus.Healthy);
    }

    [Fact]
    public async Task The_problem_of_an_empty_source_ends_when_an_operator_removes_its_jobs()
    {
        IHost host = await StartAsync([("acme", "@daily")]);
        await CatalogHasAsync(host, 1);
        for (int read = 0; read < 4; read++) await ListAsync();
        await ReportsAsync(host, "lacks 1 of the 1 names");

        await Acme.RemoveAsync();
        await ListAsync();

        await HealthAsync(host, health => health.Status == HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_removed_job_that_the_catalog_still_lists_is_no_problem()
    {
        await (await StartAsync([("acme", "@daily")])).StopAsync();
        IHost host = await StartAsync([]);
        await ReportsAsync(host, "lacks 1 of the 1 names");

        using JobHandle record = await JobHandle.OpenAsync(host.Services.Election("shop"), "bill:acme", CancellationToken.None);
        await record.ChangeAsync(state => state!.Remove(now: 1), CancellationToken.None);
        await ListAsync();

        await HealthAsync(host, health => health.Status == HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_source_without_names_is_a_problem_long_after_it_was_renamed()
    {
        Tenant[] tenants = [("acme", "@daily")];
        await (await StartAsync(tenants)).StopAsync();
        await (await StartAsync(tenants, job => job.FormerName = "bill", source: "invoice")).StopAsync();

        await ReportsAsync(await StartAsync([], source: "invoice"), "lacks 1 of the 1 names whose jobs are stored, such as 'invoice:acme'");
    }

    [Fact]
    public async Task A_source_without_names_is_a_problem_although_one_of_its_jobs_runs_under_another_name()
    {
        await (await StartAsync([("acme", "@daily"), ("other", "@daily")])).StopAsync();
        await Acme.RenameAsync("special");

        IHost host = await _replicas.StartAsync("b", jobs => jobs
            .AddJob("special", "@daily", _replicas.Run)
            .UseTenants<IServiceProvider>((_, _) => Task.FromResult<string[]>([]))
            .AddTenantJob("bill", "@daily", _replicas.RunForTenant));
        await ListAsync();

        await ReportsAsync(host, "lacks 1 of the 1 names whose jobs are stored, such as 'bill:other'");
    }

    [Fact]
    public async Task A_source_with_only_other_names_is_a_problem_when_the_stored_ones_are_overdue()
    {
        await (await StartAsync([("acme", "@hourly")])).StopAsync();
        IHost host = await StartAsync([]);
        await ReportsAsync(host, "lacks 1 of the 1 names");
        await ListAsync(("other", Schedule.Never));
        await CatalogHasAsync(host, 2);
        await HealthAsync(host, health => health.Status == HealthStatus.Healthy);

        _replicas.Clock.Advance(Hour * 2);
        await ListAsync(_tenants);
        await ReportsAsync(host, "such as 'bill:acme'");

        await ListAsync([.. _tenants, ("acme", "@hourly")]);
        await HealthAsync(host, health => health.Status == HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_source_that_is_renamed_back_shares_its_jobs_with_a_replica_that_has_the_other_name()
    {
        Tenant[] tenants = [("acme", "@hourly")];
        await (await StartAsync(tenants)).StopAsync();
        await (await StartAsync(tenants, job => job.FormerName = "bill", source: "invoice")).StopAsync();
        await StartAsync(tenants, job => job.FormerName = "invoice");

        await StartAsync(tenants, source: "invoice");

        (await _replicas.StatusAsync("invoice:acme", _ => true)).Election.ShouldBe("bill:acme");
    }

    [Fact]
    public async Task A_run_that_fails_after_its_tenant_has_left_is_logged_as_undone()
    {
        _replicas.Work = (_, _) => _finish.Task;
        await StartAsync([("acme", "@hourly"), ("other", Schedule.Never)], job => job.Attempts = 3);
        _replicas.Clock.Advance(Hour);
        await _replicas.StartsAsync(1);

        await ListAsync(("other", Schedule.Never));
        await Eventually.IsTrueAsync("the job is removed", async token => await Acme.GetStatusAsync(token) is null);
        _finish.SetException(new IOException());

        await _replicas.LogsAsync("job 'bill:acme' has left its source, so 1 failed or waiting ticks stay undone");
    }

    /// <param name="firstList">A tenant that the replica knows alone at first.</param>
    [Theory]
    [InlineData("acme")]
    [InlineData("globex")]
    public async Task A_tenant_gets_a_name_that_another_had_for_a_while(string firstList)
    {
        IHost first = await StartAsync([("acme", "@hourly")]);
        await Acme.RenameAsync("bill:globex");
        await Acme.RenameAsync("bill:acme");
        await first.StopAsync();
        await StartAsync([(firstList, "@hourly")]);

        await ListAsync(("acme", "@hourly"), ("globex", "@hourly"));
        await Eventually.IsTrueAsync("both are listed", async token => (await _replicas.Jobs.ListJobsAsync(token)).Count == 2);
        await _replicas.AdvanceAsync(Hour);

        _replicas.Ticks.ShouldBe(["bill:acme 01:00", "bill:globex 01:00"]);
    }

    [Fact]
    public async Task A_tenant_that_gets_a_job_of_its_own_does_not_repeat_the_ticks_that_it_had_through_an_alias()
    {
        IHost first = await StartAsync([("acme", "@hourly")]);
        await Acme.RenameAsync("bill:globex");
        await first.StopAsync();
        await StartAsync([("globex", "@hourly")]);
        await _replicas.AdvanceAsync(Hour * 1.5);

        await Acme.RenameAsync("bill:acme");
        await ListAsync(("acme", "@hourly"), ("globex", "@hourly"));
        await Eventually.IsTrueAsync("both are listed", async token => (await _replicas.Jobs.ListJobsAsync(token)).Count == 2);
        await _replicas.AdvanceAsync(Hour);

        _replicas.Started.Select(run => $"{run.Tick.ScheduleName} {run.Tick.Time:HH:mm}")
            .ShouldBe(["globex 01:00", "globex 02:00", "acme 02:00"], ignoreOrder: true);
    }

    [Fact]
    public async Task The_last_attempts_after_a_crash_run_one_at_a_time()
    {
        Tenant[] tenants = [("a", "@hourly"), ("b", "@hourly"), ("c", "@hourly")];
        IHost first = await StartAsync(tenants);
        await first.StopAsync();
        _replicas.Clock.Advance(Hour);
        foreach (Tenant tenant in tenants) await StoreAbandonedRunAsync(first, $"bill:{tenant.Name}");
        _replicas.Work = (_, _) => _finish.Task;

        await StartAsync(tenants, job => job.Attempts = 2);
        await _replicas.StartsAsync(1);
        await Eventually.IsTrueAsync("the others wait without a lease", async token =>
            (await _replicas.Jobs.ListJobsAsync(token)).Count(job => job.NextAttempt is not null) == 2
            && tenants.Count(tenant => _replicas.Elections.CountCandidates($"bill:{tenant.Name}") > 0) == 1);

        _replicas.Started.Count.ShouldBe(1);
        _finish.SetResult();
        await _replicas.StartsAsync(3);
    }

    [Fact]
    public async Task A_run_whose_retry_can_be_missed_stores_that_it_lives()
    {
        _replicas.Work = (_, _) => _finish.Task;
        await StartAsync([("acme", "0 1 * * *")], job => (job.Missed, job.Attempts) = (MissedTicks.None, 2));
        _replicas.Clock.Advance(Hour);
        await _replicas.StartsAsync(1);

        _replicas.Clock.Advance(Hour);

        long now = _replicas.Clock.GetUtcNow().ToUnixTimeMilliseconds();
        await _replicas.StatusAsync("bill:acme", status => status.State.Last!.AliveAt == now);
    }

    private async Task StoreAbandonedRunAsync(IHost host, string job)
    {
        long now = _replicas.Clock.GetUtcNow().ToUnixTimeMilliseconds();
        RunState run = new(now, Attempt: 1, IsManual: false, "dead", now, Ended: null, RunStatus.Running, Error: null);
        using JobHandle record = await JobHandle.OpenAsync(host.Services.Election("shop"), job, CancellationToken.None);
        await record.ChangeAsync(state => state! with { Cursor = now, Runs = [run] }, CancellationToken.None);
    }

    private static Task CatalogHasAsync(IHost host, int count) => Eventually.IsTrueAsync(
        "the catalog has the jobs", async token => (await new JobSet(host.Services.Election("shop")).ListJobsAsync(token)).Count == count);

    private Task ListAsync(params Tenant[] tenants)
    {
        _tenants = tenants;
        return _replicas.Jobs.RefreshAsync();
    }

    private async Task<IHost> StartAsync(
        Tenant[] tenants, Action<ScheduleOptions>? configure = null, int slots = 10, string source = "bill")
    {
        _tenants = tenants;
        IHost host = await _replicas.StartAsync(
            $"replica-{Guid.NewGuid():n}",
            jobs => jobs.Configure(options => options.ConfigureJobDefaults(job => job.Missed = MissedTicks.All))
                .UseTenants<IServiceProvider>((_, _) => Task.FromResult(_tenants.Select(tenant => tenant.Name)))
                .AddTenantJob(source, Schedule.Never, _replicas.RunForTenant, configure)
                .UseTenantSchedules<IServiceProvider>(
                    source, (_, _) => Task.FromResult(_tenants.ToDictionary(each => each.Name, each => new Schedule(each.Expression)))),
            slots);
        await HealthAsync(host, health => health.Data["jobs"].Equals(tenants.Length) && health.Data["unread"] is 0);
        return host;
    }
}
