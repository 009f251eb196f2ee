using System.Data;
using System.Data.Common;
using Dapper;

namespace Tenure.Sql.Tests;

/// <summary>
/// On MariaDB and MySQL, a transaction can end before its program ends it. What the program then writes on the connection
/// is not fenced. So the next leader ends this connection, although nothing keeps it waiting.
/// </summary>
[Trait("Category", "All")]
public abstract partial class MySqlFenceTests<TDatabase>(TDatabase database) : ServerFenceTests<TDatabase>(database)
    where TDatabase : Database
{
    [SkippableFact]
    public async Task A_former_leader_whose_transaction_was_committed_by_TRUNCATE_writes_nothing_more()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection former = await Database.OpenAsync(), next = await Database.OpenAsync();
        await former.ExecuteAsync("CREATE TABLE IF NOT EXISTS truncated (id int)");
        DbTransaction open = await fence.BeginTransactionAsync(former, Token(1));
        await former.ExecuteAsync("TRUNCATE truncated", transaction: open);

        await fence.RaiseAsync(next, Token(2));

        await Record.ExceptionAsync(() => AddAsync(former, Scope, open));
        (await CountAsync(next)).ShouldBe(0);
    }

    /// <summary>At other levels, it rolls back and reads the history without a lock.</summary>
    [SkippableFact]
    public async Task A_rerun_at_ReadUncommitted_reads_the_history_in_its_transaction()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection connection = await Database.OpenAsync();
        await fence.RunTickAsync(connection, Token(1), TickAt(1), CountOnceAsync);
        int usual = await CountRollbacksAsync(TickAt(4), IsolationLevel.ReadUncommitted);

        (await CountRollbacksAsync(Rerun(2), IsolationLevel.ReadCommitted)).ShouldBe(usual + 1);
        (await CountRollbacksAsync(Rerun(3), IsolationLevel.ReadUncommitted)).ShouldBe(usual);

        async Task<int> CountRollbacksAsync(Tick tick, IsolationLevel level)
        {
            int before = await ReadAsync();
            (await fence.RunTickAsync(connection, Token(1), tick, CountOnceAsync, level)).ShouldBeTrue();
            return await ReadAsync() - before;
        }

        async Task<int> ReadAsync() =>
            int.Parse((await connection.QuerySingleAsync<(string, string Count)>("SHOW SESSION STATUS LIKE 'Com_rollback'")).Count);
    }

    /// <summary>Two transactions of one leader wait for each other, so the database takes one of them back.</summary>
    [SkippableFact]
    public async Task A_former_leader_that_repeats_one_statement_after_a_deadlock_writes_nothing()
    {
        SqlFence fence = await ProvisionAsync();
        string other = Scope + "-other";
        await using DbConnection one = await Database.OpenAsync(), two = await Database.OpenAsync(), next = await Database.OpenAsync();
        await next.ExecuteAsync("INSERT INTO counter (scope, value) VALUES (@other, 0)", new { other });
        DbTransaction first = await fence.BeginTransactionAsync(one, Token(1)), second = await fence.BeginTransactionAsync(two, Token(1));
        await AddAsync(one, Scope, first);
        await AddAsync(two, other, second);

        Task<Exception?> firstAgain = Record.ExceptionAsync(() => AddAsync(one, other, first));
        bool isSecondLost = await Record.ExceptionAsync(() => AddAsync(two, Scope, second)) is not null;
        bool isFirstLost = await firstAgain is not null;
        isFirstLost.ShouldNotBe(isSecondLost);
        await (isFirstLost ? second : first).CommitAsync();
        await fence.RaiseAsync(next, Token(2));
        long before = await SumAsync();

        await Record.ExceptionAsync(() => isFirstLost ? AddAsync(one, other, first) : AddAsync(two, Scope, second));
        (await SumAsync()).ShouldBe(before);

        Task<long> SumAsync() =>
            next.ExecuteScalarAsync<long>("SELECT sum(value) FROM counter WHERE scope IN (@Scope, @other)", new { Scope, other });
    }

    /// <summary>The database rolls back the transaction that has written less.</summary>
    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Work_that_catches_a_deadlock_is_reported_as_aborted_and_writes_nothing_after_a_takeover(bool isReplaced)
    {
        SqlFence fence = await ProvisionAsync();
        string other = Scope + "-other";
        await using DbConnection connection = await Database.OpenAsync(), rival = await Database.OpenAsync();
        await rival.ExecuteAsync("INSERT INTO counter (scope, value) VALUES (@other, 0)", new { other });
        await using DbTransaction heavy = await rival.BeginTransactionAsync();
        for (int write = 0; write < 20; write++) await AddAsync(rival, other, heavy);

        await ShouldAbortAsync(fence.ExecuteAsync(connection, Token(1), async (_, transaction, _) =>
        {
            await AddAsync(connection, Scope, transaction);
            Task waiting = AddAsync(rival, Scope, heavy);
            await Should.ThrowAsync<DbException>(() => AddAsync(connection, other, transaction));
            await waiting;
            await heavy.RollbackAsync(CancellationToken.None);
            if (!isReplaced) return;
            await fence.RaiseAsync(rival, Token(2), CancellationToken.None);
            await Record.ExceptionAsync(() => AddAsync(connection, Scope, transaction));
            await connection.CloseAsync();
            await Record.ExceptionAsync(() => IncrementAsync(connection, transaction: null, CancellationToken.None));
        }));

        (await CountAsync(rival)).ShouldBe(0);
    }

    [SkippableFact]
    public async Task A_leader_that_raises_the_fence_again_does_not_end_its_own_sessions()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection one = await Database.OpenAsync(), two = await Database.OpenAsync();
        await fence.RaiseAsync(two, Token(1));
        await using DbTransaction open = await fence.BeginTransactionAsync(one, Token(1));

        await fence.RaiseAsync(two, Token(1));

        await AddAsync(one, Scope, open);
        await open.CommitAsync();
        (await CountAsync(two)).ShouldBe(1);
    }

    /// <summary>The pool's connections have their marks until somebody takes them again.</summary>
    [SkippableFact]
    public async Task A_pool_whose_idle_connections_were_ended_opens_new_ones()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbDataSource pool = Tenure.Sql.Tests.Database.Source(Database.Dialect, await Database.ConnectionStringAsync());
        await using DbConnection next = await Database.OpenAsync();
        long idle;
        await using (DbConnection former = await pool.OpenConnectionAsync())
        {
            await using DbTransaction finished = await fence.BeginTransactionAsync(former, Token(1));
            await finished.CommitAsync();
            idle = await SessionAsync(former);
        }

        await fence.RaiseAsync(next, Token(2));

        await using DbConnection again = await pool.OpenConnectionAsync();
        (await SessionAsync(again)).ShouldNotBe(idle);
    }

    /// <summary>With the right PROCESS, the user sees the session, but must not end it.</summary>
    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Sessions_that_the_next_leader_may_not_end_do_not_keep_it_out_of_a_free_fence(bool isSeen)
    {
        SqlFence fence = await ProvisionAsync();
        string user = $"next_{Guid.NewGuid():n}"[..20];
        await using DbConnection former = await Database.OpenAsync(), root = await OpenAsync("root", "");
        await root.ExecuteAsync($"CREATE USER {user} IDENTIFIED BY 'next'; GRANT ALL ON app.* TO {user}");
        if (isSeen) await root.ExecuteAsync($"GRANT PROCESS ON *.* TO {user}");
        await using (DbTransaction finished = await fence.BeginTransactionAsync(former, Token(1))) await finished.CommitAsync();
        await using DbConnection next = await OpenAsync(user, "next");

        await fence.RaiseAsync(next, Token(2));

        (await CountAsync(former)).ShouldBe(0);
    }

    /// <summary>Another call has stored the token. It still waits for the former leader, or it was cancelled.</summary>
    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_first_transaction_of_a_leader_ends_the_former_one_although_the_row_has_its_token(bool isChecked)
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection former = await Database.OpenAsync(), next = await Database.OpenAsync();
        // What the same object has done in another database does not count.
        await using DbConnection elsewhere = await OpenNeighbourAsync(fence);
        await fence.RaiseAsync(elsewhere, Token(2));
        await using (DbTransaction finished = await new SqlFence(Scope).BeginTransactionAsync(former, Token(1)))
            await finished.CommitAsync();
        await next.ExecuteAsync($"UPDATE tenure_fence SET number = 2, token = '{Token(2)}' WHERE scope = @Scope", new { Scope });

        await using DbTransaction first = isChecked
            ? await next.BeginTransactionAsync()
            : await fence.BeginTransactionAsync(next, Token(2));
        if (isChecked) await fence.CheckAsync(first, Token(2));

        await Should.ThrowAsync<Exception>(CountAsync(former));
        await RowShouldBeLockedAsync();
    }

    [SkippableFact]
    public async Task A_former_leader_does_not_end_the_session_of_the_next_one_that_waits_for_the_fence()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection former = await Database.OpenAsync(), next = await Database.OpenAsync(), other = await Database.OpenAsync();
        await fence.RaiseAsync(former, Token(1));
        await using DbTransaction locking = await other.BeginTransactionAsync();
        await other.ExecuteAsync("SELECT number FROM tenure_fence WHERE scope = @Scope LOCK IN SHARE MODE", new { Scope }, locking);
        SqlFence impatient = new(Scope, new SqlFenceOptions { LockTimeout = TimeSpan.FromMilliseconds(1) });
        await Should.ThrowAsync<FenceException>(impatient.BeginTransactionAsync(next, Token(2)));

        await new SqlFence(Scope).RaiseAsync(former, Token(1));

        (await CountAsync(next)).ShouldBe(0);
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_leader_of_another_table_of_fences_is_left_alone(bool isInSameDatabase)
    {
        SqlFence fence = await ProvisionAsync();
        SqlFence neighbour = new(Scope, new SqlFenceOptions { Table = isInSameDatabase ? "app.other_fence" : "tenure_fence" });
        await using DbConnection present = await Database.OpenAsync(), elsewhere = await OpenNeighbourAsync(neighbour);
        DbTransaction open = await fence.BeginTransactionAsync(present, Token(50));

        await (await neighbour.BeginTransactionAsync(elsewhere, Token(3))).CommitAsync();

        await open.CommitAsync();
    }

    /// <summary>Each evaluation takes the marks once more, and the server counts that.</summary>
    [SkippableFact]
    public async Task A_condition_is_not_evaluated_for_each_row()
    {
        const int Rows = 100;
        SqlFence fence = await ProvisionAsync();
        await using DbConnection connection = await Database.OpenAsync();
        await fence.RaiseAsync(connection, Token(1));
        await connection.ExecuteAsync(
            $"CREATE TEMPORARY TABLE many (id int); INSERT INTO many VALUES {string.Join(',', Enumerable.Repeat("(0)", Rows))}");

        (await connection.ExecuteAsync($"UPDATE many SET id = 1 WHERE {fence.Condition(connection, Token(1))}")).ShouldBe(Rows);

        (await connection.ExecuteScalarAsync<int>("SELECT RELEASE_ALL_LOCKS()")).ShouldBeLessThan(Rows);
    }

    [SkippableFact]
    public async Task A_former_leader_without_autocommit_does_not_end_the_present_one_because_of_an_old_read()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection former = await Database.OpenAsync(), next = await Database.OpenAsync();
        await fence.RaiseAsync(former, Token(1));
        await former.ExecuteAsync("SET autocommit = 0");
        await fence.GetStatusAsync(former);
        DbTransaction open = await fence.BeginTransactionAsync(next, Token(2));

        await Record.ExceptionAsync(() => new SqlFence(Scope).RaiseAsync(former, Token(1)));

        await open.CommitAsync();
    }

    [SkippableFact]
    public async Task A_fence_that_was_provisioned_without_autocommit_stays()
    {
        SqlFence fence = new(Scope);
        await using DbConnection installer = await Database.OpenAsync(), other = await Database.OpenAsync();
        await installer.ExecuteAsync("SET autocommit = 0");

        await fence.ProvisionAsync(installer);

        (await fence.GetStatusAsync(other)).Highest.ShouldBeNull();
    }

    [SkippableFact]
    public async Task A_statement_after_a_raise_is_committed_although_the_session_chains_its_transactions()
    {
        SqlFence fence = new(Scope);
        await using DbConnection leader = await Database.OpenAsync(), other = await Database.OpenAsync();
        await leader.ExecuteAsync("CREATE TABLE chained (id int); SET completion_type = 'CHAIN'");
        await fence.ProvisionAsync(leader);
        await fence.RaiseAsync(leader, Token(1));

        await leader.ExecuteAsync($"INSERT INTO chained SELECT 1 FROM DUAL WHERE {fence.Condition(leader, Token(1))}");

        (await other.ExecuteScalarAsync<int>("SELECT count(*) FROM chained")).ShouldBe(1);
    }

    [SkippableFact]
    public async Task Nothing_is_appended_after_a_statement_has_ended_the_transaction()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection connection = await Database.OpenAsync();
        await using DbTransaction transaction = await fence.BeginTransactionAsync(connection, Token(1));
        await connection.ExecuteAsync("CREATE TABLE IF NOT EXISTS commits_early (id int)", transaction: transaction);

        (await Should.ThrowAsync<FenceException>(fence.AppendLogAsync(transaction, Token(1), default)))
            .Problem.ShouldBe(FenceProblem.TransactionAborted);
    }

    [SkippableFact]
    public async Task A_user_that_may_create_only_the_table_of_fences_can_provision()
    {
        string name = $"u{Guid.NewGuid():n}"[..30];
        await using DbConnection root = await OpenAsync("root", "");
        await root.ExecuteAsync($"CREATE USER {name} IDENTIFIED BY 'app'; GRANT CREATE, SELECT, INSERT, UPDATE ON {name} TO {name}");
        await using DbConnection user = await OpenAsync(name, "app");

        await new SqlFence(Scope, new() { Table = name }).ProvisionAsync(user);
    }

    private async Task<DbConnection> OpenAsync(string user, string password) => await Tenure.Sql.Tests.Database
        .Source(Database.Dialect, $"{await Database.ConnectionStringAsync()};Pooling=false;User ID={user};Password={password}")
        .OpenConnectionAsync();

    /// <summary>Opens a new database on the same server, and provisions the fence from there.</summary>
    private async Task<DbConnection> OpenNeighbourAsync(SqlFence fence)
    {
        DbConnection root = await OpenAsync("root", "");
        await root.ExecuteAsync($"CREATE DATABASE `ü-{Scope}`");
        await root.ChangeDatabaseAsync($"ü-{Scope}");
        await fence.ProvisionAsync(root);
        return root;
    }

    private static Task<long> SessionAsync(DbConnection connection) => connection.ExecuteScalarAsync<long>("SELECT CONNECTION_ID()");

    private static Task AddAsync(DbConnection connection, string scope, DbTransaction transaction) =>
        connection.ExecuteAsync("UPDATE counter SET value = value + 1 WHERE scope = @scope", new { scope }, transaction);
}

public sealed class MariaDbFenceTests(MariaDatabase database) : MySqlFenceTests<MariaDatabase>(database);

public sealed class MySqlFenceTests(MySqlDatabase database) : MySqlFenceTests<MySqlDatabase>(database);
