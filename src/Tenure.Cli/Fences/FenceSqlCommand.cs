using System.CommandLine;
using Tenure.Cli.Parsing;

namespace Tenure.Cli.Fences;

/// <summary>
/// Prints the statements that create a fence in a SQL database. It does not run them, because most databases are changed
/// only by migrations that somebody has read.
/// </summary>
internal static class FenceSqlCommand
{
    private static readonly Dictionary<string, SqlDialect> Dialects = SqlProviders.All
        .SelectMany(provider => provider.CommandLineNames, (provider, name) => (name, provider.Dialect))
        .ToDictionary(StringComparer.OrdinalIgnoreCase);

    private static readonly Argument<SqlDialect> Database = new("DATABASE")
    {
        Description = "The kind of the database.",
        HelpName = string.Join('|', Dialects.Keys),
        CustomParser = result =>
        {
            string text = CommonOptions.Text(result);
            if (!Dialects.TryGetValue(text, out SqlDialect dialect))
                result.AddError($"DATABASE '{text}': it must be one of {string.Join(", ", Dialects.Keys)}");
            return dialect;
        },
    };

    private static readonly Option<string> Scope = new("--scope")
    {
        Description = "The election whose tokens the fence accepts.",
        HelpName = "ELECTION",
        CustomParser = result =>
        {
            string scope = CommonOptions.Name(result, "--scope");
            if (Uri.EscapeDataString(scope).Length > FenceTable.MaxScopeLength)
                result.AddError($"--scope may have {FenceTable.MaxScopeLength} characters when it is percent-encoded");
            return scope;
        },
    };

    private static readonly Option<string> Group = new("--group")
    {
        Description = "The group whose partitions' tokens the fence accepts, instead of an election.",
        HelpName = "GROUP",
        CustomParser = result =>
        {
            string group = CommonOptions.Name(result, "--group");
            if (Uri.EscapeDataString(group).Length > SqlFence.MaxGroupLength)
                result.AddError($"--group may have {SqlFence.MaxGroupLength} characters when it is percent-encoded");
            return group;
        },
    };

    private static readonly Option<string> Column = new("--partition-column")
    {
        Description = "The column of the guarded tables that has a row's partition. An owner can then change only its own rows.",
        HelpName = "COLUMN",
        CustomParser = result => CommonOptions.NotEmpty(result, "--partition-column"),
    };

    private static readonly Option<bool> Highest = new("--highest")
    {
        Description = "Print a query for the highest token instead; in a group, that of any partition.",
    };

    private static readonly Option<string> Table = new("--table")
    {
        Description = "The table of the fences, with or without its schema.",
        HelpName = "TABLE",
        DefaultValueFactory = _ => new SqlFenceOptions().Table,
        CustomParser = result => CommonOptions.FenceTableName(result, "--table"),
    };

    private static readonly Option<string[]> Guard =
        Tables("--guard", "A table that shall refuse every change without the present token. Repeat this for more tables.");

    private static readonly Option<string[]> DropGuard = Tables("--drop-guard", "Print the removal of this table's guard instead.");

    private static readonly Option<bool> AllowInserts = new("--allow-inserts")
    {
        Description = "Let everybody insert into the guarded tables, as into an outbox.",
    };

    private static readonly Option<string[]> OtherWriters = new("--other-writer")
    {
        Description = "Another election whose leader may write to the guarded tables. Repeat this for more elections.",
        HelpName = "ELECTION",
    };

    public static Command Create()
    {
        var command = new Command("sql", "Print the statements that create a fence in a database, once.")
        {
            Database, Scope, Group, Table, Guard, Column, AllowInserts, OtherWriters, DropGuard, Highest,
        };
        command.Validators.Add(result =>
        {
            if (Has(DropGuard) && (Has(Guard) || Has(Highest)))
                result.AddError("--drop-guard cannot be combined with --guard or --highest");
            else if (!Has(DropGuard) && Has(Scope) == Has(Group)) result.AddError("set either --scope or --group");
            else if (Has(Column) && !(Has(Group) && Has(Guard))) result.AddError("--partition-column needs --group and --guard");
            else if ((Has(AllowInserts) || Has(OtherWriters)) && !Has(Guard))
                result.AddError("--allow-inserts and --other-writer need --guard");
            else if (Has(Highest) && Has(Guard)) result.AddError("--highest cannot be combined with --guard");

            bool Has(Option option) => result.GetResult(option) is { Implicit: false };
        });
        command.SetAction(Print);
        return command;
    }

    private static Option<string[]> Tables(string flag, string description) => new(flag)
    {
        Description = description,
        HelpName = "TABLE",
        CustomParser = result =>
        {
            string[] tables = [.. result.Tokens.Select(token => token.Value)];
            if (tables.Any(string.IsNullOrWhiteSpace)) result.AddError($"{flag} '': it must not be empty");
            return tables;
        },
    };

    /// <summary>Prints all or nothing, because the output is usually piped into a database.</summary>
    private static int Print(ParseResult parsed)
    {
        try
        {
            Console.WriteLine(string.Join(Environment.NewLine, Scripts(parsed)));
            return ExitCode.Done;
        }
        catch (Exception exception) when (exception is ArgumentException or NotSupportedException)
        {
            throw new CommandFailedException(exception.Message, ExitCode.WrongUsage);
        }
    }

    private static IEnumerable<string> Scripts(ParseResult parsed)
    {
        SqlDialect dialect = parsed.GetValue(Database);
        if (parsed.GetValue(DropGuard) is [_, ..] dropped) return dropped.Select(table => SqlFence.DropGuardScript(dialect, table));
        SqlFenceOptions options = new() { Table = parsed.GetValue(Table)! };
        SqlFence fence = parsed.GetValue(Group) is { } group ? SqlFence.ForGroup(group, options) : new(parsed.GetValue(Scope)!, options);
        if (parsed.GetValue(Highest)) return [fence.HighestTokenQuery(dialect)];
        SqlGuards guards = SqlProviders.Of(dialect).Guards;
        SqlGuardOptions guard = new()
        {
            AllowInserts = parsed.GetValue(AllowInserts),
            PartitionColumn = parsed.GetValue(Column),
            OtherWriters = [.. (parsed.GetValue(OtherWriters) ?? []).Select(election => new SqlFence(election, options))],
        };
        return
        [
            .. guard.OtherWriters.Prepend(fence).Select(writer => writer.ProvisionScript(dialect)),
            .. (parsed.GetValue(Guard) ?? []).Select(table => guards.CreateInClient(fence.GuardOf(table, guard))),
        ];
    }
}
