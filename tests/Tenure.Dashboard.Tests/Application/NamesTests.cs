using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using Tenure.Testing.Elections;

namespace Tenure.Dashboard.Tests.Application;

/// <summary>The names of a group, on the pages of the application and of its server.</summary>
[Collection(nameof(Browser))]
[Trait("Category", "All")]
public sealed class NamesTests(Browser browser)
{
    private const string Hostile = "z/../%2F<img src=x onerror=\"document.title='owned'\">?&+é";
    private const string FirstRow = ".names tbody tr:first-child";

    private volatile string[] _names =
        [Hostile, "\u202E".PadLeft(128, 'W'), .. Enumerable.Range(10, 28).Select(number => $"t{number}")];

    [SkippableFact]
    public async Task Names_are_text_and_are_paged_searched_released_and_refreshed()
    {
        IBrowser chromium = await browser.StartAsync();
        await using TenureCluster cluster = await TenureCluster.StartAsync();
        using LeaderElection election = Candidates.Create(cluster, "outbox", "operator");
        await StoredSuspect.SetAsideAsync(election, Hostile);
        await using Replica replica = await Replica.StartAsync(builder => Join(builder, cluster));
        await using OpenPage server = await OpenPage.OpenAsync(chromium, cluster.Members[0].ClientUrl);
        await server.PollAsync(".layout", "29 of 30 names running");
        (await server.Page.Locator(".names td button").CountAsync()).ShouldBe(0);

        await using OpenPage open = await OpenPage.OpenAsync(chromium, replica.Url);
        await open.ShowsAsync("#summary", "1 tenant");
        (await open.Page.Locator(".grid span").CountAsync()).ShouldBe(0);
        await open.ShowsAsync(".owners tr", "web-1active30 names");
        await open.ShowsAsync(FirstRow, $"{Hostile}web-1set aside until");
        await open.Page.GetByRole(AriaRole.Button, new() { Name = "Next" }).ClickAsync();
        await open.ShowsAsync(FirstRow, "t28web-1running");
        await open.ShowsAsync(".names nav", "21 to 30 of 30");
        await open.Page.GetByLabel("Search").FillAsync("T37");
        await open.ShowsAsync(FirstRow, "t37");
        await server.Page.GetByLabel("Search").FillAsync("T37");
        await server.ShowsAsync(FirstRow, "t37");
        await open.Page.GetByLabel("Search").FillAsync("w");
        await open.ShowsAsync(FirstRow, Hostile);
        await open.ShowsAsync(".names tbody th", "WW\uFFFD");
        await PageTests.ShouldBeAccessibleAsync(open);

        await ConfirmAsync(open, "Release");
        _names = [.. _names, "new"];
        await ConfirmAsync(open, "Refresh names");
        await server.PollAsync(".layout", "31 of 31 names running");
        (await open.Page.Locator("main img").CountAsync()).ShouldBe(0);
        replica.Log.ShouldContain($"Dashboard: 'ada' requested release {Hostile} for 'outbox'");
        (await replica.PostAsync("groups/release", new { name = "outbox" })).ShouldBe("400 The request needs 'key'.");
        (await replica.PostAsync("groups/release", new { name = "outbox", key = "nobody" })).ShouldStartWith("409 ");
    }

    private static async Task ConfirmAsync(OpenPage open, string label)
    {
        await open.Page.ClickAsync($".group button:text-is('{label}')");
        await open.Page.ClickAsync("#confirm-submit");
        await open.ShowsAsync("#notice", $"“{label}” was accepted");
    }

    private void Join(WebApplicationBuilder builder, TenureCluster cluster) => builder.Services
        .AddLeaderElection("outbox")
        .UseEtcd(cluster.Endpoints.Split(','))
        .RunForEachName(
            (_, _) => Task.FromResult(_names.AsEnumerable()),
            (_, _, _, lost) => Task.Delay(Timeout.Infinite, lost),
            group =>
            {
                group.SettleTime = TimeSpan.Zero;
                group.NamesInterval = TimeSpan.FromHours(1);
            });
}
