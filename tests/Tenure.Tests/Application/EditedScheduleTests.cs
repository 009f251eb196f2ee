using System.Collections.Concurrent;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;

namespace Tenure.Tests.Application;

/// <summary>Schedules that come from the application's data. The clock starts at midnight.</summary>
public sealed class EditedScheduleTests : IAsyncLifetime
{
    private readonly Shop _shop = new();
    private readonly ConcurrentDictionary<string, Schedule> _ofTenants = [];
    private volatile Schedule? _saved;
    private volatile bool _isDown;

    private ScheduledJob Report => _shop.Jobs.GetJob("report");

    private TrackedJob Tracked => _shop.Services.GetRequiredKeyedService<HostedJobSet>("shop").Dispatcher.Find("report")!;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _shop.DisposeAsync().AsTask();

    [Fact]
    public async Task A_job_follows_the_saved_schedule_and_has_its_own_without_one()
    {
        _saved = new("0 3 * * *", "Europe/Berlin");
        await StartReportAsync();
        await _shop.AdvanceAsync(hours: 24);

        _saved = null;
        await Report.RefreshAsync();
        await _shop.AdvanceAsync(hours: 24);

        _shop.Ticks.ShouldBe(["report 01:00", "report 02:00"]);
        await _shop.Log.WaitForAsync("ScheduleRead", "'report' has the schedule '0 1 * * *' in UTC");
    }

    [Fact]
    public async Task Two_failing_sources_are_one_kind_of_problem()
    {
        _isDown = true;
        await _shop.StartAsync(tenure => tenure
            .UseSchedule<Shop>("report", ReadAsync).AddJob<Shop>("report", "@daily", Shop.RecordAsync)
            .UseSchedule<Shop>("digest", ReadAsync).AddJob<Shop>("digest", "@daily", Shop.RecordAsync));

        foreach (string job in new[] { "report", "digest" })
            await Should.ThrowAsync<InvalidOperationException>(() => _shop.Jobs.GetJob(job).RefreshAsync());

        (await _shop.HealthAsync()).Data["problems"].ShouldBe("job_source_failing");
    }

