using Microsoft.Extensions.Logging;
using Npgsql;
using Tenure.Contract;

namespace Tenure.Postgres.Tests;

/// <summary>What a candidate makes of PgBouncer: where it may listen, and which of its responses are final.</summary>
[Trait("Category", "All")]
public sealed class PoolerTests(SharedPostgres shared) : ElectionTestBase, IClassFixture<SharedPostgres>
{
    private static readonly EventId NothingToHear = 301;

    /// <summary>A busy machine is slow.</summary>
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(10);

    [SkippableTheory]
    [InlineData("transaction")]
    [InlineData("statement")]
    [Trait("Category", "Liveness")]
    public async Task Nobody_listens_where_sessions_are_shared(string mode)
    {
        PostgresServer server = await shared.Server;
        await using Pooler pooler = await Pooler.StartAsync(server, mode);
        await using Leadership leader = await CampaignAsync(Candidate(new PostgresCoordinator(server), "a"));
        using LineLog events = new();
        PostgresOptions postgres = new()
        {
            ConnectionString = pooler.ConnectionString,
            PollInterval = TimeSpan.FromMilliseconds(50),
            AttemptTimeout = WaitTimeout,
        };
        using LeaderElection candidate = PostgresElection.Create(Election, postgres, new() { CandidateId = "b" }, loggerFactory: events);
        Task<Leadership> campaign = candidate.CampaignAsync().AsTask();

        await UntilAsync("it is told that nothing can be heard", () => Task.FromResult(events.Ids.Contains(NothingToHear.Id)));

        (await ListeningAsync(pooler)).ShouldBe(0);
        await leader.ResignAsync();
        await (await campaign.WaitAsync(Deadline)).DisposeAsync();
    }

    [SkippableFact]
    public async Task A_login_without_a_session_replaces_no_connection()
    {
        await using Pooler pooler = await Pooler.StartAsync(await shared.Server, "session", sessions: 1);
        await using NpgsqlConnection only = new ConnectionFactory([pooler.ConnectionString], application: null).Open();
        await using NpgsqlCommand query = new("SELECT 1", only);
        await query.ExecuteScalarAsync();
        ConnectionFactory factory = new([pooler.ConnectionString + ";Timeout=2"], application: null);

        Record.Exception(() => factory.Open(isReplacement: true).Dispose()).ShouldNotBeNull();

        (await query.ExecuteScalarAsync()).ShouldBe(1);
    }

    [SkippableTheory]
    [InlineData("nowhere", "bouncer config error")]
    [InlineData("refused", "password authentication failed")]
    public async Task What_a_pooler_refuses_for_good_ends_the_campaign(string database, string reason)
    {
        PostgresServer server = await shared.Server;
        await server.AskAsync($"DO $$ BEGIN CREATE ROLE {PostgresServer.Guarded} LOGIN PASSWORD 'right'; "
            + "EXCEPTION WHEN duplicate_object THEN NULL; END $$");
        await using Pooler pooler = await Pooler.StartAsync(server);
        PostgresCoordinator coordinator = new(server, postgres => (postgres.ConnectionString, postgres.AttemptTimeout) =
            (new NpgsqlConnectionStringBuilder(pooler.ConnectionString) { Database = database }.ConnectionString, WaitTimeout));

        (await Should.ThrowAsync<LeaderElectionException>(CampaignAsync(Candidate(coordinator, "a")))).Message.ShouldContain(reason);
    }

    /// <summary>How many channels the pooler's sessions listen to: two transactions at a time have both.</summary>
    private static async Task<long> ListeningAsync(Pooler pooler)
    {
        long channels = 0;
        const string Count = "SELECT count(*) FROM pg_listening_channels(), pg_sleep(0.3)";
        await Task.WhenAll(Enumerable.Range(0, 2).Select(async _ =>
        {
            await using NpgsqlConnection connection = new(pooler.ConnectionString + ";Pooling=false");
            await connection.OpenAsync();
            await using NpgsqlCommand command = new(Count, connection);
            Interlocked.Add(ref channels, (long)(await command.ExecuteScalarAsync())!);
        }));
        return channels;
    }
}
