using Microsoft.Extensions.Hosting;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;
using static Tenure.Tests.JobSets.SetReplicas;

namespace Tenure.Tests.JobSets;

/// <summary>The pause of a whole job with tenants. Its ticks would catch up, so each one that a pause has not skipped shows.</summary>
public sealed class TenantJobPauseTests : IAsyncLifetime
{
    private readonly SetReplicas _replicas = new();
    private volatile string[] _tenants = ["a", "b"];

    private ScheduledJob Bill => _replicas.Jobs.GetJob("bill");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _replicas.DisposeAsync();

    [Fact]
    public async Task It_covers_later_tenants_and_leaves_a_tenants_own_pause()
    {
        await StartAsync();
        await _replicas.Jobs.GetJob("bill", "b").PauseAsync();

        await Bill.PauseAsync();

        (await _replicas.Jobs.ListJobsAsync()).ShouldAllBe(job => job.IsPaused);
        _tenants = ["a", "b", "c", "d"];
        await _replicas.Jobs.RefreshAsync();
        await _replicas.AdvanceAsync(2 * Hour);
        await _replicas.Jobs.GetJob("bill", "d").PauseAsync();
        (await Should.ThrowAsync<LeaderElectionException>(_replicas.Jobs.GetJob("bill", "a").ResumeAsync())).Message
            .ShouldBe("Job 'bill:a' is paused with all tenants; resume the whole job");
        await Bill.ResumeAsync();
        await _replicas.AdvanceAsync(Hour);
        _replicas.Ticks.ShouldBe(["bill:a 03:00", "bill:c 03:00"]);
        (await _replicas.StatusAsync("bill:a", _ => true)).SkippedByReason[TickSkipReason.Paused].ShouldBe(2);
    }

    [Fact]
    public async Task A_pause_that_no_replica_has_seen_skips_only_its_own_ticks()
    {
        await (await StartAsync()).StopAsync();
        await _replicas.StartWithoutJobsAsync();
        _replicas.Clock.Advance(1.5 * Hour);
        await Bill.PauseAsync();
        _replicas.Clock.Advance(Hour);
        await Bill.ResumeAsync();
        _replicas.Clock.Advance(Hour);

        await StartAsync();

        await _replicas.AdvanceAsync(TimeSpan.FromMinutes(1));
        _replicas.Ticks.ShouldBe(["bill:a 01:00", "bill:a 03:00", "bill:b 01:00", "bill:b 03:00"]);
    }

