using System.Data.Common;
using Dapper;

namespace Tenure.Sql.Tests;

/// <summary>What a guard promises on every database.</summary>
public abstract class GuardTests<TDatabase>(TDatabase database) : IClassFixture<TDatabase>
    where TDatabase : Database
{
    private const string Tenant = "O'Brien/é_~ ";

    protected TDatabase Database => database;

    protected string Scope { get; } = $"job-{Guid.NewGuid():n}"[..12];

    protected string Table { get; } = $"t_{Guid.NewGuid():n}"[..12];

    protected SqlFence Fence => field ??= new(Scope, Options);

    protected string Update => $"UPDATE {Table} SET n = n + 1 WHERE id = 1";

    protected string Insert => $"INSERT INTO {Table} (id, n) VALUES (3, 0)";

    protected Tick FirstTick => new(Scope, DateTimeOffset.UnixEpoch.AddDays(1));

    private SqlFenceOptions Options => new() { Dialect = database.Dialect };

    [SkippableFact]
    public async Task A_write_without_a_token_gets_an_error_with_the_table_the_election_and_the_fix()
    {
        await using DbConnection connection = await GuardAsync();

        foreach (string write in (string[])[Insert, Update, $"DELETE FROM {Table}"])
            (await ShouldRefuseAsync(connection.ExecuteAsync(write))).ShouldContain("Write in its work, with FenceDbContext or SqlFence.");

        (await CountAsync(connection)).ShouldBe(0);
    }

    [SkippableFact]
    public async Task The_guard_of_a_set_accepts_its_jobs_and_no_others()
    {
        await using DbConnection admin = await GuardAsync();
        SqlFence otherSet = new($"{Scope}2", Options);
        await otherSet.ProvisionAsync(admin);
        FencingToken own = JobTokens.Create(Scope, $"{Table}:{Tenant}", 1);
        FencingToken foreign = JobTokens.Create(otherSet.Scope, Table, 1);
        await Fence.RaiseAsync(admin, own);
        await otherSet.RaiseAsync(admin, foreign);
        DbDataSource pool = await database.PoolAsync();

        foreach (Func<DbConnection, Task> write in WaysToWrite(Fence, own)) await UsePoolAsync(write);
        await ShouldRefuseAsync(UsePoolAsync(request => request.ExecuteAsync(Update)));
        foreach (Func<DbConnection, Task> write in WaysToWrite(otherSet, foreign))
            await ShouldRefuseAsync(UsePoolAsync(write));

        (await CountAsync(admin)).ShouldBe(5);

        async Task UsePoolAsync(Func<DbConnection, Task> write)
        {
            await using DbConnection connection = pool.CreateConnection();
            await write(connection);
        }
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Every_fenced_write_passes_and_the_next_user_of_its_pooled_connection_does_not(bool isGroup)
    {
        SqlFence fence = isGroup ? SqlFence.ForGroup(Scope, Options) : Fence;
        FencingToken token = FencingToken.Create(isGroup ? $"{Scope}/{Tenant}" : Scope, 2, "a b");
        await using DbConnection admin = await GuardAsync(fence);
        await fence.RaiseAsync(admin, token);
        DbDataSource pool = await database.PoolAsync();

        foreach (Func<DbConnection, Task> write in WaysToWrite(fence, token))
        {
            await using DbConnection leader = pool.CreateConnection(), request = pool.CreateConnection();
            int before = await CountAsync(admin);
            await write(leader);
            await leader.CloseAsync();

            await ShouldRefuseAsync(request.ExecuteAsync(Update));
            await ShouldRefuseAsync(leader.ExecuteAsync(Update));
            (await CountAsync(admin)).ShouldBe(before + 1);
        }
    }

    /// <summary>The row changes by hand, as if the next leader had no right to end the former one's session.</summary>
    [SkippableFact]
    public async Task A_token_that_was_shown_before_a_takeover_is_refused_after_it()
    {
        await using DbConnection former = await GuardAsync(), next = await database.OpenAsync();
        await WriteAsync(former, Fence, Token(1), Update);
        string conditional = $"{Update} AND {Fence.Condition(former, Token(1))}";
        await former.ExecuteAsync(conditional);

        await next.ExecuteAsync($"UPDATE tenure_fence SET number = 2, token = '{Token(2)}' WHERE scope = '{Scope}'");

        await Record.ExceptionAsync(() => former.ExecuteAsync(conditional));
        await ShouldRefuseAsync(former.ExecuteAsync(Update));
        (await CountAsync(next)).ShouldBe(2);
    }

    [SkippableFact]
    public async Task Everybody_inserts_into_an_outbox_and_only_its_writers_change_it()
    {
        SqlFence cleanup = new($"{Scope}'s", Options), stranger = new($"{Scope}2", Options);
        await using DbConnection connection = await GuardAsync();
        await cleanup.ProvisionAsync(connection);
        await stranger.ProvisionAsync(connection);

        await connection.ExecuteAsync(Fence.GuardScript(database.Dialect, Table, new() { AllowInserts = true, OtherWriters = [cleanup] }));

        await connection.ExecuteAsync(Insert);
        await ShouldRefuseAsync(connection.ExecuteAsync($"DELETE FROM {Table}"));
        await ShouldRefuseAsync(WriteAsync(connection, stranger, FencingToken.Create(stranger.Scope, 1, "a"), Update));
        await WriteAsync(connection, cleanup, FencingToken.Create(cleanup.Scope, 1, "a"), Update);
        await using DbConnection second = await database.OpenAsync();
        await WriteAsync(second, Fence, Token(1), Update);
        (await ExistsAsync(connection)).ShouldBeFalse("insertions are no longer guarded");
    }

    [SkippableTheory]
    [InlineData("tenant", Tenant)]
    [InlineData("id", "1")]
    public async Task An_owner_changes_only_the_rows_of_its_partition(string column, string partition)
    {
        Skip.If(database.Dialect == SqlDialect.SqlServer, "Its guard has no partition column.");
        SqlFence group = SqlFence.ForGroup(Scope, Options);
        FencingToken token = FencingToken.Create($"{Scope}/{partition}", 1, "a");
        await using DbConnection connection = await GuardAsync(group, new() { PartitionColumn = column });

        await WriteAsync(connection, group, token, Update);
        (await connection.ExecuteAsync($"{Update} AND {group.Condition(connection, token)}")).ShouldBe(1);
        foreach (string write in (string[])[Insert, $"DELETE FROM {Table}", $"UPDATE {Table} SET {column} = '7' WHERE id = 1"])
            await ShouldRefuseAsync(WriteAsync(connection, group, token, write));
        await WriteAsync(connection, group, token, $"DELETE FROM {Table} WHERE id = 1");
    }

    [SkippableFact]
    public async Task A_bypass_ends_and_a_guard_can_be_removed()
    {
        await using DbConnection connection = await GuardAsync();
        SqlGuards guards = SqlProviders.Of(database.Dialect).Guards;
        await connection.ExecuteAsync($"{guards.BeginBypass} {Update}; {guards.EndBypass}");
        await ShouldRefuseAsync(connection.ExecuteAsync(Update));
        (await ExistsAsync(connection)).ShouldBeTrue();

        await connection.ExecuteAsync(SqlFence.DropGuardScript(database.Dialect, Table));

        await connection.ExecuteAsync($"{Insert}; {Update}; DELETE FROM {Table}");
        (await ExistsAsync(connection)).ShouldBeFalse();
    }

    [SkippableFact]
    public async Task A_table_that_took_the_name_of_a_guarded_one_counts_as_unguarded()
    {
        Skip.If(database.Dialect == SqlDialect.SqlServer, "It renames with a procedure.");
        await using DbConnection connection = await GuardAsync();

        await connection.ExecuteAsync($"ALTER TABLE {Table} RENAME TO old_{Table}; CREATE TABLE {Table} (id int)");

        (await ExistsAsync(connection)).ShouldBeFalse();
        await ShouldRefuseAsync(connection.ExecuteAsync($"DELETE FROM old_{Table}"));
    }

    [SkippableFact]
    public async Task Names_may_be_long_and_have_any_character()
    {
        char quote = database.Dialect == SqlDialect.MySql ? '`' : '"';
        string table = $"{quote}it's 5% {quote}{quote}.é{new string('x', 48)}{quote}";
        SqlFence fence = new($"{Scope} \\'$%@😀{new string('y', 90)}", Options);
        await using DbConnection connection = await database.OpenAsync();
        await fence.ProvisionAsync(connection);
        await connection.ExecuteAsync($"CREATE TABLE {table} (id int)");

        await connection.ExecuteAsync(fence.GuardScript(database.Dialect, table));

        (await Should.ThrowAsync<DbException>(connection.ExecuteAsync($"INSERT INTO {table} VALUES (1)"))).Message.ShouldContain(Scope);
        await WriteAsync(connection, fence, FencingToken.Create(fence.Scope, 1, "a"), $"INSERT INTO {table} VALUES (1)");
        (await StateAsync(connection, table)).ShouldBe(GuardState.Present);
    }

    protected FencingToken Token(long number) => FencingToken.Create(Scope, number, "a");

    protected Task<int> CountAsync(DbConnection connection) => connection.ExecuteScalarAsync<int>($"SELECT n FROM {Table} WHERE id = 1");

    protected async Task<bool> ExistsAsync(DbConnection connection) =>
        await StateAsync(connection, Table) != GuardState.Missing;

    private protected Task<GuardState> StateAsync(DbConnection connection, string table) =>
        SqlProviders.Of(database.Dialect).Guards.ReadStateAsync(connection, null, Fence.GuardOf(table, new()), default);

    protected Task<bool> TickAsync(DbConnection connection, string write) => Fence.RunTickAsync(
        connection, Token(1), FirstTick,
        (_, transaction, _) => connection.ExecuteAsync(write, transaction: transaction));

    protected static Task WriteAsync(DbConnection connection, SqlFence fence, FencingToken token, string write) =>
        fence.ExecuteAsync(connection, token, (_, transaction, _) => connection.ExecuteAsync(write, transaction: transaction));

    protected async Task<string> ShouldRefuseAsync(Task write)
    {
        string message = (await Should.ThrowAsync<DbException>(write)).Message;
        message.ShouldContain(Table);
        message.ShouldContain($"'{Scope}");
        return message;
    }

    /// <summary>Creates a guarded table with two rows, whose tenants differ only in case. The parent of both is the row 1.</summary>
    protected async Task<DbConnection> GuardAsync(SqlFence? fence = null, SqlGuardOptions? options = null)
    {
        fence ??= Fence;
        DbConnection connection = await database.OpenAsync();
        await fence.ProvisionAsync(connection);
        if (!fence.IsGroup) await fence.RaiseAsync(connection, Token(1));
        await connection.ExecuteAsync(
            $"""
            CREATE TABLE {Table}_parent (id int PRIMARY KEY);
            CREATE TABLE {Table} (id int PRIMARY KEY, n int, tenant varchar(50), parent int,
                FOREIGN KEY (parent) REFERENCES {Table}_parent (id) ON DELETE CASCADE);
            INSERT INTO {Table}_parent VALUES (1);
            INSERT INTO {Table} VALUES (1, 0, @Tenant, 1), (2, 0, @other, 1)
            """,
            new { Tenant, other = Tenant.ToLowerInvariant() });
        await connection.ExecuteAsync(fence.GuardScript(database.Dialect, Table, options ?? new()));
        return connection;
    }

    /// <summary>Each takes a closed connection.</summary>
    private IEnumerable<Func<DbConnection, Task>> WaysToWrite(SqlFence fence, FencingToken token)
    {
        yield return connection => WriteAsync(connection, fence, token, Update);
        yield return connection => connection.ExecuteAsync($"{Update} AND {fence.Condition(connection, token)}");
        yield return async connection =>
        {
            await connection.OpenAsync();
            await using DbTransaction transaction = await fence.BeginTransactionAsync(connection, token);
            await connection.ExecuteAsync(Update, transaction: transaction);
            await transaction.CommitAsync();
        };
        yield return async connection =>
        {
            await connection.OpenAsync();
            await using DbTransaction transaction = await connection.BeginTransactionAsync();
            await fence.CheckAsync(transaction, token);
            await connection.ExecuteAsync(Update, transaction: transaction);
            await transaction.CommitAsync();
        };
        if (fence.IsGroup) yield break;
        yield return connection => fence.RunTickAsync(
            connection,
            token,
            new Tick(token.Scope, DateTimeOffset.UnixEpoch.AddDays(1)),
            (_, transaction, _) => connection.ExecuteAsync(Update, transaction: transaction));
    }
}

public sealed class SqlServerGuardTests(SqlServerDatabase database) : GuardTests<SqlServerDatabase>(database);
