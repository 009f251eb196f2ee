using System.CommandLine;
using System.CommandLine.Parsing;
using Tenure.Cli.Parsing;

namespace Tenure.Cli.Fences;

/// <summary>
/// Prints the statements that create a fence, or all tables, in a SQL database. It does not run them, because most
/// databases are changed only by migrations that somebody has read.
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

    private static readonly Option<bool> All = new("--all")
    {
        Description = "Create all tables of Tenure, also those of elections. --scope and --group are then optional, and can be repeated.",
    };

    private static readonly Option<string[]> Scope =
        Names("--scope", "ELECTION", FenceTable.MaxScopeLength, "The election whose tokens the fence accepts.");

    private static readonly Option<string[]> Group = Names(
        "--group", "GROUP", SqlFence.MaxGroupLength, "The group whose partitions' tokens the fence accepts, instead of an election.");

    private static readonly Option<string> Grant = new("--grant")
    {
        Description = "With --all: the existing user or role of your service, who gets the privileges that it needs.",
        HelpName = "USER",
    };

    private static readonly Option<string> ElectionTable = new("--election-table")
    {
        Description = "With --all: the table of elections, if your service does not use the default.",
        HelpName = "TABLE",
    };

    private static readonly Option<string> ElectionSchema = new("--election-schema")
    {
        Description = "With --all on PostgreSQL: the schema of the table of elections, if your service does not use the default.",
        HelpName = "SCHEMA",
    };

    private static readonly Option<string?> Column = CommonOptions.Value(
        "--partition-column",
        "COLUMN",
        "The column of the guarded tables that has a row's partition. An owner can then change only its own rows.",
        CommonOptions.NotEmpty);

    private static readonly Option<bool> Highest = new("--highest")
    {
        Description = "Print a query for the highest token instead; in a group, that of any partition.",
    };

    private static readonly Option<string> Table = new("--table")
    {
        Description = "The table of the fences, with or without its schema.",
        HelpName = "TABLE",
        DefaultValueFactory = _ => SqlFenceOptions.DefaultTable,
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
        var command = new Command("sql", "Print the statements that create a fence in a database, or all tables of Tenure.")
        {
            Database, All, Scope, Group, Grant, Table, ElectionTable, ElectionSchema,
            Guard, Column, AllowInserts, OtherWriters, DropGuard, Highest,
        };
        command.Validators.Add(result =>
        {
            if (FindConflict(result) is { } conflict) result.AddError(conflict);
        });
        command.SetAction(Print);
        return command;
    }

    private static string? FindConflict(CommandResult result)
    {
        int fences = Count(Scope) + Count(Group);
        if (Has(DropGuard) && (Has(Guard) || Has(Highest))) return "--drop-guard cannot be combined with --guard or --highest";
        if (Has(All) && (Has(DropGuard) || Has(Highest))) return "--all cannot be combined with --drop-guard or --highest";
        if (!Has(All) && (Has(Grant) || Has(ElectionTable) || Has(ElectionSchema)))
            return "--grant, --election-table and --election-schema need --all";
        if (Has(All) && Has(Guard) && fences != 1) return "--guard needs exactly one --scope or --group";
        if (!Has(All) && !Has(DropGuard) && fences != 1) return "set either --scope or --group once, or set --all";
        if (Has(Column) && !(Has(Group) && Has(Guard))) return "--partition-column needs --group and --guard";
        if ((Has(AllowInserts) || Has(OtherWriters)) && !Has(Guard)) return "--allow-inserts and --other-writer need --guard";
        return Has(Highest) && Has(Guard) ? "--highest cannot be combined with --guard" : null;

        bool Has(Option option) => result.GetResult(option) is { Implicit: false };

        int Count(Option option) => result.GetResult(option)?.IdentifierTokenCount ?? 0;
    }

    private static Option<string[]> Names(string flag, string helpName, int maxLength, string description) => new(flag)
    {
        Description = description,
        HelpName = helpName,
        CustomParser = result =>
        {
            string[] names = [.. result.Tokens.Select(token => token.Value)];
            if (!names.All(FencingToken.IsName))
                result.AddError($"{flag} must have 1 to {FencingToken.MaxNameLength} characters and no control characters");
            else if (names.Any(name => Uri.EscapeDataString(name).Length > maxLength))
                result.AddError($"{flag} may have {maxLength} characters when it is percent-encoded");
            return names;
        },
    };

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
            throw new UsageException(exception.Message);
        }
    }

    private static IEnumerable<string> Scripts(ParseResult parsed)
    {
        SqlDialect dialect = parsed.GetValue(Database);
        if (parsed.GetValue(DropGuard) is [_, ..] dropped) return dropped.Select(table => SqlFence.DropGuardScript(dialect, table));
        SqlFenceOptions options = new() { Table = parsed.GetValue(Table)! };
        string[] elections = parsed.GetValue(Scope) ?? [], groups = parsed.GetValue(Group) ?? [];
        string[] others = parsed.GetValue(OtherWriters) ?? [];
        SqlFence[] fences =
        [
            .. groups.Select(group => SqlFence.ForGroup(group, options)),
            .. elections.Concat(others).Select(election => new SqlFence(election, options)),
        ];
        if (parsed.GetValue(Highest)) return [fences[0].HighestTokenQuery(dialect)];
        TenureTables tables = new()
        {
            Fences = [.. elections, .. others],
            Groups = groups,
            GrantTo = parsed.GetValue(Grant),
            FenceTable = options.Table,
            ElectionTable = parsed.GetValue(ElectionTable),
            ElectionSchema = parsed.GetValue(ElectionSchema),
        };
        SqlGuardOptions guard = new()
        {
            AllowInserts = parsed.GetValue(AllowInserts),
            PartitionColumn = parsed.GetValue(Column),
            OtherWriters = [.. fences.Skip(1)],
        };
        SqlGuards guards = SqlProviders.Of(dialect).Guards;
        return
        [
            .. parsed.GetValue(All) ? [tables.Script(dialect)] : fences.Select(fence => fence.ProvisionScript(dialect)),
            .. (parsed.GetValue(Guard) ?? []).Select(table => guards.CreateInClient(fences[0].GuardOf(table, guard))),
        ];
    }
}
