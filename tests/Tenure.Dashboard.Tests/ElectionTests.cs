using Microsoft.Playwright;

namespace Tenure.Dashboard.Tests;

/// <summary>The elections in the store, with what their users have named them.</summary>
[Collection(nameof(Browser))]
public sealed class ElectionTests(Browser browser)
{
    [SkippableFact]
    public async Task A_leader_with_its_token_its_lease_and_its_predecessor()
    {
        IBrowser chromium = await browser.StartAsync();
        await using TenureCluster cluster = await TenureCluster.StartAsync();
        using LeaderElection first = Candidates.Create(cluster, "billing", "worker-1");
        using LeaderElection second = Candidates.Create(cluster, "billing", "worker-2");
        await using OpenPage open = await OpenPage.OpenAsync(chromium, cluster.Members[0].ClientUrl);

        Leadership former = await first.CampaignAsync();
        ValueTask<Leadership> waiting = second.CampaignAsync();
        await open.ShowsAsync("#election-rows tr", "worker-1");
        await open.ShowsAsync("#election-rows tr", "of 15 s");
        await former.ResignAsync();
        Leadership present = await waiting;

        await open.ShowsAsync("#election-rows tr", "worker-2");
        await open.ShowsAsync("#election-rows tr", $"{present.Token.Number}");
        await open.Page.GetByRole(AriaRole.Button, new() { Name = "billing" }).ClickAsync();
        await open.ShowsAsync("#election-rows li", $"worker-1, token {former.Token.Number}, from ");
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_former_leader_whose_writes_are_refused()
    {
        IBrowser chromium = await browser.StartAsync();
        await using TenureCluster cluster = await TenureCluster.StartAsync();
        using FencedKeys keys = FencedKeys.Open("billing", Candidates.Options(cluster));
        using LeaderElection candidate = Candidates.Create(cluster, "billing", "worker-1");
        await using OpenPage open = await OpenPage.OpenAsync(chromium, cluster.Members[0].ClientUrl);
        await open.ShowsAsync("#no-refused", "no former leader has tried to write");
        Leadership leadership = await candidate.CampaignAsync();
        await keys.PutAsync("invoices/next", "1"u8.ToArray(), leadership.Token);
        await open.ShowsAsync("#election-rows tr", "worker-1");
        await leadership.ResignAsync();

        await Should.ThrowAsync<FenceRefusedException>(() => keys.PutAsync("invoices/next", "2"u8.ToArray(), leadership.Token));

        await open.ShowsAsync("#refused-rows tr", "worker-1");
        await open.ShowsAsync("#refused-rows tr", "invoices/next");
    }

    [SkippableFact]
    public async Task A_name_with_markup_stays_text()
    {
        const string Markup = "<img src=x onerror=\"document.title='owned'\">";
        IBrowser chromium = await browser.StartAsync();
        await using TenureCluster cluster = await TenureCluster.StartAsync();
        using LeaderElection candidate = Candidates.Create(cluster, Markup, "<script>throw 1</script>");
        await candidate.CampaignAsync();

        await using OpenPage open = await OpenPage.OpenAsync(chromium, cluster.Members[0].ClientUrl);

        await open.ShowsAsync("#election-rows tr", Markup);
        await open.ShowsAsync("#election-rows tr", "<script>throw 1</script>");
        (await open.Page.Locator("#election-rows img, #election-rows script").CountAsync()).ShouldBe(0);
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_search_finds_one_of_many()
    {
        IBrowser chromium = await browser.StartAsync();
        await using TenureCluster cluster = await TenureCluster.StartAsync();
        await Crowd.StandAsync(cluster.Members[0].ClientUrl, 200);
        await using OpenPage open = await OpenPage.OpenAsync(chromium, cluster.Members[0].ClientUrl);
        await open.ShowsAsync("#more-elections", "Show more of 200");

        await open.Page.GetByLabel("Search").FillAsync("ELECTION-017");

        await Eventually.IsTrueAsync("one row is left", async _ => await open.Page.Locator("#election-rows tr").CountAsync() == 1);
        await open.ShowsAsync("#election-rows tr", "election-017");
    }
}
