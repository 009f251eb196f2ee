using System.Data.Common;

namespace Tenure.Sql.Tests;

/// <summary>Applies the script of <see cref="TenureTables"/> in each database's own client.</summary>
public abstract class ScriptTests(Database database)
{
    private string[] Tables =>
    [
        "tenure_fence", "tenure_fence_position", "tenure_fence_log",
        .. database.Dialect == SqlDialect.PostgreSql ? ["tenure_election", "tenure_election_record"] : (string[])["tenure_record"],
    ];

    [SkippableFact]
    public async Task The_script_changes_no_row_of_a_release_and_can_be_repeated()
    {
        await using Installation installation = await Installation.CreateAsync(database);
        string dump = await File.ReadAllTextAsync(new Released("10949f9")[$"stores/{installation.Kind}.sql"]);
        (await installation.RunInClientAsync(dump)).ShouldSucceed();
        string[] before = await ReadAllAsync(installation);
        before.ShouldContain("job 1 34 job#34@worker");
        string script = new TenureTables { Fences = ["job", "new"], Groups = ["orders"] }.Script(database.Dialect);

        for (int run = 0; run < 2; run++) (await installation.RunInClientAsync(script)).ShouldSucceed();

        (await ReadAllAsync(installation)).ShouldBe([.. before, "new 1 0 "], ignoreOrder: true);
    }

    [SkippableFact]
    public async Task One_command_of_a_driver_completes_a_database_that_has_only_fences()
    {
        await using Installation installation = await Installation.CreateAsync(database);
        await installation.ExecuteAsync(SqlProviders.Of(database.Dialect).Fences("tenure_fence").Provision("job"));
        await installation.ExecuteAsync("UPDATE tenure_fence SET number = 34, token = 'job#34'");

        await installation.ExecuteAsync(new TenureTables { Fences = ["job"] }.Script(database.Dialect));

        (await ReadAllAsync(installation)).ShouldBe(["job 1 34 job#34"]);
    }

    private async Task<string[]> ReadAllAsync(Installation installation)
    {
        List<string> rows = [];
        foreach (string table in Tables) rows.AddRange(await installation.ReadAsync($"SELECT * FROM {table}"));
        return [.. rows];
    }
}

public sealed class SqliteScriptTests(SqliteDatabase database) : ScriptTests(database), IClassFixture<SqliteDatabase>;

[Collection(nameof(MariaDatabase))]
public sealed class MariaDbScriptTests(MariaDatabase database) : ScriptTests(database);

[Collection(nameof(MySqlDatabase))]
[Trait("Category", "All")]
public sealed class MySqlScriptTests(MySqlDatabase database) : ScriptTests(database);

public sealed class PostgresScriptTests(PostgresDatabase database) : ScriptTests(database), IClassFixture<PostgresDatabase>
{
    private static readonly ManualPage Page = new("docs/reference/tables.md");

    private readonly PostgresDatabase _database = database;

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task The_command_and_the_call_of_the_page_make_the_same_script()
    {
        await using Installation installation = await Installation.CreateAsync(_database, "app");
        using TempFolder folder = new();

        (await Page.RunShellAsync(0, folder.FullName, installation.Variables)).ShouldSucceed();
        var tables = new TenureTables { Fences = ["report"], Groups = ["billing"], GrantTo = "app" };
        string script = tables.Script(SqlDialect.PostgreSql);
        await installation.ExecuteAsync(script);

        (await SqlFence.ForGroup("billing").Over(installation.Service).GetStatusAsync()).Highest.ShouldBeNull();
        string[] command = [.. Page.Blocks("sh")[0].Split(" |")[0].Split(' ')[1..], "--scope", "report", "--group", "billing"];
        (await TenureCommand.RunAsync(command)).Text.ShouldBe(script);
    }

