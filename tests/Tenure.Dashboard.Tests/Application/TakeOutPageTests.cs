using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;

namespace Tenure.Dashboard.Tests.Application;

/// <summary>An operator takes replicas out on the dashboard, and sees who waits.</summary>
[Collection(nameof(Browser))]
public sealed class TakeOutPageTests(Browser browser)
{
    private readonly InMemoryElections _store = new();

    [SkippableFact]
    public async Task A_worker_is_taken_out_and_put_back_from_the_page_of_another_replica()
    {
        IBrowser chromium = await browser.StartAsync();
        await using Replica web = await Replica.StartAsync(AddRelay);
        await Eventually.IsTrueAsync("it leads", () => web.App.Services.GetRequiredService<ILeaderStatus>().IsLeader);
        await using Replica worker = await Replica.StartAsync(AddRelay, map: _ => { }, name: "worker-1");
        await using OpenPage open = await OpenPage.OpenAsync(chromium, web.Url);
        await open.PollAsync("#election-rows .waiting", "worker-1 (");

        await PressAsync("Take out: worker-1");
        await open.PollAsync("#replica-rows", "taken out");
        worker.App.Services.GetRequiredService<TenureReplica>().IsTakenOut.ShouldBeTrue();
        await open.PollAsync("#election-rows .waiting", "nobody");
        await open.PollAsync("#summary", "No problems");
        await PageTests.ShouldBeAccessibleAsync(open);

        await PressAsync("Take out: web-1", "nothing will run");
        await open.PollAsync("#summary", "Nothing runs: all replicas are taken out");
        await PressAsync("Put back: worker-1");
        await open.PollAsync("#election-rows", "worker-1");
        web.Log.ShouldContain("Dashboard: 'ada' requested take-out for 'worker-1'");

        async Task PressAsync(string button, string text = "")
        {
            await open.Page.GetByRole(AriaRole.Button, new() { Name = button }).ClickAsync();
            await open.ShowsAsync("#confirm-text", text);
            await open.ConfirmAsync();
            await open.Page.Locator("#confirm").WaitForAsync(new() { State = WaitForSelectorState.Hidden });
        }
    }

    [Fact]
    public async Task The_action_needs_the_right_to_act_and_a_replica_that_is_not_ambiguous()
    {
        await using Replica web = await Replica.StartAsync(AddRelay), twin = await Replica.StartAsync(
            AddRelay, app => app.MapTenure("/tenure", page => page.ReadOnly = true).RequireAuthorization("staff"));
        await Eventually.IsTrueAsync("both report", async _ =>
            (await web.GetAsync("state")).GetProperty("replicas").GetProperty("rows").GetArrayLength() == 2);

        (await twin.PostAsync("replicas/take-out", new { name = "web-1" })).ShouldStartWith("403");
        (await web.PostAsync("replicas/take-out", new { name = "web-1" })).ShouldStartWith("400 Several replicas");
        (await web.PostAsync("replicas/take-out", new { name = "web-9" })).ShouldStartWith("404");
        (await web.PostAsync("replicas/stop", new { name = "web-1" })).ShouldStartWith("404");
        ((Replica[])[web, twin]).ShouldAllBe(replica => !replica.App.Services.GetRequiredService<TenureReplica>().IsTakenOut);
    }

    private void AddRelay(WebApplicationBuilder builder) => builder.Services.UseInMemoryElections(_store).AddShop()
        .RunWhileLeader<IServiceProvider>("relay", (_, token) => Task.Delay(Timeout.Infinite, token));
}
