using System.Diagnostics;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.Dashboard.Tests.Application;

/// <summary>
/// How fast the page of an application with 10,000 tenants responds on PostgreSQL, and how soon it shows a replica's death. After
/// <c>./test Dashboard</c>, run the assembly with <c>measure-application</c>, on a machine that does nothing else.
/// </summary>
internal static class ApplicationMeasurement
{
    private const int Tenants = 10_000;
    private const int Rounds = 9;

    public static async Task<int> RunAsync()
    {
        await using PostgresServer server = await PostgresServer.StartAsync();
        await using Replica worker = await Replica.StartAsync(builder => AddShop(builder, server.ConnectionString)
            .UseTenants<IServiceProvider>((_, _) => Task.FromResult(Enumerable.Range(0, Tenants).Select(number => $"t{number}")))
            .AddTenantJob<IServiceProvider>("bill", "@monthly", (_, _, _) => throw new FormatException()));
        await using Replica web = await Replica.StartAsync(builder => AddShop(builder, server.ConnectionString), name: "web-2");
        await Eventually.IsTrueAsync("all are stored", async token => (await web.Jobs.ListJobsAsync(token)).Count > Tenants);
        await MeasureAsync("with the job's code", worker);
        await MeasureAsync("without it", web);
        await MeasureDeathAsync(web, server.ConnectionString);
        return 0;
    }

    /// <summary>Runs a replica in a process of its own, until that is killed.</summary>
    public static async Task<int> ServeAsync(string connection, string name)
    {
        await using Replica replica = await Replica.StartAsync(builder => AddShop(builder, connection), name: name);
        await Console.In.ReadToEndAsync();
        return 0;
    }

    private static TenureBuilder AddShop(WebApplicationBuilder builder, string connection) => builder.Services
        .AddShop(election => election.UsePostgres(connection)).AddJob<IServiceProvider>("report", "@monthly", Replica.Succeed);

    private static async Task MeasureAsync(string replica, Replica page)
    {
        Stopwatch first = Stopwatch.StartNew();
        await page.GetAsync("state?fold=true");
        TimeSpan response = first.Elapsed;
        await Eventually.IsTrueAsync("all are read", async _ => !(await page.GetAsync("state")).GetRawText().Contains("jobs_unread"));
        Console.WriteLine(
            $"{replica}: first response after {response.TotalSeconds:0.00} s, all read after {first.Elapsed.TotalSeconds:0.0} s");

        await TimeAsync("overview", _ => page.GetAsync("state?fold=true"));
        await TimeAsync("search", round => page.GetAsync($"state?search=t{round + 1}2"));
        await TimeAsync("run one tenant", _ => PostAsync("run", $"bill:t{Random.Shared.Next(Tenants)}"));
        await TimeAsync("pause or resume all", round => PostAsync(round % 2 == 0 ? "pause" : "resume", "bill"));
        await PostAsync("resume", "bill");
        await TimeAsync("overview after that", _ => page.GetAsync("state?fold=true"));

        async Task PostAsync(string verb, string name) => (await page.PostAsync($"jobs/{verb}", new { name })).ShouldBe("204");
    }

    /// <summary>The pause is the page's, so that no request finds the last one's response in the cache.</summary>
    private static async Task TimeAsync(string what, Func<int, Task> request)
    {
        List<double> seconds = [];
        for (int round = 0; round < Rounds; round++)
        {
            await Pictures.PassAsync(TimeSpan.FromSeconds(2));
            long began = Stopwatch.GetTimestamp();
            await request(round);
            seconds.Add(Stopwatch.GetElapsedTime(began).TotalSeconds);
        }

        Print(what, seconds);
    }

    private static async Task MeasureDeathAsync(Replica web, string connection)
    {
        Browser browser = new();
        List<double> seconds = [];
        await using (OpenPage open = await OpenPage.OpenAsync(await browser.StartAsync(), web.Url))
        {
            for (int round = 0; round < Rounds; round++)
            {
                string name = $"worker-{round}", row = $"#replica-rows tr:has-text('{name}')";
                string[] arguments = [typeof(Program).Assembly.Location, "replica", connection, name];
                using Process replica = Process.Start(new ProcessStartInfo("dotnet", arguments) { RedirectStandardInput = true })!;
                await open.ShowsAsync(row, "good");
                await Pictures.PassAsync(TimeSpan.FromSeconds(5 + (4 * Random.Shared.NextDouble())));
                replica.Kill();
                long began = Stopwatch.GetTimestamp();
                await open.ShowsAsync(row, "does not respond");
                seconds.Add(Stopwatch.GetElapsedTime(began).TotalSeconds);
            }
        }

        await browser.DisposeAsync();
        Print("from a replica's death until the page says so", seconds);
    }

    private static void Print(string what, List<double> seconds) =>
        Console.WriteLine($"  {what}: median {seconds.Order().ElementAt(Rounds / 2):0.00} s, longest {seconds.Max():0.00} s");
}