    [Fact]
    public async Task No_tick_of_a_pause_starts_although_its_announcement_is_lost()
    {
        await StartAsync();
        long now = _replicas.Clock.GetUtcNow().ToUnixTimeMilliseconds();
        await ChangeAsync("bill:", SharedPause.Key, state => state.Pause(now));

        _replicas.Clock.Advance(Hour);

        await StoredAsync("bill:a", state => state.IsPaused);
        _replicas.Ticks.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_replica_writes_back_a_pause_that_the_backend_has_lost()
    {
        await StartAsync();
        await Bill.PauseAsync();
        await StoredAsync("bill:a", state => state.IsPaused);
        await ChangeAsync("bill:", SharedPause.Key, state => SharedPause.NewRecord(state.Expression, state.TimeZone, "shop"));
        _replicas.Clock.Advance(Hour);

        await _replicas.Jobs.GetJob("bill", "a").RunNowAsync();

        await _replicas.StatusAsync("bill", status => status.IsPaused);
    }

    [Fact]
    public async Task The_ticks_of_a_pause_stay_skipped_if_no_replica_remembers_it()
    {
        IHost host = await StartAsync();
        await Bill.PauseAsync();
        await StoredAsync("bill:a", state => state.IsPaused);
        await StoredAsync("bill:b", state => state.IsPaused);
        await host.StopAsync();
        await ChangeAsync("bill:", SharedPause.Key, state => SharedPause.NewRecord(state.Expression, state.TimeZone, "shop"));
        _replicas.Clock.Advance(2.5 * Hour);
        await StartAsync();

        await Bill.PauseAsync();
        await Bill.ResumeAsync();

        await _replicas.AdvanceAsync(Hour);
        _replicas.Ticks.ShouldBe(["bill:a 03:00", "bill:b 03:00"]);
    }

    [Fact]
    public async Task A_renamed_job_keeps_its_pause_until_it_is_resumed()
    {
        IHost former = await StartAsync();
        await Bill.PauseAsync();
        await former.StopAsync();
        _tenants = ["a", "new"];

        await StartAsync("invoice", formerName: "bill");

        await _replicas.AdvanceAsync(Hour);
        await _replicas.Jobs.GetJob("bill").ResumeAsync();
        (await _replicas.Jobs.GetJob("invoice").GetStatusAsync())!.IsPaused.ShouldBeFalse("both names have one pause");
        await _replicas.AdvanceAsync(Hour);
        _replicas.Ticks.ShouldBe(["bill:a 02:00", "bill:new 02:00"]);
    }

    [Fact]
    public async Task The_record_from_before_it_had_tenants_does_not_take_the_pause()
    {
        await (await _replicas.StartAsync("plain", jobs => jobs.AddJob("bill", "@daily", _replicas.Run))).StopAsync();
        await StartAsync();
        using LeaderElection outside = Open("bill");

        await new ScheduledJob(outside, _replicas.Clock).PauseAsync();

        await _replicas.AdvanceAsync(Hour);
        _replicas.Ticks.ShouldBeEmpty();
    }

    [Fact]
    public async Task Another_process_runs_and_dismisses_the_ticks_of_a_pause_for_the_tenants_of_both_names()
    {
        await (await StartAsync()).StopAsync();
        _tenants = ["a", "new"];
        await (await StartAsync("invoice", formerName: "bill")).StopAsync();
        using LeaderElection outside = Open("invoice");
        ScheduledJob job = new(outside, _replicas.Clock);
        DateTimeOffset start = _replicas.Clock.GetUtcNow();
        await job.PauseAsync();
        _replicas.Clock.Advance(3.5 * Hour);
        (await Should.ThrowAsync<LeaderElectionException>(job.RunPausedTicksAsync())).Message.ShouldContain("resume it first");
        await job.ResumeAsync();

        TickActionResult requested = await job.RunPausedTicksAsync(from: start + (1.5 * Hour));
        TickActionResult dismissed = await job.DismissFailuresAsync(start + (2.5 * Hour), to: null);

        requested.Ticks.ShouldBe(2 * requested.Jobs);
        (dismissed.Ticks, dismissed.Omissions.Count).ShouldBe((requested.Jobs, 0));
        JobStatus status = (await job.GetStatusAsync())!;
        (status.FailedTickCount, status.FailedRanges.ShouldHaveSingleItem().IsRequested).ShouldBe((requested.Jobs, true));
        await Should.ThrowAsync<LeaderElectionException>(job.IfUnchanged(status.Version).DismissFailuresAsync());
        await StartAsync("invoice", formerName: "bill");
        await _replicas.AdvanceAsync(TimeSpan.FromMinutes(1));
        _replicas.Ticks.ShouldBe(["bill:a 02:00", "bill:new 02:00"]);
    }

    [Fact]
    public async Task The_whole_job_has_no_run_of_its_own()
    {
        await StartAsync();

        (await Should.ThrowAsync<LeaderElectionException>(Bill.RunNowAsync())).Message.ShouldContain("as in 'bill:TENANT'");
    }

    private async Task<IHost> StartAsync(string name = "bill", string? formerName = null)
    {
        IHost host = await _replicas.StartAsync(name, jobs => jobs
            .UseTenants<IServiceProvider>((_, _) => Task.FromResult(_tenants))
            .AddTenantJob(name, "@hourly", _replicas.RunForTenant, job => (job.Missed, job.FormerName) = (MissedTicks.All, formerName)));
        foreach (string tenant in _tenants) await _replicas.StatusAsync($"{name}:{tenant}", _ => true);
        return host;
    }

    private async Task ChangeAsync(string election, string key, Func<ScheduleState, ScheduleState> change)
    {
        using LeaderElection owner = Open(election);
        await new ScheduleDocument(owner, key).UpdateAsync(seen => change(seen.State!), default);
    }

    private async Task StoredAsync(string election, Func<ScheduleState, bool> condition)
    {
        using LeaderElection owner = Open(election);
        await Eventually.IsTrueAsync("the record has the expected state", async token =>
            (await new ScheduleDocument(owner).ReadAsync(token)).State is { } state && condition(state));
    }

    private LeaderElection Open(string election) => LeaderElection.CreateInMemory(election, _replicas.Elections);
}
