using System.Data.Common;
using Dapper;
using Npgsql;

namespace Tenure.Sql.Tests;

public sealed class PostgresGroupFenceTests(PostgresDatabase database) : ServerGroupFenceTests<PostgresDatabase>(database)
{
    private const string Tenant = "O'Brien/é 100%";

    private readonly string _table = $"rows_{Guid.NewGuid():n}";

    [SkippableTheory]
    [InlineData("INSERT INTO {0} VALUES (@Tenant, 2)", true)]
    [InlineData("UPDATE {0} SET id = 2 WHERE \"Tenant\" = @Tenant", true)]
    [InlineData("DELETE FROM {0} WHERE \"Tenant\" = @Tenant", true)]
    [InlineData("INSERT INTO {0} VALUES (upper(@Tenant), 2)", false)]
    [InlineData("INSERT INTO {0} VALUES (NULL, 2)", false)]
    [InlineData("UPDATE {0} SET id = 2", false)]
    [InlineData("UPDATE {0} SET \"Tenant\" = @Tenant", false)]
    [InlineData("UPDATE {0} SET \"Tenant\" = 'other' WHERE \"Tenant\" = @Tenant", false)]
    [InlineData("DELETE FROM {0}", false)]
    [InlineData("TRUNCATE {0}", false)]
    public async Task An_owner_can_change_only_the_rows_of_its_partition(string change, bool isAccepted)
    {
        await using DbConnection connection = await Database.OpenAsync();
        SqlFence fence = await CreateTableAsync(connection);
        await connection.ExecuteAsync(fence.GuardScript(SqlDialect.PostgreSql, _table, new() { PartitionColumn = "\"Tenant\"" }));

        Task write = fence.ExecuteAsync(connection, Token(Tenant, 1), (_, transaction, _) =>
            connection.ExecuteAsync(string.Format(change, _table), new { Tenant }, transaction));

        if (isAccepted) await write;
        else (await Should.ThrowAsync<PostgresException>(write)).MessageText.ShouldContain("only changes of the rows of the partition");
    }

    [SkippableFact]
    public async Task A_guard_needs_the_present_token_of_a_partition_of_its_group()
    {
        await using DbConnection connection = await Database.OpenAsync();
        SqlFence fence = await CreateTableAsync(connection), election = new(Group);
        await connection.ExecuteAsync(fence.GuardScript(SqlDialect.PostgreSql, _table, new() { PartitionColumn = "id" }));
        FencingToken present = Token("1", 2), ofElection = FencingToken.Create(Group, 1, "a");
        await fence.RaiseAsync(connection, present);
        await election.ProvisionAsync(connection);
        await election.RaiseAsync(connection, ofElection);

        foreach (string shown in (string[])["", $"{Token("1", 1)}", $"{ofElection}"])
        {
            PostgresException refused = await Should.ThrowAsync<PostgresException>(
                connection.ExecuteAsync($"SET LOCAL tenure.token = '{shown}'; DELETE FROM {_table}"));
            refused.MessageText.ShouldContain($"the present token of a partition of '{Group}'");
        }

        (await connection.ExecuteAsync($"DELETE FROM {_table} WHERE {fence.Condition(connection, present)}")).ShouldBe(2);
    }

    [SkippableFact]
    public async Task A_user_who_may_not_insert_learns_which_privilege_is_missing()
    {
        await using DbConnection connection = await Database.OpenAsync();
        SqlFence fence = await ProvisionAsync(connection);
        await connection.ExecuteAsync($"CREATE ROLE {_table}; GRANT SELECT, UPDATE ON tenure_fence TO {_table}; SET ROLE {_table}");

        (await Should.ThrowAsync<FenceException>(fence.RaiseAsync(connection, [Token("7", 1)]))).Message
            .ShouldContain("Grant it INSERT and UPDATE on tenure_fence");
    }

    [SkippableFact]
    public async Task A_batch_ends_a_session_that_the_former_owner_has_reopened()
    {
        await using DbConnection next = await Database.OpenAsync(), reopened = await Database.OpenAsync();
        SqlFence former = await ProvisionAsync(next);
        DbTransaction lost = await former.BeginTransactionAsync(reopened, Token("7", 1));
        await Should.ThrowAsync<DbException>(reopened.ExecuteAsync("SELECT pg_terminate_backend(pg_backend_pid())", transaction: lost));
        await reopened.OpenAsync();

        (await NewFence().RaiseAsync(next, [Token("7", 2, "b")])).ShouldBeEmpty();

        await Should.ThrowAsync<DbException>(reopened.ExecuteAsync("SELECT 1"));
    }

    /// <summary>A plan that was made for the new table may still be in use when it has thousands of rows.</summary>
    [SkippableFact]
    public async Task A_batch_does_not_scan_a_new_table_for_each_partition()
    {
        await using DbConnection connection = await Database.OpenAsync();
        SqlFence fence = SqlFence.ForGroup(Group, new() { Table = _table });
        await fence.ProvisionAsync(connection);

        (await fence.RaiseAsync(connection, [.. Enumerable.Range(0, 100).Select(number => Token($"{number}", 1))])).ShouldBeEmpty();

        (await connection.ExecuteScalarAsync<string>("SHOW enable_seqscan")).ShouldBe("on");
        string scans = $"SELECT seq_scan FROM pg_stat_user_tables WHERE relname = '{_table}' AND n_tup_upd = 100";
        await Eventually.IsTrueAsync("the statistics arrive", async _ => await connection.ExecuteScalarAsync<long?>(scans) is not null);
        (await connection.ExecuteScalarAsync<long>(scans)).ShouldBeLessThan(100);
    }

    private async Task<SqlFence> CreateTableAsync(DbConnection connection)
    {
        await connection.ExecuteAsync(
            $"CREATE TABLE {_table} (\"Tenant\" text, id int); INSERT INTO {_table} VALUES (@Tenant, 1), ('other', 1)", new { Tenant });
        return await ProvisionAsync(connection);
    }
}
