using System.Data.Common;
using Dapper;

namespace Tenure.Sql.Tests;

public sealed class SqliteGuardTests(SqliteDatabase database) : GuardTests<SqliteDatabase>(database)
{
    [Fact]
    public async Task A_token_is_shown_only_until_its_transaction_ends()
    {
        await using DbConnection connection = await GuardAsync();
        await connection.ExecuteAsync("PRAGMA trusted_schema = off");

        await WriteAsync(connection, Fence, Token(1), Update);

        await ShouldRefuseAsync(connection.ExecuteAsync(Update));
        (await connection.ExecuteScalarAsync<string>("SELECT char() || char(65, 66)")).ShouldBe("AB");
    }

    [Fact]
    public async Task A_bypass_that_somebody_committed_expires()
    {
        await using DbConnection connection = await GuardAsync();

        await connection.ExecuteAsync("INSERT INTO tenure_bypass VALUES (datetime('now', '-11 minutes'))");

        await ShouldRefuseAsync(connection.ExecuteAsync(Update));
    }

    [Fact]
    public async Task In_an_outbox_only_a_replacement_without_recursive_triggers_bypasses_the_guard()
    {
        await using DbConnection connection = await GuardAsync(options: new() { AllowInserts = true });
        string replace = $"REPLACE INTO {Table} (id, n) VALUES (1, 7)";

        await connection.ExecuteAsync(replace);

        await ShouldRefuseAsync(connection.ExecuteAsync($"DELETE FROM {Table}_parent"));
        await ShouldRefuseAsync(connection.ExecuteAsync($"UPDATE OR IGNORE {Table} SET n = 1"));
        await ShouldRefuseAsync(connection.ExecuteAsync($"PRAGMA recursive_triggers = on; {replace}"));
    }

    [Fact]
    public void A_guard_that_cannot_be_is_refused_with_the_fix()
    {
        Error("a b", new()).ShouldContain("quote special characters");
        Error("a", new() { PartitionColumn = "b" }).ShouldContain("use SqlFence.ForGroup");
        Error("a", new() { OtherWriters = [new("b", new() { Table = "other" })] }).ShouldContain("the same SqlFenceOptions.Table");

        string Error(string table, SqlGuardOptions options) =>
            Should.Throw<ArgumentException>(() => Fence.GuardScript(SqlDialect.Sqlite, table, options)).Message;
    }
}
