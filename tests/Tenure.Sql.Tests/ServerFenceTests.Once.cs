using System.Data;
using System.Data.Common;
using System.Globalization;
using Dapper;
using Tenure.Contract;

namespace Tenure.Sql.Tests;

// Ticks and logs where transactions overlap, and where sessions and users exist.
public abstract partial class ServerFenceTests<TDatabase>
{
    [SkippableTheory]
    [InlineData(IsolationLevel.ReadUncommitted)]
    [InlineData(IsolationLevel.ReadCommitted)]
    [InlineData(IsolationLevel.RepeatableRead)]
    [InlineData(IsolationLevel.Serializable)]
    public Task One_of_several_simultaneous_attempts_of_a_tick_commits(IsolationLevel level) => RaceForTicksAsync(level);

    /// <summary>The second transaction takes its snapshot, and then waits for the position.</summary>
    [SkippableTheory]
    [InlineData(IsolationLevel.ReadCommitted, true)]
    [InlineData(IsolationLevel.RepeatableRead, true)]
    [InlineData(IsolationLevel.RepeatableRead, false)]
    [InlineData(IsolationLevel.Serializable, true)]
    [InlineData(IsolationLevel.Snapshot, true)]
    public async Task A_transaction_that_waited_for_another_one_sees_its_outcome(IsolationLevel level, bool commits)
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection one = await Database.OpenAsync(), two = await Database.OpenAsync();
        await fence.RunTickAsync(one, Token(1), TickAt(1), CountOnceAsync);
        await using DbTransaction first = (await fence.ClaimTickAsync(one, Token(1), TickAt(2), level))!;
        await CountOnceAsync(one, first, default);

        Task<bool> waiting = fence.RunTickAsync(two, Token(1), TickAt(commits ? 3 : 2), ShouldSeeOutcomeAsync, level);
        await WaitForBlockedPositionAsync();
        await (commits ? first.CommitAsync() : first.RollbackAsync());

        (await waiting.WaitAsync(Eventually.Deadline)).ShouldBeTrue();

        async Task ShouldSeeOutcomeAsync(DbConnection connection, DbTransaction second, CancellationToken _) =>
            (await connection.ExecuteScalarAsync<long>("SELECT value FROM counter WHERE scope = @Scope", new { Scope }, second))
                .ShouldBe(commits ? 2 : 1);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task The_first_serializable_tick_in_an_empty_table_blocks_no_other_job()
    {
        await using DbConnection one = await Database.OpenAsync(), two = await Database.OpenAsync();
        SqlFenceOptions options = new() { Table = $"empty_{Guid.NewGuid():n}" };
        SqlFence a = new("a", options), b = new("b", options);
        await a.ProvisionAsync(one);
        await b.ProvisionAsync(one);

        await using DbTransaction? first = await BeginAsync(a, one);
        await using DbTransaction? second = await BeginAsync(b, two).WaitAsync(Eventually.Deadline);

        second.ShouldNotBeNull();

        static Task<DbTransaction?> BeginAsync(SqlFence fence, DbConnection connection) => fence.ClaimTickAsync(
            connection, TokenOf(fence), new Tick(fence.Scope, DateTimeOffset.UnixEpoch.AddDays(1)), IsolationLevel.Serializable);
    }

