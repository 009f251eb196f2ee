using System.Collections.Concurrent;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using Tenure.Protocols.Schedules;

namespace Tenure.Dashboard.Tests.Application;

/// <summary>Ranges of failed and paused ticks on the page, and the consent for those in doubt.</summary>
[Collection(nameof(Browser))]
public sealed class RangePageTests(Browser browser)
{
    private const long Second = 1000;
    private const long Year = 365 * TimeSpan.MillisecondsPerDay;
    private const long Start = 1_700_000_000_000;

    private readonly InMemoryElections _store = new();

    [SkippableFact]
    public async Task A_year_of_failures_is_one_row_and_a_part_of_it_is_dismissed_and_the_rest_requested()
    {
        await using Replica replica = await StartStoredAsync(state => state with { FailedRanges = [Range(Start, Year / Second)] });
        JsonElement details = await replica.GetWithoutOutageAsync("job?name=bill");
        details.GetRawText().Length.ShouldBeLessThan(5000);
        details.GetProperty("job").GetProperty("failedTicks")[1].GetDateTimeOffset().ShouldBe(At(Start + Year - (2 * Second)));
        await using OpenPage open = await OpenAsync(replica, "bill");
        await open.ShowsAsync("#failure-rows tr", "31,536,000undone");

        await open.Page.Locator("#failure-rows").GetByText("Dismiss").ClickAsync();
        await open.Page.GetByLabel("Up to a time").FillAsync($"{At(Start + (999 * Second)):O}");
        await open.ShowsAsync("#confirm-submit", "Dismiss 1,000 ticks");
        await open.ConfirmAsync();
        await open.PollAsync("#failure-rows tr", "31,535,000undone");
        await open.BeginAsync("Run all failed ticks again");
        await open.ShowsAsync("#confirm-submit", "Run 31,535,000 ticks again");
        await open.ConfirmAsync();

        await open.PollAsync("#failure-rows tr", "31,535,000waits to run again");
        await open.BeginAsync("Cancel run");
        await open.ConfirmAsync();
        await open.PollAsync("#failure-rows tr", "31,535,000undone");
    }

    [SkippableFact]
    public async Task Ticks_in_doubt_are_requested_only_with_consent()
    {
        FailedRange doubted = Range(Start, 300) with { IsInDoubt = true };
        await using Replica replica = await StartStoredAsync(state => state with { FailedRanges = [doubted, Range(Start + Year, 20)] });
        await using OpenPage open = await OpenAsync(replica, "bill");
        await open.ShowsAsync("#failure-rows tr", "300in doubt");

        await open.BeginAsync("Run all failed ticks again");
        await open.ShowsAsync("#confirm-submit", "Run 20 ticks again");
        await open.ShowsAsync("#confirm-consent", "Also run 300 ticks in doubt");
        await PageTests.ShouldBeAccessibleAsync(open);
        await open.ConfirmAsync();
        await open.ShowsAsync("#confirm-text", "Requested 20 failed ticks. Ticks of these jobs are left out");
        (await RequestedAsync()).ShouldBe(20);
        await open.Page.ClickAsync("#confirm-close");
        await open.Page.Locator("#failure-rows tr:has-text('in doubt')").GetByText("Run again").ClickAsync();
        await open.Page.CheckAsync("#confirm-consent input");
        await open.ShowsAsync("#confirm-submit", "Run 300 ticks again");
        await open.ConfirmAsync();

        await open.ShowsAsync("#notice", "Requested 300 failed ticks");
        (await RequestedAsync()).ShouldBe(320);

        async Task<long> RequestedAsync() =>
            (await replica.Jobs.GetJob("bill").GetStatusAsync())!.FailedRanges.Where(range => range.IsRequested).Sum(range => range.Count);
    }

