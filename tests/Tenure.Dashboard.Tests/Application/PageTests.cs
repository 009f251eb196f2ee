using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using Yarp.ReverseProxy.Forwarder;

namespace Tenure.Dashboard.Tests.Application;

/// <summary>The dashboard of an application in a browser.</summary>
[Collection(nameof(Browser))]
public sealed class PageTests(Browser browser)
{
    private const string Markup = "<img src=x onerror=\"document.title='owned'\">";
    private const string Hostile = $"../a%2F:{Markup}?&+é";
    private const string LeapDay = "0 0 29 2 *";

    [SkippableFact]
    public async Task A_failed_night_is_run_again_through_a_proxy_before_three_replicas()
    {
        IBrowser chromium = await browser.StartAsync();
        InMemoryElections store = new();
        ConcurrentQueue<DateTimeOffset> ticks = [];
        await using Replica a = await StartAsync("web-1"), b = await StartAsync("web-2"), c = await StartAsync("web-3");
        await using Replica proxy = await StartProxyAsync(a, b, c);
        DateTimeOffset night = new(2024, 2, 29, 0, 0, 0, TimeSpan.Zero);
        await using OpenPage open = await OpenPage.OpenAsync(chromium, $"{proxy.App.Urls.Single()}/edge/tenure/");
        open.RequestsMayFail = true;
        await a.Jobs.GetJob(Hostile).RunAgainAsync(night);

        await open.PollAsync("#summary", "1 job needs attention");
        await open.PollAsync("#job-rows button", "Run again");
        await open.Page.GetByRole(AriaRole.Link, new() { Name = Hostile }).PressAsync("Enter");
        await open.PollAsync("#run-rows td.bad", Markup);
        await a.Jobs.GetJob(Hostile).RunNowAsync();
        await open.PollAsync("#job-facts", "1 failed tick");
        await open.PollAsync("#summary", "1 job needs attention");
        await ShouldBeAccessibleAsync(open);
        await open.Page.Locator("#failure-rows button").First.PressAsync("Enter");
        await open.Page.Keyboard.PressAsync("Tab");
        await open.Page.Keyboard.PressAsync("Enter");
        await open.PollAsync("#run-rows tr", "run againsucceeded");
        await open.PollAsync("#summary", "No problems");
        ticks.Select(tick => tick == night).ShouldBe([true, false, true]);

        await ActAsync(open, "Rename", "invoices");
        await open.PollAsync("#job-name", "invoices");
        await ActAsync(open, "Remove");
        await open.ShowsAsync("#confirm-error", "cannot be removed, because this application has registered it");
        (await open.Page.Locator("main img").CountAsync()).ShouldBe(0);
        a.Log.Concat(b.Log).Concat(c.Log).ShouldContain($"Dashboard: 'ada' requested run-again 2024-02-29T00:00:00+00:00 for '{Hostile}'");

        Task<Replica> StartAsync(string name) => Replica.StartAsync(
            builder => builder.Services.UseInMemoryElections(store).AddShop()
                .AddJob<IServiceProvider>(Hostile, LeapDay, (_, tick, _) => FailOnce(tick)),
            name: name);

        Task FailOnce(Tick tick)
        {
            ticks.Enqueue(tick.Time);
            return ticks.Count == 1 ? throw new FormatException(Markup) : Task.CompletedTask;
        }
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task Ten_thousand_jobs_are_paged_filtered_and_searched_with_few_reads()
    {
        IBrowser chromium = await browser.StartAsync();
        CountingStore store = new();
        Dictionary<string, Schedule> schedules = new() { ["t5000"] = new("<b>") };
        await using Replica replica = await Replica.StartAsync(builder => builder.Services
            .AddShop(election => election.UseRecords((_, name) => store.Open(name)))
            .UseTenants<IServiceProvider>((_, _) => Task.FromResult(Enumerable.Range(0, 10_000).Select(number => $"t{number:0000}")))
            .AddTenantJob<IServiceProvider>(
                "statement", LeapDay, (_, _, _) => throw new FormatException(), job => job.KeepErrorMessages = false)
            .UseTenantSchedules<IServiceProvider>("statement", (_, _) => Task.FromResult(schedules)));
        await Eventually.IsTrueAsync("the jobs are stored", () => store.Writes >= 10_000);
        await replica.Jobs.GetJob("statement", "t9000").RunNowAsync();
        await using OpenPage open = await OpenPage.OpenAsync(chromium, replica.Url);

        await open.PollAsync("#job-rows tr:nth-child(2)", "t9000");
        await open.Page.ClickAsync("#job-rows .tenants th button");
        await open.ShowsAsync("#job-rows .tenant", "t0017");
        await open.Page.GetByText("Show all 10,000 tenants").ClickAsync();
        await open.PollAsync("#job-rows tr:first-child", "statement:t9000");
        await open.ShowsAsync("#job-rows tr:nth-child(2)", "statement:t5000");
        await open.ShowsAsync("#job-rows tr:nth-child(2)", "it waits, because '<b>'");
        await open.Page.ClickAsync("#next-jobs");
        await open.ShowsAsync("#job-range", "51 to 100 of 10,000");
        await open.ShowsAsync("#job-rows tr:first-child", "statement:t0048");
        await open.Page.GetByRole(AriaRole.Radio, new() { Name = "Problems 2" }).CheckAsync();
        await open.ShowsAsync("#job-rows tr:last-child", "statement:t5000");
        await open.Page.GetByLabel("Search").FillAsync("T9000");
        await open.Page.ClickAsync("#job-rows tr:only-child a");
        await open.ShowsAsync("#no-output", "set KeepOutput");
        await ActAsync(open, "Dismiss failures");
        await open.PollAsync("#summary", "1 tenant needs attention");

        int before = store.Reads;
        Stopwatch time = Stopwatch.StartNew();
        for (int viewer = 0; viewer < 5; viewer++) await replica.GetAsync("state?offset=7000");
        // Besides one read for each row, the set and the page poll a few records each second.
        (store.Reads - before).ShouldBeInRange(50, 70 + (int)(10 * time.Elapsed.TotalSeconds));
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task An_operator_controls_a_group_and_a_job()
    {
        IBrowser chromium = await browser.StartAsync();
        InMemoryElections store = new();
        await using Replica a = await Replica.StartAsync(Add), b = await Replica.StartAsync(Add, name: "web-2");
        await using OpenPage open = await OpenPage.OpenAsync(chromium, a.Url);

        await open.PollAsync(".owners tr", "web-2active2");
        await ActAsync(open, "Drain: web-2");
        await ActAsync(open, "Grow: orders", "6");
        await open.PollAsync(".owners tr", "web-1active6");
        await ActAsync(open, "Resume: web-2");
        await open.PollAsync(".owners tr", "web-2active3");
        await open.PollAsync("#election-rows tr", "relayweb-");
        await open.ShowsAsync("#no-refused", "None on the replicas that report");
        await ShouldBeAccessibleAsync(open);

        await open.Page.ClickAsync("#job-rows a");
        await ActAsync(open, "Run now");
        await open.PollAsync("#run-rows tr", "running");
        await ActAsync(open, "Cancel run");
        await open.PollAsync("#run-rows tr", "by handcancelled");

        void Add(WebApplicationBuilder builder)
        {
            builder.Services.UseInMemoryElections(store).AddShop()
                .AddJob<IServiceProvider>("report", LeapDay, (_, lost) => Task.Delay(Timeout.Infinite, lost))
                .RunWhileLeader<IServiceProvider>("relay", (_, lost) => Task.Delay(Timeout.Infinite, lost));
            builder.Services.AddLeaderElection("orders")
                .RunForEachPartition(4, (_, _, _, lost) => Task.Delay(Timeout.Infinite, lost), group => group.SettleTime = TimeSpan.Zero);
        }
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task A_skipped_tick_has_its_reason_and_can_be_run()
    {
        IBrowser chromium = await browser.StartAsync();
        await using Replica replica = await Replica.StartAsync(
            builder => builder.Services.AddShop().AddJob<IServiceProvider>("sync", "@every 1s", Replica.Succeed));
        await using OpenPage open = await OpenPage.OpenAsync(chromium, replica.Url);
        await open.Page.ClickAsync("#job-rows a");

        await ActAsync(open, "Pause");
        await open.PollAsync("#job-facts", "paused");
        Stopwatch pause = Stopwatch.StartNew();
        await Eventually.IsTrueAsync("two ticks have passed", () => pause.Elapsed.TotalSeconds > 2);
        await ActAsync(open, "Resume");

        await open.PollAsync("#job-facts", "ticks: the job was paused");
        await open.Page.ClickAsync("#skip-rows button");
        await open.Page.ClickAsync("#confirm-submit");
        await open.PollAsync("#run-rows tr", "run againsucceeded");
    }

    [SkippableFact]
    public async Task An_expired_login_and_a_store_that_is_down_replace_the_last_state()
    {
        IBrowser chromium = await browser.StartAsync();
        await using PostgresServer server = await PostgresServer.StartAsync();
        await using Replica replica = await Replica.StartAsync(
            builder => builder.Services.AddShop(election => election.UsePostgres(server.ConnectionString))
                .AddJob<IServiceProvider>("report", LeapDay, Replica.Succeed),
            app => app.MapTenure("/tenure", page => page.ReadOnly = true).RequireAuthorization("staff"));
        await using OpenPage open = await OpenPage.OpenAsync(chromium, replica.Url);
        await open.PollAsync("#job-rows td.good", "good");
        (await open.Page.Locator("button:visible").CountAsync()).ShouldBe(0);

        open.RequestsMayFail = true;
        replica.Role = null;
        await open.PollAsync("#stale", "Your login has expired");
        (await open.Page.TitleAsync()).ShouldStartWith("✖ The state is unknown");
        replica.Role = "operator";

        await TestRun.Choose<Func<Task>>(server.KillAsync, inLongRun: server.PauseAsync)();
        await open.PollAsync("#summary", "The backend cannot be reached");
        await open.PollAsync("#job-rows tr", "reportunknown");
        await TestRun.Choose<Func<Task>>(server.ServeAsync, inLongRun: server.ResumeAsync)();
        await open.PollAsync("#job-rows td.good", "good");
    }

    [SkippableFact]
    public async Task A_former_tenant_is_found_by_its_name_and_removed()
    {
        IBrowser chromium = await browser.StartAsync();
        string[] tenants = ["a", "b", Hostile];
        await using Replica replica = await Replica.StartAsync(builder => builder.Services.AddShop()
            .UseTenants<IServiceProvider>((_, _) => Task.FromResult(tenants))
            .AddTenantJob<IServiceProvider>("bill", LeapDay, (_, _, _) => Task.CompletedTask));
        ScheduledJob job = replica.Jobs.GetJob("bill", Hostile);
        await Eventually.HasAsync("the job is stored", job.GetStatusAsync);
        tenants = ["a", "b"];
        await replica.Jobs.RefreshAsync();
        await Eventually.IsTrueAsync("the tenant has left", async token => await job.GetStatusAsync(token) is null);
        await using OpenPage open = await OpenPage.OpenAsync(chromium, replica.Url);

        await open.Page.Locator("#search").FillAsync(Hostile);
        await open.PollAsync("#former-rows tr", $"bill:{Hostile}");
        await ShouldBeAccessibleAsync(open);
        await open.Page.Locator("#former-rows button").ClickAsync();
        await open.Page.Locator("#confirm-submit").ClickAsync();

        await open.ShowsAsync("#notice", "was accepted");
        (await replica.GetAsync($"state?search={Uri.EscapeDataString(Hostile)}")).GetProperty("formerJobs").GetArrayLength().ShouldBe(0);
    }

    [SkippableFact]
    public async Task A_repair_shows_its_plan_and_applies_only_that()
    {
        IBrowser chromium = await browser.StartAsync();
        MemoryFence fence = new(Hostile);
        TaskCompletionSource isAhead = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using Replica replica = await Replica.StartAsync(builder => builder.Services.UseInMemoryElections(new InMemoryElections())
            .AddLeaderElection(Hostile, options => options.RetryDelay = TimeSpan.FromSeconds(1)).WithFence(_ => fence)
            .RunWhileLeader(async (leadership, lost) =>
            {
                await isAhead.Task.WaitAsync(lost);
                await fence.RaiseAsync(leadership.Token, lost);
                await Task.Delay(Timeout.Infinite, lost);
            }));
        // At the startup, elections in memory lift their tokens by themselves.
        await fence.RaiseAsync(FencingToken.Create(Hostile, 9000, "former"));
        isAhead.SetResult();
        await using OpenPage open = await OpenPage.OpenAsync(chromium, $"{replica.App.Urls.Single()}/tenure/");
        open.RequestsMayFail = true;

        await open.Page.ClickAsync("#repair-open");
        await open.ShowsAsync("#repair-steps", "lift its tokens above 1009000");
        (await open.Page.Locator("main img").CountAsync()).ShouldBe(0);
        await ShouldBeAccessibleAsync(open);
        (await open.Page.EvaluateAsync<string>("async () => (await post('repair/apply', { plan: 'other' }, 60000)).error"))
            .ShouldStartWith("The plan has changed");
        await open.Page.ClickAsync("#repair-submit");

        await open.ShowsAsync("#notice", "Repaired 1 of 1 problem");
        await Eventually.IsTrueAsync(
            "the fence accepts a leader", async ended => (await fence.GetStatusAsync(ended)).Highest!.Number > 1009000);
        await open.Page.ClickAsync("#repair-open");
        await open.ShowsAsync("#repair-text", "nothing needs a repair");
    }

    private static async Task ActAsync(OpenPage open, string button, string? value = null)
    {
        await open.BeginAsync(button);
        if (value is not null) await open.Page.FillAsync("#confirm-field input", value);
        await open.ConfirmAsync();
    }

    internal static async Task ShouldBeAccessibleAsync(OpenPage open)
    {
        (await open.Page.EvaluateAsync<string[]>(AccessTests.FindFaults)).ShouldBeEmpty();
        foreach (ColorScheme scheme in (ColorScheme[])[ColorScheme.Light, ColorScheme.Dark])
        {
            await open.Page.EmulateMediaAsync(new() { ColorScheme = scheme });
            (await open.Page.EvaluateAsync<string[]>(AccessTests.FindFaint)).ShouldBeEmpty();
        }

        await open.Page.SetViewportSizeAsync(360, 740);
        (await open.Page.EvaluateAsync<int>("() => document.documentElement.scrollWidth")).ShouldBeLessThanOrEqualTo(360);
    }

    /// <summary>Strips the prefix <c>/edge</c>, replaces the host, and sends each request to the next replica.</summary>
    internal static Task<Replica> StartProxyAsync(params Replica[] replicas)
    {
        int requests = 0;
        return Replica.StartAsync(
            builder => builder.Services.AddHttpForwarder().AddSingleton(_ => new HttpMessageInvoker(new SocketsHttpHandler())),
            app => app.Map("/edge/{**rest}", ForwardAsync));

        async Task ForwardAsync(HttpContext http, string rest, IHttpForwarder forwarder, HttpMessageInvoker client)
        {
            http.Request.Path = $"/{rest}";
            await forwarder.SendAsync(http, replicas[Interlocked.Increment(ref requests) % replicas.Length].App.Urls.Single(), client);
        }
    }
}