    [Fact]
    public async Task A_refresh_reaches_the_other_replicas()
    {
        await StartReportAsync();
        await _shop.AdvanceAsync(hours: 0);
        ScheduledJob onFirst = Report;
        await StartReportAsync();
        await _shop.AdvanceAsync(hours: 0);

        _saved = new("wrong");
        await Should.ThrowAsync<FormatException>(() => onFirst.RefreshAsync());

        await Eventually.IsTrueAsync(
            "the second replica has read it", async _ => await _shop.HealthAsync() is { Status: HealthStatus.Degraded });
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_rejected_schedule_is_reported_and_the_last_valid_one_stays(bool restarts)
    {
        _saved = new("0 3 * * *", "Europe/Berlin");
        IHost first = await StartReportAsync();
        await _shop.AdvanceAsync(hours: 0);

        _saved = new("0 25 * * *");
        (await Should.ThrowAsync<FormatException>(() => _shop.Jobs.RefreshAsync())).Message.ShouldContain("'0 25 * * *'");
        if (restarts)
        {
            await first.StopAsync();
            await StartReportAsync();
        }

        await _shop.AdvanceAsync(hours: 24);

        _shop.Ticks.ShouldBe(["report 02:00"]);
        await Should.ThrowAsync<FormatException>(() => Report.RefreshAsync());
        HealthReportEntry health = await _shop.HealthAsync();
        health.Status.ShouldBe(HealthStatus.Degraded);
        health.Description.ShouldNotBeNull().ShouldContain("keeps its last valid schedule, because '0 25 * * *'");

        _saved = new("0 4 * * *");
        await Report.RefreshAsync();
        await _shop.AdvanceAsync(hours: 0);
        (await _shop.HealthAsync()).Status.ShouldBe(HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_valid_schedule_counts_even_if_an_invalid_one_follows_at_once()
    {
        await StartReportAsync();
        for (int hour = 2; hour < 24; hour++)
        {
            _saved = new($"0 {hour} * * *");
            await Report.RefreshAsync();
            _saved = new("");
            await Should.ThrowAsync<FormatException>(() => Report.RefreshAsync());

            await _shop.AdvanceAsync(hours: 0);
            (await Report.GetStatusAsync())!.Expression.ShouldBe($"0 {hour} * * *");
        }
    }

    /// <param name="isRejected">Whether the second replica reads an invalid schedule, or nothing at all.</param>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_replica_that_has_missed_a_change_follows_the_stored_schedule(bool isRejected)
    {
        IHost informed = await StartReportAsync();
        await _shop.AdvanceAsync(hours: 0);
        ScheduledJob onInformed = Report;
        Func<Schedule?> read = () => null;
        await _shop.StartAsync(tenure => tenure
            .UseSchedule<Shop>("report", (_, _) => Task.FromResult(read()))
            .AddJob<Shop>("report", "0 1 * * *", Shop.RecordAsync));
        await WaitUntilInRecordAsync();
        read = () => isRejected ? new("") : throw new IOException();
        await Should.ThrowAsync<Exception>(() => Report.RefreshAsync());

        _saved = new("30 1 * * *");
        await onInformed.RefreshAsync();
        await Eventually.IsTrueAsync("it is stored", async token => (await Report.GetStatusAsync(token))!.Expression == "30 1 * * *");
        await informed.StopAsync();
        _shop.Clock.Advance(TimeSpan.FromMinutes(60));
        await Eventually.IsTrueAsync("it follows", async token =>
        {
            // It follows at the first read after it has seen the record, and this clock brings no further read.
            await Should.ThrowAsync<Exception>(() => Report.RefreshAsync(token));
            return Tracked.Definition.Options.Expression == "30 1 * * *";
        });
        _shop.Clock.Advance(TimeSpan.FromMinutes(30));

        await Eventually.IsTrueAsync("the job has run", () => _shop.Ticks.Any());
        _shop.Ticks.ShouldBe(["report 01:30"]);
    }

    [Fact]
    public async Task A_rejection_does_not_undo_a_change_that_the_replica_has_missed()
    {
        await StartReportAsync();
        await _shop.AdvanceAsync(hours: 0);
        ScheduledJob onInformed = Report;
        Schedule invalid = new("at one");
        await _shop.StartAsync(tenure => tenure
            .UseSchedule<Shop>("report", (_, _) => Task.FromResult<Schedule?>(invalid))
            .AddJob<Shop>("report", "0 1 * * *", Shop.RecordAsync));
        await WaitUntilInRecordAsync();
        _saved = new("30 1 * * *");
        await onInformed.RefreshAsync();
        await Eventually.IsTrueAsync("it is stored", async token => (await Report.GetStatusAsync(token))!.Expression == "30 1 * * *");

        invalid = new("at two");
        await Should.ThrowAsync<FormatException>(() => Report.RefreshAsync());

        await WaitUntilInRecordAsync();
        (await Report.GetStatusAsync())!.Expression.ShouldBe("30 1 * * *");
    }

    [Fact]
    public async Task A_replica_that_cannot_read_does_not_defend_a_schedule_that_the_user_has_undone()
    {
        await StartReportAsync();
        await _shop.AdvanceAsync(hours: 0);
        Func<Schedule?> read = () => new(Schedule.Never);
        await _shop.StartAsync(tenure => tenure
            .UseSchedule<Shop>("report", (_, _) => Task.FromResult(read()))
            .AddJob<Shop>("report", "0 1 * * *", Shop.RecordAsync));
        await Eventually.IsTrueAsync("it is stored", async token => (await Report.GetStatusAsync(token))!.Expression == Schedule.Never);
        read = () => throw new IOException();
        await Should.ThrowAsync<InvalidOperationException>(() => Report.RefreshAsync());

        _shop.Clock.Advance(TimeSpan.FromMinutes(59));
        await Eventually.IsTrueAsync("the first replica has restored its schedule", async token =>
        {
            _shop.Clock.Advance(TimeSpan.FromSeconds(1));
            return (await Report.GetStatusAsync(token))!.Expression == "0 1 * * *";
        });
    }

    [Fact]
    public async Task A_job_whose_first_schedule_is_rejected_waits_and_has_then_missed_its_ticks()
    {
        _saved = new("0 3 * * *", "Berlin");
        IHost first = await StartReportAsync();
        (await Should.ThrowAsync<FormatException>(() => Report.RefreshAsync())).Message.ShouldContain("waits, because 'Berlin'");
        await Eventually.IsTrueAsync("it is stored", async token => await Report.GetStatusAsync(token) is not null);
        await first.StopAsync();
        await StartReportAsync();

        await _shop.AdvanceAsync(hours: 23);

        _shop.Ticks.ShouldBeEmpty();
        HealthReportEntry health = await _shop.HealthAsync();
        (health.Status, health.Data["problems"]).ShouldBe((HealthStatus.Degraded, "job_invalid"));
        _saved = new("0 3 * * *", "Europe/Berlin");
        await _shop.AdvanceAsync(hours: 0);
        _shop.Ticks.ShouldBe(["report 02:00"]);
    }

    [Fact]
    public async Task A_job_whose_zone_has_vanished_keeps_its_record_until_the_zone_has_another_name()
    {
        long start = _shop.Clock.GetUtcNow().ToUnixTimeMilliseconds();
        ScheduleState stored = await StoreAsync("0 9 * * *", "Asia/Vanished", next: start + (210 * TimeSpan.MillisecondsPerMinute));
        _saved = new(stored.Expression, stored.TimeZone);
        await StartReportAsync(job => job.Missed = MissedTicks.All);

        await _shop.AdvanceAsync(hours: 72);

        _shop.Ticks.ShouldBeEmpty();
        (await _shop.HealthAsync()).Description.ShouldNotBeNull().ShouldContain("it waits, because 'Asia/Vanished'");
        (await Report.GetStatusAsync())!.TimeZone.ShouldBe(stored.TimeZone);
        _saved = new(stored.Expression, "Asia/Kolkata");
        await _shop.AdvanceAsync(hours: 0);
        _shop.Ticks.ShouldBe(["report 03:30", "report 03:30", "report 03:30"]);
    }

    [Fact]
    public async Task A_stored_schedule_that_is_now_refused_stays_in_use()
    {
        long next = _shop.Clock.GetUtcNow().AddHours(9).ToUnixTimeMilliseconds();
        _saved = new((await StoreAsync("0 9 1,30 * *", "UTC", next)).Expression);
        await StartReportAsync();

        await _shop.AdvanceAsync(hours: 10);

        _shop.Ticks.ShouldBe(["report 09:00"]);
        (await _shop.HealthAsync()).Description.ShouldNotBeNull().ShouldContain("keeps its last valid schedule");
    }

    [Fact]
    public async Task A_replica_that_cannot_read_the_schedule_does_not_store_the_declared_one()
    {
        _saved = new("0 3 * * *");
        IHost first = await StartReportAsync();
        await _shop.AdvanceAsync(hours: 0);
        await first.StopAsync();

        _isDown = true;
        await StartReportAsync();
        await Should.ThrowAsync<InvalidOperationException>(() => Report.RefreshAsync());

        (await _shop.HealthAsync()).Description.ShouldNotBeNull().ShouldContain("the source of 'report' failed with IOException");
        (await Report.GetStatusAsync())!.Expression.ShouldBe("0 3 * * *");
        (await Should.ThrowAsync<LeaderElectionException>(() => Report.RemoveAsync())).Message.ShouldContain("has registered it");
    }

    [Fact]
    public async Task A_tenant_has_its_own_schedule_or_else_the_common_one()
    {
        _saved = new("0 2 * * *");
        _ofTenants["acme"] = new("0 9 * * *", "Asia/Tokyo");
        _ofTenants["no tenant"] = new("@hourly");
        await StartStatementsAsync(tenure => tenure.UseSchedule<Shop>("statement", ReadAsync));

        await _shop.AdvanceAsync(hours: 24);

        _shop.Ticks.ShouldBe(["statement:acme 00:00", "statement:other 02:00"]);
    }

    [Fact]
    public async Task A_tenant_whose_first_schedule_is_rejected_does_not_get_the_common_one()
    {
        _saved = new("0 2 * * *");
        _ofTenants["acme"] = new("0 25 * * *");
        await StartStatementsAsync(tenure => tenure.UseSchedule<Shop>("statement", ReadAsync));

        await _shop.AdvanceAsync(hours: 3);

        _shop.Ticks.ShouldBe(["statement:other 02:00"]);
    }

    [Fact]
    public async Task A_missing_dictionary_is_a_failure_and_not_an_empty_one()
    {
        await _shop.StartAsync(tenure => tenure
            .UseTenants<Shop>((_, _) => Task.FromResult<string[]>(["acme"]))
            .AddTenantJob<Shop>("statement", "@hourly", Shop.RecordAsync)
            .UseTenantSchedules<Shop>("statement", (_, _) => Task.FromResult<Dictionary<string, Schedule>>(null!)));

        (await Should.ThrowAsync<InvalidOperationException>(() => _shop.Jobs.RefreshAsync())).Message.ShouldContain("is null");
    }

    [Fact]
    public async Task One_tenant_s_rejected_schedule_fails_no_refresh_of_another()
    {
        _ofTenants["acme"] = new("0 5 * * *");
        await StartStatementsAsync();
        await _shop.AdvanceAsync(hours: 0);
        _ofTenants["acme"] = new("at five");
        _ofTenants["other"] = new("0 6 * * *");

        await _shop.Jobs.GetJob("statement", "other").RefreshAsync();
        await _shop.Jobs.RefreshAsync();
        await Should.ThrowAsync<FormatException>(() => _shop.Jobs.GetJob("statement", "acme").RefreshAsync());
        await _shop.AdvanceAsync(hours: 23);

        _shop.Ticks.ShouldBe(["statement:acme 05:00", "statement:other 06:00"]);
    }

    [Fact]
    public async Task A_job_s_refresh_ignores_the_sources_of_others_and_refuses_an_unknown_name()
    {
        _isDown = true;
        await StartStatementsAsync(
            tenure => tenure.UseSchedule<Shop>("report", ReadAsync).AddJob<Shop>("report", "@daily", Shop.RecordAsync));

        await _shop.Jobs.GetJob("statement", "acme").RefreshAsync();

        (await Should.ThrowAsync<InvalidOperationException>(() => Report.RefreshAsync())).Message.ShouldContain("the source of 'report'");
        foreach (ScheduledJob unknown in new[] { _shop.Jobs.GetJob("Report"), _shop.Jobs.GetJob("statement", "nobody") })
            (await Should.ThrowAsync<InvalidOperationException>(() => unknown.RefreshAsync())).Message.ShouldContain("has no job");
    }

    [Fact]
    public async Task The_configuration_gives_a_schedule_to_a_tenant_job_without_one()
    {
        IConfiguration jobs = new ConfigurationBuilder().AddInMemoryCollection([new("statement", "0 7 * * *")]).Build();
        await StartStatementsAsync(tenure => tenure.Configure(options => options.ConfigureJobs(jobs)));

        await _shop.AdvanceAsync(hours: 8);

        _shop.Ticks.ShouldBe(["statement:acme 07:00", "statement:other 07:00"]);
    }

    [Fact]
    public async Task A_call_for_the_wrong_job_keeps_the_host_from_starting()
    {
        (await Should.ThrowAsync<Exception>(() => StartStatementsAsync(tenure => tenure.UseSchedule<Shop>("statment", ReadAsync))))
            .Message.ShouldContain("UseSchedule names 'statment', which is no job");
        (await Should.ThrowAsync<Exception>(() => _shop.StartAsync(tenure => tenure
            .UseTenantSchedules<Shop>("report", (_, _) => Task.FromResult(new Dictionary<string, Schedule>()))
            .AddJob<Shop>("report", "@daily", Shop.RecordAsync)))).Message.ShouldContain("has no tenants, so call UseSchedule");
    }

    private Task<Schedule?> ReadAsync(Shop shop, CancellationToken token) => _isDown ? throw new IOException() : Task.FromResult(_saved);

    /// <summary>Until then, the last replica's schedule is new, and would replace the one that another replica stores.</summary>
    private Task WaitUntilInRecordAsync() =>
        Eventually.IsTrueAsync("it has found its schedule in the record", () => Tracked.Rules is { IsNew: false });

    /// <summary>Writes the record that another image or version has left.</summary>
    private async Task<ScheduleState> StoreAsync(string expression, string zone, long? next)
    {
        SchedulePlan plan = new(expression, zone, _ => next, MissedPolicy.All, Grace: 0, Attempts: 1, RetryDelay: 0) { Set = "shop" };
        ScheduleState state = JobScheduler.Initial(plan, remembered: null, _shop.Clock.GetUtcNow().ToUnixTimeMilliseconds());
        using LeaderElection election = _shop.Open("report");
        await new ScheduleDocument(election).UpdateAsync(_ => state, default);
        return state;
    }

    private Task<IHost> StartReportAsync(Action<ScheduleOptions>? configure = null) => _shop.StartAsync(tenure => tenure
        .UseSchedule<Shop>("report", ReadAsync).AddJob<Shop>("report", "0 1 * * *", Shop.RecordAsync, configure));

    private Task<IHost> StartStatementsAsync(Action<TenureBuilder>? add = null) => _shop.StartAsync(tenure =>
    {
        tenure.UseTenants<Shop>((_, _) => Task.FromResult<string[]>(["acme", "other"]))
            .AddTenantJob<Shop>("statement", Schedule.Never, Shop.RecordAsync)
            .UseTenantSchedules<Shop>("statement", (_, _) => Task.FromResult(_ofTenants.ToDictionary()));
        add?.Invoke(tenure);
    });
}
