using Microsoft.Extensions.DependencyInjection;
using Tenure.Contract;

namespace Tenure.Postgres.Tests;

/// <summary>What one campaign does with the row, request by request, and what it makes of a row that somebody else has written.</summary>
public sealed class RowTests(SharedPostgres shared) : ElectionTestBase, IClassFixture<SharedPostgres>
{
    private ServiceProvider? _services;

    /// <summary>No test waits for a lease to expire, and most do not renew it.</summary>
    protected override TimeSpan Lease => TimeSpan.FromSeconds(20);

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        if (_services is not null) await _services.DisposeAsync();
    }

    [SkippableFact]
    public async Task An_attempt_whose_response_was_lost_is_repeated_and_gets_the_same_token()
    {
        IElectionSession session = (await BackendAsync()).OpenSession();
        await session.TryAcquireLeaseAsync(CancellationToken.None);
        long? token = await session.StandAsync(CancellationToken.None);

        (await session.TryAcquireLeaseAsync(CancellationToken.None)).ShouldBe(Lease);

        (await session.StandAsync(CancellationToken.None)).ShouldBe(token);
    }

    [SkippableFact]
    public async Task A_lease_that_has_expired_is_not_renewed_and_its_campaign_wins_again_only_with_a_higher_token()
    {
        IElectionSession session = (await BackendAsync()).OpenSession();
        await session.TryAcquireLeaseAsync(CancellationToken.None);
        long first = (await session.StandAsync(CancellationToken.None)).ShouldNotBeNull();
        (await session.RenewAsync(CancellationToken.None)).ShouldBe(Lease);

        await SetAsync("expires = clock_timestamp()");

        (await session.RenewAsync(CancellationToken.None)).ShouldBe(TimeSpan.Zero);
        await session.TryAcquireLeaseAsync(CancellationToken.None);
        (await session.StandAsync(CancellationToken.None)).ShouldBe(first + 1);
    }

    [SkippableFact]
    public async Task A_leadership_that_passes_on_between_two_reads_of_the_former_leader_is_seen()
    {
        IElectionSession session = (await BackendAsync()).OpenSession();
        await session.TryAcquireLeaseAsync(CancellationToken.None);
        using CancellationTokenSource over = new(Deadline);
        Task removal = session.WaitForRemovalAsync(over.Token);

        await SetAsync("token = token + 1, lease_id = gen_random_uuid(), expires = clock_timestamp() + interval '1 hour'");

        await removal;
    }

    /// <summary>Who watches is held up between its first read and the moment from which it hears something.</summary>
    [SkippableFact]
    public async Task A_change_between_a_read_and_the_beginning_of_listening_is_seen()
    {
        await BackendAsync();
        await WriteAsync("6, NULL, NULL, '-infinity'"); // A missing row would be read again after one lease.
        PostgresServer server = await shared.Server;
        PostgresCoordinator coordinator = new(server, postgres =>
            (postgres.PollInterval, postgres.AttemptTimeout) = (TimeSpan.FromHours(1), TimeSpan.FromSeconds(10)));
        using CancellationTokenSource deadline = new(Deadline);
        await using IAsyncEnumerator<LeaderInfo?> seen =
            Candidate(coordinator, "b").ObserveAsync(deadline.Token).GetAsyncEnumerator(deadline.Token);
        await seen.MoveNextAsync();
        seen.Current.ShouldBeNull();

        // By hand, because a leader in this process would begin to listen on the connection that both share.
        await SetAsync("token = 7, holder = 'a', expires = 'infinity'");

        await seen.MoveNextAsync();
        seen.Current.ShouldBe(new LeaderInfo("a", 7));

        // The next observer finds a connection that already listens.
        await using IAsyncEnumerator<LeaderInfo?> next =
            Candidate(coordinator, "c").ObserveAsync(deadline.Token).GetAsyncEnumerator(deadline.Token);
        await next.MoveNextAsync();
        await SetAsync("token = 8");
        await next.MoveNextAsync();
        next.Current.ShouldBe(new LeaderInfo("a", 8));
    }

    [SkippableFact]
    public async Task A_release_frees_no_row_that_another_has_taken()
    {
        IElectionBackend backend = await BackendAsync();
        IElectionSession late = backend.OpenSession(), next = backend.OpenSession();
        await late.TryAcquireLeaseAsync(CancellationToken.None);
        await SetAsync("expires = clock_timestamp()");
        await next.TryAcquireLeaseAsync(CancellationToken.None);

        await late.ReleaseAsync(CancellationToken.None);

        (await next.RenewAsync(CancellationToken.None)).ShouldBe(Lease);
    }

    [SkippableFact]
    public async Task A_row_that_another_transaction_locks_is_a_failure_that_can_heal_and_the_server_ends_the_wait()
    {
        PostgresServer server = await shared.Server;
        IElectionSession session = (await BackendAsync()).OpenSession();
        await session.TryAcquireLeaseAsync(CancellationToken.None);
        await using Npgsql.NpgsqlConnection locking = await LockAsync();

        LeaderElectionException exception =
            await Should.ThrowAsync<LeaderElectionException>(session.RenewAsync(CancellationToken.None));

        exception.IsTransient.ShouldBeTrue();
        await UntilAsync("no statement waits for the row", async () => await CountWaitingAsync() is 0L);
    }

    /// <summary>The database responds only when the candidate is gone, and gives it the lease.</summary>
    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_candidate_that_was_disposed_of_while_it_asked_does_not_lead()
    {
        PostgresServer server = await shared.Server;
        await BackendAsync();
        await WriteAsync("7, NULL, NULL, '-infinity'");
        LeaderElection dying = Candidate(new PostgresCoordinator(server, postgres => postgres.AttemptTimeout = Deadline), "a");
        Npgsql.NpgsqlConnection locking = await LockAsync();
        Task<Leadership> campaign = dying.CampaignAsync().AsTask();
        await UntilAsync("the candidate waits for the row", async () => await CountWaitingAsync() is 1L);

        dying.Dispose();
        await locking.DisposeAsync();

        (await Should.ThrowAsync<LeaderElectionException>(campaign.WaitAsync(Deadline))).Message
            .ShouldEndWith("the candidate was disposed of");
    }

    [SkippableFact]
    public async Task A_row_that_was_written_by_hand_is_respected_as_long_as_it_says()
    {
        IElectionBackend backend = await BackendAsync();
        await WriteAsync("7, NULL, NULL, 'infinity'");

        (await backend.GetLeaderAsync(CancellationToken.None)).ShouldBe(new LeaderInfo("", 7));
        using CancellationTokenSource cancelled = new();
        Task<LeaseGrant?> attempt = backend.OpenSession().TryAcquireLeaseAsync(cancelled.Token);
        await UntilAsync("the attempt has read the row, and waits", async () =>
            await (await shared.Server).AskAsync("SELECT count(*) FROM pg_stat_activity WHERE query LIKE 'LISTEN%'") is > 0L);
        await SetAsync("expires = '-infinity'");

        (await attempt.WaitAsync(Deadline)).ShouldBeNull();
        IElectionSession session = backend.OpenSession();
        (await session.TryAcquireLeaseAsync(CancellationToken.None)).ShouldBe(Lease);
        (await session.StandAsync(CancellationToken.None)).ShouldBe(8);
    }

    [SkippableTheory]
    [InlineData(-1)]
    [InlineData(long.MaxValue)]
    public async Task A_token_that_can_have_no_successor_is_reported_and_left_as_it_is(long token)
    {
        LeaderElection candidate = Candidate(new PostgresCoordinator(await shared.Server), "a");
        await BackendAsync();
        await WriteAsync($"{token}, 'x', NULL, '-infinity'");

        LeaderElectionException refused = await Should.ThrowAsync<LeaderElectionException>(CampaignAsync(candidate));

        refused.Message.ShouldContain($"'{Election}'");
        refused.Message.ShouldContain($"has the token {token}, which must be a number from 0 to");
        (await (await shared.Server).AskAsync("SELECT token FROM tenure_election WHERE election = $1", Election)).ShouldBe(token);
    }

    [SkippableTheory]
    [InlineData("it's \"quoted\"; DROP TABLE tenure_election; --")]
    [InlineData("выборы/選挙 🗳")]
    public async Task Any_name_of_an_election_is_a_name_here(string name)
    {
        await using ServiceProvider services = await ServicesAsync(name);
        ILeaderElection candidate = services.GetRequiredService<ILeaderElection>();

        await using Leadership leadership = await candidate.CampaignAsync();

        (await candidate.GetLeaderAsync()).ShouldBe(new LeaderInfo("a", leadership.Token.Number));
    }

    [SkippableFact]
    public async Task Half_a_character_in_a_name_is_refused()
    {
        await using ServiceProvider services = await ServicesAsync("half \ud800");

        (await Should.ThrowAsync<LeaderElectionException>(services.GetRequiredService<ILeaderElection>().CampaignAsync().AsTask()))
            .Message.ShouldContain("is not valid Unicode text");
    }

    /// <summary>The backend as the container makes it, on a table that exists.</summary>
    private async Task<IElectionBackend> BackendAsync()
    {
        _services = await ServicesAsync(Election);
        IElectionBackend backend = _services.GetRequiredKeyedService<IElectionBackend>(Election);
        await using ServiceProvider first = await ServicesAsync("first");
        await (await first.GetRequiredService<ILeaderElection>().CampaignAsync()).DisposeAsync();
        return backend;
    }

    private async Task<ServiceProvider> ServicesAsync(string election)
    {
        ServiceCollection services = new();
        services.AddLeaderElection(election, options => (options.CandidateId, options.LeaseDuration) = ("a", Lease))
            .UsePostgres((await shared.Server).ConnectionString);
        return services.BuildServiceProvider();
    }

    /// <summary>A connection that keeps the row locked until it is disposed of.</summary>
    private async Task<Npgsql.NpgsqlConnection> LockAsync()
    {
        Npgsql.NpgsqlConnection locking = new((await shared.Server).ConnectionString);
        await locking.OpenAsync();
        await locking.BeginTransactionAsync();
        await using Npgsql.NpgsqlCommand held = new("SELECT 1 FROM tenure_election WHERE election = $1 FOR UPDATE", locking);
        held.Parameters.AddWithValue(Election);
        await held.ExecuteScalarAsync();
        return locking;
    }

    private async Task<object?> CountWaitingAsync() =>
        await (await shared.Server).AskAsync("SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock'");

    private async Task WriteAsync(string values) => await (await shared.Server).AskAsync(
        $"INSERT INTO tenure_election (election, token, holder, lease_id, expires) VALUES ($1, {values})", Election);

    private async Task SetAsync(string assignment) => await (await shared.Server).AskAsync(
        $"UPDATE tenure_election SET {assignment} WHERE election = $1", Election);
}
