using PuppeteerSharp;

namespace Tenure.Dashboard.Tests.Deployment;

/// <summary>The dashboard as it is deployed: two replicas on MariaDB, behind nginx, with a login through OpenID Connect.</summary>
[Collection(nameof(Browser))]
[Trait("Category", "All")]
public sealed class DeploymentTests
{
    private const string Job = "invoices";
    private const string LeapDay = "0 0 29 2 *";
    private const string Request = $"requested run-again 2024-02-29T00:00:00+00:00 for '{Job}'";

    private static readonly DateTimeOffset Night = new(2024, 2, 29, 0, 0, 0, TimeSpan.Zero);

    private int _runs;
    private int _effects;

    [SkippableTheory]
    [InlineData("Chromium")]
    [InlineData("Firefox")]
    public async Task Two_operators_who_confirm_the_same_failed_tick_run_it_once(string browserName)
    {
        await using IBrowser browser = await (browserName == "Firefox" ? Browser.StartFirefoxAsync() : Browser.StartChromiumAsync());
        await using Nginx proxy = new();
        await using MySqlServer database = await MySqlServer.StartMariaDbAsync();
        await using LoginServer login = await LoginServer.StartAsync(proxy.Url + DeployedReplica.CallbackPath);
        using TempFolder keys = new();
        await using DeployedReplica first = await DeployedReplica.StartAsync("web-1", database, login, keys, AddJobs);
        await using DeployedReplica second = await DeployedReplica.StartAsync("web-2", database, login, keys, AddJobs);
        await proxy.StartAsync(first.Address, second.Address);
        ScheduledJob job = first.Jobs.GetJob(Job);
        await Eventually.IsTrueAsync("the job is stored", async token => await job.GetStatusAsync(token) is not null);
        await job.RunAgainAsync(Night);
        await using OperatorPage ada = await OperatorPage.OpenAsync(browser, proxy, login);
        await OpenDialogAsync(ada, "ada");
        await using OperatorPage bob = await OperatorPage.OpenAsync(browser, proxy, login);
        await OpenDialogAsync(bob, "bob");

        await ada.ClickAsync("#confirm-submit");
        await ada.ShowsAsync("#run-rows tr", "run againsucceeded");
        await bob.ClickAsync("#confirm-submit");

        await bob.ShowsAsync("#confirm-error", "nothing was done");
        await bob.ShowsAsync("#summary", "No problems");
        Volatile.Read(ref _effects).ShouldBe(1);
        string[] log = [.. first.Log, .. second.Log];
        log.ShouldContain($"Dashboard: 'ada' {Request}");
        log.ShouldContain(line => line.StartsWith($"Dashboard: 'bob' {Request}, which failed: ", StringComparison.Ordinal));
        (first.HasServedApi, second.HasServedApi).ShouldBe((true, true));

        await SearchShouldSurviveReloadAsync(ada);
        await ada.ClearCookiesAsync();
        await ada.ShowsAsync("#stale", "Your login has expired");
        ada.Complaints.Concat(bob.Complaints).ShouldBeEmpty();
    }

    private static async Task OpenDialogAsync(OperatorPage page, string user)
    {
        await page.TypeAsync("#username", user);
        await page.TypeAsync("#password", LoginServer.Password);
        await page.SubmitAsync("#log-in");
        await page.ShowsAsync("#summary", "1 job needs attention");
        await page.ClickAsync("#job-rows a", Job);
        await page.ClickAsync(".actions button", "Run the failed tick again");
        await page.ShowsAsync("#confirm-text", "runs with its own time");
    }

    private static async Task SearchShouldSurviveReloadAsync(OperatorPage page)
    {
        await page.TypeAsync("#search", "news");
        await page.ShowsAsync("#job-rows tr:only-child", "newsletter");

        await page.ReloadAsync();

        await page.ShowsAsync("#job-rows tr", "newsletter");
        (await page.ValueOfAsync("#search")).ShouldBe("news");
        await page.ShowsAsync("#job-rows tr:only-child", "newsletter");
    }

    private void AddJobs(TenureBuilder shop) => shop
        .AddJob<IServiceProvider>(Job, LeapDay, (_, _) => FailOnce(), job => job.Attempts = 1)
        .AddJob<IServiceProvider>("newsletter", LeapDay, (_, _) => Task.CompletedTask);

    /// <summary>The effect is outside the database, so no transaction keeps it from happening twice.</summary>
    private Task FailOnce()
    {
        if (Interlocked.Increment(ref _runs) == 1) throw new IOException("The mail server is down.");
        Interlocked.Increment(ref _effects);
        return Task.CompletedTask;
    }
}
