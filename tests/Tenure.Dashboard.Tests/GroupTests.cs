using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Playwright;
using Tenure.Testing.Elections;

namespace Tenure.Dashboard.Tests;

/// <summary>The groups of partitions in the store.</summary>
[Collection(nameof(Browser))]
[Trait("Category", "All")]
public sealed class GroupTests(Browser browser)
{
    private const string Markup = "<img src=x onerror=\"document.title='owned'\">";
    private const string Orders = ".group[data-key=orders]";

    [SkippableFact]
    public async Task A_group_is_a_grid_by_owner_with_its_moves_and_their_reasons_and_names_as_text()
    {
        IBrowser chromium = await browser.StartAsync();
        await using TenureCluster cluster = await TenureCluster.StartAsync();
        TaskCompletionSource mayEnd = new();
        using IHost first = await JoinAsync(cluster, "orders", Markup, 6, mayEnd.Task);
        using LeaderElection damaged = Candidates.Create(cluster, "damaged", "worker-2");
        await damaged.OpenRecord("group").TryWriteAsync("group 1\n<script>throw 1</script>"u8.ToArray(), expected: null, default);
        using LeaderElection ordinary = Candidates.Create(cluster, "bus.seat-1", "worker-2");
        await using Leadership leadership = await ordinary.CampaignAsync();
        await using OpenPage open = await OpenPage.OpenAsync(chromium, cluster.Members[0].ClientUrl);
        await open.ShowsAsync($"{Orders} .owners tr", $"{Markup}active6012345");
        await open.ShowsAsync(".group:first-child .condition.bad", "record is damaged");

        using IHost second = await JoinAsync(cluster, "orders", "web-2", 6, Task.CompletedTask);

        await open.ShowsAsync($"{Orders} .condition", "3 partitions moving");
        (await open.Page.Locator($"{Orders} span.moving[title$='moves to web-2']").CountAsync()).ShouldBe(3);
        (await open.Page.EvaluateAsync<string[]>(AccessTests.FindFaint)).ShouldBeEmpty();
        mayEnd.SetResult();
        await open.ShowsAsync($"{Orders} .owners tr", "web-2active3");
        await open.Page.Locator($"{Orders} summary").ClickAsync();
        await open.ShowsAsync($"{Orders} .changes tr", "3partitions moved to balance the load");
        await open.ShowsAsync($"{Orders} .changes tr", $"'{Markup}' joined");
        (await open.Page.Locator("#groups img, #groups script").CountAsync()).ShouldBe(0);
        (await open.Page.EvaluateAsync<string[]>(AccessTests.FindFaults)).ShouldBeEmpty();

        await open.ShowsAsync("#election-rows tr", "bus.seat-1");
        await open.ShowsAsync("#election-rows tr", $"(group) {Markup}");
        (await open.Page.Locator("#election-rows tr").CountAsync()).ShouldBe(2);
        await open.Page.GetByLabel("Search").FillAsync("ORDERS");
        await open.ShowsAsync("#election-rows tr", "orders.seat-");
        (await open.Page.Locator(".group").CountAsync()).ShouldBe(1);
        await Task.WhenAll(first.StopAsync(), second.StopAsync());
    }

    [SkippableFact]
    public async Task Ten_thousand_partitions_fit_a_screen_and_a_phone_and_disappear_when_users_are_enabled()
    {
        IBrowser chromium = await browser.StartAsync();
        await using TenureCluster cluster = await TenureCluster.StartAsync();
        using IHost member = await JoinAsync(cluster, "orders", "web-1", 10_000, Task.CompletedTask);
        await using OpenPage open = await OpenPage.OpenAsync(chromium, cluster.Members[0].ClientUrl);

        await open.ShowsAsync($"{Orders} .owners tr", "web-1active10,000");
        (await open.Page.Locator($"{Orders} .grid span").CountAsync()).ShouldBe(10_000);
        (await open.Page.Locator(Orders).BoundingBoxAsync())!.Height.ShouldBeLessThan(600);
        await open.Page.SetViewportSizeAsync(360, 740);
        await Eventually.IsTrueAsync(
            "it fits a phone", async _ => await open.Page.EvaluateAsync<int>("() => document.documentElement.scrollWidth") <= 360);

        await member.StopAsync();
        await open.ShowsAsync($"{Orders} .condition.bad", "no member runs");
        Etcdctl etcdctl = new(cluster.Endpoints);
        await etcdctl.RunAsync("user", "add", "root:top");
        await etcdctl.RunAsync("auth", "enable");
        await open.ShowsAsync("#no-elections", "because users are enabled");
        (await open.Page.Locator(".group").CountAsync()).ShouldBe(0);
    }

    /// <param name="mayEnd">Cancelled work goes on until this task completes.</param>
    private static async Task<IHost> JoinAsync(TenureCluster cluster, string group, string member, int count, Task mayEnd)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services
            .AddLeaderElection(group, options =>
                (options.CandidateId, options.LeaseDuration, options.DrainTimeout) = (member, Eventually.Deadline, Eventually.Deadline))
            .UseEtcd(cluster.Endpoints.Split(','))
            .RunForEachPartition(
                count,
                async (_, _, _, lost) =>
                {
                    await Task.Delay(Timeout.Infinite, lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                    await mayEnd;
                },
                options => options.SettleTime = TimeSpan.Zero);
        IHost host = builder.Build();
        await host.StartAsync();
        return host;
    }
}
