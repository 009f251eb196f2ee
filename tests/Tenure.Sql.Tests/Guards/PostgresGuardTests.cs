using System.Data.Common;
using Dapper;
using Npgsql;

namespace Tenure.Sql.Tests;

/// <summary>A guarded table accepts no change without the present token, whoever makes it. These tests are the superuser.</summary>
public sealed class PostgresGuardTests(PostgresDatabase database) : GuardTests<PostgresDatabase>(database)
{
    [SkippableTheory]
    [InlineData("INSERT INTO {0} VALUES (1)")]
    [InlineData("UPDATE {0} SET id = 2")]
    [InlineData("DELETE FROM {0}")]
    [InlineData("TRUNCATE {0}")]
    [InlineData("SET session_replication_role = replica; DELETE FROM {0}")]
    [InlineData("CREATE TEMP TABLE tenure_fence AS SELECT 'x#1@y' AS token, scope FROM public.tenure_fence; "
        + "SET tenure.token = 'x#1@y'; DELETE FROM {0}")]
    public async Task A_change_that_shows_no_token_is_refused(string change)
    {
        (_, DbConnection connection, string table) = await GuardOneColumnAsync();
        await using DbConnection closed = connection;

        PostgresException refused = await Should.ThrowAsync<PostgresException>(connection.ExecuteAsync(string.Format(change, table)));

        refused.SqlState.ShouldBe(PostgresErrorCodes.InsufficientPrivilege);
        refused.MessageText.ShouldStartWith($"{table} accepts only changes with the present token of the election '{Scope}'");
        (await connection.QuerySingleAsync<int>($"SELECT id FROM {table}")).ShouldBe(0);
    }

    [SkippableFact]
    public async Task Whatever_shows_the_present_token_is_accepted()
    {
        (SqlFence fence, DbConnection connection, string table) = await GuardOneColumnAsync();
        await using DbConnection closed = connection;

        await using (DbTransaction transaction = await fence.BeginTransactionAsync(connection, Token(1)))
        {
            await connection.ExecuteAsync($"UPDATE {table} SET id = 1", transaction: transaction);
            await transaction.CommitAsync();
        }

        (await connection.ExecuteAsync($"UPDATE {table} SET id = 2 WHERE id = 1 AND {fence.Condition(connection, Token(1))}")).ShouldBe(1);
        (await connection.ExecuteAsync($"UPDATE {table} SET id = 3 WHERE id = 1 AND {fence.Condition(connection, Token(1))}")).ShouldBe(0);
        await connection.ExecuteAsync($"BEGIN; SET LOCAL tenure.token = '{Token(1)}'; UPDATE {table} SET id = 4; COMMIT");
        (await connection.QuerySingleAsync<int>($"SELECT id FROM {table}")).ShouldBe(4);
    }

    [SkippableFact]
    public async Task An_old_token_is_refused_and_nothing_stays_shown_after_a_transaction()
    {
        (SqlFence fence, DbConnection connection, string table) = await GuardOneColumnAsync();
        await using DbConnection closed = connection;
        await fence.RaiseAsync(connection, Token(2));

        foreach (string shown in new[] { $"SET LOCAL tenure.token = '{Token(1)}';", "" })
        {
            PostgresException refused = await Should.ThrowAsync<PostgresException>(connection.ExecuteAsync($"{shown} DELETE FROM {table}"));
            refused.SqlState.ShouldBe(PostgresErrorCodes.InsufficientPrivilege);
        }
    }

    /// <summary>A transaction that shows its token by hand has no other lock than the guard's own.</summary>
    [SkippableFact]
    public async Task An_open_transaction_with_an_old_token_is_ended()
    {
        (SqlFence fence, DbConnection connection, string table) = await GuardOneColumnAsync();
        await using DbConnection closed = connection;
        await fence.RaiseAsync(connection, Token(1));
        await using DbConnection former = await Database.OpenAsync();
        await former.ExecuteAsync($"BEGIN; SET LOCAL tenure.token = '{Token(1)}'; UPDATE {table} SET id = 7");

        await fence.RaiseAsync(connection, Token(2));

        await Should.ThrowAsync<NpgsqlException>(former.ExecuteAsync("COMMIT"));
        (await connection.QuerySingleAsync<int>($"SELECT id FROM {table}")).ShouldBe(0);
    }

