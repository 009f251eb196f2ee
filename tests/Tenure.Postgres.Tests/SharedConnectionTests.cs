using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;
using Tenure.Contract;
using Xunit.Abstractions;

namespace Tenure.Postgres.Tests;

/// <summary>Many elections in one process.</summary>
public sealed class SharedConnectionTests(SharedPostgres shared, ITestOutputHelper output)
    : PostgresTestBase(shared), IClassFixture<SharedPostgres>
{
    private const int Elections = 100;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    [SkippableFact]
    public async Task A_hundred_elections_with_and_without_a_host_have_at_most_four_connections_and_close_them()
    {
        ServiceCollection services = new();
        for (int job = 0; job < Elections / 2; job++) services.AddLeaderElection($"hosted-{job}", Renewing).UsePostgres(ConnectionString);
        ServiceProvider host = Own(services.BuildServiceProvider());
        LeaderElection[] candidates =
        [
            .. Enumerable.Range(0, Elections / 2)
                .Select(job => (LeaderElection)host.GetRequiredKeyedService<ILeaderElection>($"hosted-{job}")),
            .. Enumerable.Range(0, Elections / 2).Select(job => NewCandidate(lease: Renewing, election: $"alone-{job}")),
        ];

        Leadership[] leaderships = await Task.WhenAll(candidates.Select(CampaignAsync));
        await Task.WhenAll(leaderships.Select(RenewedAsync));

        // On a busy machine, a connection may seem to hang, and is replaced for a moment.
        object? open = null;
        await UntilAsync("two to four connections", async () => (open = await SessionsAsync("count(*)")) is >= 2L and <= 4L);
        output.WriteLine($"{Elections} elections: {open} connections");
        await host.DisposeAsync();
        await RenewedAsync(leaderships[^1]);
        foreach (LeaderElection candidate in candidates) candidate.Dispose();
        await UntilAsync("no connection", async () => await SessionsAsync("count(*)") is 0L);

        static void Renewing(LeaderElectionOptions options) =>
            (options.LeaseDuration, options.RenewInterval) = (Deadline, TimeSpan.FromSeconds(1));
    }

    [SkippableFact]
    public async Task A_hundred_standbys_poll_together()
    {
        await SqlAsync(new ElectionTable("public", "tenure_election").Create);
        await SqlAsync(
            $"INSERT INTO tenure_election SELECT 'job-' || n, 1, 'other', NULL, 'infinity' FROM generate_series(1, {Elections}) AS n");
        using Relay relay = new(Server.Port);
        await Task.WhenAll(Enumerable.Range(1, Elections).Select(async job =>
        {
            LeaderElection standby = NewCandidate(
                postgres =>
                    (postgres.ConnectionString, postgres.PollInterval, postgres.AttemptTimeout) =
                        ($"{ConnectionString};Port={relay.Port}", PollInterval, Deadline),
                election: $"job-{job}");
            _ = standby.CampaignAsync().AsTask();
            await standby.GetLeaderAsync();
        }));
        await UntilAsync("it listens", async () => await SessionsAsync("count(*)", "query LIKE 'LISTEN%'") is 1L);

        double statements = await StatementsPerPollAsync(relay);

        output.WriteLine($"{Elections} standbys: {statements:0.0} statements for each poll");
        statements.ShouldBeLessThan(Elections / 2);
    }

    [SkippableFact]
    public async Task A_hundred_idle_jobs_share_their_connections_and_poll_together()
    {
        using Relay relay = new(Server.Port);
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        TenureBuilder shop = builder.Services.AddTenure("shop").WithoutDatabase(election => election
            .Configure(options => options.LeaseDuration = Deadline * 2)
            .UsePostgres(postgres => (postgres.ConnectionString, postgres.PollInterval, postgres.AttemptTimeout) =
                ($"{ConnectionString};Port={relay.Port}", PollInterval, Deadline)));
        for (int job = 0; job < Elections; job++) shop.AddJob<IServiceProvider>($"job-{job}", "@yearly", (_, _) => Task.CompletedTask);

        IHost host = Own(builder.Build());
        await host.StartAsync();
        foreach (ScheduledJob job in host.Services.GetKeyedServices<ScheduledJob>(KeyedService.AnyKey))
            await UntilAsync("the job is stored", async () => await job.GetStatusAsync() is not null);

        (await StatementsPerPollAsync(relay)).ShouldBeLessThan(Elections / 2);
        await UntilAsync("two to four connections", async () => await SessionsAsync("count(*)") is >= 2L and <= 4L);
        await host.StopAsync();
    }

    [SkippableFact]
    public async Task Elections_that_were_won_at_different_times_renew_together()
    {
        TimeSpan interval = TimeSpan.FromSeconds(1);
        List<Leadership> leaderships = [];
        for (int job = 0; job < Elections; job++) leaderships.Add(await CampaignAsync(NewCandidate(null, Renewing, $"job-{job}")));

        await Task.WhenAll(leaderships.Select(RenewedAsync));

        // xmin is the transaction that wrote the row.
        await UntilAsync(
            "few statements have renewed all rows",
            async () => await SqlAsync("SELECT count(DISTINCT xmin::text) FROM tenure_election") is <= 3L);

        void Renewing(LeaderElectionOptions options)
        {
            options.LeaseDuration = Deadline;
            options.RenewInterval = interval;
        }
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Records_that_were_missing_are_read_together_and_found_when_they_appear(bool hasTable)
    {
        using Relay relay = new(Server.Port) { Delay = TimeSpan.FromMilliseconds(5) };
        LeaderElection reader = NewCandidate(postgres => postgres.ConnectionString = $"{ConnectionString};Port={relay.Port}");
        if (hasTable) await reader.OpenRecord("other").TryWriteAsync("x"u8.ToArray(), null, default);
        IVersionedObject[] records = [.. Enumerable.Range(0, Elections).Select(key => reader.OpenRecord($"{key}"))];
        await CountFoundAsync();
        int before = relay.Questions;

        (await CountFoundAsync()).ShouldBe(0);

        (relay.Questions - before).ShouldBeLessThan(Elections / 2);
        await reader.OpenRecord("50").TryWriteAsync("x"u8.ToArray(), null, default);
        (await CountFoundAsync()).ShouldBe(1);

        async Task<int> CountFoundAsync() =>
            (await Task.WhenAll(records.Select(record => record.ReadAsync(default)))).Count(found => found is not null);
    }

    [SkippableFact]
    public async Task Locked_rows_do_not_delay_the_renewals_of_other_elections()
    {
        // A statement that waited for a lock would block its connection for the whole test.
        void Configure(PostgresOptions postgres) => postgres.AttemptTimeout = Deadline;
        Leadership[] locked = await Task.WhenAll(
            Enumerable.Range(0, 10).Select(job => CampaignAsync(NewCandidate(Configure, election: $"locked-{job}"))));
        Leadership other = await CampaignAsync(NewCandidate(Configure, options => options.RenewInterval = TimeSpan.FromMilliseconds(200)));
        await using NpgsqlConnection locking = new($"{ConnectionString};Pooling=false");
        await locking.OpenAsync();
        await using NpgsqlCommand hold = new("BEGIN; SELECT FROM tenure_election WHERE election LIKE 'locked-%' FOR UPDATE", locking);
        await hold.ExecuteNonQueryAsync();

        for (int job = 0; job < locked.Length; job++) _ = NewCandidate(Configure, election: $"locked-{job}").CampaignAsync().AsTask();
        await UntilAsync("standbys wait for the locks", async () => await SessionsAsync("count(*)", "wait_event_type = 'Lock'") is 2L);

        for (int renewal = 0; renewal < 3; renewal++) await RenewedAsync(other);
        await locking.CloseAsync();
        await Task.WhenAll(locked.Select(RenewedAsync));
    }

    [SkippableFact]
    public async Task Connections_that_hang_are_replaced()
    {
        Leadership leadership = await CampaignAsync(NewCandidate(postgres => postgres.Listen = false));
        List<string> paused = [];
        try
        {
            for (int round = 0; round < 3; round++)
            {
                // A session that was stopped during a renewal would keep the row locked, whatever the pool does.
                await using NpgsqlConnection locking = new($"{ConnectionString};Pooling=false");
                await locking.OpenAsync();
                await using NpgsqlCommand hold = new("BEGIN; SELECT FROM tenure_election FOR UPDATE", locking);
                await hold.ExecuteNonQueryAsync();
                string[] sessions = (string[])(await SessionsAsync("array_agg(pid::text)"))!;
                paused.AddRange(sessions);
                await Command.RunAsync("kill", ["-STOP", .. sessions]);
                await locking.CloseAsync();

                await RenewedAsync(leadership);
                await RenewedAsync(leadership);
            }
        }
        finally
        {
            await Command.RunAsync("kill", ["-CONT", .. paused]);
        }
    }

    [SkippableFact]
    public async Task A_name_that_cannot_be_sent_fails_only_its_own_request()
    {
        void Configure(PostgresOptions postgres) => postgres.AttemptTimeout = Deadline;
        LeaderElection good = NewCandidate(Configure), bad = NewCandidate(Configure, election: "half \ud800");

        // Both wait for the first connection, so they share a batch.
        (Task<LeaderInfo?> failing, Task<LeaderInfo?> working) = (bad.GetLeaderAsync().AsTask(), good.GetLeaderAsync().AsTask());

        (await working).ShouldBeNull();
        await Should.ThrowAsync<LeaderElectionException>(failing);
    }

    [SkippableFact]
    public async Task A_serialization_failure_is_retried()
    {
        await SqlAsync($"ALTER DATABASE {Database} SET default_transaction_isolation = serializable");
        await SqlAsync(new ElectionTable("public", "tenure_election").Create
            + $"; INSERT INTO tenure_election VALUES ('{Election}', 7, NULL, NULL, '-infinity')");
        await using NpgsqlConnection other = new($"{ConnectionString};Pooling=false");
        await other.OpenAsync();
        await using NpgsqlTransaction transaction = await other.BeginTransactionAsync();
        await using NpgsqlCommand change = new("UPDATE tenure_election SET token = 8", other);
        await change.ExecuteNonQueryAsync();
        ServiceCollection services = new();
        services.AddLeaderElection(Election)
            .UsePostgres(postgres => (postgres.ConnectionString, postgres.AttemptTimeout) = (ConnectionString, Deadline));
        IElectionBackend backend = Own(services.BuildServiceProvider()).GetRequiredKeyedService<IElectionBackend>(Election);
        Task<LeaseGrant?> attempt = backend.OpenSession().TryAcquireLeaseAsync(CancellationToken.None);
        await UntilAsync("it waits for the row", async () => await SessionsAsync("count(*)", "wait_event_type = 'Lock'") is 1L);

        await transaction.CommitAsync();

        (await attempt).ShouldNotBeNull();
    }

    /// <summary>Candidates of earlier versions listen and notify on this channel.</summary>
    [Fact]
    public void The_channel_of_an_election_keeps_its_name() =>
        new ElectionTable("public", "tenure_election").Channel("job").ShouldBe("tenure_2e0b3c6f7c801661cab135032fa8eb7b");

    private static async Task<double> StatementsPerPollAsync(Relay relay)
    {
        await CountAsync(); // The campaigns are still starting.
        return await CountAsync();

        async Task<double> CountAsync()
        {
            (int before, long start) = (relay.Questions, Stopwatch.GetTimestamp());
            await UntilAsync("four polls", () => Task.FromResult(Stopwatch.GetElapsedTime(start) > 4 * PollInterval));
            return (relay.Questions - before) / (Stopwatch.GetElapsedTime(start) / PollInterval);
        }
    }
}