    /// <summary>A table in <c>public</c> would take the place of the one that the search path has selected.</summary>
    [SkippableFact]
    public async Task The_script_needs_the_schema_if_the_elections_are_outside_the_default_one()
    {
        await using Installation installation = await Installation.CreateAsync(_database);
        await installation.ExecuteAsync(new TenureTables { ElectionSchema = "jobs" }.Script(SqlDialect.PostgreSql));

        CommandOutput refused = await installation.RunInClientAsync(new TenureTables().Script(SqlDialect.PostgreSql));

        refused.ErrorText.ShouldContain("The table tenure_election exists outside public: name the schema");
        (await installation.ReadAsync("SELECT schemaname FROM pg_tables WHERE tablename = 'tenure_election'")).ShouldBe(["jobs"]);
        await installation.ExecuteAsync(new TenureTables { ElectionSchema = "public" }.Script(SqlDialect.PostgreSql));
        await installation.ExecuteAsync(new TenureTables().Script(SqlDialect.PostgreSql));
    }

    /// <summary>With a table in <c>public</c>, services with different search paths would share their elections.</summary>
    [SkippableTheory]
    [InlineData("orders")]
    [InlineData("orders,public")]
    [InlineData("missing")]
    public async Task The_script_needs_the_schema_if_the_search_path_selects_another_than_the_default_one(string path)
    {
        await using Installation installation = await Installation.CreateAsync(_database);
        await installation.ExecuteAsync("CREATE SCHEMA orders");
        string script = new TenureTables { FenceTable = "orders.fences" }.Script(SqlDialect.PostgreSql);
        await using DbDataSource service =
            Database.Source(SqlDialect.PostgreSql, $"{installation.ServiceConnectionString};Search Path={path}");
        await using DbCommand migration = service.CreateCommand(script);
        await installation.ExecuteAsync($"GRANT USAGE ON SCHEMA orders TO {installation.User}");
        const string Advice = "not public: name the schema of your elections with ElectionSchema or --election-schema.";

        (await Should.ThrowAsync<DbException>(() => migration.ExecuteNonQueryAsync())).Message.ShouldContain(Advice);
        (await installation.RunInClientAsync($"SET search_path = {path};\n{script}")).ErrorText.ShouldContain(Advice);

        (await installation.ReadAsync("SELECT schemaname FROM pg_tables WHERE tablename = 'tenure_election'")).ShouldBeEmpty();
        await installation.ExecuteAsync(script);
        (await installation.RunInClientAsync($"SET search_path = {path};\n{script}")).ShouldSucceed();
    }

    /// <summary>The default path begins with the schema that has the user's name. Candidates use <c>public</c> in each case.</summary>
    [SkippableTheory]
    [InlineData("CREATE SCHEMA postgres", "")]
    [InlineData("CREATE SCHEMA orders; ALTER DATABASE :DBNAME SET search_path = orders", "")]
    [InlineData("CREATE SCHEMA orders", "SET search_path = public, orders;")]
    public async Task A_search_path_that_candidates_do_not_follow_is_no_obstacle(string setup, string prefix)
    {
        await using Installation installation = await Installation.CreateAsync(_database);
        (await installation.RunInClientAsync(setup)).ShouldSucceed();

        (await installation.RunInClientAsync(prefix + new TenureTables().Script(SqlDialect.PostgreSql))).ShouldSucceed();

        (await installation.ReadAsync("SELECT schemaname FROM pg_tables WHERE tablename = 'tenure_election'")).ShouldBe(["public"]);
    }

    [SkippableFact]
    public async Task The_owner_of_a_schema_needs_no_right_to_create_one()
    {
        await using Installation installation = await Installation.CreateAsync(_database);
        await installation.ExecuteAsync($"CREATE SCHEMA jobs AUTHORIZATION {installation.User}");
        TenureTables tables = new() { ElectionSchema = "jobs", FenceTable = "Jobs.fences", Fences = ["job"] };

        (await installation.RunInClientAsync($"SET ROLE {installation.User};\n{tables.Script(SqlDialect.PostgreSql)}")).ShouldSucceed();

        (await installation.ReadAsync("SELECT scope FROM jobs.fences")).ShouldBe(["job"]);
    }
}
