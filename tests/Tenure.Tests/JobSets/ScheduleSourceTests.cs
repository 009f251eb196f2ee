using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using static Tenure.Tests.JobSets.SetReplicas;

namespace Tenure.Tests.JobSets;

/// <summary>A job for each tenant, which is hourly unless the tenant has a schedule of its own.</summary>
public sealed class ScheduleSourceTests
{
    private volatile string[]? _tenants;
    private volatile Dictionary<string, Schedule> _schedules = [];

    [Fact]
    public async Task Each_name_has_its_own_ticks_and_follows_its_source()
    {
        await using SetReplicas replicas = new();
        _tenants = ["acme", "a/b"];
        _schedules = new() { ["acme"] = new("0 3 * * *", "Europe/Berlin") };
        await StartAsync(replicas);
        await replicas.AdvanceAsync(Hour * 2);

        _tenants = ["acme", "new"];
        _schedules = new() { ["acme"] = new("30 3 * * *"), ["new"] = new("0 4 * * *") };
        await replicas.AdvanceAsync(Hour * 2);

        replicas.Ticks.ShouldBe(["bill:a%2Fb 01:00", "bill:a%2Fb 02:00", "bill:acme 02:00", "bill:acme 03:30", "bill:new 04:00"]);
        replicas.Started.First().Tick.ScheduleName.ShouldBe("a/b");
        await Eventually.IsTrueAsync("the job is removed", async token =>
            await replicas.Jobs.GetJob("bill", "a/b").GetStatusAsync(token) is null);
        (await replicas.Jobs.ListJobsAsync()).Select(job => job.Name).ShouldBe(["bill:acme", "bill:new"]);
    }

    [Fact]
    public async Task A_name_that_leaves_with_a_failed_tick_is_logged()
    {
        await using SetReplicas replicas = new();
        replicas.Work = (_, _) => throw new IOException();
        _tenants = ["a", "b"];
        await StartAsync(replicas);
        await replicas.AdvanceAsync(Hour);

        _tenants = ["a"];
        await replicas.Jobs.RefreshAsync();

        await replicas.LogsAsync("job 'bill:b' has left its source, so 1 failed or waiting ticks stay undone");
    }

    [Fact]
    public async Task One_refresh_reaches_all_replicas()
    {
        await using SetReplicas replicas = new();
        _tenants = ["a"];
        IHost other = await StartAsync(replicas);
        await StartAsync(replicas);

        _tenants = ["a", "b"];
        await replicas.Jobs.RefreshAsync();

        (await ReportsAsync(other, ": 2 jobs")).Status.ShouldBe(HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_wrong_entry_concerns_that_name_alone_which_keeps_its_last_valid_schedule()
    {
        await using SetReplicas replicas = new();
        _tenants = ["good", "good", "cron", "zone", "", null!];
        _schedules = new() { ["cron"] = new("30 * * * *"), ["zone"] = new("15 * * * *", "Mars/Olympus") };
        IHost host = await StartAsync(replicas);

        _schedules = new(_schedules) { ["cron"] = new("61 * * * *") };
        await Should.ThrowAsync<FormatException>(() => replicas.Jobs.RefreshAsync());
        await replicas.AdvanceAsync(Hour);

        replicas.Ticks.ShouldBe(["bill:cron 00:30", "bill:good 01:00"]);
        HealthReportEntry health = await ReportsAsync(host, "'61 * * * *' is not a valid cron expression");
        health.Description.ShouldNotBeNull().ShouldMatch("Mars/Olympus.*2 names that are ignored");
        await replicas.LogsAsync("Mars/Olympus");
    }

    [Theory]
    [InlineData(null, "The list of names is null")]
    [InlineData(50_001, "more than 50000 names")]
    public async Task A_source_that_fails_keeps_its_jobs(int? count, string reason)
    {
        await using SetReplicas replicas = new();
        _tenants = ["acme"];
        IHost host = await StartAsync(replicas);

        _tenants = count is null ? null : new string[count.Value];
        (await Should.ThrowAsync<InvalidOperationException>(() => replicas.Jobs.RefreshAsync())).Message.ShouldContain(reason);
        replicas.Clock.Advance(Hour);

        await replicas.StartsAsync(1);
        (await ReportsAsync(host, "the source of 'bill' failed")).Status.ShouldBe(HealthStatus.Degraded);
    }

    [Fact]
    public async Task A_list_that_loses_most_names_applies_after_three_reads_in_which_none_returns()
    {
        await using SetReplicas replicas = new();
        _tenants = ["a", "b", "c"];
        IHost host = await StartAsync(replicas);

        foreach (string survivor in new[] { "b", "a", "a" })
        {
            _tenants = [survivor];
            await replicas.AdvanceAsync(Hour);
        }

        (await ReportsAsync(host, "has lost over half of its 3 names")).Status.ShouldBe(HealthStatus.Degraded);
        await replicas.AdvanceAsync(Hour);

        replicas.Started.CountBy(run => run.Tick.Time.Hour).Select(hour => hour.Value).ShouldBe([3, 3, 3, 1]);
    }

    [Fact]
    public async Task Added_names_and_changed_schedules_apply_while_a_removal_is_in_doubt()
    {
        await using SetReplicas replicas = new();
        _tenants = ["a", "b", "c"];
        await StartAsync(replicas);

        _tenants = ["a"];
        _schedules = new() { ["a"] = new("@daily") };
        foreach (string added in new[] { "x", "y", "z" })
        {
            _tenants = [.. _tenants, added];
            await replicas.Jobs.RefreshAsync();
        }

        await replicas.AdvanceAsync(Hour);
        replicas.Ticks.ShouldBe(["bill:b 01:00", "bill:c 01:00", "bill:x 01:00", "bill:y 01:00", "bill:z 01:00"]);
    }

    private async Task<IHost> StartAsync(SetReplicas replicas)
    {
        IHost host = await replicas.StartAsync($"replica-{Guid.NewGuid():n}", jobs => jobs
            .UseTenants<IServiceProvider>((_, _) => Task.FromResult(_tenants!))
            .AddTenantJob("bill", "@hourly", replicas.RunForTenant)
            .UseTenantSchedules<IServiceProvider>("bill", (_, _) => Task.FromResult(_schedules)));
        await HealthAsync(host, health => health.Data["jobs"] is > 0 && health.Data["unread"] is 0);
        return host;
    }
}
