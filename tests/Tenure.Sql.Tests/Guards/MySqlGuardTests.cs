using System.Data.Common;
using Dapper;
using MySqlConnector;

namespace Tenure.Sql.Tests;

public abstract class MySqlGuardTests<TDatabase>(TDatabase database) : GuardTests<TDatabase>(database)
    where TDatabase : DatabaseOnServer
{
    [SkippableTheory]
    [InlineData(false, "Connection Reset=false", false)]
    [InlineData(true, "", false)]
    [InlineData(true, "ConnectionReset=true", true)]
    [InlineData(true, "Pooling=false", true)]
    public async Task A_pool_must_reset_its_sessions(bool isOraclesDriver, string setting, bool isAccepted)
    {
        await using DbConnection admin = await GuardAsync();
        string text = $"{await Database.ConnectionStringAsync()};{setting}"
            .Replace("SSL Mode=None;Allow Public Key Retrieval", "SslMode=Disabled;AllowPublicKeyRetrieval");
        await using DbConnection connection =
            isOraclesDriver ? new MySql.Data.MySqlClient.MySqlConnection(text) : new MySqlConnection(text);

        Task write = WriteAsync(connection, Fence, Token(1), Update);

        if (isAccepted) await write;
        else (await Should.ThrowAsync<DbException>(write)).Message.ShouldContain("set ConnectionReset=true");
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
        await owner.ExecuteAsync(SqlFence.DropGuardScript(SqlDialect.MySql, Table));
        (await ExistsAsync(user)).ShouldBeFalse();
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
}

public sealed class MariaDbGuardTests(MariaDatabase database) : MySqlGuardTests<MariaDatabase>(database);

[Trait("Category", "Long")]
public sealed class MySqlGuardTests(MySqlDatabase database) : MySqlGuardTests<MySqlDatabase>(database);
