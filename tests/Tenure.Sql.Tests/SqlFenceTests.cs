using System.Data;
using System.Data.Common;
using Dapper;

namespace Tenure.Sql.Tests;

/// <summary>What a fence does beyond the contract, on every database.</summary>
public abstract partial class SqlFenceTests<TDatabase>(TDatabase database) : IClassFixture<TDatabase>
    where TDatabase : Database
{
    /// <summary>The name of an election that no other test uses.</summary>
    protected string Scope { get; } = $"test-{Guid.NewGuid():n}";

    protected TDatabase Database => database;

    [SkippableFact]
    public async Task A_transaction_that_is_not_committed_leaves_nothing_but_the_token()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection connection = await database.OpenAsync();
        await using (DbTransaction transaction = await fence.BeginTransactionAsync(connection, Token(1)))
            await connection.ExecuteAsync("UPDATE counter SET value = 100 WHERE scope = @Scope", new { Scope }, transaction);

        (await CountAsync(connection)).ShouldBe(0);
        (await fence.GetStatusAsync(connection)).Highest.ShouldBe(Token(1));
    }

    /// <summary>The former leader was paused between its read of the row and its update.</summary>
    [SkippableFact]
    public async Task A_late_raise_does_not_lower_the_fence()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection connection = await Database.OpenAsync();
        await fence.RaiseAsync(connection, Token(2));

        FenceTable table = SqlProviders.Of(Database.Dialect).Fences("tenure_fence");
        await new FenceRow(Scope, table, connection).RaiseAsync(Token(1), CancellationToken.None);

        (await fence.GetStatusAsync(connection)).Highest.ShouldBe(Token(2));
    }

    [SkippableFact]
    public async Task A_transaction_that_somebody_else_began_is_checked()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection connection = await database.OpenAsync();
        await fence.RaiseAsync(connection, Token(2));

        await using (DbTransaction transaction = await connection.BeginTransactionAsync())
        {
            await fence.CheckAsync(transaction, Token(2));
            await connection.ExecuteAsync("UPDATE counter SET value = 1 WHERE scope = @Scope", new { Scope }, transaction);
            await transaction.CommitAsync();
        }

        await using (DbTransaction late = await connection.BeginTransactionAsync())
            (await Should.ThrowAsync<FenceRefusedException>(fence.CheckAsync(late, Token(1)))).Highest.ShouldBe(Token(2));
        await using (DbTransaction early = await connection.BeginTransactionAsync())
            (await Should.ThrowAsync<InvalidOperationException>(fence.CheckAsync(early, Token(3)))).Message
                .ShouldContain("call RaiseAsync");
        (await CountAsync(connection)).ShouldBe(1);
    }

    [SkippableFact]
    public async Task A_condition_is_given_only_when_the_fence_knows_the_token()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection connection = await database.OpenAsync();

        Should.Throw<InvalidOperationException>(() => fence.Condition(connection, Token(1))).Message.ShouldContain("call RaiseAsync");

        await fence.RaiseAsync(connection, Token(1));
        fence.Condition(connection, Token(1)).ShouldContain("number=1");
    }

    [SkippableFact]
    public async Task Names_with_any_letters_are_safe_in_a_statement()
    {
        string odd = $"o'brien \\ \"ü\" {{0}} @x %s; -- {Guid.NewGuid():n} ";
        SqlFence fence = await ProvisionAsync(odd);
        await using DbConnection connection = await database.OpenAsync();
        FencingToken token = FencingToken.Create(odd, 1, "a' OR '1' = '1");
        await using (DbTransaction transaction = await fence.BeginTransactionAsync(connection, token)) await transaction.CommitAsync();

        string update = "UPDATE counter SET value = value + 1 WHERE scope = @odd AND ";
        (await connection.ExecuteAsync(update + fence.Condition(connection, token), new { odd })).ShouldBe(1);

        string old = fence.Condition(connection, token);
        await fence.RaiseAsync(connection, FencingToken.Create(odd, 2, "b"));
        (await connection.ExecuteAsync(update + old, new { odd })).ShouldBe(0);
    }

    [SkippableTheory]
    [InlineData("number = -1", "is damaged: its number is -1")]
    [InlineData("number = 7", "is damaged: its number is 7")]
    [InlineData("token = NULL", "is damaged: its number is 5, and its token is ''")]
    [InlineData("token = 'nonsense'", "its token is 'nonsense'")]
    [InlineData("token = 'other#5@a'", "its token is 'other#5@a'")]
    [InlineData("format = 0", "is damaged")]
    [InlineData("format = 2", "has format 2, but this version knows only 1")]
    public async Task A_row_that_this_version_did_not_write_stops_all_writes(string change, string problem)
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection connection = await database.OpenAsync();
        await fence.RaiseAsync(connection, Token(5));
        await connection.ExecuteAsync($"UPDATE tenure_fence SET {change} WHERE scope = @Scope", new { Scope });

        string update = $"UPDATE counter SET value = 1 WHERE scope = @Scope AND {fence.Condition(connection, Token(5))}";
        (await connection.ExecuteAsync(update, new { Scope })).ShouldBe(0);
        foreach (Func<Task> use in new Func<Task>[]
        {
            () => fence.BeginTransactionAsync(connection, Token(5)),
            () => fence.BeginTransactionAsync(connection, FencingToken.Parse("other#5@a")),
            () => fence.BeginTransactionAsync(connection, Token(9)),
            () => fence.RaiseAsync(connection, Token(9)),
            () => fence.GetStatusAsync(connection),
            () => fence.ProvisionAsync(connection),
        })
        {
            FenceException refused = await Should.ThrowAsync<FenceException>(use);
            refused.Problem.ShouldBe(FenceProblem.Damaged);
            refused.Message.ShouldContain(problem);
            refused.Message.ShouldContain(Scope);
        }
    }

    [SkippableFact]
    public async Task A_fence_that_vanished_stops_all_writes()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection connection = await database.OpenAsync();
        await fence.RaiseAsync(connection, Token(5));
        string condition = fence.Condition(connection, Token(5));
        await connection.ExecuteAsync("DELETE FROM tenure_fence WHERE scope = @Scope", new { Scope });

        (await connection.ExecuteAsync($"UPDATE counter SET value = 1 WHERE scope = @Scope AND {condition}", new { Scope })).ShouldBe(0);
        FenceException missing = await Should.ThrowAsync<FenceException>(fence.BeginTransactionAsync(connection, Token(5)));

        missing.Problem.ShouldBe(FenceProblem.NotProvisioned);
        missing.Message.ShouldContain("SqlFence.ProvisionAsync");
    }

    protected FencingToken Token(long number, string holder = "a") => FencingToken.Create(Scope, number, holder);

    /// <summary>
    /// The former leader counts as fast as it can, in several connections, while the next one raises the fence and reads.
    /// </summary>
    protected async Task PassOnAsync(int times, IsolationLevel level, bool isInline)
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection next = await database.OpenAsync();
        for (int round = 1; round <= times; round++)
        {
            FencingToken former = Token(2 * round), present = Token((2 * round) + 1);
            await fence.RaiseAsync(next, former);
            long before = await CountAsync(next);
            Task[] writers = [.. Enumerable.Range(0, 3).Select(_ => Task.Run(() => CountUpAsync(former, level, isInline)))];
            await Eventually.IsTrueAsync("the former leader writes", async _ => await CountAsync(next) > before);

            await fence.RaiseAsync(next, present);
            long seen = await CountAsync(next);

            await Task.WhenAll(writers).WaitAsync(Eventually.Deadline);
            (await CountAsync(next)).ShouldBe(seen);
        }
    }

    /// <summary>Creates the fence, and a counter that it guards.</summary>
    protected Task<SqlFence> ProvisionAsync() => ProvisionAsync(Scope);

    protected Task<long> CountAsync(DbConnection connection) =>
        connection.ExecuteScalarAsync<long>("SELECT value FROM counter WHERE scope = @Scope", new { Scope });

    private async Task<SqlFence> ProvisionAsync(string scope)
    {
        // SQLite has no queue for writers, so the next leader may have to wait for long.
        SqlFence fence = new(scope, new SqlFenceOptions { LockTimeout = Eventually.Deadline });
        await using DbConnection connection = await database.OpenAsync();
        await fence.ProvisionAsync(connection);
        await connection.ExecuteAsync("CREATE TABLE IF NOT EXISTS counter (scope varchar(200) PRIMARY KEY, value bigint)");
        await connection.ExecuteAsync("INSERT INTO counter (scope, value) VALUES (@scope, 0)", new { scope });
        return fence;
    }

    /// <summary>A former leader, which adds to the counter until the fence refuses its token.</summary>
    private async Task CountUpAsync(FencingToken token, IsolationLevel level, bool isInline)
    {
        SqlFence fence = new(Scope);
        while (true)
        {
            try
            {
                await using DbConnection connection = await database.OpenAsync();
                if (isInline) await CountUpInlineAsync(connection, fence, token, level);
                else await CountUpInTransactionAsync(connection, fence, token, level);
            }
            catch (FenceRefusedException)
            {
                return;
            }
            catch (Exception exception)
                when (Tests.Database.IsFailure(exception) || exception is FenceException { Problem: FenceProblem.Busy })
            {
                // A conflict with another writer, or the next leader has ended this connection.
            }
        }
    }

    private async Task CountUpInTransactionAsync(DbConnection connection, SqlFence fence, FencingToken token, IsolationLevel level)
    {
        await using DbTransaction transaction = await fence.BeginTransactionAsync(connection, token, level);
        await connection.ExecuteAsync("UPDATE counter SET value = value + 1 WHERE scope = @Scope", new { Scope }, transaction);
        await transaction.CommitAsync();
    }

    private async Task CountUpInlineAsync(DbConnection connection, SqlFence fence, FencingToken token, IsolationLevel level)
    {
        await fence.RaiseAsync(connection, token);
        await using DbTransaction? stricter = level > IsolationLevel.ReadCommitted ? await connection.BeginTransactionAsync(level) : null;
        await connection.ExecuteAsync(
            $"UPDATE counter SET value = value + 1 WHERE scope = @Scope AND {fence.Condition(connection, token)}", new { Scope }, stricter);
        if (stricter is not null) await stricter.CommitAsync();
    }
}