    [SkippableFact]
    public async Task An_outbox_refuses_an_upsert_and_a_disabled_guard_counts_as_missing()
    {
        await using DbConnection connection = await GuardAsync(options: new() { AllowInserts = true });
        await ShouldRefuseAsync(connection.ExecuteAsync($"{Insert} ON CONFLICT (id) DO UPDATE SET n = 1"));

        await connection.ExecuteAsync($"{Fence.GuardScript(SqlDialect.PostgreSql, Table)} ALTER TABLE {Table} DISABLE TRIGGER USER");

        (await ExistsAsync(connection)).ShouldBeFalse();
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_check_that_waited_for_a_takeover_permits_no_write(bool isCondition)
    {
        await using DbConnection former = await GuardAsync(), next = await Database.OpenAsync();
        await next.ExecuteAsync($"BEGIN; UPDATE tenure_fence SET number = 2, token = '{Token(2)}' WHERE scope = '{Scope}'");
        await using DbTransaction transaction = await former.BeginTransactionAsync();
        Task check = isCondition
            ? former.ExecuteAsync($"SELECT {Fence.Condition(former, Token(1))}")
            : Should.ThrowAsync<FenceRefusedException>(Fence.CheckAsync(transaction, Token(1)));
        await Eventually.IsTrueAsync("the check waits", _ => next.ExecuteScalarAsync<bool>("SELECT bool_or(NOT granted) FROM pg_locks"));

        await next.ExecuteAsync("COMMIT");
        await check;

        await ShouldRefuseAsync(former.ExecuteAsync(Update));
    }

    [SkippableFact]
    public async Task A_fenced_write_spares_the_guard_its_query_but_not_with_the_fence_of_another_schema()
    {
        await using DbConnection connection = await GuardAsync();
        await connection.ExecuteAsync("SET track_functions = 'pl'");
        const string Calls = "SELECT count(*) FROM pg_stat_xact_user_functions";

        (await connection.ExecuteScalarAsync<int>($"{Update} AND {Fence.Condition(connection, Token(1))}; {Calls}")).ShouldBe(0);
        (await Fence.ExecuteAsync(connection, Token(1), (_, _, _) => connection.ExecuteScalarAsync<int>($"{Update}; {Calls}"))).ShouldBe(0);

        await Fence.RaiseAsync(connection, Token(2));
        await connection.ExecuteAsync($"CREATE SCHEMA {Table}; SET search_path = {Table}, public");
        await Fence.ProvisionAsync(connection);
        await ShouldRefuseAsync(WriteAsync(connection, new SqlFence(Scope), Token(1), Update));
    }

    [SkippableFact]
    public async Task Writers_need_no_rights_on_the_table_of_fences()
    {
        (SqlFence fence, DbConnection connection, string table) = await GuardOneColumnAsync();
        await using DbConnection closed = connection;
        await fence.RaiseAsync(connection, Token(1));
        string role = $"writer_{Guid.NewGuid():n}";
        await connection.ExecuteAsync($"CREATE ROLE {role}; GRANT SELECT, UPDATE ON {table} TO {role}; SET ROLE {role}");

        await connection.ExecuteAsync($"SET tenure.token = '{Token(1)}'; UPDATE {table} SET id = 8");

        (await connection.QuerySingleAsync<int>($"SELECT id FROM {table}")).ShouldBe(8);
    }

    [SkippableTheory]
    [InlineData("format = 2")]
    [InlineData("number = 9")]
    public async Task A_row_that_this_version_did_not_write_stops_all_writes(string change)
    {
        (SqlFence fence, DbConnection connection, string table) = await GuardOneColumnAsync();
        await using DbConnection closed = connection;
        await fence.RaiseAsync(connection, Token(1));
        await connection.ExecuteAsync($"UPDATE tenure_fence SET {change} WHERE scope = @Scope", new { Scope });

        Task write = connection.ExecuteAsync($"SET tenure.token = '{Token(1)}'; DELETE FROM {table}");

        (await Should.ThrowAsync<PostgresException>(write)).SqlState.ShouldBe(PostgresErrorCodes.InsufficientPrivilege);
    }

    [SkippableTheory]
    [InlineData("tenure_fence", true)]
    [InlineData("tenure_fence", false)]
    [InlineData("public.Other_Fence", false)]
    public async Task The_guard_finds_the_table_of_fences_where_the_leader_does(string fences, bool isProvisioned)
    {
        FencingToken token = FencingToken.Create($"{Scope} ü", 1, "a");
        SqlFence fence = new(token.Scope, new SqlFenceOptions { Table = fences });
        await using DbConnection connection = await Database.OpenAsync();
        await connection.ExecuteAsync(
            $"""CREATE SCHEMA "{Scope}"; SET search_path = "{Scope}"; CREATE TABLE "it's 5%" AS SELECT 0 AS id""");
        if (isProvisioned) await fence.ProvisionAsync(connection);

        await connection.ExecuteAsync(fence.GuardScript(SqlDialect.PostgreSql, "\"it's 5%\""));

        await fence.ProvisionAsync(connection);
        await using DbTransaction transaction = await fence.BeginTransactionAsync(connection, token);
        (await connection.ExecuteAsync("""UPDATE "it's 5%" SET id = 1""", transaction: transaction)).ShouldBe(1);
    }

    [SkippableTheory]
    [InlineData("ON DELETE CASCADE", "DELETE FROM {0}")]
    [InlineData("ON DELETE SET NULL", "DELETE FROM {0}")]
    [InlineData("ON UPDATE CASCADE", "UPDATE {0} SET id = id + 10")]
    public async Task The_action_of_a_foreign_key_is_left_to_the_guard_of_the_parent(string action, string change)
    {
        (SqlFence fence, DbConnection connection, string table) = await GuardOneColumnAsync();
        await using DbConnection closed = connection;
        string parent = $"{table}_parent";
        await connection.ExecuteAsync(
            $"CREATE TABLE {parent} (id int PRIMARY KEY); INSERT INTO {parent} VALUES (0), (1); "
            + $"ALTER TABLE {table} ADD FOREIGN KEY (id) REFERENCES {parent} {action}");
        change = string.Format(change, parent);

        await Should.ThrowAsync<PostgresException>(connection.ExecuteAsync($"{change}; {change.Replace(parent, table)}"));
        await connection.ExecuteAsync(change);

        (await connection.QuerySingleAsync<int>($"SELECT count(*) FROM {table} WHERE id = 0")).ShouldBe(0);
        await connection.ExecuteAsync(fence.GuardScript(SqlDialect.PostgreSql, parent));
        await Should.ThrowAsync<PostgresException>(connection.ExecuteAsync(change));
    }

    [SkippableTheory]
    [InlineData("CASCADE", "DELETE FROM {0}")]
    [InlineData("SET NULL", "UPDATE {0} SET n = 1")]
    public async Task An_action_may_reach_a_table_by_several_paths_and_permits_nothing_else(string action, string write)
    {
        await using DbConnection connection = await GuardAsync();
        await connection.ExecuteAsync($"""
            CREATE TABLE {Table}_b (id int PRIMARY KEY REFERENCES {Table}_parent ON DELETE CASCADE);
            CREATE TABLE {Table}_c (id int PRIMARY KEY REFERENCES {Table}_b ON DELETE CASCADE);
            INSERT INTO {Table}_parent VALUES (2); INSERT INTO {Table}_b VALUES (2); INSERT INTO {Table}_c VALUES (2);
            ALTER TABLE {Table} ADD a int DEFAULT 2 REFERENCES {Table}_parent ON DELETE {action},
                ADD c int DEFAULT 2 REFERENCES {Table}_c ON DELETE {action}
            """);
        string cascade = $"DELETE FROM {Table}_parent WHERE id = 2";
        write = string.Format(write, Table);
        await connection.ExecuteAsync($"BEGIN; {cascade}; ROLLBACK");
        await connection.ExecuteAsync($"ALTER TABLE {Table} ADD o int DEFAULT 1 REFERENCES {Table} ON DELETE {action}");

        foreach (string refused in (string[])[write, $"{cascade}; {write}", $"WITH gone AS ({cascade}) {write}"])
            await ShouldRefuseAsync(connection.ExecuteAsync(refused));
        await connection.ExecuteAsync(cascade);

        (await connection.ExecuteScalarAsync<int>($"SELECT count(c) FROM {Table}")).ShouldBe(0);
    }

    [SkippableFact]
    public async Task An_owner_writes_although_new_functions_are_not_public()
    {
        SqlFence group = SqlFence.ForGroup(Scope, new() { Table = $"{Table}_fence" });
        await using DbConnection admin = await Database.OpenAsync();
        await admin.ExecuteAsync("ALTER DEFAULT PRIVILEGES REVOKE EXECUTE ON FUNCTIONS FROM PUBLIC");
        await using DbConnection connection = await GuardAsync(group, new() { PartitionColumn = "id" });
        await admin.ExecuteAsync("ALTER DEFAULT PRIVILEGES GRANT EXECUTE ON FUNCTIONS TO PUBLIC");
        await connection.ExecuteAsync(
            $"CREATE ROLE {Table}; GRANT ALL ON {Table}, {Table}_fence TO {Table}; SET ROLE {Table}");

        await WriteAsync(connection, group, FencingToken.Create($"{Scope}/1", 1, "a"), Update);

        (await CountAsync(admin)).ShouldBe(1);
    }

    [SkippableFact]
    public async Task A_new_schema_of_the_role_gets_no_second_fence()
    {
        await using DbConnection connection = await GuardAsync();
        await TickAsync(connection, Update);
        await connection.ExecuteAsync($"CREATE ROLE {Table} SUPERUSER; SET ROLE {Table}; CREATE SCHEMA {Table}");

        await Fence.ProvisionAsync(connection);

        (await TickAsync(connection, Update)).ShouldBeFalse();
        await WriteAsync(connection, Fence, Token(2), Update);
    }

    [SkippableTheory]
    [InlineData("SET LOCAL search_path =", false)]
    [InlineData("SET LOCAL search_path =", true)]
    [InlineData("SET search_path =", true)]
    [InlineData("SET LOCAL ROLE", false)]
    [InlineData("SET ROLE", true)]
    public async Task A_tick_that_changes_the_schema_has_one_effect(string change, bool tenantHasFence)
    {
        await using DbConnection connection = await GuardAsync();
        await connection.ExecuteAsync($"""
            CREATE ROLE {Table}; CREATE SCHEMA AUTHORIZATION {Table}; SET LOCAL ROLE {Table};
            CREATE TABLE report (id int); CREATE TABLE audit (id int);
            CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql
                AS 'BEGIN INSERT INTO audit VALUES (1); RETURN NULL; END';
            CREATE CONSTRAINT TRIGGER audit AFTER INSERT ON report INITIALLY DEFERRED
                FOR EACH ROW EXECUTE FUNCTION audit();
            {(tenantHasFence ? Fence.ProvisionScript(SqlDialect.PostgreSql) : "")}
            """);
        string write = $"{change} {Table}; INSERT INTO report VALUES (1)";

        await Fence.RunTickAsync(connection, Token(1), FirstTick, async (_, transaction, cancellationToken) =>
        {
            await connection.ExecuteAsync(write);
            // A second context does this before each write.
            await Fence.CheckAsync(transaction, Token(1), cancellationToken);
        });

        (await TickAsync(connection, write)).ShouldBeFalse();
        (await connection.ExecuteScalarAsync<int>($"SELECT count(*) FROM {Table}.audit")).ShouldBe(1);
    }

    [SkippableFact]
    public async Task A_trigger_of_another_table_cannot_change_a_guarded_one()
    {
        (_, DbConnection connection, string table) = await GuardOneColumnAsync();
        await using DbConnection closed = connection;
        await connection.ExecuteAsync($"""
            CREATE TABLE {table}_other (id int);
            CREATE FUNCTION {table}_clear() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN DELETE FROM {table}; RETURN NULL; END $$;
            CREATE TRIGGER clear AFTER DELETE ON {table}_other EXECUTE FUNCTION {table}_clear()
            """);

        PostgresException refused = await Should.ThrowAsync<PostgresException>(connection.ExecuteAsync($"DELETE FROM {table}_other"));

        refused.SqlState.ShouldBe(PostgresErrorCodes.InsufficientPrivilege);
    }

    [SkippableFact]
    public async Task A_table_partition_that_was_guarded_before_it_was_attached_checks_the_token_and_the_column()
    {
        SqlFence group = SqlFence.ForGroup(Scope);
        FencingToken token = FencingToken.Create($"{Scope}/acme", 1, "a");
        await using DbConnection connection = await Database.OpenAsync();
        await group.ProvisionAsync(connection);

        await connection.ExecuteAsync($"""
            CREATE TABLE {Table} (tenant text) PARTITION BY LIST (tenant);
            {group.GuardScript(SqlDialect.PostgreSql, Table, new() { PartitionColumn = "tenant" })}
            CREATE TABLE {Table}_all (tenant text); {group.GuardScript(SqlDialect.PostgreSql, $"{Table}_all")}
            ALTER TABLE {Table} ATTACH PARTITION {Table}_all DEFAULT
            """);

        await ShouldRefuseAsync(connection.ExecuteAsync($"INSERT INTO {Table}_all VALUES ('acme')"));
        await ShouldRefuseAsync(WriteAsync(connection, group, token, $"INSERT INTO {Table}_all VALUES ('other')"));
        await WriteAsync(connection, group, token, $"INSERT INTO {Table}_all VALUES ('acme')");
    }

    private async Task<(SqlFence Fence, DbConnection Connection, string Table)> GuardOneColumnAsync()
    {
        SqlFence fence = new(Scope);
        DbConnection connection = await Database.OpenAsync();
        await fence.ProvisionAsync(connection);
        string table = $"guarded_{Guid.NewGuid():n}";
        await connection.ExecuteAsync($"CREATE TABLE {table} AS SELECT 0 AS id");
        await connection.ExecuteAsync(fence.GuardScript(SqlDialect.PostgreSql, table));
        return (fence, connection, table);
    }
}
