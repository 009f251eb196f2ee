using System.Diagnostics;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Tenure.Dashboard.Tests.Application;

/// <summary>The page shows nothing old as current.</summary>
[Collection(nameof(Browser))]
public sealed class CurrentStateTests(Browser browser)
{
    private readonly CountingStore _store = new();
    private volatile bool _isDown;

    [Fact]
    public async Task A_dead_replica_is_silent_ten_seconds_after_its_last_response()
    {
        FakeTimeProvider clock = new(DateTimeOffset.UtcNow);
        await using Replica web = await StartAsync("web-1", isMortal: false), other = await StartAsync("web-2", isMortal: true);
        await StateAsync("Running");
        _isDown = true;

        clock.Advance(TimeSpan.FromSeconds(3.5));
        await Eventually.IsTrueAsync("a report is requested", async token =>
        {
            await web.GetAsync("state");
            using LeaderElection reader = RecordElection.Create("shop", _store.Open);
            return JsonElement.Parse((await reader.OpenRecord("tenure-replicas").ReadAsync(token))!.Content.Span).GetProperty("replicas")
                .EnumerateArray().Any(entry => entry.GetRawText().Contains("web-2") && $"{entry.GetProperty("requestedAt")}" != "");
        });
        clock.Advance(TimeSpan.FromSeconds(6.5));

        await StateAsync("Silent");

        Task<Replica> StartAsync(string name, bool isMortal) => Replica.StartAsync(
            builder =>
            {
                builder.Services.AddSingleton<TimeProvider>(clock);
                Add(builder, isMortal).AddJob<IServiceProvider>("report", Schedule.Never, Replica.Succeed);
            },
            name: name);

        Task StateAsync(string expected) => Eventually.IsTrueAsync($"the other one is {expected}", async _ =>
            (await web.GetAsync("state")).GetProperty("replicas").GetProperty("rows").EnumerateArray()
                .Any(row => $"{row.GetProperty("name")} {row.GetProperty("state")}" == $"web-2 {expected}"));
    }

