namespace Tenure.Drills.Tests;

[Trait("Category", "Long")]
public sealed class RepairDrills
{
    private const string Apply = "\"$DATABASE\" --apply";

    [SkippableFact]
    public async Task One_command_repairs_a_leader_a_set_and_a_group_after_their_store_was_replaced()
    {
        await using Site site = await Site.CreateAsync();
        await site.StartReplicasAsync();
        await site.ShouldWorkOnAsync(site.Primary);
        // A new store must not catch up with the old tokens by itself. A lift waits for each job's leader, which on a busy
        // machine always has a tick to run.
        await site.StopReplicasAsync();
        (await site.RunAsync("""
            tenure lift shop --above 5000 --backend postgres
            tenure partitions orders --raise-above 900000000000000 --backend postgres
            psql -c "UPDATE tenure_election SET token = 5000, expires = now() WHERE election = 'outbox'"
            """)).ShouldSucceed();
        await site.StartReplicasAsync();
        await RunRareJobAsync(site, effects: 1);
        await site.UntilAsync("all fences are high", async () => await site.Primary.CountAsync(
            "tenure_fence WHERE number BETWEEN 1 AND 5000 AND scope <> 'orders' OR scope LIKE 'orders_2F%' AND number < 9e14") == 0);
        await site.StopReplicasAsync();

        await site.UseNewPostgresForElectionsAsync();
        await site.StartReplicasAsync();
        await site.ShouldReportAsync("fence_ahead");
        await site.UntilAsync("the new store knows all names", async () =>
            (await site.RunAsync("tenure repair --backend postgres", ("TENURE_FENCE", site.Settings.Database))).Text
                .Contains("6 problems"));
        await RepairAsync(site, Apply);

        await RunRareJobAsync(site, effects: 2);
        await site.ShouldWorkOnAsync(site.Primary);
        await site.ShouldBeHealthyAsync();
        await site.ShouldExplainAsync("fence_ahead");
    }

    [SkippableFact]
    public async Task With_elections_in_Redis_the_effects_that_a_failover_has_lost_are_listed_and_run_again()
    {
        await using Site site = await Site.CreateAsync();
        await site.UseNewRedisForElectionsAsync();
        await site.StartReplicasAsync();
        await site.ShouldWorkOnAsync(site.Primary);
        await site.PromoteStandbyAsync();
        await RunRareJobAsync(site, effects: 1);
        await site.ShouldWorkOnAsync(site.Primary);
        // A run that the failover interrupts is listed as failed instead.
        string earlier = $"effect WHERE tick < '{await site.Primary.AskAsync("SELECT now()::text")}'";
        for (int tick = 0; tick < 2; tick++) await site.ShouldWorkOnAsync(site.Primary);
        long effects = await site.Primary.CountAsync(earlier);

        await site.FailOverAsync();
        await site.ShouldReportAsync("effects_lost");
        await site.ShouldExplainAsync("effects_lost");
        await site.ShouldWorkOnAsync(site.Standby);
        (await site.Standby.CountAsync(earlier)).ShouldBeLessThan(effects);
        await RepairAsync(site, "--run-lost");

        await site.UntilAsync("all effects are back", async () => await site.Standby.CountAsync(earlier) == effects);
        await site.ShouldBeHealthyAsync();
        await site.ShouldWorkOnAsync(site.Standby);
    }

    [SkippableFact]
    public async Task One_command_takes_back_the_ticks_of_a_replica_that_did_not_check_its_clock()
    {
        using ProcessClock clock = new(TimeSpan.FromDays(365));
        await using Site site = await Site.CreateAsync();
        ReplicaSettings wrong = site.Settings with { Clock = clock, ChecksClock = false };
        await site.StartReplicaAsync("web-0", wrong);
        await site.ShouldWorkOnAsync(site.Primary);
        await site.StopReplicasAsync();

        await site.StartReplicasAsync();
        await site.ShouldReportAsync("tick_ahead");
        await RepairAsync(site, Apply);

        await site.ShouldWorkOnAsync(site.Primary);
        await RunRareJobAsync(site, effects: 1);
        await site.ShouldBeHealthyAsync();
        await site.ShouldExplainAsync("tick_ahead");
    }

    private static string BackendOf(Site site) => site.Settings.Redis is null ? "postgres" : "redis";

    private static async Task RunRareJobAsync(Site site, int effects)
    {
        (await site.RunAsync($"tenure schedule bill:rare --backend {BackendOf(site)} --run-now")).ShouldSucceed();
        await site.UntilAsync("the rare job runs", async () => await site.Primary.CountAsync("effect WHERE job = 'bill:rare'") == effects);
    }

    private static Task<CommandOutput> RepairAsync(Site site, string recipe) => site.FollowAsync(
        "docs/library/restore.md",
        recipe,
        ("BACKEND", BackendOf(site)),
        ("ELECTIONS", site.Settings.Redis ?? site.Settings.Elections ?? site.Settings.Database),
        ("DATABASE", site.Settings.Database));
}
