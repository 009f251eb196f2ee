using Microsoft.Extensions.DependencyInjection;

namespace Tenure.Sql.Tests;

/// <summary>The comparison and the repair, on each database.</summary>
public abstract class RepairTests(Database database)
{
    /// <summary>Above the date, which the tokens of some backends follow.</summary>
    protected const long HighToken = 900_000_000_000_000;

    protected Database Server => database;

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task After_a_new_store_health_lists_idle_jobs_and_one_command_repairs_all_kinds()
    {
        await using RepairedShop shop = await RepairedShop.CreateAsync(database);
        string[] jobs = [.. Enumerable.Range(1, 28).Select(number => $"bill-{number}")];
        (shop.TokensAbove, shop.Day) = (HighToken, -2);
        await shop.RestartAsync([.. jobs, "former", "orders"]);
        await shop.PassAsync(-1, [.. jobs, "former"]);
        await ShouldOwnAsync();

        (shop.Store, shop.TokensAbove) = (await shop.NewDatabaseAsync(), 0);
        await shop.RestartAsync([.. jobs, "orders"]);

        await shop.ShouldReportAsync("fence_ahead", "'bill-1': its fence has the token 9000");
        await Eventually.IsTrueAsync(
            "the plan has all", async _ => (await shop.RunRepairAsync()).Text.Contains($"{jobs.Length + 2} problems"));
        CommandOutput plan = await shop.RunRepairAsync();
        plan.ExitCode.ShouldBe(1);
        plan.Lines[^1].ShouldEndWith("nothing was changed; --apply carries out this plan");
        (await shop.Repair.PlanAsync()).Steps.Select(step => step.Name)
            .ShouldBe([.. jobs, "former", "orders"], ignoreOrder: true);

        (await shop.RunRepairAsync("--apply")).ShouldSucceed();

        (await shop.RunRepairAsync("--apply")).Text.ShouldEndWith("nothing needs a repair");
        await ShouldOwnAsync();
        await Eventually.IsTrueAsync("the cause is logged", () => shop.Log.Texts.Any(line => line.Contains("reports fence_ahead")));
        await shop.PassAsync(0, jobs);
        foreach (string job in jobs) (await shop.EffectsAsync(job)).ShouldBe([-1, 0]);

        Task ShouldOwnAsync() => Eventually.IsTrueAsync(
            "the partition runs",
            () => shop.Services.GetRequiredKeyedService<PartitionGroup>("orders").FindLeadership(0)?.Token.Number > HighToken);
    }

    [SkippableFact]
    public async Task Ticks_of_the_future_are_taken_back_and_run_again_only_on_request()
    {
        await using RepairedShop shop = await RepairedShop.CreateAsync(database);
        string[] jobs = ["skips", "repeats", "was-reset"];
        shop.Day = -1;
        await shop.RestartAsync(jobs);
        await shop.PassAsync(0, jobs);
        await shop.PassAsync(2, jobs);
        await shop.StopAsync();
        shop.Day = 0;
        await shop.RestartAsync(jobs);
        await shop.Job("was-reset").ResetAsync();
        await shop.ShouldReportAsync("tick_ahead", "'was-reset': its last tick");

        RepairPlan plan = await shop.Repair.PlanAsync();
        (await plan.ApplyAsync()).ShouldBe(3);
        await plan.ApplyAsync();
        (await shop.RunRepairAsync("repeats", "--repeat-early", "--apply")).ShouldSucceed();

        await shop.ShouldBeHealthyAsync();
        await shop.PassAsync(1, jobs);
        await shop.PassAsync(2, jobs);
        await shop.Job("skips").RunAgainAsync(shop.TickOf(0));
        await shop.Job("skips").RunAgainAsync(shop.TickOf(2));
        JobStatus status =
            await shop.UntilAsync("skips", job => job.Runs is [{ Result: not RunResult.Running }, { Tick.IsRerun: true }, ..]);
        (status.FailedTicks.Count, status.Skips[0].Reason, status.LostTicks.Count).ShouldBe((0, TickSkipReason.RanEarly, 0));
        (await shop.EffectsAsync("skips")).ShouldBe([0, 1, 2]);
        (await shop.EffectsAsync("was-reset")).ShouldBe([0, 1, 2]);
        (await shop.EffectsAsync("repeats")).ShouldBe([0, 1, 2, 2]);
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task Effects_that_a_restore_has_lost_are_listed_and_run_again_only_on_request()
    {
        await using RepairedShop shop = await RepairedShop.CreateAsync(database);
        shop.Day = -4;
        await shop.RestartAsync("busy", "idle");
        await shop.PassAsync(-3, "busy", "idle");
        Func<Task> restore = await RepairedShop.BackUpAsync(shop.App, "effect", "tenure_fence", "tenure_fence_position");
        await shop.PassAsync(-2, "busy", "idle");
        await shop.PassAsync(-1, "busy", "idle");
        await shop.Job("idle").PauseAsync();

        await restore();
        await shop.PassAsync(0, "busy");

        (await shop.UntilAsync("idle", job => job.LostTicks.Count > 0)).LostTicks.ShouldBe([shop.TickOf(-1), shop.TickOf(-2)]);
        await shop.ShouldReportAsync("effects_lost", "'busy': the database has lost the effects of 2 ticks");
        CommandOutput undecided = await shop.RunRepairAsync("--apply");
        undecided.ExitCode.ShouldBe(1);
        undecided.Text.ShouldEndWith("nothing was changed; lost ticks need --run-lost or --dismiss-lost");

        (await shop.RunRepairAsync("idle", "--dismiss-lost", "--apply")).ShouldSucceed();
        (await shop.RunRepairAsync("shop", "--run-lost", "--apply")).ShouldSucceed();

        await shop.UntilAsync("busy", job => job.Runs[0].Tick.Time == shop.TickOf(-1) && job.Runs[0].Result != RunResult.Running);
        await shop.ShouldBeHealthyAsync();
        (await shop.EffectsAsync("busy")).ShouldBe([-3, -2, -1, 0]);
        (await shop.EffectsAsync("idle")).ShouldBe([-3]);
    }
}

[Collection(nameof(MariaDatabase))]
[Trait("Category", "Long")]
public sealed class MariaDbRepairTests(MariaDatabase database) : RepairTests(database);

[Collection(nameof(MySqlDatabase))]
[Trait("Category", "Long")]
public sealed class MySqlRepairTests(MySqlDatabase database) : RepairTests(database);

[Trait("Category", "Long")]
public sealed class SqliteRepairTests(SqliteDatabase database) : RepairTests(database), IClassFixture<SqliteDatabase>;