    [Fact]
    [Trait("Category", "All")]
    public async Task Jobs_that_nobody_runs_are_read_rarely_until_a_worker_is_back()
    {
        const int Tenants = 200;
        FakeTimeProvider clock = new(DateTimeOffset.Parse("2027-01-01T00:00:01Z"));
        await using (Replica worker = await StartAsync(isEnabled: true))
            await Eventually.IsTrueAsync("all are stored", async token => (await worker.Jobs.ListJobsAsync(token)).Count == Tenants);
        clock.Advance(TimeSpan.FromHours(1.5));
        await using Replica web = await StartAsync(isEnabled: false);
        await CountsAsync(Tenants);

        int reads = _store.Reads;
        Stopwatch time = Stopwatch.StartNew();
        await Eventually.IsTrueAsync(
            "the page has been open for a while", async _ => await ProblemsAsync() == Tenants && time.Elapsed.TotalSeconds > 3);

        (_store.Reads - reads).ShouldBeLessThan((int)(50 * time.Elapsed.TotalSeconds));
        await using Replica back = await StartAsync(isEnabled: true);
        await CountsAsync(0);

        Task CountsAsync(int problems) => Eventually.IsTrueAsync($"{problems} are overdue", async _ => await ProblemsAsync() == problems);

        async Task<int> ProblemsAsync() => (await web.GetAsync("state?limit=1")).GetProperty("jobs").GetProperty("problems").GetInt32();

        Task<Replica> StartAsync(bool isEnabled) => Replica.StartAsync(builder => builder.Services.AddSingleton<TimeProvider>(clock)
            .AddShop(election => election.UseRecords((_, name) => _store.Open(name)))
            .UseTenants<IServiceProvider>((_, _) => Task.FromResult(Enumerable.Range(0, Tenants).Select(number => $"t{number}")))
            .AddTenantJob<IServiceProvider>("bill", "@hourly", (_, _, _) => Task.CompletedTask, job => job.Enabled = isEnabled));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "All")]
    public async Task A_page_without_the_code_counts_right_or_says_so_after_a_resumption_or_a_new_schedule(bool isRescheduled)
    {
        const int Tenants = 90;
        InMemoryElections store = new();
        FakeTimeProvider clock = new(DateTimeOffset.Parse("2027-01-01T00:00:01Z"));
        Dictionary<string, Schedule> schedules = [];
        string[] tenants = [.. Enumerable.Range(0, Tenants).Select(number => $"t{number}")];
        await using Replica web = await Replica.StartAsync(builder => Join(builder));
        await using Replica worker = await Replica.StartAsync(builder => Join(builder)
            .UseTenants<IServiceProvider>((_, _) => Task.FromResult(tenants))
            .AddTenantJob<IServiceProvider>("bill", isRescheduled ? "@yearly" : "@hourly", (_, _, _) => throw new FormatException())
            .UseTenantSchedules<IServiceProvider>("bill", (_, _) => Task.FromResult(schedules)));
        if (!isRescheduled) await worker.Jobs.GetJob("bill").PauseAsync();
        await Eventually.IsTrueAsync("all are stored", async token => (await worker.Jobs.ListJobsAsync(token)).Count == Tenants);
        await worker.App.Services.AdvanceJobsAsync(TimeSpan.FromMinutes(1), clock.Advance);
        await web.GetAsync("state?limit=1");
        Stopwatch closed = Stopwatch.StartNew();

        if (isRescheduled) schedules = tenants.ToDictionary(tenant => tenant, _ => new Schedule("@hourly"));
        await (isRescheduled ? worker.Jobs.RefreshAsync() : worker.Jobs.GetJob("bill").ResumeAsync());
        await Eventually.IsTrueAsync("all have failed", async token =>
        {
            await worker.App.Services.AdvanceJobsAsync(TimeSpan.FromHours(1), clock.Advance, token);
            return (await worker.Jobs.ListJobsAsync(token)).All(job => job.FailedTicks.Count > 0);
        });
        await Eventually.IsTrueAsync("the page's copies are old", () => closed.Elapsed.TotalSeconds > 6);

        JsonElement state = await web.GetWithoutOutageAsync("state?limit=1");
        if (!state.GetProperty("problems").GetRawText().Contains("jobs_unread"))
            state.GetProperty("jobs").GetProperty("failedTicks").GetInt32().ShouldBeGreaterThanOrEqualTo(Tenants);

        TenureBuilder Join(WebApplicationBuilder builder) =>
            builder.Services.AddSingleton<TimeProvider>(clock).UseInMemoryElections(store).AddShop();
    }

    [SkippableFact]
    public async Task An_outage_replaces_the_counts()
    {
        await using Replica replica = await Replica.StartAsync(builder => Add(builder, isMortal: true)
            .AddTenantJob<IServiceProvider>("bill", Schedule.Never, (_, _, _) => throw new FormatException()));
        await using OpenPage open = await OpenPage.OpenAsync(await browser.StartAsync(), replica.Url);
        await Eventually.HasAsync("the job is stored", replica.Jobs.GetJob("bill", "t1").GetStatusAsync);
        await replica.Jobs.GetJob("bill", "t1").RunNowAsync();
        await open.PollAsync("#job-rows .tenants", "1 failed tick");

        _isDown = true;

        await open.PollAsync("#job-rows .tenants", "unknown");
        (await open.Page.InnerTextAsync("#job-rows .tenants")).ShouldNotContain("failed tick");
        (await open.Page.InnerTextAsync("#filters")).ShouldNotContain("1");
        (await open.Page.Locator("#overview .good:visible").CountAsync()).ShouldBe(0);
        _isDown = false;
    }

    [Fact]
    [Trait("Category", "All")]
    public async Task The_tenants_of_a_dead_replica_stay_in_the_count()
    {
        await using Replica web = await Replica.StartAsync(builder => AddLoop(builder, isMortal: false));
        await using Replica other = await Replica.StartAsync(builder => AddLoop(builder, isMortal: true), name: "web-2");
        await Eventually.IsTrueAsync(
            "both have tenants", async _ => await CountsAsync() is (Members: 2, Names: 20, Own: > 0 and < 20));
        _store.HeldBack = "group-status";

        _isDown = true;

        await Eventually.IsTrueAsync("the other one is removed", async _ => (await CountsAsync()).Members == 1);

        // An action empties the page's cache.
        (await web.PostAsync("groups/refresh", new { name = "imports" })).ShouldBe("204");
        (await CountsAsync()).Names.ShouldBe(20);
        (_store.HeldBack, _isDown) = (null, false);

        async Task<(int Members, int Names, int Own)> CountsAsync()
        {
            JsonElement group = (await web.GetAsync("state")).GetProperty("groups").GetProperty("rows")[0];
            if (group.GetProperty("names") is not { ValueKind: JsonValueKind.Object } names) return default;
            return (
                group.GetProperty("members").GetArrayLength(),
                names.GetProperty("total").GetInt32(),
                names.GetProperty("rows").EnumerateArray().Count(row => $"{row.GetProperty("owner")}" == "web-1"));
        }

        void AddLoop(WebApplicationBuilder builder, bool isMortal) => Add(builder, isMortal)
            .ConfigureElections(election => election.Configure(options => options.LeaseDuration = TimeSpan.FromSeconds(10)))
            .RunForEachTenant<IServiceProvider>(
                "imports", (_, _, lost) => Task.Delay(Timeout.Infinite, lost), group => group.SettleTime = TimeSpan.Zero);
    }

    /// <summary>A mortal replica loses its store, as a stand-in for its death or for an outage.</summary>
    private TenureBuilder Add(WebApplicationBuilder builder, bool isMortal) => builder.Services
        .AddShop(election => election.UseRecords(
            (_, name) => new FailingRecord(_store.Open(name), () => isMortal && _isDown ? new IOException("no route") : null)))
        .UseTenants<IServiceProvider>((_, _) => Task.FromResult(Enumerable.Range(0, 20).Select(number => $"t{number}")));
}
