using Tenure.Contract;

namespace Tenure.Postgres.Tests;

/// <summary>What a server of one's own shows: crashes, and what it is asked.</summary>
public sealed class ServerTests : ElectionTestBase
{
    [SkippableFact]
    public async Task A_candidate_that_starts_before_the_server_leads_once_it_serves()
    {
        await using PostgresServer server = await PostgresServer.StartAsync();
        await server.KillAsync();
        Task<Leadership> campaign = CampaignAsync(Candidate(new PostgresCoordinator(server), "a"));

        await server.ServeAsync();

        await (await campaign).DisposeAsync();
    }

    [SkippableFact]
    public async Task A_token_survives_a_crash_although_synchronous_commit_is_off()
    {
        await using PostgresServer server =
            await PostgresServer.StartAsync(new() { ["synchronous_commit"] = "off", ["wal_writer_delay"] = "10s" });
        PostgresCoordinator coordinator = new(server);
        LeaderElection candidate = Candidate(coordinator, "a", TimeSpan.FromMinutes(1));
        await (await CampaignAsync(candidate)).DisposeAsync();
        await server.AskAsync("CHECKPOINT");
        Leadership before = await CampaignAsync(candidate);

        await coordinator.RestartAsync();

        (await server.AskAsync("SELECT token FROM tenure_election")).ShouldBe(before.Token.Number);
    }

    [SkippableFact]
    public async Task A_row_that_was_taken_is_free_again_where_the_response_comes_when_the_attempt_has_been_given_up()
    {
        await using PostgresServer server = await PostgresServer.StartAsync();
        LeaderElection candidate = Candidate(new PostgresCoordinator(server), "a", Deadline * 2);
        await (await CampaignAsync(candidate)).DisposeAsync();
        // The next commit takes so long that the campaign's release comes first, and does not see the row.
        await server.AskAsync("""
            CREATE SEQUENCE commits;
            CREATE FUNCTION delay() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN IF nextval(''commits'') = 1 THEN PERFORM pg_sleep(2.5); END IF; RETURN NULL; END';
            CREATE CONSTRAINT TRIGGER delay AFTER UPDATE ON tenure_election INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION delay()
            """);

        await using Leadership leadership = await CampaignAsync(candidate);

        leadership.Token.Number.ShouldBeGreaterThan(2, "the late attempt must have taken a token");
    }

    [SkippableTheory]
    [InlineData("off")]
    [InlineData("local")]
    public async Task No_token_is_given_out_that_a_synchronous_standby_does_not_know(string synchronousCommit)
    {
        await using PostgresServer server = await PostgresServer.StartAsync(new() { ["synchronous_commit"] = synchronousCommit });
        PostgresCoordinator coordinator = new(server);
        await (await CampaignAsync(Candidate(coordinator, "a"))).DisposeAsync();
        await server.AskAsync("ALTER SYSTEM SET synchronous_standby_names = 'absent'");
        await server.AskAsync("SELECT pg_reload_conf()");
        Task probe = Task.CompletedTask;
        await UntilAsync("the server has applied the setting", async () =>
        {
            if (probe.IsCompleted)
                probe = server.AskAsync("SET synchronous_commit = on; SELECT pg_logical_emit_message(true, 'probe', '')");
            return await server.AskAsync("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'") is > 0L;
        });
        Task<Leadership> campaign = CampaignAsync(Candidate(coordinator, "a"));

        await UntilAsync("it waits for the standby", async () =>
        {
            campaign.IsCompleted.ShouldBeFalse();
            return await server.AskAsync(
                "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND application_name = 'tenure'") is > 0L;
        });

        await server.AskAsync("ALTER SYSTEM RESET synchronous_standby_names");
        await server.AskAsync("SELECT pg_reload_conf()");
        await probe;
        await (await campaign).DisposeAsync();
    }

    /// <summary>Sessions that have begun read-only stay so, as they do at a standby when the name leads to the primary again.</summary>
    [SkippableFact]
    public async Task A_candidate_that_was_led_to_a_server_that_only_reads_leads_as_soon_as_new_connections_can_write()
    {
        await using PostgresServer server = await PostgresServer.StartAsync();
        await server.AskAsync("CREATE ROLE led SUPERUSER LOGIN");
        await server.AskAsync("ALTER ROLE led SET default_transaction_read_only = on");
        Task<Leadership> campaign = CampaignAsync(Candidate(new PostgresCoordinator(server, postgres =>
            (postgres.ConnectionString, postgres.AttemptTimeout) = (server.ConnectionStringOf("led"), TimeSpan.FromSeconds(10))), "a"));
        await server.Log.WaitForAsync(
            line => line.Contains("in a read-only transaction", StringComparison.Ordinal), "an attempt that is refused");

        await server.AskAsync("ALTER ROLE led RESET default_transaction_read_only");

        await (await campaign).DisposeAsync();
    }
}
