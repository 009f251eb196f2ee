using System.Data.Common;
using Dapper;

namespace Tenure.Sql.Tests;

/// <summary>On MariaDB and MySQL, the mark of a session outlasts its transaction. These connections are never reset.</summary>
public abstract class MySqlFamilyGroupFenceTests<TDatabase>(TDatabase database) : ServerGroupFenceTests<TDatabase>(database)
    where TDatabase : Database
{
    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_raise_ends_only_the_sessions_that_could_still_write_for_the_partition(bool isOraclesDriver)
    {
        await using DbConnection next = await OpenAsync(isOraclesDriver), truncated = await OpenAsync(isOraclesDriver);
        await using DbConnection committed = await OpenAsync(isOraclesDriver), reused = await OpenAsync(isOraclesDriver);
        await using DbConnection inline = await OpenAsync(isOraclesDriver);
        SqlFence former = await ProvisionAsync(next);
        FencingToken moved = Token("7", 1), kept = Token("8", 1);
        await former.RaiseAsync(next, [moved, kept]);
        await next.ExecuteAsync("CREATE TABLE IF NOT EXISTS emptied (id int)");
        await former.ExecuteAsync(committed, moved, (_, transaction, lost) => former.AppendLogAsync(transaction, moved, new byte[1], lost));
        await inline.ExecuteAsync($"SELECT 1 WHERE {former.Condition(inline, moved)}");
        foreach (FencingToken token in (FencingToken[])[moved, moved, kept])
        {
            await using DbTransaction transaction = await former.BeginTransactionAsync(reused, token);
            await transaction.CommitAsync();
        }

        DbTransaction ended = await former.BeginTransactionAsync(truncated, moved);
        await truncated.ExecuteAsync("TRUNCATE emptied", transaction: ended);

        (await NewFence().RaiseAsync(next, [Token("7", 2, "b")])).ShouldBeEmpty();

        await Should.ThrowAsync<Exception>(() => truncated.ExecuteAsync("INSERT INTO emptied VALUES (1)", transaction: ended));
        foreach (DbConnection alive in (DbConnection[])[committed, reused, inline]) await alive.ExecuteAsync("DO 1");
    }

    [SkippableFact]
    public async Task A_batch_does_not_depend_on_the_servers_modes()
    {
        await using DbConnection connection = await Database.OpenAsync();
        SqlFence fence = await ProvisionAsync(connection);
        await connection.ExecuteAsync("SET sql_mode = 'NO_BACKSLASH_ESCAPES,ANSI_QUOTES', autocommit = 0, sql_safe_updates = 1");

        (await fence.RaiseAsync(connection, [Token("\"!\\", 1)])).ShouldBeEmpty();

        await using DbConnection other = await Database.OpenAsync();
        (await fence.GetStatusAsync(other)).Highest.ShouldBe(Token("\"!\\", 1));
    }

    private async Task<DbConnection> OpenAsync(bool isOraclesDriver)
    {
        if (!isOraclesDriver) return await Database.OpenAsync();
        string text = (await Database.ConnectionStringAsync())
            .Replace("SSL Mode=None", "SSL Mode=Disabled").Replace("Allow Public Key Retrieval", "AllowPublicKeyRetrieval");
        MySql.Data.MySqlClient.MySqlConnection connection = new($"{text};Pooling=false");
        await connection.OpenAsync();
        return connection;
    }
}

public sealed class MariaDbGroupFenceTests(MariaDatabase database) : MySqlFamilyGroupFenceTests<MariaDatabase>(database)
{
    [SkippableTheory]
    [InlineData("EMPTY_STRING_IS_NULL,STRICT_ALL_TABLES")]
    [InlineData("EMPTY_STRING_IS_NULL,ORACLE")]
    public async Task Where_empty_text_is_null_a_former_owner_is_ended_and_an_entry_may_be_empty(string mode)
    {
        await using DbConnection former = await Database.OpenAsync(), next = await Database.OpenAsync();
        foreach (DbConnection each in (DbConnection[])[former, next]) await each.ExecuteAsync($"SET sql_mode = '{mode}'");
        await (await (await ProvisionAsync(next)).BeginTransactionAsync(former, Token("7", 1))).CommitAsync();
        (SqlFence fence, FencingToken token) = (NewFence(), Token("7", 2, "b"));

        (await fence.RaiseAsync(next, [token])).ShouldBeEmpty();

        await Should.ThrowAsync<Exception>(() => former.ExecuteAsync("DO 1"));
        (await fence.ExecuteAsync(next, token, (_, open, lost) => fence.AppendLogAsync(open, token, default, lost))).ShouldBe(1);
    }
}

[Trait("Category", "All")]
public sealed class MySqlGroupFenceTests(MySqlDatabase database) : MySqlFamilyGroupFenceTests<MySqlDatabase>(database)
{
    protected override int BatchSize => TestRun.Choose(100, base.BatchSize);
}
