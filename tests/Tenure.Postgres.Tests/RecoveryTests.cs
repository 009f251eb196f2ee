using System.Diagnostics;
using Npgsql;
using Tenure.Contract;

namespace Tenure.Postgres.Tests;

/// <summary>Slow connections, outages, lost rows, and a former leader that keeps writing.</summary>
public sealed class RecoveryTests(SharedPostgres shared) : PostgresTestBase(shared), IClassFixture<SharedPostgres>
{
    private const int RowLost = 313;

    [SkippableFact]
    public async Task Connecting_may_take_longer_than_an_attempt_and_counts_against_the_lease()
    {
        // The first renewal is due when the connection opens. It must not extend the lease before the test reads it.
        await (await CampaignAsync(NewCandidate())).DisposeAsync();
        await SqlAsync("""
            CREATE FUNCTION busy() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE lock_not_available; END';
            CREATE TRIGGER busy BEFORE UPDATE ON tenure_election FOR EACH ROW
            WHEN (NEW.token = OLD.token AND NEW.expires > OLD.expires) EXECUTE FUNCTION busy()
            """);
        long start = Stopwatch.GetTimestamp();
        LeaderElection candidate = NewCandidate(
            postgres => postgres.ConnectionString += ";Options=-c post_auth_delay=2",
            options => (options.LeaseDuration, options.RenewInterval) = (Deadline, TimeSpan.FromSeconds(1)));

        await using Leadership leadership = await CampaignAsync(candidate);

        leadership.Remaining.ShouldBeInRange(TimeSpan.FromTicks(1), Deadline - TimeSpan.FromSeconds(2));
        Stopwatch.GetElapsedTime(start).ShouldBeGreaterThan(TimeSpan.FromSeconds(2));
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task The_timeout_of_the_connection_string_limits_connecting_and_a_campaign_can_be_cancelled_meanwhile()
    {
        using Relay relay = new(Server.Port);
        relay.HoldAll();
        using CancellationTokenSource cancellation = new();
        Task<Leadership> campaign = NewCandidate(postgres => postgres.ConnectionString += $";Port={relay.Port};Timeout=0")
            .CampaignAsync(cancellation.Token).AsTask();
        LeaderElection hasty = NewCandidate(postgres => postgres.ConnectionString += $";Port={relay.Port};Timeout=1");

        (await Should.ThrowAsync<LeaderElectionException>(hasty.GetLeaderAsync().AsTask().WaitAsync(TimeSpan.FromSeconds(14)))).IsTransient
            .ShouldBeTrue();

        await cancellation.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(campaign.WaitAsync(Deadline));
    }

    /// <summary>This is what a host does if its work fails because the database restarts.</summary>
    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_lease_that_was_given_up_during_an_outage_is_released_when_the_server_is_back()
    {
        LeaderElection candidate = NewCandidate();
        Leadership first = await CampaignAsync(candidate);
        await Server.KillAsync();
        await first.DisposeAsync();

        await Server.ServeAsync();

        await using Leadership second = await CampaignAsync(candidate);
        second.Token.ShouldBeGreaterThan(first.Token);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task After_its_row_is_lost_a_leader_steps_down_and_leads_again_with_a_higher_token()
    {
        using LineLog events = new();
        LeaderElection candidate = NewCandidate(postgres => postgres.AttemptTimeout = Deadline, events: events);
        Leadership first = await CampaignAsync(candidate);

        await SqlAsync("DELETE FROM tenure_election");

        await LostAsync(first);
        await first.DisposeAsync();
        (await candidate.GetLeaderAsync()).ShouldBeNull();
        events.Ids.ShouldContain(RowLost);
        await using Leadership second = await CampaignAsync(candidate);
        second.Token.ShouldBeGreaterThan(first.Token);
    }

    [SkippableFact]
    public async Task A_standby_waits_for_the_lease_of_a_row_that_is_lost()
    {
        await SqlAsync(new ElectionTable("public", "tenure_election").Create
            + $"; INSERT INTO tenure_election VALUES ('{Election}', 7, 'other', NULL, 'infinity')");
        LeaderElection standby = NewCandidate(
            postgres => postgres.PollInterval = TimeSpan.FromMilliseconds(50), options => options.LeaseDuration = Lease);
        Task<Leadership> campaign = CampaignAsync(standby);
        await UntilAsync("it waits", async () => await SessionsAsync("count(*)", "query LIKE 'LISTEN%'") is 1L);

        long start = Stopwatch.GetTimestamp();
        await SqlAsync("DELETE FROM tenure_election");

        await using Leadership leadership = await campaign;
        Stopwatch.GetElapsedTime(start).ShouldBeGreaterThan(Lease);
        leadership.Token.Number.ShouldBeGreaterThan(7);
    }

    [SkippableFact]
    public async Task A_former_leaders_overlapping_transactions_do_not_keep_the_next_from_raising_the_fence()
    {
        await using NpgsqlDataSource source = NpgsqlDataSource.Create(ConnectionString);
        SqlFence fence = new(Election);
        await using (NpgsqlConnection connection = await source.OpenConnectionAsync()) await fence.ProvisionAsync(connection);
        FencingToken former;
        await using (Leadership leadership = await CampaignAsync(NewCandidate(postgres => postgres.FenceTable = "tenure_fence")))
            former = leadership.Token;
        await using (NpgsqlConnection connection = await source.OpenConnectionAsync()) await fence.RaiseAsync(connection, former);
        // This role may not end the writers' sessions, so only the queue of the lock can stop them.
        await SqlAsync($"CREATE ROLE {Database} LOGIN; GRANT SELECT, INSERT, UPDATE ON tenure_election, tenure_fence TO {Database}");
        await using NpgsqlConnection first = await source.OpenConnectionAsync(), second = await source.OpenConnectionAsync();
        NpgsqlTransaction? open = await BeginAsync(first);

        Task<Leadership> campaign = CampaignAsync(
            NewCandidate(postgres =>
                (postgres.ConnectionString, postgres.FenceTable) = ($"{ConnectionString};Username={Database}", "tenure_fence")));

        // Each transaction ends only when the next has locked the row or is queued, so the row is never free by chance.
        while (open is not null && !campaign.IsFaulted && !campaign.IsCanceled)
        {
            NpgsqlConnection other = open.Connection == first ? second : first;
            string isQueued = $"SELECT wait_event = 'advisory' FROM pg_stat_activity WHERE pid = {other.ProcessID}";
            Task<NpgsqlTransaction?> next = BeginAsync(other);
            await UntilAsync("the next transaction locks or waits", async () => next.IsCompleted || await SqlAsync(isQueued) is true);
            await open.CommitAsync();
            open = await next;
        }

        await (await campaign).DisposeAsync();

        async Task<NpgsqlTransaction?> BeginAsync(NpgsqlConnection connection)
        {
            NpgsqlTransaction transaction = await connection.BeginTransactionAsync();
            await using NpgsqlCommand write = new($"SELECT {fence.Condition(connection, former)}", connection);
            return await write.ExecuteScalarAsync() is true ? transaction : null;
        }
    }
}