    [SkippableFact]
    public async Task Serializable_transactions_of_different_jobs_do_not_conflict()
    {
        await using DbConnection one = await Database.OpenAsync(), two = await Database.OpenAsync();
        (SqlFence a, SqlFence b, string table) = await ProvisionNeighborsAsync(one);
        // As autovacuum does sooner or later. The planner then prefers a scan.
        if (Database.Dialect == SqlDialect.PostgreSql) await one.ExecuteAsync($"ANALYZE {table}_position");

        await using DbTransaction first = await BeginAsync(a, one);
        await using DbTransaction second = await BeginAsync(b, two).WaitAsync(Eventually.Deadline);
        await first.CommitAsync();
        await second.CommitAsync();

        (await ReadAsync(b, one, after: 3)).ShouldBe(["4 "]);

        static async Task<DbTransaction> BeginAsync(SqlFence fence, DbConnection connection)
        {
            Tick tick = new(fence.Scope, DateTimeOffset.UnixEpoch.AddDays(1));
            DbTransaction transaction = (await fence.ClaimTickAsync(connection, TokenOf(fence), tick, IsolationLevel.Serializable))!;
            await fence.AppendLogAsync(transaction, TokenOf(fence), default);
            return transaction;
        }
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task Trimming_one_log_does_not_block_another()
    {
        await using DbConnection one = await Database.OpenAsync(), two = await Database.OpenAsync();
        (SqlFence a, SqlFence b, _) = await ProvisionNeighborsAsync(one);
        foreach (long through in (long[])[0, 1, 3, 3])
        {
            await using DbTransaction trimming = await b.BeginTransactionAsync(two, TokenOf(b));
            await b.TrimLogAsync(trimming, TokenOf(b), through);
            await AppendAsync(a, one, TokenOf(a), "").WaitAsync(Eventually.Deadline);
            await trimming.CommitAsync();
        }

        (await ReadAsync(b, one, after: null)).ShouldBe(["3 "]);
    }

    [SkippableFact]
    public async Task The_next_leader_runs_the_tick_of_a_paused_one_whose_late_commit_fails()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection former = await Database.OpenAsync(), next = await Database.OpenAsync();
        DbTransaction late = (await fence.ClaimTickAsync(former, Token(1), TickAt(1)))!;
        await CountOnceAsync(former, late, default);
        await fence.AppendLogAsync(late, Token(1), "late"u8.ToArray());

        bool hasRun = await new SqlFence(Scope).RunTickAsync(next, Token(2), TickAt(1), async (_, transaction, cancellationToken) =>
        {
            await CountOnceAsync(next, transaction, cancellationToken);
            await fence.AppendLogAsync(transaction, Token(2), "next"u8.ToArray(), cancellationToken);
        });

        hasRun.ShouldBeTrue();
        await Should.ThrowAsync<DbException>(late.CommitAsync());
        (await CountAsync(next)).ShouldBe(1);
        (await ReadAsync(fence, next, after: 0)).ShouldBe(["1 next"]);
    }

