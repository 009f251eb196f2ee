using System.Data.Common;
using Dapper;

namespace Tenure.Sql.Tests;

// Unusual settings of the server.
public abstract partial class MySqlFenceTests<TDatabase>
{
    [SkippableFact]
    public async Task The_fence_keeps_a_session_that_would_end_with_each_transaction()
    {
        SqlFence fence = new(Scope);
        await using DbConnection connection = await Database.OpenAsync();
        Func<Task>[] steps =
        [
            () => fence.ProvisionAsync(connection),
            () => fence.RaiseAsync(connection, Token(1)),
            () => fence.ExecuteAsync(connection, Token(1), (_, _, _) => Task.CompletedTask),
            // After a restore, the fence rolls its first transaction back, and raises the token again.
            () => connection.ExecuteAsync("UPDATE tenure_fence SET number = 0, token = NULL WHERE scope = @Scope", new { Scope }),
            async () => await (await fence.BeginTransactionAsync(connection, Token(1))).CommitAsync(),
        ];

        foreach (Func<Task> step in steps)
        {
            await connection.ExecuteAsync("SET completion_type = 'RELEASE'");
            await step();
        }

        (await fence.GetStatusAsync(connection)).Highest.ShouldBe(Token(1));
    }

    [SkippableFact]
    public async Task All_tables_are_created_although_the_default_row_format_allows_only_short_keys()
    {
        await using DbConnection root = await OpenAsync("root", "");
        await root.ExecuteAsync("SET GLOBAL innodb_default_row_format = 'compact'");
        try
        {
            await new SqlFence(Scope, new() { Table = "compact_fence" }).ProvisionAsync(root);
        }
        finally
        {
            await root.ExecuteAsync("SET GLOBAL innodb_default_row_format = DEFAULT");
        }
    }
}
