using Microsoft.Playwright;
using Tenure.Testing.Elections;

namespace Tenure.Dashboard.Tests;

/// <summary>The scheduled jobs in the store.</summary>
[Collection(nameof(Browser))]
public sealed class JobTests(Browser browser)
{
    private const string Markup = "<img src=x onerror=\"document.title='owned'\">: 100%";

    [SkippableFact]
    public async Task Jobs_come_before_the_cluster_with_their_runs_and_their_names_as_text()
    {
        IBrowser chromium = await browser.StartAsync();
        await using TenureCluster cluster = await TenureCluster.StartAsync();
        await using EtcdJobs jobs = await EtcdJobs.StartAsync(
            cluster.Endpoints,
            (Markup, "@every 1s", () => Task.CompletedTask),
            ("report", "0 0 29 2 *", () => throw new FormatException()));
        using LeaderElection damaged = Candidates.Create(cluster, "damaged", "worker-2");
        await damaged.OpenRecord("schedule").TryWriteAsync("schedule 1\n<script>throw 1</script>"u8.ToArray(), expected: null, default);
        await using OpenPage open = await OpenPage.OpenAsync(
            chromium, cluster.Members[0].ClientUrl, new() { ViewportSize = new() { Width = 1100, Height = 700 }, TimezoneId = "UTC" });
        const string Report = "#job-rows tr[data-key^=report]";

        await open.ShowsAsync(Report, "0 0 29 2 * (UTC)none yetin ");
        (await open.Page.GetAttributeAsync($"{Report} time", "title")).ShouldStartWith("Feb 29");
        await jobs["report"].RunNowAsync();
        await open.ShowsAsync(Report, "failed: FormatException");
        await open.ShowsAsync($"{Report} td.bad", "failing");
        await jobs["report"].PauseAsync();
        await open.ShowsAsync($"{Report} td.bad", "paused, 1 failed tick");
        await jobs["report"].DismissFailuresAsync();
        await open.ShowsAsync($"{Report} td.warn", "paused");

        await open.ShowsAsync("#job-rows tr:first-child", "record is damaged");
        await open.ShowsAsync("#job-rows tr", $"{Markup}@every 1s");
        await open.ShowsAsync("#job-rows tr", "ssucceeded");
        (await open.Page.Locator("#job-rows img, #job-rows script").CountAsync()).ShouldBe(0);
        (await open.Page.Locator("h2:visible").AllInnerTextsAsync()).Take(4)
            .ShouldBe(["Jobs", "Elections and locks", "Refused writes", "Who led the cluster"]);
        (await open.Page.EvaluateAsync<string[]>(AccessTests.FindFaults)).ShouldBeEmpty();
        (await open.Page.EvaluateAsync<string[]>(AccessTests.FindFaint)).ShouldBeEmpty();
        await open.Page.SetViewportSizeAsync(360, 740);
        await Eventually.IsTrueAsync(
            "it fits a phone", async _ => await open.Page.EvaluateAsync<int>("() => document.documentElement.scrollWidth") <= 360);

        await open.Page.GetByLabel("Search").FillAsync("REPO");
        await Eventually.IsTrueAsync("one row is left", async _ => await open.Page.Locator("#job-rows tr").CountAsync() == 1);
        await open.Page.ClickAsync($"{Report} a");
        await open.ShowsAsync("#run-rows tr", "by handfailed: FormatException");
        (await open.Page.Locator("button:visible").CountAsync()).ShouldBe(0);
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task Jobs_disappear_when_users_are_enabled()
    {
        IBrowser chromium = await browser.StartAsync();
        await using TenureCluster cluster = await TenureCluster.StartAsync();
        await (await EtcdJobs.StartAsync(cluster.Endpoints, ("payroll", "@daily", () => Task.CompletedTask))).DisposeAsync();
        using HttpClient http = new() { BaseAddress = new Uri(cluster.Members[0].ClientUrl) };
        await using OpenPage open = await OpenPage.OpenAsync(chromium, cluster.Members[0].ClientUrl);
        await open.ShowsAsync("#job-rows tr", "payroll");

        Etcdctl etcdctl = new(cluster.Endpoints);
        await etcdctl.RunAsync("user", "add", "root:top");
        await etcdctl.RunAsync("auth", "enable");

        await open.ShowsAsync("#no-elections", "because users are enabled");
        (await http.GetStringAsync(new Uri("/dashboard/state", UriKind.Relative))).ShouldNotContain("payroll");
        (await http.GetAsync(new Uri("/dashboard/job?name=payroll", UriKind.Relative))).IsSuccessStatusCode.ShouldBeFalse();
    }
}
