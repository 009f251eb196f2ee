using Dapper;
using Microsoft.Data.Sqlite;

namespace Tenure.Sql.Tests;

[Collection(nameof(MariaDatabase))]
[Trait("Category", "All")]
public sealed class MariaDbRunTests(MariaDatabase database) : RunSuite
{
    [SkippableFact]
    public async Task The_example_of_the_manual_runs()
    {
        using TempFolder folder = new();
        Dictionary<string, string> environment = new() { ["TENURE_MYSQL"] = await database.ConnectionStringAsync() };

        CommandOutput run = await new ManualPage("docs/reference/backends.md").RunShellAsync(0, folder.FullName, environment);

        (run.ExitCode, run.Text).ShouldBe((0, "leader on MySQL\nleader on SQLite"), run.ErrorText);
    }

    [SkippableFact]
    public async Task A_wrong_password_ends_the_command_and_is_not_shown()
    {
        string text = await database.ConnectionStringAsync() + ";Password=hunter2";

        CommandOutput run = await TenureCommand.RunAsync(
            "run", "job", "--backend", "mysql", "--connection", text, "--", "true");

        run.ExitCode.ShouldNotBe(0);
        run.ErrorText.ShouldContain("Access denied");
        run.ErrorText.ShouldNotContain("hunter2");
    }

    protected override async Task<string[]> PlaceAsync() =>
        ["--backend", "mysql", "--connection", await database.ConnectionStringAsync()];
}

/// <summary>The file is new and has SQLite's default journal.</summary>
[Trait("Category", "All")]
public sealed class SqliteRunTests : RunSuite, IDisposable
{
    private readonly TempFolder _folder = new(inMemory: true);

    private string Connection => $"Data Source={_folder["elections.db"]}";

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_table_can_be_chosen()
    {
        CommandOutput run = await TenureCommand.RunAsync(
            ["run", "job", .. await PlaceAsync(), "--table", "leaders", "--", "true"]);

        run.ExitCode.ShouldBe(0, run.ErrorText);
        await using SqliteConnection connection = new(Connection);
        (await connection.ExecuteScalarAsync<string>("SELECT name FROM leaders")).ShouldBe("job");
    }

    [Theory]
    [InlineData("mysql", "mysql://app:hunter2@127.0.0.1/app", "t", "write it as Server=db;")]
    [InlineData("mysql", "Server=127.0.0.1;Password=a;hunter2=b", "t", "an unknown key")]
    [InlineData("mysql", "Server=127.0.0.1;Port=hunter2", "t", "an invalid value")]
    [InlineData("mysql", "Database=app", "t", "must set Server")]
    [InlineData("sqlite", "elections.db", "t", "write it as Data Source=")]
    [InlineData("sqlite", "Data Source=:memory:", "t", "must name a file")]
    [InlineData("sqlite", "Data Source=elections.db", "a b", "--table 'a b': it must be table or schema.table")]
    public async Task Bad_input_is_refused_in_one_line(string backend, string connection, string table, string rule)
    {
        CommandOutput run = await TenureCommand.RunAsync(
            "run", "job", "--backend", backend, "--connection", connection, "--table", table, "--", "true");

        run.ExitCode.ShouldBe(2, run.ErrorText);
        run.ErrorText.Split('\n').ShouldHaveSingleItem().ShouldContain(rule);
        run.ErrorText.ShouldNotContain("hunter2");
    }

    protected override Task<string[]> PlaceAsync() =>
        Task.FromResult<string[]>(["--backend", "sqlite", "--connection", Connection]);
}
