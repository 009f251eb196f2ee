namespace Tenure.Sql.Tests;

/// <summary>Also what is the same on all databases.</summary>
public sealed class PostgresRepairTests(PostgresDatabase database) : RepairTests(database), IClassFixture<PostgresDatabase>
{
    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_wrong_name_or_database_or_too_few_rights_change_nothing()
    {
        await using RepairedShop shop = await RepairedShop.CreateAsync(Server);
        await shop.RestartAsync("bill");
        await shop.PassAsync(2, "bill");
        await shop.StopAsync();
        Installation store = shop.Store;
        await store.ExecuteAsync("UPDATE tenure_election SET token = 0");
        string[] before = await ReadAllAsync();

        await ShouldRefuseAsync(shop.RunRepairAsync("shop", "shpo", "--apply"), "no fence of 'shpo'");
        await ShouldRefuseAsync(shop.RunRepairAsync("--fence-table", "other", "--apply"), "has no table other");
        await ShouldRefuseAsync(shop.RunRepairAsync("--run-lost", "--dismiss-lost"), "set only one");
        await ShouldRefuseAsync(shop.RunAsync("repair", "--apply"), "no leader has ever used a fence");
        await ShouldRefuseAsync(shop.RunAsync("repair", "--fence-connection", "Pasword=x"), "--fence-connection");
        shop.Store = shop.App;
        await ShouldRefuseAsync(shop.RunRepairAsync("--apply"), "Check the backend");
        shop.Store = store;
        foreach ((Installation place, string table) in new[]
        {
            (shop.App, "tenure_fence_position"), (store, "tenure_election_record"), (store, "tenure_election"),
        })
        {
            foreach (string right in new[] { "UPDATE", "SELECT" })
            {
                await place.ExecuteAsync($"REVOKE {right} ON {table} FROM {place.User}");
                await ShouldRefuseAsync(shop.RunRepairAsync("--apply"), table);
                await place.ExecuteAsync($"GRANT {right} ON {table} TO {place.User}");
            }
        }

        (await shop.RunAsync("repair", "--no-fence", "--apply")).Text.ShouldContain("its commits are elsewhere");
        string[] fences = await shop.App.ReadAsync("SELECT * FROM tenure_fence");
        (await shop.RunRepairAsync("--apply", "--json")).Text.ShouldContain("\"applied\":2");
        (await shop.App.ReadAsync("SELECT * FROM tenure_fence")).ShouldBe(fences);

        async Task ShouldRefuseAsync(Task<CommandOutput> command, string reason)
        {
            CommandOutput output = await command;
            output.ErrorLines.ShouldHaveSingleItem().ShouldContain(reason);
            output.ExitCode.ShouldBe(2, output.ErrorText);
            (await ReadAllAsync()).ShouldBe(before);
        }

        // The first line of a record identifies its write.
        async Task<string[]> ReadAllAsync() =>
        [
            .. await store.ReadAsync("SELECT election, token FROM tenure_election"),
            .. await store.ReadAsync("SELECT substring(content FROM position('\n' IN content)) FROM tenure_election_record"),
            .. await shop.App.ReadAsync("SELECT * FROM tenure_fence_position"),
            .. await shop.App.ReadAsync("SELECT * FROM tenure_election"),
        ];
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_backend_that_shows_no_last_token_is_compared_too_and_lifting_a_set_lifts_its_jobs()
    {
        using TempFolder folder = new(inMemory: true);
        await using RepairedShop shop = await RepairedShop.CreateAsync(Server);
        (shop.TokensAbove, shop.Day) = (HighToken, -1);
        await shop.RestartAsync("bill", "cleanup");
        await shop.PassAsync(0, "bill", "cleanup");
        (shop.Directory, shop.TokensAbove) = (folder.FullName, 0);

        // The stop stores the catalog.
        await shop.RestartAsync("bill", "cleanup");
        await shop.RestartAsync("bill", "cleanup");
        await shop.ShouldReportAsync("fence_ahead");
        (await shop.RunAsync("lift", "shop", "--above", $"{HighToken + 1000}")).Text.ShouldContain("and of its 2 jobs");

        await shop.ShouldBeHealthyAsync();
        (await shop.RunRepairAsync("shop")).Text.ShouldEndWith("nothing needs a repair");
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_sound_job_is_left_alone_by_a_clock_that_is_behind_another_tenants_database_and_a_standby()
    {
        await using RepairedShop shop = await RepairedShop.CreateAsync(Server);
        await shop.RestartAsync("bill");
        await RunNowAsync(shop, "bill");
        await shop.StopAsync();
        Installation other = await shop.NewDatabaseAsync();
        await new SqlFence("shop").Over(other.Admin).RaiseAsync(FencingToken.Create("shop", 1, "other"));
        using ProcessClock behind = new(TimeSpan.FromMinutes(-4));
        string[] repair = ["repair", "shop", "--apply", "--connection", shop.Store.ServiceConnectionString, "--fence-connection"];

        (await Command.RunAsync(
            TenureCommand.Program, [TenureCommand.File, .. repair, shop.App.ServiceConnectionString], environment: behind.Variables))
            .Text.ShouldEndWith("nothing needs a repair");
        (await TenureCommand.RunAsync([.. repair, other.ServiceConnectionString])).ShouldSucceed();

        // A read-only session on an older position stands in for a standby that lags.
        await shop.App.ExecuteAsync("UPDATE tenure_fence_position SET number = 0 WHERE kind = 'tick'");
        string standby = $"{shop.App.ServiceConnectionString};Options=-c default_transaction_read_only=on";
        (await TenureCommand.RunAsync([.. repair, standby])).ErrorText.ShouldContain("read-only");
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_first_run_that_is_lost_with_its_record_is_listed_until_the_database_has_it()
    {
        await using RepairedShop shop = await RepairedShop.CreateAsync(Server);
        shop.Store = shop.App;
        string[] jobs = ["bill", "report"];
        await shop.RestartAsync(jobs);
        Func<Task> restore =
            await RepairedShop.BackUpAsync(shop.App, "effect", "tenure_fence", "tenure_fence_position", "tenure_election_record");
        foreach (string job in jobs) await RunNowAsync(shop, job);

        await restore();

        foreach (string job in jobs) await shop.UntilAsync(job, status => status.LostTicks is [_]);
        (await (await shop.Repair.PlanAsync(RepairChoices.RunLostTicks)).ApplyAsync()).ShouldBe(2);
        foreach (string job in jobs)
        {
            await shop.UntilAsync(job, status => status is { LostTicks: [], Runs: [{ Result: RunResult.Succeeded }] });
            (await shop.EffectsAsync(job)).ShouldBe([0]);
        }
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task Ticks_that_a_replica_on_a_copy_has_listed_as_lost_are_not_run_again()
    {
        await using RepairedShop shop = await RepairedShop.CreateAsync(Server);
        await shop.RestartAsync("bill");
        await RunNowAsync(shop, "bill");
        Func<Task> useOriginal = await RepairedShop.BackUpAsync(shop.App, "tenure_fence_position");
        await shop.App.ExecuteAsync("UPDATE tenure_fence_position SET number = number - 1 WHERE kind = 'tick'");
        await shop.RestartAsync("bill");
        await shop.ShouldReportAsync("effects_lost");
        await useOriginal();

        RepairPlan plan = await shop.Repair.PlanAsync(RepairChoices.RunLostTicks);

        plan.Steps.ShouldHaveSingleItem().Action.ShouldBe("correct the list");
        await plan.ApplyAsync();
        await shop.ShouldBeHealthyAsync();
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_running_replica_repeats_the_pause_that_a_restore_has_undone()
    {
        await using RepairedShop shop = await RepairedShop.CreateAsync(Server);
        string[] jobs = ["bill", "report"];
        await shop.RestartAsync(jobs);
        Func<Task> restore = await RepairedShop.BackUpAsync(shop.Store, "tenure_election_record");
        foreach (string job in jobs)
        {
            // A run shows that the replica has seen the pause.
            await shop.Job(job).PauseAsync();
            await RunNowAsync(shop, job);
        }

        await restore();

        foreach (string job in jobs) await shop.UntilAsync(job, status => status.IsPaused);
        await Eventually.IsTrueAsync("the cause is logged", () => shop.Log.Texts.Any(line => line.Contains("reports store_went_back")));
    }

    private static async Task RunNowAsync(RepairedShop shop, string job)
    {
        await shop.Job(job).RunNowAsync();
        await shop.UntilAsync(job, status => status.Runs is [{ Result: not RunResult.Running }, ..]);
    }
}
