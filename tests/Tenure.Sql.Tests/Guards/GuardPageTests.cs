using System.Data.Common;
using Dapper;
using Npgsql;

namespace Tenure.Sql.Tests;

/// <summary>Runs the examples of docs/fences/guards.md. The tests of EF Core run those for a model and for an operator.</summary>
public sealed class GuardPageTests(PostgresDatabase database) : IClassFixture<PostgresDatabase>, IDisposable
{
    private static readonly ManualPage Page = new("docs/fences/guards.md"), Reference = new("docs/reference/fences.md");

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void The_examples_are_those_of_the_page() =>
        Page.Blocks("text").Single().Trim().ShouldBe(new SqlFence("shop").GuardOf("Shipments", new()).Refusal);

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task The_commands_guard_tables_and_a_script_writes_as_the_leader()
    {
        await using DbConnection connection = await database.OpenAsync();
        await connection.ExecuteAsync("CREATE TABLE report (day int); CREATE TABLE invoice (tenant text)");
        await File.WriteAllTextAsync(_folder["report.sql"], "INSERT INTO report VALUES (1)");
        NpgsqlConnectionStringBuilder server = new(connection.ConnectionString);
        Dictionary<string, string> variables = new() { ["PGHOST"] = server.Host!, ["PGPORT"] = $"{server.Port}", ["PGUSER"] = "postgres" };

        (await Page.RunShellAsync(0, _folder.FullName, variables)).ShouldSucceed();
        (await Reference.RunShellAsync(0, _folder.FullName, variables)).ShouldSucceed();
        CommandOutput ofGroup = await TenureCommand.RunAsync(
            "fence", "sql", "postgres", "--group", "billing", "--guard", "invoice", "--partition-column", "tenant");
        await connection.ExecuteAsync(ofGroup.Text);

        (await connection.QuerySingleAsync<int>("SELECT day FROM report")).ShouldBe(1);
        await Should.ThrowAsync<PostgresException>(connection.ExecuteAsync("DELETE FROM report"));
        await Should.ThrowAsync<PostgresException>(connection.ExecuteAsync("DELETE FROM invoice"));
    }

    [SkippableFact]
    public async Task A_script_guards_a_partitioned_table_but_not_its_partitions()
    {
        await using DbConnection connection = await database.OpenAsync();
        await connection.ExecuteAsync("CREATE SCHEMA other; SET search_path = other; "
            + "CREATE TABLE report (day int) PARTITION BY LIST (day); CREATE TABLE rest PARTITION OF report DEFAULT");

        var fence = new SqlFence("report");
        await fence.ProvisionAsync(connection);
        await connection.ExecuteAsync(fence.GuardScript(SqlDialect.PostgreSql, "report"));

        await Should.ThrowAsync<PostgresException>(connection.ExecuteAsync("INSERT INTO report VALUES (1)"));
        await connection.ExecuteAsync("INSERT INTO rest VALUES (1)");
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task The_command_guards_an_outbox_of_two_jobs_and_removes_the_guard()
    {
        Installed.Program("sqlite3", "sqlite3");
        const string Script = """
            sqlite3 app.db 'CREATE TABLE outbox (id)'
            tenure fence sql sqlite --scope relay --other-writer cleanup --guard outbox --allow-inserts | sqlite3 app.db
            sqlite3 app.db 'INSERT INTO outbox VALUES (7); DELETE FROM outbox'
            tenure fence sql sqlite --drop-guard outbox | sqlite3 app.db
            sqlite3 app.db 'DELETE FROM outbox RETURNING id'
            tenure fence sql sqlite --scope relay --guard 'out box'
            """;
        Dictionary<string, string> variables = new() { ["PATH"] = TenureCommand.PathWithScriptIn(_folder.FullName) };

        CommandOutput run = await Command.RunAsync("sh", [], Script, variables, _folder.FullName);

        run.Text.ShouldBe("7");
        run.ErrorLines[0].ShouldContain("Only the leader of 'relay' or the leader of 'cleanup' may change outbox.");
        run.ErrorLines[1].ShouldStartWith("tenure: 'out box' is not a name in SQL");
    }
}
