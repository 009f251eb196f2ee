using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;

namespace Tenure.Dashboard.Tests.Application;

/// <summary>An action on the page applies to what its operator saw, and only once.</summary>
[Collection(nameof(Browser))]
public sealed class OperatorTests(Browser browser) : IAsyncLifetime
{
    private readonly ConcurrentQueue<DateTimeOffset> _effects = [];
    private readonly List<OpenPage> _pages = [];
    private volatile Func<CancellationToken, Task> _work = _ => Task.CompletedTask;
    private CancellationToken _lost;
    private Replica _replica = null!;

    private ScheduledJob Job => _replica.Jobs.GetJob("invoices");

    public async Task InitializeAsync() => _replica = await Replica.StartAsync(builder => builder.Services.AddShop()
        .AddJob<IServiceProvider>("invoices", "0 0 29 2 *", async (_, tick, lost) =>
        {
            await _work(lost);
            _effects.Enqueue(tick.Time);
        })
        .AddJob<IServiceProvider>("sync", "@every 1s", Replica.Succeed)
        .ConfigureElections(election => election.Configure(options => options.DrainTimeout = TimeSpan.FromSeconds(1))));

    public async Task DisposeAsync()
    {
        await _replica.DisposeAsync();
        foreach (OpenPage page in _pages) await page.DisposeAsync();
    }

    [SkippableFact]
    public async Task Two_operators_who_repair_one_tick_cause_one_effect()
    {
        await FailAsync();
        OpenPage ada = await OpenAsync(), bob = await OpenAsync();
        await ada.BeginAsync("Run the failed tick again");
        await bob.BeginAsync("Run the failed tick again");
        await ada.ConfirmAsync();
        await StatusAsync(status => status.FailedTicks is []);

        await bob.ConfirmAsync();

        await bob.ShowsAsync("#confirm-error", "nothing was done: that tick has had a run, which has succeeded");
        await bob.PollAsync("#run-rows tr", "run againsucceeded");
        (await Job.GetStatusAsync())!.PendingReruns.ShouldBeEmpty();
        _effects.ShouldHaveSingleItem();
    }

    [SkippableFact]
    public async Task A_dismissal_leaves_the_ticks_that_have_failed_since_the_dialog_opened()
    {
        await FailAsync();
        OpenPage open = await OpenAsync();
        await open.BeginAsync("Dismiss failures");
        DateTimeOffset second = await FailAsync(), third = await FailAsync();

        await open.ConfirmAsync();

        await open.ShowsAsync("#notice", "was accepted");
        (await Job.GetStatusAsync())!.FailedTicks.ShouldBe([third, second]);
        await open.PollAsync("#job-facts", "Conditionfailing");
    }

    [SkippableFact]
    public async Task A_cancellation_leaves_the_run_that_has_begun_since_the_dialog_opened()
    {
        TaskCompletionSource first = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await HangAsync(first.Task);
        OpenPage open = await OpenAsync();
        await open.BeginAsync("Cancel run");
        first.SetResult();
        await StatusAsync(status => status.Runs[0].Result == RunResult.Succeeded);
        await HangAsync();

        await open.ConfirmAsync();

        await open.ShowsAsync("#confirm-error", "nothing was done");
        (await Job.GetStatusAsync())!.Runs[0].IsCancellationRequested.ShouldBeFalse();
    }

    [SkippableFact]
    public async Task A_second_press_after_a_lost_response_starts_no_second_run()
    {
        OpenPage open = await OpenAsync();
        await open.Page.RouteAsync("**/jobs/run", LoseResponseAsync, new() { Times = 1 });
        await open.BeginAsync("Run now");
        await open.ConfirmAsync();
        await open.ShowsAsync("#confirm-error", "The action may have taken effect");
        await StatusAsync(status => status.Runs is [{ Result: RunResult.Succeeded }]);

        await open.ConfirmAsync();

        await open.ShowsAsync("#confirm-error", "Your first request may have caused this");
        (await Job.GetStatusAsync())!.IsRunRequested.ShouldBeFalse();
        _effects.ShouldHaveSingleItem();

        static async Task LoseResponseAsync(IRoute route)
        {
            await route.FetchAsync();
            await route.AbortAsync();
        }
    }

