using System.Data.Common;
using Dapper;
using MySqlConnector;

namespace Tenure.Sql.Tests;

public abstract partial class MySqlGuardTests<TDatabase>(TDatabase database) : GuardTests<TDatabase>(database)
    where TDatabase : DatabaseOnServer
{
    [SkippableTheory]
    [InlineData("ConnectionReset=true")]
    [InlineData("Pooling=false")]
    public async Task A_condition_passes_with_Oracles_driver_if_no_session_is_reused_as_it_is(string setting)
    {
        await using DbConnection admin = await GuardAsync();
        await using DbConnection connection = Connect(isOraclesDriver: true, $"{await Database.ConnectionStringAsync()};{setting}");

        (await connection.ExecuteAsync($"{Update} AND {Fence.Condition(connection, Token(1))}")).ShouldBe(1);

        (await Should.ThrowAsync<DbException>(connection.ExecuteAsync(Update))).Message.ShouldContain(Table);
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_refused_request_in_an_open_transaction_does_not_block_the_next_leader(bool isGroup)
    {
        SqlFence fence = isGroup ? SqlFence.ForGroup(Scope) : Fence;
        string scope = isGroup ? $"{Scope}/1" : Scope;
        await using DbConnection request = await GuardAsync(fence), leader = await Database.OpenAsync();
        await fence.RaiseAsync(leader, FencingToken.Create(scope, 2, "a"));
        await ShouldRefuseAsync(request.ExecuteAsync($"SET TRANSACTION ISOLATION LEVEL SERIALIZABLE; BEGIN; {Update}"));

        await fence.RaiseAsync(leader, FencingToken.Create(scope, 3, "a"));
    }

    [SkippableFact]
    public async Task A_user_who_may_not_see_triggers_learns_whether_the_guard_exists()
    {
        await using DbConnection owner = await GuardAsync();
        await using MySqlConnection root = new($"{(await Database.MySqlServerAsync()).AdminConnectionString};Pooling=false");
        await root.ExecuteAsync($"CREATE USER {Table}@'127.0.0.1'; GRANT SELECT, UPDATE ON {owner.Database}.* TO {Table}@'127.0.0.1'");
        await using MySqlConnection user = new($"{await Database.ConnectionStringAsync()};User ID={Table};Password=;Pooling=false");
        await user.OpenAsync();

        (await ExistsAsync(user)).ShouldBeTrue();
        await WriteAsync(user, Fence, Token(1), Update);
        await owner.ExecuteAsync($"RENAME TABLE {Table} TO old_{Table}; CREATE TABLE {Table} (id int)");
        (await StateAsync(user, Table)).ShouldBe(Database is MariaDatabase ? GuardState.Missing : GuardState.Hidden);
        await owner.ExecuteAsync(SqlFence.DropGuardScript(SqlDialect.MySql, Table));
        (await ExistsAsync(user)).ShouldBeFalse();
    }

    /// <summary>A dump has the stored text inside a comment, which a semicolon at its end would break.</summary>
    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_guard_is_stored_without_a_semicolon_at_its_end(bool isOraclesDriver)
    {
        await using DbConnection admin = await GuardAsync();
        await using DbConnection connection =
            Connect(isOraclesDriver, $"{await Database.ConnectionStringAsync()};Pooling=false");

        await connection.ExecuteAsync(Fence.GuardScript(SqlDialect.MySql, Table));

        (await admin.QueryAsync<string>(
                $"SELECT RIGHT(action_statement, 9) FROM information_schema.triggers WHERE event_object_table = '{Table}'"))
            .ShouldBe(["END guard", "END guard", "END guard"]);
    }

    [SkippableFact]
    public async Task The_table_is_guarded_after_each_statement_of_a_replacement()
    {
        await using DbConnection connection = await GuardAsync(), request = await Database.OpenAsync();

        foreach (string statement in new MySqlGuards().CreateInClient(Fence.GuardOf(Table, new())).Split("//")[1..^1])
        {
            await connection.ExecuteAsync(statement);
            foreach (string write in (string[])[Insert, Update, $"DELETE FROM {Table}"])
                await ShouldRefuseAsync(request.ExecuteAsync(write));
        }
    }

    /// <summary>The session keeps the token of its last transaction, so the guard is the only reader in the next.</summary>
    [SkippableTheory]
    [InlineData("leader")]
    [InlineData("job")]
    [InlineData("partition")]
    public async Task A_guard_with_several_writers_accepts_each_and_leaves_the_snapshot_open(string writer)
    {
        SqlFence group = SqlFence.ForGroup($"{Scope}-a"), otherGroup = SqlFence.ForGroup($"{Scope}-b");
        await using DbConnection request = await GuardAsync(), connection = await Database.OpenAsync();
        await otherGroup.ProvisionAsync(request);
        await request.ExecuteAsync(group.GuardScript(SqlDialect.MySql, Table, new() { OtherWriters = [otherGroup, Fence] }));
        (SqlFence fence, FencingToken token) = writer switch
        {
            "leader" => (Fence, Token(1)),
            "job" => (Fence, JobTokens.Create(Scope, Table, 1)),
            _ => (otherGroup, FencingToken.Create($"{otherGroup.Scope}/1", 1, "a")),
        };
        await using (DbTransaction shown = await fence.BeginTransactionAsync(connection, token)) await shown.CommitAsync();

        await connection.ExecuteAsync($"BEGIN; {Update}");
        await request.ExecuteAsync($"INSERT INTO {Table}_parent VALUES (2)");

        (await connection.ExecuteScalarAsync<int>($"SELECT count(*) FROM {Table}_parent")).ShouldBe(2);
    }

    [SkippableFact]
    public async Task A_jobs_write_to_a_table_with_several_writers_leaves_the_snapshot_open_and_delays_no_new_job()
    {
        SqlFence first = new($"{Scope}-first");
        await using DbConnection request = await GuardAsync(), connection = await Database.OpenAsync();
        await request.ExecuteAsync(first.GuardScript(SqlDialect.MySql, Table, new() { OtherWriters = [Fence] }));
        await using DbTransaction open = await Fence.BeginTransactionAsync(connection, JobTokens.Create(Scope, Table, 1));
        await connection.ExecuteAsync(Update, transaction: open);

        // This row is in the gap that the first writer's membership would fill.
        await request.ExecuteAsync($"""
            SET innodb_lock_wait_timeout = 1;
            INSERT INTO tenure_fence (scope, format, number) VALUES ('{first.Scope}#new', 1, 0);
            INSERT INTO {Table}_parent VALUES (2)
            """);

        (await connection.ExecuteScalarAsync<int>($"SELECT count(*) FROM {Table}_parent", transaction: open)).ShouldBe(2);
    }

    [SkippableFact]
    public async Task A_guard_accepts_a_job_of_a_version_that_names_no_membership()
    {
        await using DbConnection connection = await GuardAsync();

        await WriteAsync(connection, Fence, JobTokens.Create(Scope, Table, 1), $"SET {MySqlGuards.Membership} = NULL; {Update}");

        (await CountAsync(connection)).ShouldBe(1);
    }

    [SkippableFact]
    public async Task A_guard_stays_if_its_replacement_fails()
    {
        await using DbConnection connection = await GuardAsync();
        string script = SqlFence.ForGroup(Scope).GuardScript(SqlDialect.MySql, Table, new() { PartitionColumn = "no" });

        await Should.ThrowAsync<DbException>(connection.ExecuteAsync(script));

        await ShouldRefuseAsync(connection.ExecuteAsync(Insert));
    }

    [SkippableFact]
    public async Task The_partition_is_the_one_that_another_trigger_has_set()
    {
        SqlFence group = SqlFence.ForGroup(Scope);
        await using DbConnection connection = await GuardAsync(group, new() { PartitionColumn = "tenant" });
        await connection.ExecuteAsync(
            $"CREATE TRIGGER {Table} BEFORE INSERT ON {Table} FOR EACH ROW SET NEW.tenant = 'a'");

        await WriteAsync(connection, group, FencingToken.Create($"{Scope}/a", 1, "a"), Insert);

        string[] writes =
        [
            $"INSERT IGNORE INTO {Table} (id, n, tenant) VALUES (4, 1, 'b')",
            $"INSERT INTO {Table} (id, tenant) VALUES (3, 'b') ON DUPLICATE KEY UPDATE n = 1",
            $"UPDATE IGNORE {Table} SET n = 1",
            $"UPDATE IGNORE {Table} JOIN {Table}_parent AS other ON other.id = parent SET n = 1",
        ];
        foreach (string write in writes)
        {
            await ShouldRefuseAsync(WriteAsync(connection, group, FencingToken.Create($"{Scope}/b", 1, "a"), write));
            await ShouldRefuseAsync(connection.ExecuteAsync(write));
        }

        (await connection.ExecuteScalarAsync<int>($"SELECT max(n) FROM {Table}")).ShouldBe(0);
    }

    [SkippableTheory]
    [InlineData("")]
    [InlineData("_position")]
    [InlineData("_log")]
    public async Task A_fence_whose_tables_cannot_roll_back_is_refused(string suffix)
    {
        SqlFence fence = new(Scope, new() { Table = Table });
        await using DbConnection connection = await Database.OpenAsync();
        await fence.ProvisionAsync(connection);
        await connection.ExecuteAsync($"ALTER TABLE {Table}{suffix} MODIFY scope varchar(99), ENGINE = MyISAM");

        FenceException refused =
            await Should.ThrowAsync<FenceException>(WriteAsync(connection, fence, Token(1), "DO 0"));

        refused.Message.ShouldContain($"{Table}{suffix} (MyISAM)");
        await connection.ExecuteAsync($"ALTER TABLE {Table}{suffix} ENGINE = InnoDB");
        await WriteAsync(connection, fence, Token(1), "DO 0");
    }

    [SkippableFact]
    public async Task Another_table_that_cannot_roll_back_gets_no_guard_with_a_column()
    {
        await using DbConnection connection = await Database.OpenAsync();
        await Fence.ProvisionAsync(connection);
        await connection.ExecuteAsync($"CREATE TABLE {Table} (id int) ENGINE = MEMORY");

        string script = SqlFence.ForGroup(Scope).GuardScript(SqlDialect.MySql, Table, new() { PartitionColumn = "id" });
        (await Should.ThrowAsync<DbException>(connection.ExecuteAsync(script))).Message.ShouldContain("InnoDB");
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_tick_that_changes_the_database_has_one_effect(bool isOraclesDriver)
    {
        await using DbConnection admin = await GuardAsync();
        await using DbConnection connection =
            Connect(isOraclesDriver, $"{(await Database.MySqlServerAsync()).AdminConnectionString};Pooling=false");
        await connection.ExecuteAsync(
            $"CREATE DATABASE {Table}; USE {Table}; {Fence.ProvisionScript(SqlDialect.MySql)}");
        await connection.OpenAsync();
        string write = $"{Update}; USE {Table}";

        await Should.ThrowAsync<DbException>(TickAsync(connection, $"{write}; DELETE FROM no_such_table"));
        (await TickAsync(connection, write)).ShouldBeTrue();

        (await TickAsync(connection, write)).ShouldBeFalse();
        (await CountAsync(admin)).ShouldBe(1);
    }

    [SkippableTheory]
    [InlineData("TRUNCATE {0}", true)]
    [InlineData("DELETE FROM {0}_parent", true)]
    [InlineData("REPLACE INTO {0} (id) VALUES (1)", false)]
    [InlineData("INSERT INTO {0} (id) VALUES (1) ON DUPLICATE KEY UPDATE n = 1", false)]
    [InlineData("DELETE IGNORE FROM {0}", false)]
    public async Task Only_what_fires_no_trigger_bypasses_the_guard(string write, bool isBypass)
    {
        await using DbConnection connection = await GuardAsync(options: new() { AllowInserts = true });

        await Record.ExceptionAsync(() => connection.ExecuteAsync(string.Format(write, Table)));

        (await connection.ExecuteScalarAsync<int>($"SELECT count(*) FROM {Table} WHERE n = 0")).ShouldBe(isBypass ? 0 : 2);
    }

    private static DbConnection Connect(bool isOraclesDriver, string settings)
    {
        string text = settings.Replace("SSL Mode=None;Allow Public Key Retrieval", "SslMode=Disabled;AllowPublicKeyRetrieval");
        return isOraclesDriver ? new MySql.Data.MySqlClient.MySqlConnection(text) : new MySqlConnection(text);
    }
}

public sealed class MariaDbGuardTests(MariaDatabase database) : MySqlGuardTests<MariaDatabase>(database);

[Trait("Category", "Long")]
public sealed class MySqlGuardTests(MySqlDatabase database) : MySqlGuardTests<MySqlDatabase>(database);
