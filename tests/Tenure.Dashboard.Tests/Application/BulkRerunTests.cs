using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.Dashboard.Tests.Application;

/// <summary>"Run all failed ticks again", through the API.</summary>
public sealed class BulkRerunTests
{
    private int _runs;

    [Fact]
    public async Task A_web_replica_counts_and_requests_each_failed_tick_once_and_says_what_it_left_out()
    {
        // More tenants than the page of a web replica reads, and than the catalog can announce by name.
        int count = TestRun.Choose(70, inLongRun: 1000);
        IEnumerable<string> tenants = Enumerable.Range(0, count).Select(number => $"t{number}");
        InMemoryElections store = new();
        await using Replica web = await Replica.StartAsync(builder => Add(builder, isEnabled: false));
        await using Replica worker = await Replica.StartAsync(builder => Add(builder, isEnabled: true), name: "worker-1");
        await Eventually.IsTrueAsync("all are stored", async token => (await web.Jobs.ListJobsAsync(token)).Count == count);
        foreach (string tenant in tenants) await web.Jobs.GetJob("bill", tenant).RunNowAsync();
        await web.Jobs.GetJob("bill", "t7").PauseAsync();
        object confirmed = await CountsAsync(web, ticks: count - 1, runs: count);
        await Eventually.IsTrueAsync("the headline has the worker's failures", async _ =>
            (await web.GetAsync("state")).GetProperty("jobs").GetProperty("tenantProblems").GetInt32() >= 70);

        JsonElement[] results = await Task.WhenAll(PostAsync(web, "run-again", confirmed), PostAsync(worker, "run-again", confirmed));

        results.Sum(TicksOf).ShouldBe(count - 1);
        results[0].GetProperty("omissions").GetRawText().ShouldContain("""{"reason":"the job is paused","jobs":1,"example":"bill:t7"}""");
        await CountsAsync(web, ticks: count - 1, runs: count + count - 1);
        TicksOf(await PostAsync(web, "run-again", confirmed)).ShouldBe(0, "they have failed again since the count");
        web.Log.ShouldContain("Dashboard: 'ada' requested run-failed-ticks for 'the application'");

        void Add(WebApplicationBuilder builder, bool isEnabled) => builder.Services.UseInMemoryElections(store).AddShop()
            .UseTenants<IServiceProvider>((_, _) => Task.FromResult(tenants))
            .AddTenantJob<IServiceProvider>("bill", Schedule.Never, (_, _, _) => Fail(), job => job.Enabled = isEnabled);
    }

    [Fact]
    public async Task One_request_runs_more_ticks_than_the_record_has_runs_and_its_repetition_runs_none()
    {
        await using Replica replica = await Replica.StartAsync(
            builder => builder.Services.AddShop().AddJob<IServiceProvider>("report", "0 0 28 2 *", (_, _) => Fail()));
        ScheduledJob job = replica.App.Services.GetRequiredService<ScheduledJob>();
        await Eventually.HasAsync("the job is stored", job.GetStatusAsync);
        for (int failed = 1; failed <= 25; failed++)
        {
            await job.RunAgainAsync(new DateTimeOffset(1980 + failed, 2, 28, 0, 0, 0, TimeSpan.Zero));
            await Eventually.IsTrueAsync("it has failed", async token => (await job.GetStatusAsync(token))!.FailedTicks.Count == failed);
        }

        object confirmed = await CountsAsync(replica, ticks: 25, runs: 25);
        TicksOf(await PostAsync(replica, "run-again", confirmed)).ShouldBe(25);

        object second = await CountsAsync(replica, ticks: 25, runs: 50);
        TicksOf(await PostAsync(replica, "run-again", confirmed)).ShouldBe(0, "it is a repetition");
        TicksOf(await PostAsync(replica, "dismiss", confirmed)).ShouldBe(0, "nobody has seen the new failures");
        TicksOf(await PostAsync(replica, "dismiss", second)).ShouldBe(25);
    }

    private static int TicksOf(JsonElement result) => result.GetProperty("ticks").GetInt32();

    private static async Task<JsonElement> PostAsync(Replica replica, string verb, object body)
    {
        using HttpResponseMessage response = await replica.Http.PostAsJsonAsync($"{replica.Url}/api/failed-ticks/{verb}", body);
        return await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>();
    }

    /// <summary>Returns the body that confirms the count.</summary>
    private async Task<object> CountsAsync(Replica replica, int ticks, int runs)
    {
        JsonElement count = default;
        await Eventually.IsTrueAsync($"{runs} runs have started", () => Volatile.Read(ref _runs) == runs);
        await Eventually.IsTrueAsync(
            $"{ticks} have failed", async _ => TicksOf(count = await PostAsync(replica, "count", new { })) == ticks);
        return new { failedUntil = count.GetProperty("failedUntil").GetInt64() };
    }

    private Task Fail() => throw new FormatException($"Run {Interlocked.Increment(ref _runs)} has failed");
}
