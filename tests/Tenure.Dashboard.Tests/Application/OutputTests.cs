using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Playwright;

namespace Tenure.Dashboard.Tests.Application;

/// <summary>The page says why a run has failed, and what a running one does.</summary>
[Collection(nameof(Browser))]
public sealed class OutputTests(Browser browser)
{
    private const string Markup = "<img src=x onerror=\"document.title='owned'\">";

    private volatile bool _isFixed;

    [SkippableFact]
    public async Task Two_clicks_lead_from_fifty_failed_tenants_to_the_line_of_code_and_all_run_again()
    {
        IBrowser chromium = await browser.StartAsync();
        InMemoryElections store = new();
        IEnumerable<string> tenants = Enumerable.Range(10, 50).Select(number => $"t{number}");
        await using Replica a = await Replica.StartAsync(Add), b = await Replica.StartAsync(Add, name: "web-2");
        await using Replica c = await Replica.StartAsync(Add, name: "web-3");
        await using Replica proxy = await PageTests.StartProxyAsync(a, b, c);
        await using OpenPage open = await OpenPage.OpenAsync(chromium, $"{proxy.App.Urls.Single()}/edge/tenure/");
        await open.Page.Clock.SetFixedTimeAsync("2001-01-01");
        await Eventually.IsTrueAsync("all are stored", async token => (await a.Jobs.ListJobsAsync(token)).Count == 50);
        await open.PollAsync("#job-rows tr:only-child", "bill50 tenants");
        string columns = await PositionsOfColumnsAsync(open);
        foreach (string tenant in tenants) await a.Jobs.GetJob("bill", tenant).RunNowAsync();
        await open.PollAsync("#summary", "50 tenants need attention");
        await open.PollAsync("#job-rows .tenant", nameof(TimeoutException));
        await open.PollAsync("#job-rows .tenants time", " s ago");
        (await PositionsOfColumnsAsync(open)).ShouldBe(columns);

        await open.Page.ClickAsync("#summary a");
        await open.Page.ClickAsync("#job-rows .tenant a");

        await open.PollAsync(".stack .own", "OutputTests.cs:line");
        await open.ShowsAsync(".origin", "OutputTests.Bill in ");
        (await open.Page.Locator(".origin").BoundingBoxAsync())!.Y.ShouldBeLessThan(open.Page.ViewportSize!.Height);
        await open.ShowsAsync(".stack", Markup);
        await open.ShowsAsync(".log", Markup);
        (await open.Page.Locator("main img").CountAsync()).ShouldBe(0);
        await PageTests.ShouldBeAccessibleAsync(open);

        _isFixed = true;
        await open.Page.ClickAsync("#summary a");
        await open.Page.ClickAsync("#bulk-actions button");
        await open.ShowsAsync("#confirm-submit", "Run 50 ticks again");
        await PageTests.ShouldBeAccessibleAsync(open);
        await open.Page.ClickAsync("#confirm-submit");
        await open.ShowsAsync("#notice", "Requested 50 failed ticks");
        await open.PollAsync("#summary", "No problems");
        await open.PollAsync("#details", "3 replicas");

        void Add(WebApplicationBuilder builder) => builder.Services.UseInMemoryElections(store).AddShop()
            .UseTenants<IServiceProvider>((_, _) => Task.FromResult(tenants))
            .AddTenantJob<IServiceProvider>("bill", Schedule.Never, (scope, _, tick, lost) => Bill(scope, tick, lost), KeepOutput);
    }

    [SkippableFact]
    public async Task Progress_is_live_and_a_selection_survives_it()
    {
        IBrowser chromium = await browser.StartAsync();
        using SemaphoreSlim step = new(0);
        await using Replica replica = await Replica.StartAsync(builder => builder.Services.AddShop()
            .AddJob<IServiceProvider>("import", Schedule.Never, ImportAsync, KeepOutput));
        await replica.Jobs.GetJob("import").RunNowAsync();
        await using OpenPage open = await OpenPage.OpenAsync(chromium, replica.Url);
        await open.Page.ClickAsync("#job-rows a");
        await open.PollAsync(".output p", "25%");
        await open.Page.Locator(".log div", new() { HasText = "file 1" }).SelectTextAsync();

        step.Release();
        await open.PollAsync(".output p", "50%");
        step.Release();
        await open.PollAsync(".output[open] summary", "succeeded");

        await open.ShowsAsync(".log", "file 2");
        (await open.Page.EvaluateAsync<string>("() => getSelection().toString()")).ShouldContain("file 1");

        async Task ImportAsync(IServiceProvider services, Tick tick, CancellationToken lost)
        {
            for (int file = 1; file <= 2; file++)
            {
                Log(services, $"file {file}");
                tick.ReportProgress(file, total: 4);
                await step.WaitAsync(lost);
            }
        }
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_page_that_hides_the_output_says_so()
    {
        IBrowser chromium = await browser.StartAsync();
        await using Replica replica = await Replica.StartAsync(
            builder => builder.Services.AddShop().AddJob<IServiceProvider>("bill", Schedule.Never, Bill, KeepOutput),
            app => app.MapTenure("/tenure", page => page.HideOutputAndMessages = true).RequireAuthorization("staff"));
        await replica.Jobs.GetJob("bill").RunNowAsync();
        await using OpenPage open = await OpenPage.OpenAsync(chromium, replica.Url);

        await open.Page.ClickAsync("#job-rows a");

        await open.PollAsync("#no-output", "This page hides the output");
    }

    private static Task<string> PositionsOfColumnsAsync(OpenPage open) => open.Page.EvaluateAsync<string>(
        "() => JSON.stringify([...document.querySelectorAll('#jobs thead th')].map(cell => cell.getBoundingClientRect()))");

    private static void KeepOutput(ScheduleOptions job) => job.KeepOutput = true;

    private static void Log(IServiceProvider services, string line) =>
        services.GetRequiredService<ILogger<OutputTests>>().Log(LogLevel.Warning, default, line, exception: null, (text, _) => text);

    private Task Bill(IServiceProvider services, Tick tick, CancellationToken lost)
    {
        Log(services, Markup);
        if (!_isFixed && tick.ScheduleName == "t47") throw new TimeoutException();
        return _isFixed ? Task.CompletedTask : throw new FormatException(Markup.PadRight(300, 'W'));
    }
}
