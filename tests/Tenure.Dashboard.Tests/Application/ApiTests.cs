using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Mvc.ApiExplorer;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.Dashboard.Tests.Application;

/// <summary>The JSON API of an application's dashboard.</summary>
public sealed class ApiTests
{
    [Fact]
    public async Task Bad_input_gets_one_line()
    {
        await using Replica replica = await Replica.StartAsync(builder =>
        {
            builder.Services.AddEndpointsApiExplorer().AddShop().AddJob<IServiceProvider>("report", "0 0 29 2 *", Replica.Succeed);
            builder.Services.AddLeaderElection("orders").UseInMemory().ObserveGroup();
        });
        (string Path, object Body, string Response)[] cases =
        [
            ("jobs/run", new { }, "400 The request needs 'name'."),
            ("jobs/run", new { name = "report", tik = 1 }, "400 The body has invalid JSON, or a wrong field, at $.tik."),
            ("jobs/run", new { name = new string('a', 20_000) }, "413 "),
            ("jobs/run", new { name = "a\nb" }, "404 This application has no job 'a b'."),
            ("jobs/start", new { name = "report" }, "404 A job has no action 'start'."),
            ("jobs/run-again", new { name = "report", tick = "2024-02-29T00:00:00" }, "400 'tick' must be a time with its offset"),
            ("jobs/run-again", new { name = "report", tick = "2024-02-28T00:00:00Z" }, "409 Job 'report': cannot run"),
            ("jobs/cancel", new { name = "report" }, "409 Job 'report' has no run to cancel."),
            ("jobs/run", new { name = "report", expected = "latest" }, "400 The expected state is not a job's version"),
            ("jobs/pause", new { name = "report", expected = new string('0', 47) }, "409 Job 'report' has changed, so nothing was done"),
            ("jobs/rename", new { name = "report", newName = " " }, "400 "),
            ("failed-ticks/run-again", new { }, "400 The request needs 'failedUntil', from"),
            ("failed-ticks/count", new { name = "other" }, "404 This application has no such job."),
            ("groups/grow", new { name = "shop", count = 2 }, "404 This application has no group 'shop'."),
            ("groups/raise-tokens", new { name = "orders", token = -1 }, "400 "),
            ("groups/choose-owner", new { name = "orders", partition = 0, member = "x" }, "404 Group 'orders' has no member 'x'."),
        ];

        foreach (var (path, body, response) in cases) (await replica.PostAsync(path, body)).ShouldStartWith(response);

        replica.Log.ShouldContain("Dashboard: 'ada' requested run for 'a b', which failed: This application has no job 'a b'.");
        (await replica.GetAsync("state?offset=-1&filter=9&limit=x")).GetProperty("jobs").GetProperty("found").GetInt32().ShouldBe(1);
        replica.App.Services.GetRequiredService<IApiDescriptionGroupCollectionProvider>().ApiDescriptionGroups.Items.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_job_whose_code_is_gone_is_removed_and_that_of_another_application_is_out_of_reach()
    {
        InMemoryElections store = new();
        await using Replica other = await Replica.StartAsync(SetWith("bank", "payroll"));
        (await other.PostAsync("jobs/reset", new { name = "payroll" })).ShouldBe("204");
        await using Replica replica = await Replica.StartAsync(SetWith("shop", "report"));
        await using (await Replica.StartAsync(SetWith("shop", "legacy")))
            await Eventually.IsTrueAsync("both are stored", async token => (await replica.Jobs.ListJobsAsync(token)).Count == 2);

        (await replica.GetAsync("job?name=legacy")).GetProperty("job").GetProperty("isRegistered").GetBoolean().ShouldBeFalse();
        (await replica.PostAsync("jobs/remove", new { name = "legacy" })).ShouldBe("204");
        (await replica.GetAsync("state")).GetProperty("jobs").GetProperty("total").GetInt32().ShouldBe(1);
        (await replica.PostAsync("jobs/pause", new { name = "payroll", set = "shop" })).ShouldStartWith("404 ");
        (await other.PostAsync("jobs/remove", new { name = "legacy" })).ShouldStartWith("404 ");
        (await replica.PostAsync("jobs/remove", new { name = "legacy" })).ShouldStartWith("409 Job 'legacy' is already removed");

        Action<WebApplicationBuilder> SetWith(string set, string job) => builder => builder.Services.UseInMemoryElections(store)
            .AddTenure(set).WithoutDatabase(election => election.UseInMemory())
            .AddJob<IServiceProvider>(job, Schedule.Never, Replica.Succeed);
    }

    [Fact]
    public async Task A_late_write_of_a_job_is_listed_after_its_run()
    {
        TaskCompletionSource<FencingToken> ran = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using Replica replica = await Replica.StartAsync(builder => builder.Services.AddShop()
            .AddJob<IServiceProvider>("report", Schedule.Never, (_, _) => Task.FromResult(ran.TrySetResult(Leadership.Current!.Token))));
        (await replica.PostAsync("jobs/run", new { name = "report" })).ShouldBe("204");
        FencingToken token = await ran.Task.WaitAsync(Eventually.Deadline);
        MemoryFence fence = new("report");
        fence.Raise(FencingToken.Create("report", token.Number + 1, "web-2"));

        Should.Throw<FenceRefusedException>(() => fence.Raise(token));

        JsonElement refused = (await replica.GetAsync("state")).GetProperty("refused").EnumerateArray().ShouldHaveSingleItem();
        $"{refused.GetProperty("election")} {refused.GetProperty("holder")} {refused.GetProperty("key")}".ShouldBe("report web-1 memory");
    }

    /// <summary>A remote fence, or the application's own, only throws. Those of the library also report the refusal.</summary>
    [Theory]
    [InlineData("other")]
    [InlineData("custom")]
    public async Task A_refusal_that_ends_a_run_is_listed_once(string kind)
    {
        await using Replica replica = await Replica.StartAsync(builder => builder.Services.AddShop()
            .AddJob<IServiceProvider>("report", Schedule.Never, (_, _) =>
            {
                Leadership leadership = Leadership.Current!;
                FenceStatus status = new("report", FencingToken.Create("report", leadership.Token.Number + 1, "web-2"));
                if (kind == "custom") status.ThrowIfRefused(leadership.Token);
                throw new FenceRefusedException(FenceProblem.StaleToken, leadership.Token, status);
            }));

        (await replica.PostAsync("jobs/run", new { name = "report" })).ShouldBe("204");

        await Eventually.IsTrueAsync("the refusal is logged", () => replica.HasLoggedRefusal);
        JsonElement refused = (await replica.GetAsync("state")).GetProperty("refused")[0];
        $"{refused.GetProperty("election")} {refused.GetProperty("key")} {refused.GetProperty("writes")}".ShouldBe($"report {kind} 1");
    }
}
