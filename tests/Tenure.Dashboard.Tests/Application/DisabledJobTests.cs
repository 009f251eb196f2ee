using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Tenure.Protocols.Schedules;

namespace Tenure.Dashboard.Tests.Application;

/// <summary>The page of a replica that has the jobs' code, but leaves the runs to workers, or cannot run them.</summary>
public sealed class DisabledJobTests
{
    private const string LeapDay = "0 0 29 2 *";

    private readonly InMemoryElections _store = new();
    private readonly CountingStore _records = new();

    [Fact]
    public async Task Disabled_jobs_are_overdue_when_all_workers_are_dead_and_undeclared_ones_are_not()
    {
        await using (Replica worker =
            await Replica.StartAsync(builder => Add(builder, isEnabled: true).AddJob<IServiceProvider>("old", LeapDay, Replica.Succeed)))
        {
            await Eventually.IsTrueAsync("the set is stored", async token => (await worker.Jobs.ListJobsAsync(token)).Count == 3);
        }

        await using Replica web = await Replica.StartAsync(builder =>
        {
            builder.Services.AddSingleton<TimeProvider>(new ClockAhead { By = TimeSpan.FromDays(9 * 365) });
            Add(builder, isEnabled: false);
        });

        JsonElement jobs = (await web.GetWithoutOutageAsync("state?filter=problems")).GetProperty("jobs");
        jobs.GetProperty("rows").EnumerateArray()
            .Select(row => $"{row.GetProperty("name")} {row.GetProperty("problem")} {row.GetProperty("isEnabled")}")
            .ShouldBe(["report Overdue False", "bill:acme Overdue False"]);
        (jobs.GetProperty("total").GetInt32(), jobs.GetProperty("problems").GetInt32()).ShouldBe((3, 2));
        (await web.App.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Status.ShouldBe(HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_remembered_state_does_not_count_as_overdue()
    {
        string[] names = [.. Enumerable.Range(0, 60).Select(job => $"job-{job:00}")];
        ScheduleState late = new(
            LeapDay, "UTC", Token: 1, Cursor: 0, Next: 1, Skipped: 0, RetryAt: null, IsPaused: false, ResumedAt: null,
            IsRequested: false, Runs: [])
        {
            Set = "shop",
            FailedRanges = [new(0)],
        };
        foreach (string name in names) await WriteAsync(name, late);
        ClockAhead clock = new();
        await using Replica web = await Replica.StartAsync(builder =>
        {
            builder.Services.AddSingleton<TimeProvider>(clock);
            TenureBuilder shop = builder.Services.AddShop(election => election.UseRecords((_, name) => _records.Open(name)));
            foreach (string name in names) shop.AddJob<IServiceProvider>(name, LeapDay, Replica.Succeed, job => job.Enabled = false);
        });
        HealthCheckService health = web.App.Services.GetRequiredService<HealthCheckService>();
        await CountsFailedTicksAsync(names.Length);

        // The set reads all jobs once more when its watch starts. An announced change shows that it has.
        await web.Jobs.GetJob(names[^1]).DismissFailuresAsync();
        await CountsFailedTicksAsync(names.Length - 1);

        // A worker's run is not announced.
        foreach (string name in names) await WriteAsync(name, late with { Next = ScheduleFormat.MaxInstant, FailedRanges = null });
        // The page rightly trusts what the set has read a moment ago.
        clock.By = TimeSpan.FromSeconds(1);

        (await web.GetWithoutOutageAsync("state?limit=1")).GetProperty("jobs").GetProperty("problems").GetInt32().ShouldBe(0);

        Task CountsFailedTicksAsync(int count) => Eventually.IsTrueAsync($"the set knows of {count} failed ticks", async token =>
            count.Equals((await health.CheckHealthAsync(token)).Entries.Values.Single().Data.GetValueOrDefault("failedTicks")));
    }

    [Fact]
    public async Task A_job_that_waits_for_its_zone_shows_that_cause_although_it_is_overdue()
    {
        await WriteAsync("report", new(
            LeapDay, "Asia/Vanished", Token: 1, Cursor: 0, Next: 1, Skipped: 0, RetryAt: null, IsPaused: false, ResumedAt: null,
            IsRequested: false, Runs: []));
        await using Replica replica = await Replica.StartAsync(builder => builder.Services
            .AddShop(election => election.UseRecords((_, name) => _records.Open(name)))
            .AddJob<IServiceProvider>("report", "@daily", Replica.Succeed)
            .UseSchedule<IServiceProvider>("report", (_, _) => Task.FromResult<Schedule?>(new(LeapDay, "Asia/Vanished"))));

        await Eventually.IsTrueAsync("the row shows the cause", async _ =>
            (await replica.GetWithoutOutageAsync("state")).GetProperty("jobs").GetProperty("rows").EnumerateArray()
                .Any(row => $"{row.GetProperty("note")}".StartsWith("it waits, because 'Asia/Vanished'", StringComparison.Ordinal)));
    }

    private TenureBuilder Add(WebApplicationBuilder builder, bool isEnabled) => builder.Services.UseInMemoryElections(_store).AddShop()
        .Configure(options => options.ConfigureJobDefaults(job => job.Enabled = isEnabled))
        .AddJob<IServiceProvider>("report", LeapDay, Replica.Succeed)
        .UseTenants<IServiceProvider>((_, _) => Task.FromResult<string[]>(["acme"]))
        .AddTenantJob<IServiceProvider>("bill", LeapDay, (_, _, _) => Task.CompletedTask);

    private async Task WriteAsync(string job, ScheduleState state)
    {
        using LeaderElection election = RecordElection.Create(job, _records.Open);
        IVersionedObject record = election.OpenRecord(ScheduleFormat.Key);
        (await record.TryWriteAsync(ScheduleFormat.Write(state), (await record.ReadAsync(default))?.Version, default)).ShouldNotBeNull();
    }

    private sealed class ClockAhead : TimeProvider
    {
        public TimeSpan By { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + By;
    }
}