    [SkippableFact]
    public async Task A_retry_after_a_commit_whose_response_was_lost_has_no_second_effect()
    {
        SqlFence fence = await ProvisionAsync();
        Skip.If(Database.Dialect == SqlDialect.SqlServer, "Its connection string has no port.");
        DbConnectionStringBuilder settings = new() { ConnectionString = await Database.ConnectionStringAsync() };
        using Relay relay = new(Convert.ToInt32(settings["Port"], CultureInfo.InvariantCulture));
        settings["Port"] = relay.Port;
        await using DbDataSource source = Tests.Database.Source(Database.Dialect, settings.ConnectionString);
        await using DbConnection observer = await Database.OpenAsync();
        await using DbConnection first = source.CreateConnection(), second = source.CreateConnection();

        await HostedRun.AroundAsync(TickAt(1), async tick =>
        {
            Task<bool> attempt = fence.RunTickAsync(first, Token(1), tick, async (connection, transaction, cancellationToken) =>
            {
                await CountOnceAsync(connection, transaction, cancellationToken);
                relay.HoldAnswers();
            });
            await Eventually.IsTrueAsync("the tick is committed", async _ => await CountAsync(observer) == 1);
            relay.Break();
            await Should.ThrowAsync<DbException>(attempt);
            relay.Pass();

            (await fence.RunTickAsync(second, Token(1), tick, CountOnceAsync)).ShouldBeFalse();
        });

        (await CountAsync(observer)).ShouldBe(1);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task An_open_rerun_delays_no_first_tick_of_another_job()
    {
        SqlFence fence = await ProvisionAsync(), neighbor = new($"{Scope}-next");
        await using DbConnection job = await Database.OpenAsync(), other = await Database.OpenAsync();
        await neighbor.ProvisionAsync(other);
        await fence.RunTickAsync(job, Token(1), TickAt(2), CountOnceAsync);

        (await fence.RunTickAsync(job, Token(1), Rerun(1), async (_, _, _) =>
        {
            Tick first = new(neighbor.Scope, TickAt(1).Time);
            Task<bool> beside = neighbor.RunTickAsync(other, TokenOf(neighbor), first, (_, _, _) => Task.CompletedTask);
            (await beside.WaitAsync(Eventually.Deadline, CancellationToken.None)).ShouldBeTrue();
        })).ShouldBeTrue();
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task An_open_tick_delays_neither_provisioning_nor_the_log()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection job = await Database.OpenAsync(), other = await Database.OpenAsync();
        await using DbTransaction? open = await fence.ClaimTickAsync(job, Token(1), TickAt(1));

        await fence.ProvisionAsync(other).WaitAsync(Eventually.Deadline);

        (await AppendAsync(fence, other, Token(1), "a").WaitAsync(Eventually.Deadline)).ShouldBe(1);
    }

    [SkippableFact]
    public async Task A_user_without_privileges_gets_the_statements_for_the_administrator()
    {
        await ProvisionAsync();
        Skip.If(Database.Dialect == SqlDialect.SqlServer, "The test cannot create a login.");
        bool isMySql = Database.Dialect == SqlDialect.MySql;
        string name = $"u{Guid.NewGuid():n}"[..30], settings = $"{await Database.ConnectionStringAsync()};Pooling=false";
        await using DbConnection admin = await OpenAsync(isMySql ? $"{settings};User ID=root;Password=" : settings);
        SqlFence fence = await ProvisionWithoutPositionsAsync(admin, name);
        await admin.ExecuteAsync($"CREATE USER {name} {(isMySql ? "IDENTIFIED BY" : "PASSWORD")} 'app'");
        await admin.ExecuteAsync($"GRANT SELECT, UPDATE ON {name} TO {name}");
        await using DbConnection user = await OpenAsync($"{settings};{(isMySql ? "User ID" : "Username")}={name};Password=app");

        FenceException error = await Should.ThrowAsync<FenceException>(fence.RunTickAsync(user, Token(1), TickAt(1), CountOnceAsync));

        error.Problem.ShouldBe(FenceProblem.NotProvisioned);
        error.Message.ShouldNotContain("\n");
        await admin.ExecuteAsync(error.Message.Split("administrator: ")[1]);
        (await fence.RunTickAsync(user, Token(1), TickAt(1), async (_, transaction, cancellationToken) =>
        {
            await fence.AppendLogAsync(transaction, Token(1), default, cancellationToken);
            await fence.TrimLogAsync(transaction, Token(1), 1, cancellationToken);
        })).ShouldBeTrue();
        (await ReadAsync(fence, user, after: 0)).ShouldBe(["1 "]);

        async Task<DbConnection> OpenAsync(string text) => await Tests.Database.Source(Database.Dialect, text).OpenConnectionAsync();
    }

    [SkippableFact]
    public async Task Jobs_that_start_together_all_get_the_missing_tables()
    {
        string table = $"old_{Guid.NewGuid():n}";
        SqlFence[] fences = [.. Enumerable.Range(0, 4).Select(job => new SqlFence($"job-{job}", new() { Table = table }))];
        await using DbConnection admin = await Database.OpenAsync();
        foreach (SqlFence fence in fences)
            await admin.ExecuteAsync(SqlProviders.Of(Database.Dialect).Fences(table).Provision(fence.Scope));

        bool[] ran = await Task.WhenAll(fences.Select(async fence =>
        {
            await using DbConnection connection = await Database.OpenAsync();
            return await fence.RunTickAsync(
                connection, FencingToken.Create(fence.Scope, 1, "a"), new Tick(fence.Scope, default), (_, _, _) => Task.CompletedTask);
        }));

        ran.ShouldAllBe(hasRun => hasRun);
    }

    [SkippableFact]
    public async Task Replicas_can_provision_a_new_table_together()
    {
        for (int round = 0; round < 5; round++)
        {
            SqlFence fence = new("job", new() { Table = $"new_{Guid.NewGuid():n}" });
            DbConnection[] connections = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Database.OpenAsync()));
            try
            {
                await Task.WhenAll(connections.Select(connection => Task.Run(() => fence.ProvisionAsync(connection))));

                (await fence.GetStatusAsync(connections[0])).Scope.ShouldBe("job");
            }
            finally
            {
                foreach (DbConnection connection in connections) await connection.DisposeAsync();
            }
        }
    }

    [SkippableFact]
    public async Task A_reader_misses_no_entry_of_transactions_that_overlap()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection reader = await Database.OpenAsync();
        await AppendAsync(fence, reader, Token(1), "first");
        Task<List<string>[]> writers = Task.WhenAll(Enumerable.Range(0, 3).Select(async writer =>
        {
            await using DbConnection connection = await Database.OpenAsync();
            List<string> committed = [];
            for (int index = 0; index < 20; index++)
            {
                await using DbTransaction transaction = await fence.BeginTransactionAsync(connection, Token(1));
                long number = await fence.AppendLogAsync(transaction, Token(1), new[] { (byte)('a' + writer) });
                if (index % 4 == 3) continue;
                await transaction.CommitAsync();
                committed.Add($"{number} {(char)('a' + writer)}");
            }

            return committed;
        }));

        List<string> read = [];
        await Eventually.IsTrueAsync("the reader has all entries", async _ =>
        {
            read.AddRange(await ReadAsync(fence, reader, after: 1 + read.Count, maxCount: 7));
            return read.Count == 45 || writers.IsFaulted;
        });

        read.ShouldBe((await writers).SelectMany(entries => entries), ignoreOrder: true);
    }

    private async Task WaitForBlockedPositionAsync()
    {
        await using DbConnection observer = await Database.OpenAsync();
        string query = Database.Dialect switch
        {
            SqlDialect.PostgreSql => "SELECT count(*) FROM pg_locks WHERE NOT granted",
            SqlDialect.MySql => "SELECT count(*) FROM information_schema.processlist WHERE info LIKE 'INSERT INTO tenure_fence_position%'",
            _ => "SELECT count(*) FROM sys.dm_tran_locks WHERE request_status = 'WAIT'",
        };
        await Eventually.IsTrueAsync("a transaction waits for the position", async _ => await observer.ExecuteScalarAsync<long>(query) > 0);
    }

    private static FencingToken TokenOf(SqlFence fence) => FencingToken.Create(fence.Scope, 1, "a");

    /// <summary>Two elections whose rows are adjacent, in tables of their own. Each has a tick and three entries.</summary>
    private static async Task<(SqlFence A, SqlFence B, string Table)> ProvisionNeighborsAsync(DbConnection connection)
    {
        string table = $"two_{Guid.NewGuid():n}";
        SqlFence[] fences = [new($"a-{table}", new() { Table = table }), new($"b-{table}", new() { Table = table })];
        foreach (SqlFence fence in fences)
        {
            await fence.ProvisionAsync(connection);
            Tick tick = new(fence.Scope, DateTimeOffset.UnixEpoch);
            await fence.RunTickAsync(connection, TokenOf(fence), tick, (_, _, _) => Task.CompletedTask);
            for (int entry = 0; entry < 3; entry++) await AppendAsync(fence, connection, TokenOf(fence), "");
        }

        return (fences[0], fences[1], table);
    }
}
