using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;

namespace Tenure.Dashboard.Tests.Application;

/// <summary>A job with tenants is one thing on the page, and the same thing on each replica.</summary>
[Collection(nameof(Browser))]
public sealed class TenantPageTests(Browser browser)
{
    private readonly InMemoryElections _store = new();
    private volatile string[] _tenants = [];

    [SkippableFact]
    public async Task A_tenant_that_fails_in_two_jobs_counts_once()
    {
        await using Replica replica = await StartAsync(Numbered(30));
        await FailAsync(replica, ["bill", "remind"], Numbered(20));

        await using OpenPage open = await OpenPage.OpenAsync(await browser.StartAsync(), replica.Url);

        await open.PollAsync("#summary", "20 tenants need attention");
        await open.PollAsync("#details", "2 jobs · 30 tenants");
        await open.PollAsync("#filters", "Problems 20");
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task Tenants_are_shown_and_found_as_they_were_written()
    {
        string[] names = ["acme:eu", "50% off", "a/b"];
        await using Replica replica = await StartAsync([.. names, .. Numbered(5)]);
        await using OpenPage open = await OpenPage.OpenAsync(await browser.StartAsync(), replica.Url);

        foreach (string name in names)
        {
            await open.Page.GetByLabel("Search").FillAsync(name);
            await open.PollAsync("#job-rows tr:first-child a", $"bill:{name}");
            (await replica.PostAsync("jobs/pause", new { name = $"bill:{name}" })).ShouldBe("204");
            (await replica.Jobs.GetJob("bill", name).GetStatusAsync())!.IsPaused.ShouldBeTrue();
        }

        await open.Page.ClickAsync("#job-rows tr:first-child a");
        await open.ShowsAsync("#job-name", "bill:a/b");
        await open.Page.GetByText("All tenants of bill").ClickAsync();
        await open.ShowsAsync("#tenant-rows th", "acme:eu");
        await PageTests.ShouldBeAccessibleAsync(open);
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task One_action_pauses_300_tenants_and_those_that_come_later()
    {
        await using Replica replica = await StartAsync(Numbered(300));
        await using OpenPage open = await OpenPage.OpenAsync(await browser.StartAsync(), replica.Url);
        await open.Page.GetByRole(AriaRole.Link, new() { Name = "bill", Exact = true }).ClickAsync();

        await open.BeginAsync("Pause all");
        await open.ConfirmAsync();

        await open.PollAsync("#job-facts", "ConditionpausedTenants300");
        _tenants = Numbered(301);
        await replica.Jobs.RefreshAsync();
        await PausedAsync(301);
        await open.BeginAsync("Resume all");
        await open.ConfirmAsync();
        await PausedAsync(0);

        Task PausedAsync(int count) => Eventually.IsTrueAsync(
            $"{count} are paused", async token => (await replica.Jobs.ListJobsAsync(token)).Count(job => job.IsPaused) == count);
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_job_with_few_tenants_shows_them_with_their_buttons()
    {
        await using Replica replica = await StartAsync(["acme", "globex"]);

        await using OpenPage open = await OpenPage.OpenAsync(await browser.StartAsync(), replica.Url);

        await open.PollAsync("#job-rows tr:has-text('globex') button", "Run now");
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_search_ends_the_filter_of_the_headline_and_outlasts_a_reload()
    {
        await using Replica replica = await StartAsync(Numbered(9));
        await FailAsync(replica, ["bill"], ["t0"]);
        await using OpenPage open = await OpenPage.OpenAsync(await browser.StartAsync(), replica.Url);
        await open.Page.Locator("#summary").GetByText("1 tenant").ClickAsync();

        await open.Page.GetByLabel("Search").FillAsync("t7");

        await open.PollAsync("#job-rows tr:first-child", "bill:t7");
        await open.Page.ReloadAsync();
        await open.ShowsAsync("#job-rows tr:first-child", "bill:t7");
        (await open.Page.GetByLabel("Search").InputValueAsync()).ShouldBe("t7");
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_search_finds_neither_the_tenants_of_a_similar_job_nor_the_digits_of_an_encoding()
    {
        await using Replica replica = await StartAsync(["50% off", .. Numbered(24)], shop => shop
            .AddTenantJob<IServiceProvider>("rebill", Schedule.Never, (_, _, _) => Task.CompletedTask));
        await using OpenPage open = await OpenPage.OpenAsync(await browser.StartAsync(), replica.Url);
        await open.Page.GetByRole(AriaRole.Link, new() { Name = "bill", Exact = true }).ClickAsync();

        await open.Page.GetByText("Show all 25 tenants").ClickAsync();

        await open.PollAsync("#job-rows", "bill:t9");
        (await open.Page.Locator("#job-rows tr").CountAsync()).ShouldBe(25);
        await open.Page.GetByLabel("Search").FillAsync("25");
        await open.PollAsync("#no-jobs", "No job matches");
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_paused_tenant_with_a_rejected_schedule_says_both()
    {
        Dictionary<string, Schedule> schedules = new() { ["t0"] = new("0 0 29 2 *") };
        await using Replica replica = await StartAsync(
            ["t0"], shop => shop.UseTenantSchedules<IServiceProvider>("remind", (_, _) => Task.FromResult(schedules)));
        await replica.Jobs.GetJob("remind", "t0").PauseAsync();
        schedules = new() { ["t0"] = new("never on Sundays") };
        await Should.ThrowAsync<FormatException>(() => replica.Jobs.RefreshAsync());

        await using OpenPage open = await OpenPage.OpenAsync(await browser.StartAsync(), replica.Url);

        await open.PollAsync("#job-rows", "paused, schedule rejected");
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_job_cannot_take_a_name_that_is_in_use_or_too_long()
    {
        await using Replica replica = await StartAsync(["acme"], shop => shop
            .AddJob<IServiceProvider>("report", Schedule.Never, Replica.Succeed)
            .RunWhileLeader<IServiceProvider>("outbox", (_, lost) => Task.Delay(Timeout.Infinite, lost)));
        await using OpenPage open = await OpenPage.OpenAsync(await browser.StartAsync(), replica.Url);
        open.RequestsMayFail = true;
        await open.PollAsync("#election-rows tr:has-text('outbox')", "web-1");
        await open.Page.GetByRole(AriaRole.Link, new() { Name = "report", Exact = true }).ClickAsync();
        await open.BeginAsync("Rename");

        foreach ((string name, string refusal) in new[]
            { ("bill", "a job with tenants"), ("outbox", "an election"), ("shop", "an application"), (new('x', 300), "at most 200") })
        {
            await open.Page.GetByLabel("New name").FillAsync(name);
            await open.ConfirmAsync();
            await open.ShowsAsync("#confirm-error", refusal);
        }

        (await replica.Jobs.GetJob("report").GetStatusAsync())!.Name.ShouldBe("report");
    }

    [Fact]
    public async Task A_search_for_its_name_finds_the_whole_job_and_no_former_one()
    {
        await using Replica replica = await StartAsync(Numbered(2));
        await replica.Jobs.GetJob("bill").PauseAsync();

        JsonElement state = await replica.GetWithoutOutageAsync("state?search=bill&tenantJobs=true");

        state.GetProperty("jobs").GetProperty("rows")[0].GetProperty("isPaused").GetBoolean().ShouldBeTrue();
        state.GetProperty("formerJobs").GetArrayLength().ShouldBe(0);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_replica_without_the_code_shows_the_same_application(bool hasOwnJob)
    {
        Dictionary<string, Schedule> schedules = new() { ["t99"] = new("never on Sundays") };
        await using Replica worker = await StartAsync(Numbered(150), shop => shop
            .UseTenantSchedules<IServiceProvider>("remind", (_, _) => Task.FromResult(schedules))
            .RunWhileLeader<IServiceProvider>("outbox", (_, lost) => Task.Delay(Timeout.Infinite, lost))
            .RunForEachTenant<IServiceProvider>(
                "imports", (_, _, lost) => Task.Delay(Timeout.Infinite, lost), group => group.SettleTime = TimeSpan.Zero));
        await using Replica web = await Replica.StartAsync(AddWeb, name: "web-2");

        await FailAsync(worker, ["bill"], Numbered(120)[100..]);

        string expected = $"{(hasOwnJob ? 301 : 300)} jobs, 21 tenants with problems, imports 150, outbox, web-1 web-2";
        await ShowsAsync(worker, expected);
        await ShowsAsync(web, expected);
        (await web.PostAsync("jobs/dismiss", new { name = "bill:t119" })).ShouldBe("204");
        await ShowsAsync(worker, expected.Replace("21", "20", StringComparison.Ordinal));
        await ShowsAsync(web, expected.Replace("21", "20", StringComparison.Ordinal));
        (await web.PostAsync("groups/refresh", new { name = "imports" })).ShouldBe("204");
        (await web.PostAsync("jobs/pause", new { name = "bill" })).ShouldBe("204");
        (await worker.Jobs.GetJob("bill", "t3").GetStatusAsync())!.IsPaused.ShouldBeTrue();

        void AddWeb(WebApplicationBuilder builder)
        {
            TenureBuilder shop = builder.Services.UseInMemoryElections(_store).AddShop();
            if (hasOwnJob) shop.AddJob<IServiceProvider>("report", Schedule.Never, Replica.Succeed);
        }
    }

    private static string[] Numbered(int count) => [.. Enumerable.Range(0, count).Select(number => $"t{number}")];

    private static async Task FailAsync(Replica replica, string[] jobs, string[] tenants)
    {
        foreach (ScheduledJob job in jobs.SelectMany(_ => tenants, replica.Jobs.GetJob)) await job.RunNowAsync();
        await Eventually.IsTrueAsync("all have failed", async token =>
            (await replica.Jobs.ListJobsAsync(token)).Sum(job => job.FailedTicks.Count) == jobs.Length * tenants.Length);
    }

    private static async Task ShowsAsync(Replica replica, string expected)
    {
        string shown = "";
        try
        {
            await Eventually.IsTrueAsync($"the page shows {expected}", async _ =>
            {
                JsonElement state = await replica.GetAsync("state?fold=true"), jobs = state.GetProperty("jobs");
                shown = $"{jobs.GetProperty("total")} jobs, {jobs.GetProperty("tenantProblems")} tenants with problems, "
                    + $"{Join("groups", row => $"{row.GetProperty("name")} {row.GetProperty("names").GetProperty("running")}")}, "
                    + $"{Join("elections", NameOf)}, {Join("replicas", NameOf)}";
                return shown == expected;

                string Join(string list, Func<JsonElement, string> describe) =>
                    string.Join(' ', state.GetProperty(list).GetProperty("rows").EnumerateArray().Select(describe));
            });
        }
        catch (TimeoutException exception)
        {
            throw new TimeoutException($"{exception.Message} It shows {shown}.", exception);
        }

        static string NameOf(JsonElement row) => $"{row.GetProperty("name")}";
    }

    /// <summary>Returns when the tenants' jobs are stored. Each of their runs fails.</summary>
    private async Task<Replica> StartAsync(string[] tenants, Action<TenureBuilder>? add = null)
    {
        _tenants = tenants;
        Replica replica = await Replica.StartAsync(builder =>
        {
            TenureBuilder shop = builder.Services.UseInMemoryElections(_store).AddShop()
                .UseTenants<IServiceProvider>((_, _) => Task.FromResult(_tenants))
                .AddTenantJob<IServiceProvider>("bill", "0 0 29 2 *", (_, _, _) => throw new FormatException())
                .AddTenantJob<IServiceProvider>("remind", "0 0 29 2 *", (_, _, _) => throw new FormatException());
            add?.Invoke(shop);
        });
        await Eventually.IsTrueAsync("all are stored", async token =>
            (await replica.Jobs.ListJobsAsync(token)).Count(job => job.Name.Split(':')[0] is "bill" or "remind") == 2 * tenants.Length);
        return replica;
    }
}
