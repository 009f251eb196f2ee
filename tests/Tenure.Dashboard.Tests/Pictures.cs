using System.Diagnostics;
using Microsoft.Playwright;
using Tenure.Dashboard.Tests.Application;
using Tenure.Testing.Elections;

namespace Tenure.Dashboard.Tests;

/// <summary>
/// Plays an incident on a real cluster, and takes the manual's pictures of it. After <c>./test Dashboard</c>, run
/// <c>dotnet artifacts/bin/Tenure.Dashboard.Tests/release/Tenure.Dashboard.Tests.dll pictures docs/images</c>.
/// </summary>
internal static class Pictures
{
    public static async Task<int> TakeAsync(string folder)
    {
        Browser browser = new();
        IBrowser chromium = await browser.StartAsync();
        await ApplicationPicture.TakeAsync(chromium, folder);
        await using TenureCluster cluster = await TenureCluster.StartAsync(new ClusterOptions(Members: 3, ElectionMs: 2000));
        using FencedKeys keys = FencedKeys.Open("billing", Candidates.Options(cluster));
        using LeaderElection first = Candidates.Create(cluster, "billing", "worker-1");
        using LeaderElection second = Candidates.Create(cluster, "billing", "worker-2");
        await using EtcdJobs jobs = await EtcdJobs.StartAsync(
            cluster.Endpoints,
            ("nightly-report", "30 2 * * *", () => throw new TimeoutException()),
            ("import-orders", "@every 30s", () => PassAsync(TimeSpan.FromSeconds(1.2))));
        Leadership former = await first.CampaignAsync();
        await keys.PutAsync("invoices/next", "1"u8.ToArray(), former.Token);
        ValueTask<Leadership> waiting = second.CampaignAsync();
        await jobs["nightly-report"].RunNowAsync();
        await PassAsync(TimeSpan.FromSeconds(15));

        ClusterMember paused = await cluster.LeaderAsync();
        paused.Pause();
        ClusterMember killed = await cluster.LeaderAmongAsync([.. cluster.Members.Where(member => member != paused)]);
        await PassAsync(TimeSpan.FromSeconds(5));
        paused.Resume();
        await PassAsync(TimeSpan.FromSeconds(20));

        await former.ResignAsync();
        await waiting;
        await RefuseAsync(keys, former.Token);
        await killed.KillAsync();
        ClusterMember leader = await cluster.LeaderAmongAsync([.. cluster.Members.Where(member => member != killed)]);
        await PassAsync(TimeSpan.FromSeconds(15));

        foreach ((string name, ColorScheme scheme) in ((string, ColorScheme)[])[("light", ColorScheme.Light), ("dark", ColorScheme.Dark)])
        {
            await using OpenPage open = await OpenPage.OpenAsync(
                chromium, leader.ClientUrl, new() { ColorScheme = scheme, ViewportSize = new() { Width = 1100, Height = 700 } });
            await open.Page.GetByRole(AriaRole.Button, new() { Name = "billing" }).ClickAsync();
            await open.ShowsAsync("#election-rows li", "worker-1");
            await open.ShowsAsync("#details", "does not respond");
            await open.ShowsAsync("#member-rows tr", "follows");
            await open.Page.ScreenshotAsync(new() { Path = Path.Combine(folder, $"dashboard-{name}.png"), FullPage = true });
        }

        await browser.DisposeAsync();
        return 0;
    }

    private static async Task RefuseAsync(FencedKeys keys, FencingToken token)
    {
        for (int i = 0; i < 3; i++)
        {
            try
            {
                await keys.PutAsync("invoices/next", "2"u8.ToArray(), token);
            }
            catch (FenceRefusedException)
            {
                // This is what the picture shows.
            }
        }
    }

    public static Task PassAsync(TimeSpan time)
    {
        long began = Stopwatch.GetTimestamp();
        return Eventually.IsTrueAsync("the time is over", () => Stopwatch.GetElapsedTime(began) >= time);
    }
}
