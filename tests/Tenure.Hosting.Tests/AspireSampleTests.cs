namespace Tenure.Hosting.Tests;

/// <summary>Runs the sample's AppHost, with Aspire's own orchestrator and dashboard, and without Docker.</summary>
[Trait("Category", "All")]
public sealed class AspireSampleTests
{
    [SkippableFact]
    public async Task Three_replicas_elect_one_leader_run_a_job_and_report_to_the_dashboard()
    {
        await using PostgresServer postgres = await PostgresServer.StartAsync();
        using PortLease shop = PortLease.Take(), dashboard = PortLease.Take(), telemetry = PortLease.Take(), resources = PortLease.Take();
        string folder = Path.Combine(SourceTree.Root, "samples/AspireShop/AppHost");
        await using ChildProcess appHost = ChildProcess.Start(
            "dotnet",
            [Path.Combine(folder, "bin/Release/net11.0/AppHost.dll")],
            new Dictionary<string, string>
            {
                ["ConnectionStrings__shop"] = postgres.ConnectionString,
                ["ShopPort"] = $"{shop.Number}",
                ["ASPNETCORE_URLS"] = $"http://127.0.0.1:{dashboard.Number}",
                ["ASPIRE_DASHBOARD_OTLP_ENDPOINT_URL"] = $"http://127.0.0.1:{telemetry.Number}",
                ["ASPIRE_RESOURCE_SERVICE_ENDPOINT_URL"] = $"http://127.0.0.1:{resources.Number}",
                ["ASPIRE_ALLOW_UNSECURED_TRANSPORT"] = "true",
                ["ASPIRE_DASHBOARD_UNSECURED_ALLOW_ANONYMOUS"] = "true",
                ["ASPIRE_DASHBOARD_TELEMETRY_OPTOUT"] = "true",
                ["ASPIRE_VERSION_CHECK_DISABLED"] = "true",
                ["DOTNET_ENVIRONMENT"] = "Development",
            },
            folder);
        // Aspire's proxy chooses a replica for each connection.
        using HttpClient client = new() { BaseAddress = new Uri($"http://localhost:{shop.Number}"), Timeout = Eventually.Deadline };
        client.DefaultRequestHeaders.ConnectionClose = true;
        try
        {
            HashSet<int> replicas = await FindReplicasAsync(client, appHost);
            int leader = await client.GetFromJsonAsync<int>("leader");
            replicas.ShouldContain(leader);
            for (int request = 0; request < 9; request++) (await client.GetFromJsonAsync<int>("leader")).ShouldBe(leader);
            await Eventually.IsTrueAsync("a replica is healthy", async token => await client.GetStringAsync("health", token) == "Healthy");

            (await client.PostAsJsonAsync("tenure/api/jobs/run", new { name = "report" })).EnsureSuccessStatusCode();

            await Eventually.IsTrueAsync("the dashboard has the run's trace", async token =>
                (await client.GetStringAsync($"http://127.0.0.1:{dashboard.Number}/api/telemetry/traces?limit=500", token))
                .Contains("tenure.job.run", StringComparison.Ordinal));
            (await postgres.AskAsync("""SELECT count(*) FROM "Entries" WHERE "Text" LIKE 'report %'""")).ShouldBe(1L);
            (await postgres.AskAsync("""SELECT 1 FROM "Entries" WHERE "Text" LIKE 'relay %'""")).ShouldNotBeNull();
        }
        finally
        {
            // The orchestrator ends the replicas.
            appHost.Send(Signal.Terminate);
            await appHost.WaitForExitAsync(Eventually.ProcessDeadline);
        }
    }

    /// <summary>Aspire starts each of its processes with the SDK, which takes long on a busy machine.</summary>
    private static async Task<HashSet<int>> FindReplicasAsync(HttpClient client, ChildProcess appHost)
    {
        HashSet<int> replicas = [];
        using CancellationTokenSource deadline = new(2 * Eventually.ProcessDeadline);
        using PeriodicTimer poll = new(TimeSpan.FromMilliseconds(250));
        while (replicas.Count < 3 && await poll.WaitForNextTickAsync())
        {
            appHost.HasExited.ShouldBeFalse($"{appHost.Output}\n{appHost.Errors}");
            if (deadline.IsCancellationRequested) throw new TimeoutException($"{replicas.Count} replicas have started.\n{appHost.Output}");
            try
            {
                replicas.Add(await client.GetFromJsonAsync<int>("replica"));
            }
            catch (Exception exception) when (exception is HttpRequestException or TaskCanceledException)
            {
                // The proxy or its replicas are still starting.
            }
        }

        return replicas;
    }
}