    [SkippableFact]
    public async Task Run_now_asks_for_consent_if_the_period_of_an_atomic_job_has_had_its_run()
    {
        long now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        await using Replica replica = await StartStoredAsync(
            state => state with { Expression = "0 0 29 2 *", Cursor = now, Next = now + Year, SucceededAt = now, IsAtomic = true });
        await using OpenPage open = await OpenAsync(replica, "bill");
        await open.BeginAsync("Run now");

        await open.ConfirmAsync();

        await open.ShowsAsync("#confirm-error", "has had its tick of the present period");
        (await replica.Jobs.GetJob("bill").GetStatusAsync())!.IsRunRequested.ShouldBeFalse();
        await open.Page.CheckAsync("#confirm-consent input");
        await open.ConfirmAsync();
        await open.ShowsAsync("#notice", "was accepted");
        (await replica.Jobs.GetJob("bill").GetStatusAsync())!.IsRunRequested.ShouldBeTrue();
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task The_page_of_a_tenant_job_shows_the_ticks_of_its_pause_and_one_action_runs_them()
    {
        ConcurrentQueue<(string Tenant, DateTimeOffset Tick)> reruns = [];
        await using Replica replica = await Replica.StartAsync(builder => builder.Services.AddShop()
            .UseTenants<IServiceProvider>((_, _) => Task.FromResult<string[]>(["acme", "globex"]))
            .AddTenantJob<IServiceProvider>("bill", "* * * * * *", (_, tenant, tick, _) =>
            {
                if (tick.IsRerun) reruns.Enqueue((tenant, tick.Time));
                return Task.CompletedTask;
            }));
        await using OpenPage open = await OpenAsync(replica, "bill");
        await open.BeginAsync("Pause all");
        await open.ConfirmAsync();
        await Eventually.IsTrueAsync("the pause has skipped ticks", async _ =>
            (await replica.GetAsync("job?name=bill:acme")).GetProperty("pausedTicks") is { ValueKind: JsonValueKind.Object } paused
            && paused.GetProperty("count").GetInt32() > 1);
        await open.BeginAsync("Resume all");
        await open.ConfirmAsync();
        await Eventually.IsTrueAsync("both have counted it", async token =>
            (await replica.Jobs.ListJobsAsync(token)).All(job => job.Skips.Any(skip => skip.Reason == TickSkipReason.Paused)));
        long skipped = (await replica.Jobs.GetJob("bill").GetStatusAsync())!.SkippedByReason[TickSkipReason.Paused];
        await open.PollAsync("#job-facts", $"{skipped} ticks: the job was paused");

        await open.BeginAsync("Run the paused ticks");
        await open.ShowsAsync("#confirm-submit", $"Run {skipped} ticks");
        await open.ConfirmAsync();

        await Eventually.IsTrueAsync("all have run", () => reruns.Count == skipped);
        reruns.ShouldBeUnique();
        reruns.DistinctBy(rerun => rerun.Tenant).Count().ShouldBe(2);
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task Running_all_failed_ticks_starts_the_waiting_retries_that_the_search_finds()
    {
        ConcurrentQueue<string> attempts = [];
        await using Replica replica = await Replica.StartAsync(builder => builder.Services.AddShop()
            .UseTenants<IServiceProvider>((_, _) => Task.FromResult<string[]>(["acme", "globex"]))
            .AddTenantJob<IServiceProvider>(
                "bill",
                Schedule.Never,
                (_, tenant, tick, _) =>
                {
                    attempts.Enqueue(tenant);
                    return tick.Attempt == 1 ? throw new FormatException() : Task.CompletedTask;
                },
                job => (job.Attempts, job.RetryDelay) = (2, TimeSpan.FromHours(1))));
        await Eventually.IsTrueAsync("both are stored", async token => (await replica.Jobs.ListJobsAsync(token)).Count == 2);
        await Task.WhenAll(replica.Jobs.GetJob("bill", "acme").RunNowAsync(), replica.Jobs.GetJob("bill", "globex").RunNowAsync());
        await Eventually.IsTrueAsync(
            "both wait", async token => (await replica.Jobs.ListJobsAsync(token)).All(job => job.NextAttempt != null));
        await using OpenPage open = await OpenPage.OpenAsync(await browser.StartAsync(), replica.Url);
        await open.Page.GetByLabel("Search").FillAsync("acme");
        await open.PollAsync("#job-rows", "bill:acme");

        await open.BeginAsync("Run all failed ticks again");
        await open.ShowsAsync("#confirm-submit", "Run 1 tick again");
        await open.ConfirmAsync();

        await Eventually.IsTrueAsync("the retry has started", () => attempts.Count == 3);
        attempts.Last().ShouldBe("acme");
        (await replica.Jobs.GetJob("bill", "globex").GetStatusAsync())!.IsRunRequested.ShouldBeFalse();
    }

    private static DateTimeOffset At(long instant) => DateTimeOffset.FromUnixTimeMilliseconds(instant);

    private static FailedRange Range(long first, long count) =>
        new(first) { End = new(first + ((count - 1) * Second), count, new("* * * * * *", "UTC")) };

    private async Task<OpenPage> OpenAsync(Replica replica, string job)
    {
        OpenPage open = await OpenPage.OpenAsync(await browser.StartAsync(), replica.Url);
        open.RequestsMayFail = true;
        await open.Page.GetByRole(AriaRole.Link, new() { Name = job, Exact = true }).ClickAsync();
        return open;
    }

    /// <summary>No replica runs the job, so its record shows what the page has requested.</summary>
    private async Task<Replica> StartStoredAsync(Func<ScheduleState, ScheduleState> change)
    {
        ScheduleState state = change(new(
            "* * * * * *", "UTC", Token: 1, Cursor: Start + (2 * Year), Next: ScheduleFormat.MaxInstant, Skipped: 0, RetryAt: null,
            IsPaused: false, ResumedAt: null, IsRequested: false, Runs: [])
        {
            Set = "shop",
        });
        using LeaderElection election = LeaderElection.CreateInMemory("bill", _store);
        (await election.OpenRecord(ScheduleFormat.Key).TryWriteAsync(ScheduleFormat.Write(state), null, default)).ShouldNotBeNull();
        return await Replica.StartAsync(builder => builder.Services.UseInMemoryElections(_store).AddShop()
            .AddJob<IServiceProvider>("bill", state.Expression, Replica.Succeed, job => job.Enabled = false));
    }
}
