using System.CommandLine;
using Tenure.Cli.Parsing;

namespace Tenure.Cli.Commands;

/// <summary>
/// Prints the statements that create a fence in a SQL database. It does not run them, because most databases are changed
/// only by migrations that somebody has read.
/// </summary>
internal static class FenceSqlCommand
{
    private static readonly Dictionary<string, SqlDialect> Dialects = new(StringComparer.OrdinalIgnoreCase)
    {
        ["postgres"] = SqlDialect.PostgreSql,
        ["mariadb"] = SqlDialect.MySql,
        ["mysql"] = SqlDialect.MySql,
        ["sqlite"] = SqlDialect.Sqlite,
    };

    private static readonly Argument<SqlDialect> Database = new("DATABASE")
    {
        Description = "The kind of the database.",
        HelpName = string.Join('|', Dialects.Keys),
        CustomParser = result =>
        {
            string text = CommonOptions.Text(result);
            if (!Dialects.TryGetValue(text, out SqlDialect dialect)) result.AddError($"DATABASE '{text}': it must be one of {string.Join(", ", Dialects.Keys)}");
            return dialect;
        },
    };

    private static readonly Option<string> Scope = new("--scope")
    {
        Description = "The election whose tokens the fence accepts.",
        HelpName = "ELECTION",
        Required = true,
        CustomParser = result =>
        {
            string scope = CommonOptions.Name(result, "--scope");
            if (Uri.EscapeDataString(scope).Length > FenceTable.MaxScopeLength)
                result.AddError($"--scope may have {FenceTable.MaxScopeLength} characters when it is percent-encoded");
            return scope;
        },
    };

    private static readonly Option<string> Table = new("--table")
    {
        Description = "The table of the fences, with or without its schema.",
        HelpName = "TABLE",
        DefaultValueFactory = _ => new SqlFenceOptions().Table,
        CustomParser = result => CommonOptions.FenceTableName(result, "--table"),
    };

    private static readonly Option<string[]> Guard = new("--guard")
    {
        Description = "A table of PostgreSQL that shall refuse every change without the present token. Repeat this for more tables.",
        HelpName = "TABLE",
        CustomParser = result =>
        {
            string[] tables = [.. result.Tokens.Select(token => token.Value)];
            if (tables.Any(string.IsNullOrWhiteSpace)) result.AddError("--guard '': it must not be empty");
            return tables;
        },
    };

    public static Command Create()
    {
        var command = new Command("sql", "Print the statements that create a fence in a database, once.") { Database, Scope, Table, Guard };
        command.Validators.Add(result =>
        {
            bool isOther = result.GetResult(Database) is { Tokens: [var named] } && Dialects.GetValueOrDefault(named.Value) is SqlDialect.MySql or SqlDialect.Sqlite;
            if (isOther && result.GetResult(Guard) is { Implicit: false }) result.AddError("--guard is for postgres only");
        });
        command.SetAction(parsed => Print(parsed.GetValue(Database), parsed.GetValue(Scope)!, parsed.GetValue(Table)!, parsed.GetValue(Guard) ?? []));
        return command;
    }

    private static int Print(SqlDialect dialect, string scope, string table, string[] guarded)
    {
        SqlFence fence = new(scope, new SqlFenceOptions { Table = table });
        Console.WriteLine($"{FenceTable.Of(dialect, table).Provision(Uri.EscapeDataString(scope))};");
        foreach (string each in guarded) Console.WriteLine(fence.PostgresGuard(each));
        return ExitCode.Done;
    }
}
