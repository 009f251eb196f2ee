using System.Data;
using System.Data.Common;
using System.Globalization;
using Dapper;
using Npgsql;

namespace Tenure.Sql.Tests;

/// <summary>What a fence does on a server, where many transactions can write at the same time.</summary>
public abstract partial class ServerFenceTests<TDatabase>(TDatabase database) : SqlFenceTests<TDatabase>(database)
    where TDatabase : Database
{
    [SkippableTheory]
    [InlineData(IsolationLevel.ReadCommitted, false)]
    [InlineData(IsolationLevel.ReadCommitted, true)]
    [InlineData(IsolationLevel.RepeatableRead, false)]
    [InlineData(IsolationLevel.RepeatableRead, true)]
    [InlineData(IsolationLevel.Serializable, false)]
    [InlineData(IsolationLevel.Serializable, true)]
    [Trait("Category", "Liveness")]
    public Task No_write_of_a_former_leader_follows_the_first_read_of_the_next(IsolationLevel level, bool isInline) =>
        PassOnAsync(times: TestRun.Choose(2, 5), level, isInline);

    [SkippableFact]
    public async Task Transactions_of_one_leader_run_beside_each_other()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection one = await Database.OpenAsync(), two = await Database.OpenAsync();
        await using DbTransaction first = await fence.BeginTransactionAsync(one, Token(1));
        await using DbTransaction second = await fence.BeginTransactionAsync(two, Token(1));

        await second.CommitAsync();
        await first.CommitAsync();
    }

    /// <summary>Nobody has raised the fence yet, so all of them want to.</summary>
    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task The_first_transactions_of_a_leader_do_not_wait_for_each_other()
    {
        SqlFence fence = await ProvisionAsync();
        for (int number = 1; number <= 10; number++)
        {
            FencingToken token = Token(number);
            await Task.WhenAll(Enumerable.Range(0, 4).Select(async _ =>
            {
                await using DbConnection connection = await Database.OpenAsync();
                await using DbTransaction transaction = await fence.BeginTransactionAsync(connection, token);
                await transaction.CommitAsync();
            })).WaitAsync(Eventually.Deadline);
        }
    }

    /// <summary>Nobody ends this transaction: its process may be stopped.</summary>
    [SkippableTheory]
    [InlineData(IsolationLevel.ReadCommitted)]
    [InlineData(IsolationLevel.RepeatableRead)]
    [InlineData(IsolationLevel.Serializable)]
    public async Task An_open_transaction_of_a_former_leader_is_ended(IsolationLevel level)
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection former = await Database.OpenAsync(), next = await Database.OpenAsync();
        DbTransaction open = await fence.BeginTransactionAsync(former, Token(1), level);
        await former.ExecuteAsync("UPDATE counter SET value = 100 WHERE scope = @Scope", new { Scope }, open);

        await using (DbTransaction transaction = await fence.BeginTransactionAsync(next, Token(2), level))
        {
            await next.ExecuteAsync("UPDATE counter SET value = value + 1 WHERE scope = @Scope", new { Scope }, transaction);
            await transaction.CommitAsync();
        }

        (await CountAsync(next)).ShouldBe(1);
        await Should.ThrowAsync<Exception>(open.CommitAsync());
    }

    /// <summary>This process has led before, and its connection still has the mark of that time.</summary>
    [SkippableFact]
    public async Task A_new_leader_does_not_end_its_own_session()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection next = await Database.OpenAsync(), other = await Database.OpenAsync();
        await using (DbTransaction finished = await fence.BeginTransactionAsync(next, Token(1))) await finished.CommitAsync();
        DbTransaction open = await fence.BeginTransactionAsync(other, Token(1));

        await fence.RaiseAsync(next, Token(2));

        await Should.ThrowAsync<Exception>(open.CommitAsync());
    }

    /// <summary>It looks at the fence, raises it, and writes. It may stop before each of its requests.</summary>
    [SkippableFact]
    public async Task A_leader_that_stops_between_any_two_requests_does_not_keep_the_next_one_out()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection next = await Database.OpenAsync();
        string connectionString = await Database.ConnectionStringAsync();
        bool isCommitted = false;
        for (int requests = 1; !isCommitted; requests++)
        {
            Task write;
            using (StoppingProcess process = new(connectionString, requests))
            {
                write = WriteAsync(process.ConnectionString, Token(2 * requests));
                await Task.WhenAny(write, process.Stopped);

                Exception? refused = await Record.ExceptionAsync(() => fence.RaiseAsync(next, Token((2 * requests) + 1)));
                refused.ShouldBeNull($"after {requests} requests");
            }

            // A process that stops later, when it closes its connection, has written.
            if (isCommitted) await write;
            else await Should.ThrowAsync<Exception>(write);
        }

        async Task WriteAsync(string process, FencingToken token)
        {
            await using DbConnection connection = await Tenure.Sql.Tests.Database.Source(Database.Dialect, process).OpenConnectionAsync();
            await using DbTransaction transaction = await fence.BeginTransactionAsync(connection, token);
            await transaction.CommitAsync();
            isCommitted = true;
        }
    }

    /// <summary>Its transaction was refused, but nobody has ended it.</summary>
    [SkippableFact]
    public async Task A_refused_transaction_that_stays_open_does_not_keep_the_next_leader_out()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection former = await Database.OpenAsync(), next = await Database.OpenAsync();
        await fence.RaiseAsync(next, Token(2));
        DbTransaction open = await former.BeginTransactionAsync();
        await Should.ThrowAsync<FenceRefusedException>(fence.CheckAsync(open, Token(1)));

        await fence.RaiseAsync(next, Token(3));

        await Should.ThrowAsync<Exception>(open.CommitAsync());
    }

    [SkippableFact]
    public async Task A_culture_that_writes_a_comma_in_numbers_does_no_harm()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection connection = await Database.OpenAsync();
        CultureInfo culture = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        culture.NumberFormat.NumberDecimalSeparator = ",";
        CultureInfo.CurrentCulture = culture;

        await fence.RaiseAsync(connection, Token(1));
    }

    [SkippableFact]
    public async Task An_open_transaction_with_a_condition_is_ended()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection former = await Database.OpenAsync(), next = await Database.OpenAsync();
        await fence.RaiseAsync(next, Token(1));
        DbTransaction open = await former.BeginTransactionAsync();
        string update = $"UPDATE counter SET value = 100 WHERE scope = @Scope AND {fence.Condition(former, Token(1))}";
        (await former.ExecuteAsync(update, new { Scope }, open)).ShouldBe(1);

        await fence.RaiseAsync(next, Token(2));

        (await CountAsync(next)).ShouldBe(0);
        await Should.ThrowAsync<Exception>(open.CommitAsync());
    }

    /// <summary>
    /// The next leader's transaction begins while one of the former leader commits. Its snapshot must have that commit.
    /// </summary>
    [SkippableTheory]
    [InlineData(IsolationLevel.RepeatableRead)]
    [InlineData(IsolationLevel.Serializable)]
    [InlineData(IsolationLevel.Snapshot)]
    public async Task The_first_transaction_of_a_leader_sees_all_that_the_former_one_committed(IsolationLevel level)
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection observer = await Database.OpenAsync();
        for (int round = 1; round <= TestRun.Choose(4, 10); round++)
        {
            await using DbConnection former = await Database.OpenAsync(), next = await Database.OpenAsync();
            DbTransaction late = await fence.BeginTransactionAsync(former, Token(2 * round));
            await former.ExecuteAsync("UPDATE counter SET value = @round WHERE scope = @Scope", new { round, Scope }, late);

            Task<DbTransaction> beginning = fence.BeginTransactionAsync(next, Token((2 * round) + 1), level);
            bool isCommitted = await IsCommittedAsync(late);

            await using DbTransaction transaction = await beginning;
            long seen = await next.ExecuteScalarAsync<long>("SELECT value FROM counter WHERE scope = @Scope", new { Scope }, transaction);

            // A slow commit can succeed although its session is ended before the response.
            seen.ShouldBe(isCommitted ? round : await CountAsync(observer));
        }
    }

    [SkippableFact]
    public async Task A_transaction_with_an_old_view_of_the_database_is_not_accepted()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection connection = await Database.OpenAsync(), other = await Database.OpenAsync();
        await using DbTransaction early = await connection.BeginTransactionAsync(IsolationLevel.RepeatableRead);
        await connection.ExecuteScalarAsync<long>("SELECT value FROM counter WHERE scope = @Scope", new { Scope }, early);
        await fence.RaiseAsync(other, Token(1));

        Exception refused = await Should.ThrowAsync<Exception>(fence.CheckAsync(early, Token(1)));

        (refused is InvalidOperationException or DbException { SqlState: "40001" }).ShouldBeTrue($"{refused}");
    }

    [SkippableFact]
    public async Task A_lock_that_nobody_may_end_is_reported_as_that()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection connection = await Database.OpenAsync(), other = await Database.OpenAsync();
        await using (DbTransaction locking = await other.BeginTransactionAsync())
        {
            await other.ExecuteAsync("SELECT number FROM tenure_fence WHERE scope = @Scope FOR UPDATE", new { Scope }, locking);
            SqlFence impatient = new(Scope, new SqlFenceOptions { LockTimeout = TimeSpan.FromMilliseconds(1) });

            (await Should.ThrowAsync<FenceException>(impatient.RaiseAsync(connection, Token(1)))).Problem.ShouldBe(FenceProblem.Busy);
        }

        await fence.RaiseAsync(connection, Token(1));
    }

    [SkippableTheory]
    [InlineData("UPDATE counter SET value = 1 WHERE scope = @Scope AND ")]
    [InlineData("DELETE FROM counter WHERE scope = @Scope AND ")]
    [InlineData("INSERT INTO counter SELECT concat(@Scope, '-new'), 1 WHERE ")]
    public async Task A_condition_keeps_the_row_until_its_transaction_ends(string statement)
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection connection = await Database.OpenAsync();
        await fence.RaiseAsync(connection, Token(1));
        foreach (IsolationLevel level in new[]
        {
            IsolationLevel.ReadUncommitted, IsolationLevel.ReadCommitted, IsolationLevel.RepeatableRead,
        })
        {
            await using DbTransaction open = await connection.BeginTransactionAsync(level);

            (await connection.ExecuteAsync(statement + fence.Condition(connection, Token(1)), new { Scope }, open)).ShouldBe(1);

            await RowShouldBeLockedAsync();
        }
    }

    [SkippableFact]
    public async Task A_former_leader_that_names_the_table_with_its_schema_is_ended()
    {
        SqlFence fence = await ProvisionAsync();
        SqlFence qualified =
            new(Scope, new SqlFenceOptions { Table = Database.Dialect == SqlDialect.MySql ? "app.tenure_fence" : "public.tenure_fence" });
        await using DbConnection former = await Database.OpenAsync(), next = await Database.OpenAsync();
        DbTransaction open = await qualified.BeginTransactionAsync(former, Token(1));

        await fence.RaiseAsync(next, Token(2));

        await Should.ThrowAsync<Exception>(open.CommitAsync());
    }

    protected async Task RowShouldBeLockedAsync()
    {
        await using DbConnection other = await Database.OpenAsync();
        (await other.QueryAsync<long>("SELECT number FROM tenure_fence WHERE scope = @Scope FOR UPDATE SKIP LOCKED", new { Scope }))
            .ShouldBeEmpty();
    }

    private static async Task<bool> IsCommittedAsync(DbTransaction transaction)
    {
        try
        {
            await transaction.CommitAsync();
            return true;
        }
        catch (DbException)
        {
            return false;
        }
    }
}

