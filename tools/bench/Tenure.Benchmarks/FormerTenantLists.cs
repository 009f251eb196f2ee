using System.Diagnostics;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;

namespace Tenure.Benchmarks;

/// <summary>Lists six jobs in two stores by turns. One of them has had 20,000 more tenants.</summary>
internal static class FormerTenantLists
{
    private const int Present = 6;
    private const int Former = 20_000;
    private const int FastRounds = 51;
    private const int SlowRounds = 5;

    /// <param name="fresh">The connection string of an empty PostgreSQL database, or the URL of an empty etcd.</param>
    /// <param name="used">Another one.</param>
    /// <param name="commands">The paths of the builds of <c>tenure</c> to compare.</param>
    public static async Task<int> RunAsync(string fresh, string used, string[] commands)
    {
        await using WebApplication freshHost = await StartAsync(fresh, former: 0);
        await using WebApplication usedHost = await StartAsync(used, Former);
        using HttpClient http = new();

        Console.WriteLine($"milliseconds, min / median / max\n| list | no former tenants | {Former} former tenants | ratio |");
        await CompareAsync("JobSet.ListJobsAsync", FastRounds, store => SetOf(HostOf(store)).ListJobsAsync());
        await CompareAsync("ScheduledJob.ListAsync", SlowRounds, store =>
            ScheduledJob.ListAsync(HostOf(store).Services.GetRequiredKeyedService<ILeaderElection>("shop")));
        await CompareAsync("the page", FastRounds, store => http.GetStringAsync(new Uri($"{HostOf(store).Urls.First()}/api/state")));
        foreach (string command in commands)
        {
            await CompareAsync($"{command} schedule", SlowRounds, store => RunCommandAsync(command, "schedule", store));
            if (IsEtcd(used)) await CompareAsync($"{command} doctor", SlowRounds, store => RunCommandAsync(command, "doctor", store));
        }

        await Task.WhenAll(freshHost.StopAsync(), usedHost.StopAsync());
        return 0;

        WebApplication HostOf(string store) => store == fresh ? freshHost : usedHost;

        async Task CompareAsync(string title, int rounds, Func<string, Task> list)
        {
            List<double> without = [];
            List<double> with = [];
            for (int round = 0; round < rounds; round++)
            {
                without.Add(await TimeAsync(() => list(fresh)));
                with.Add(await TimeAsync(() => list(used)));
            }

            double ratio = with.Order().ElementAt(rounds / 2) / without.Order().ElementAt(rounds / 2);
            Console.WriteLine($"| {title} | {Takeovers.Summary(without, "0.0")} | {Takeovers.Summary(with, "0.0")} | {ratio:0.0} |");
        }
    }

    private static bool IsEtcd(string store) => store.StartsWith("http", StringComparison.Ordinal);

    private static JobSet SetOf(WebApplication host) => host.Services.GetRequiredService<JobSet>();

    /// <summary>Returns when the former tenants have signed up and left.</summary>
    private static async Task<WebApplication> StartAsync(string store, int former)
    {
        int count = Present + former;
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.SetMinimumLevel(LogLevel.Error);
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddTenure("shop")
            .WithoutDatabase(election => _ = IsEtcd(store) ? election.UseEtcd(store) : election.UsePostgres(store))
            .Configure(options => options.ConfigureJobSet(set => set.SourceInterval = TimeSpan.FromSeconds(1)))
            .UseTenants<IServiceProvider>((_, _) => Task.FromResult(Enumerable.Range(0, count).Select(id => $"tenant-{id}")))
            .AddTenantJob<IServiceProvider>("bill", "0 0 29 2 *", (_, _, _) => Task.CompletedTask);
        WebApplication host = builder.Build();
        host.MapTenure("/").AllowAnonymous();
        await host.StartAsync();
        await WaitForListAsync();
        count = Present;
        await WaitForListAsync();
        return host;

        async Task WaitForListAsync()
        {
            TimeSpan pause = TimeSpan.FromSeconds(5);
            while ((await SetOf(host).ListJobsAsync()).Count != count) await Task.Delay(pause);

            // The catalog is written in batches.
            await Task.Delay(pause);
        }
    }

    private static async Task RunCommandAsync(string command, string verb, string store)
    {
        string[] place = IsEtcd(store) ? ["--endpoints", store] : ["--backend", "postgres", "--connection", store];
        ProcessStartInfo start = new(command, [verb, "--json", .. place]) { RedirectStandardOutput = true };
        using Process process = Process.Start(start)!;
        string output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        bool hasAll = output.Contains($"{Present} jobs", StringComparison.Ordinal) || output.AsSpan().Count("\"job\":") == Present;
        if (!hasAll) Console.WriteLine($"{command} {verb} has not found the {Present} jobs");
    }

    private static async Task<double> TimeAsync(Func<Task> call)
    {
        long began = Stopwatch.GetTimestamp();
        await call();
        return Stopwatch.GetElapsedTime(began).TotalMilliseconds;
    }
}
