using System.Text.RegularExpressions;

namespace Tenure.Sql.Tests;

/// <summary>What can be checked of the script of <see cref="TenureTables"/> without a server.</summary>
public sealed partial class ScriptTextTests
{
    private const string Grant = nameof(TenureTables.GrantTo), Fences = nameof(TenureTables.FenceTable);
    private const string Schema = nameof(TenureTables.ElectionSchema), Elections = nameof(TenureTables.ElectionTable);

    /// <summary>Guards and EF Core's lock are left out: they belong to the user's tables and migrations.</summary>
    [Theory]
    [InlineData("Postgres", SqlDialect.PostgreSql)]
    [InlineData("MySql", SqlDialect.MySql)]
    [InlineData("Sqlite", SqlDialect.Sqlite)]
    [InlineData("SqlServer", SqlDialect.SqlServer)]
    public void The_script_has_each_definition_that_the_library_has(string database, SqlDialect dialect)
    {
        string? schema = dialect == SqlDialect.PostgreSql ? "the_schema" : null;
        TenureTables tables = new() { FenceTable = "the_table", ElectionTable = "the_name", ElectionSchema = schema };
        string script = Normalized(tables.Script(dialect));

        string[] definitions =
        [
            .. from entry in $"\n{StatementCatalog.Describe(database)}\n{StatementCatalog.Describe(StatementCatalog.Common)}".Split("\n-- ")
               where !entry.Split(' ')[0].EndsWith("Guards", StringComparison.Ordinal)
               from definition in Definition().Matches(entry)
               where !definition.Value.Contains("__EFMigrationsLock", StringComparison.Ordinal)
               select Normalized(definition.Value),
        ];

        definitions.Distinct().Count().ShouldBeGreaterThanOrEqualTo(4);
        definitions.Where(definition => !script.Contains(definition, StringComparison.Ordinal)).ShouldBeEmpty();
    }

    [Fact]
    public void A_changed_script_gets_a_new_version()
    {
        string path = Path.Combine(SourceTree.Root, $"tests/Tenure.Sql.Tests/Schema/Version{TenureTables.Version}.sql");
        string actual = string.Join('\n', SqlProviders.All.Select(provider =>
        {
            TenureTables tables = new() { Fences = ["report"], Groups = ["billing"], GrantTo = provider.HasUsers ? "app" : null };
            return $"-- {provider.Dialect}\n{tables.Script(provider.Dialect)}\n";
        }));
        if (Environment.GetEnvironmentVariable("TENURE_APPROVE") == "1" && !File.Exists(path)) File.WriteAllText(path, actual);

        actual.ShouldBe(
            File.ReadAllText(path),
            "If the script creates or grants something new, increase TenureTables.Version, so that users get a migration. "
            + "Then delete this file, and run with TENURE_APPROVE=1.");
    }

    [Theory]
    [InlineData(SqlDialect.Sqlite, Grant, "app", "SQLite has no users, so nothing can be granted to 'app'.")]
    [InlineData(SqlDialect.PostgreSql, Grant, "public", "'public' means every role: name the role of your service.")]
    [InlineData(SqlDialect.SqlServer, Grant, "a\nb", "The user who gets the privileges must have a name, without control characters.")]
    [InlineData(SqlDialect.MySql, Grant, "'app'@'%'", "''app'@'%'' cannot name a user: write user or user@host, without quotes.")]
    [InlineData(SqlDialect.MySql, Grant, "@host", "'@host' cannot name a user: write user or user@host, without quotes.")]
    [InlineData(SqlDialect.MySql, Schema, "a", "On MySQL, the schema 'a' is no setting of its own")]
    [InlineData(SqlDialect.MySql, Elections, "a;b", "'a;b' cannot name the table of elections: write table or schema.table")]
    [InlineData(SqlDialect.PostgreSql, Elections, "tenure_fence", "'public.tenure_fence' cannot serve both elections and fences")]
    [InlineData(SqlDialect.PostgreSql, Fences, "Public.tenure_election_record", "cannot serve both elections and fences")]
    [InlineData(SqlDialect.Sqlite, Elections, "TENURE_FENCE_LOG", "cannot serve both elections and fences")]
    [InlineData(SqlDialect.MySql, Elections, "app.tenure_fence_position", "cannot serve both elections and fences")]
    [InlineData(SqlDialect.SqlServer, Fences, "tenure_record", "cannot serve both elections and fences")]
    [InlineData(SqlDialect.PostgreSql, Schema, "", "'' cannot name the schema of elections: it must have 1 to 63 bytes")]
    [InlineData(
        SqlDialect.PostgreSql, Elections, "a123456789b123456789c123456789d123456789e123456789f123456",
        "cannot name the table of elections: it must have 1 to 56 bytes")]
    public void A_bad_name_is_refused(SqlDialect dialect, string setting, string value, string expected)
    {
        TenureTables tables = setting switch
        {
            Grant => new() { GrantTo = value },
            Schema => new() { ElectionSchema = value },
            Elections => new() { ElectionTable = value },
            _ => new() { FenceTable = value },
        };

        Should.Throw<ArgumentException>(() => tables.Script(dialect)).Message.ShouldContain(expected);
    }

    [Theory]
    [InlineData("--grant", "public", "'public' means every role")]
    [InlineData("--table", "tenure_election", "cannot serve both elections and fences")]
    [InlineData("--election-table", "tenure_fence", "cannot serve both elections and fences")]
    [InlineData("--election-schema", "", "cannot name the schema of elections")]
    [Trait("Category", "All")]
    public async Task A_bad_name_gets_one_line_and_no_statement(string flag, string value, string expected)
    {
        CommandOutput run = await TenureCommand.RunAsync("fence", "sql", "postgres", "--all", flag, value);

        run.ExitCode.ShouldBe(2);
        run.Lines.ShouldBeEmpty();
        run.ErrorLines.ShouldHaveSingleItem().ShouldContain(expected);
    }

    [Fact]
    public void Tables_in_different_schemas_may_have_the_same_name() =>
        new TenureTables { FenceTable = "a.tenure", ElectionTable = "b.tenure" }.Script(SqlDialect.MySql).ShouldContain("b.tenure");

    [Theory]
    [InlineData("app", "TO `app`;")]
    [InlineData("app@10.%", "TO `app`@`10.%`;")]
    [InlineData("app@example.com@%", "TO `app@example.com`@`%`;")]
    public void The_host_of_a_MySQL_user_follows_the_last_at_sign(string user, string expected) =>
        new TenureTables { GrantTo = user }.Script(SqlDialect.MySql).ShouldEndWith(expected);

    private static string Normalized(string sql) => Regex.Replace(
        Regex.Replace(sql, @"(dbo\.)?the_(name|fences|table)", "the_table"), @"\s+", " ").Trim();

    [GeneratedRegex(@"\b(CREATE|ALTER) (OR|UNIQUE|TABLE|INDEX|FUNCTION|PROCEDURE|SEQUENCE|TRIGGER|TYPE|VIEW)\b[^;]*")]
    private static partial Regex Definition();
}