public sealed partial class PostgresFenceTests(PostgresDatabase database) : ServerFenceTests<PostgresDatabase>(database)
{
    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_short_statement_timeout_does_not_keep_the_next_leader_out()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection former = await Database.OpenAsync(), next = await Database.OpenAsync();
        DbTransaction open = await fence.BeginTransactionAsync(former, Token(1));
        await next.ExecuteAsync("SET statement_timeout = '240ms'");

        // On a busy machine, the timeout can end any statement. If it ended the wait for the row, no attempt would succeed.
        await Eventually.IsTrueAsync("the fence is raised", async deadline =>
        {
            try
            {
                await fence.RaiseAsync(next, Token(2), deadline);
                return true;
            }
            catch (DbException exception) when (exception.SqlState == PostgresErrorCodes.QueryCanceled)
            {
                return false;
            }
        });

        await Should.ThrowAsync<Exception>(open.CommitAsync());
    }

    /// <summary>It has no session that somebody could end.</summary>
    [SkippableFact]
    public async Task A_prepared_transaction_is_waited_for()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection former = await Database.OpenAsync(), next = await Database.OpenAsync();
        await using DbTransaction prepared = await fence.BeginTransactionAsync(former, Token(1));
        await former.ExecuteAsync($"PREPARE TRANSACTION '{Scope}'", transaction: prepared);
        SqlFence impatient = new(Scope, new SqlFenceOptions { LockTimeout = TimeSpan.FromMilliseconds(300) });

        (await Should.ThrowAsync<FenceException>(impatient.RaiseAsync(next, Token(2)))).Problem.ShouldBe(FenceProblem.Busy);

        await next.ExecuteAsync($"COMMIT PREPARED '{Scope}'");
        await fence.RaiseAsync(next, Token(2));
    }

    /// <summary>Two elections with one name may even have the same token.</summary>
    [SkippableTheory]
    [InlineData(1)]
    [InlineData(50)]
    public async Task The_leader_of_another_table_of_fences_is_left_alone(long number)
    {
        SqlFence fence = await ProvisionAsync(), neighbour = new(Scope, new SqlFenceOptions { Table = "other_fence" });
        await using DbConnection former =
            await Database.OpenAsync(), next = await Database.OpenAsync(), elsewhere = await Database.OpenAsync();
        await neighbour.ProvisionAsync(elsewhere);
        DbTransaction present = await neighbour.BeginTransactionAsync(elsewhere, Token(number));
        await fence.BeginTransactionAsync(former, Token(1));

        await fence.RaiseAsync(next, Token(2));

        await present.CommitAsync();
    }

    /// <summary>A guard stays in the database as an earlier version has installed it.</summary>
    [SkippableFact]
    public async Task A_transaction_with_the_mark_of_an_earlier_guard_is_ended()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection former = await Database.OpenAsync(), next = await Database.OpenAsync();
        DbTransaction open = await former.BeginTransactionAsync();
        await former.ExecuteAsync(
            "SELECT pg_advisory_xact_lock_shared(hashtextextended(scope, 0)) FROM tenure_fence WHERE scope = @Scope FOR SHARE",
            new { Scope },
            open);

        await fence.RaiseAsync(next, Token(2));

        await Should.ThrowAsync<Exception>(open.CommitAsync());
    }
}
