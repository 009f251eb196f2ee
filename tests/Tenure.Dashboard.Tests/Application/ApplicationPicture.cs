using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;

namespace Tenure.Dashboard.Tests.Application;

/// <summary>Runs the jobs of a shop on three replicas, and takes the picture for the README.</summary>
internal static class ApplicationPicture
{
    private const int Rounds = 20;

    private static readonly (string Name, string Expression, string Zone)[] Schedules =
    [
        ("invoices", "30 2 * * *", "Europe/Berlin"),
        ("import-orders", "@every 5m", "UTC"),
        ("newsletter", "0 9 * * mon", "UTC"),
        ("reindex", Schedule.Never, "UTC"),
    ];

    private static readonly string[] Tenants = ["acme", "globex", "initech", "umbrella"];

    public static async Task TakeAsync(IBrowser chromium, string folder)
    {
        InMemoryElections store = new();
        int round = 0;
        await using Replica first = await Replica.StartAsync(Add);
        await using Replica second = await Replica.StartAsync(Add, name: "web-2");
        await using Replica third = await Replica.StartAsync(Add, name: "web-3");
        string[] jobs = [.. Schedules.Select(job => job.Name), .. Tenants.Select(tenant => $"statement:{tenant}")];
        await Eventually.IsTrueAsync("all are stored", async token => (await first.Jobs.ListJobsAsync(token)).Count == jobs.Length);
        while (++round <= Rounds) await Task.WhenAll(jobs.Select(job => RunAsync(first.Jobs.GetJob(job), round)));
        await first.Jobs.GetJob("newsletter").PauseAsync();
        await first.Jobs.GetJob("import-orders").DismissFailuresAsync();

        await using OpenPage open = await OpenPage.OpenAsync(
            chromium, first.Url, new() { ViewportSize = new() { Width = 1280, Height = 700 }, TimezoneId = "Europe/Berlin" });
        await open.ShowsAsync("#filters", "Paused 1");
        await open.ShowsAsync("#summary", "1 job and 2 tenants need attention");
        await Eventually.IsTrueAsync("all have reported", async _ => await open.Page.Locator("#replica-rows .good").CountAsync() == 3);
        await open.Page.ScreenshotAsync(new() { Path = Path.Combine(folder, "dashboard-application.png"), FullPage = true });

        void Add(WebApplicationBuilder builder)
        {
            TenureBuilder shop = builder.Services.UseInMemoryElections(store).AddShop();
            foreach (var (name, expression, zone) in Schedules)
                shop.AddJob<IServiceProvider>(name, expression, (_, _) => WorkAsync(name, round), job => job.TimeZone = zone);
            shop.UseTenants<IServiceProvider>((_, _) => Task.FromResult(Tenants))
                .AddTenantJob<IServiceProvider>("statement", "0 6 1 * *", (_, tenant, _) => WorkAsync($"statement:{tenant}", round));
            builder.Services.AddLeaderElection("outbox").RunWhileLeader((_, _, lost) => Task.Delay(Timeout.Infinite, lost));
            builder.Services.AddLeaderElection("orders").RunForEachPartition(24, (_, _, _, lost) => Task.Delay(Timeout.Infinite, lost));
        }
    }

    private static async Task WorkAsync(string job, int round)
    {
        bool fails = (job, round)
            is ("invoices", >= Rounds - 1) or ("import-orders", 8) or ("statement:acme" or "statement:globex", Rounds);
        await Pictures.PassAsync(TimeSpan.FromMilliseconds(fails ? 1200 : Random.Shared.Next(300, 800)));
        if (fails) throw new TimeoutException();
    }

    private static async Task RunAsync(ScheduledJob job, int round)
    {
        await job.RunNowAsync();
        await Eventually.IsTrueAsync(
            "the run has ended", async token => (await job.GetStatusAsync(token))!.Runs.Count(run => run.Duration is not null) >= round);
    }
}