    [SkippableFact]
    public async Task A_tick_that_has_succeeded_runs_again_only_with_consent()
    {
        await Job.RunNowAsync();
        DateTimeOffset tick = (await StatusAsync(status => status.Runs is [{ Result: RunResult.Succeeded }])).Runs[0].Tick.Time;
        OpenPage open = await OpenAsync();
        await open.ShowsAsync("#run-rows tr", "succeeded");
        await open.BeginAsync("Run a past tick");
        ILocator field = open.Page.Locator("#confirm-field input");
        (await field.InputValueAsync()).ShouldBeEmpty();

        await field.FillAsync("2024-02-29T01:00:00+1:00");
        await open.ShowsAsync("#confirm-consent", "may have succeeded");
        await field.FillAsync($"{tick.ToOffset(TimeSpan.FromHours(2)):O}");
        await field.PressAsync("Enter");

        await open.ShowsAsync("#confirm-consent", "This tick has succeeded");
        (await open.Page.EvaluateAsync<bool>("() => byId('confirm-form').checkValidity()")).ShouldBeFalse();
        _replica.Log.ShouldBeEmpty();
        await open.Page.CheckAsync("#confirm-consent input");
        await open.ConfirmAsync();
        await StatusAsync(status => status.Runs is [{ Result: RunResult.Succeeded }, _]);
        _effects.ShouldBe([tick, tick]);
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_cancelled_run_reads_cancelled_and_is_no_problem()
    {
        await HangAsync();
        OpenPage open = await OpenAsync();
        await open.BeginAsync("Cancel run");

        await open.ConfirmAsync();

        await open.PollAsync("#job-facts", "Conditioncancelled");
        await open.PollAsync("#run-rows tr", "by handcancelled");
        await open.PollAsync("#summary", "No problems");
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_cancelled_run_does_not_bring_back_a_failure_that_was_repaired()
    {
        await FailAsync();
        OpenPage open = await OpenAsync();
        await open.BeginAsync("Run the failed tick again");
        await open.ConfirmAsync();
        await StatusAsync(status => status.FailedTicks is []);
        await HangAsync();
        await open.PollAsync("#job-facts", "Conditionrunning");

        await open.BeginAsync("Cancel run");
        await open.ConfirmAsync();

        await open.PollAsync("#job-facts", "Conditioncancelled");
        await open.PollAsync("#summary", "No problems");
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_cancelled_run_that_has_finished_its_work_runs_again_only_with_consent()
    {
        TaskCompletionSource work = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await HangAsync(work.Task);
        await Job.CancelRunAsync();
        await Eventually.IsTrueAsync("the run has been cancelled", () => _lost.IsCancellationRequested);
        work.SetResult();
        await StatusAsync(status => status.Runs[0].Result == RunResult.Failed);
        OpenPage open = await OpenAsync();

        await open.Page.Locator("#run-rows").GetByText("Run again", new() { Exact = true }).ClickAsync();

        await open.ShowsAsync("#confirm-consent", "its work may have finished");
        (await open.Page.EvaluateAsync<bool>("() => byId('confirm-form').checkValidity()")).ShouldBeFalse();
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task Back_closes_a_dialog()
    {
        OpenPage open = await OpenAsync();
        await open.BeginAsync("Pause");

        await open.Page.GoBackAsync();

        await open.Page.Locator("#confirm").WaitForAsync(new() { State = WaitForSelectorState.Hidden });
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_replica_that_hangs_makes_the_page_stale_within_five_seconds()
    {
        OpenPage open = await OpenAsync(job: null);
        await open.Page.Clock.InstallAsync();
        await open.PollAsync("#summary", "No problems");
        await open.Page.RouteAsync("**/api/state*", _ => { });
        await open.Page.EvaluateAsync("() => { refresh(); }");

        await open.Page.Clock.RunForAsync(5000);

        (await open.Page.InnerTextAsync("#summary")).ShouldBe("The state is unknown");
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task On_a_phone_a_running_job_reads_running()
    {
        await HangAsync();
        OpenPage open = await OpenAsync(job: null);
        await open.Page.SetViewportSizeAsync(360, 740);

        await open.PollAsync("#job-rows tr:has-text('invoices') td:visible", "running");
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_focused_button_never_becomes_another_action()
    {
        OpenPage details = await OpenAsync(), list = await OpenAsync(job: null);
        await details.Page.Locator("#job-actions").GetByText("Run now").FocusAsync();
        await list.Page.GetByLabel("Run now: invoices").FocusAsync();

        await FailAsync();

        await details.PollAsync("#job-actions", "Run the failed tick again");
        (await details.Page.EvaluateAsync<string>("() => document.activeElement.textContent")).ShouldBe("Run now");
        await list.PollAsync("#job-rows button", "Run again");
        (await list.Page.EvaluateAsync<string>("() => document.activeElement.tagName")).ShouldBe("TD");
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task The_ticks_of_a_pause_show_while_it_lasts()
    {
        OpenPage open = await OpenAsync("sync");
        await open.BeginAsync("Pause");

        await open.ConfirmAsync();

        await open.PollAsync("#skip-rows tr", "the job is paused");
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task The_frames_of_libraries_do_not_push_the_log_off_the_screen()
    {
        _work = _ =>
        {
            IEnumerable<int> rows = Enumerable.Range(0, 1).Select<int, int>(_ => throw new FormatException());
            for (int layer = 0; layer < 40; layer++) rows = rows.TakeWhile(row => row >= 0);
            return Task.FromResult(rows.Sum());
        };
        await Job.RunNowAsync();

        OpenPage open = await OpenAsync();

        await open.PollAsync(".stack .own", nameof(OperatorTests));
        (await open.Page.Locator(".stack .library").CountAsync()).ShouldBeGreaterThan(30);
        (await open.Page.Locator(".stack").BoundingBoxAsync())!.Height.ShouldBeLessThan(250);
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task No_link_leads_to_a_page_that_the_site_may_lack()
    {
        OpenPage open = await OpenAsync(job: null);

        await open.ShowsAsync("#job-rows", "invoices");

        (await open.Page.Locator("a:not([href^='#']):visible").CountAsync()).ShouldBe(0);
    }

    private async Task<OpenPage> OpenAsync(string? job = "invoices")
    {
        OpenPage open = await OpenPage.OpenAsync(await browser.StartAsync(), _replica.Url);
        _pages.Add(open);
        open.RequestsMayFail = true;
        if (job is not null) await open.Page.GetByRole(AriaRole.Link, new() { Name = job, Exact = true }).ClickAsync();
        return open;
    }

    private Task<JobStatus> StatusAsync(Func<JobStatus, bool> condition) => Eventually.HasAsync(
        "the job has the expected status", async token => await Job.GetStatusAsync(token) is { } job && condition(job) ? job : null);

    /// <summary>Returns the tick of a requested run when it has failed. Later runs succeed.</summary>
    private async Task<DateTimeOffset> FailAsync()
    {
        int before = (await StatusAsync(_ => true)).FailedTicks.Count;
        _work = _ => throw new FormatException();
        await Job.RunNowAsync();
        JobStatus failed = await StatusAsync(status => status.FailedTicks.Count > before);
        _work = _ => Task.CompletedTask;
        return failed.FailedTicks[0];
    }

    private async Task HangAsync(Task? until = null)
    {
        TaskCompletionSource began = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _work = lost =>
        {
            _lost = lost;
            began.SetResult();
            return until ?? Task.Delay(Timeout.Infinite, lost);
        };
        await Job.RunNowAsync();
        await began.Task.WaitAsync(Eventually.Deadline);
    }
}
