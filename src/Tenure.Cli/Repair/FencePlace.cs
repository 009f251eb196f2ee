using System.CommandLine;
using System.Data.Common;
using Tenure.Cli.Backends;
using Tenure.Cli.Parsing;

namespace Tenure.Cli.Repair;

/// <summary>The options that name the database of the fences. By default, it is that of the elections.</summary>
internal static class FencePlace
{
    public const string Advice = "name the database of the fences with --fence-connection, or pass --no-fence if there are none in SQL";

    private const string Variable = "TENURE_FENCE";

    private static readonly ISqlService[] Databases = [new PostgresService(), new MySqlService(), new SqliteService()];

    private static readonly Option<string?> Connection = CommonOptions.Value(
        "--fence-connection",
        "TEXT",
        $"The connection string of the database with the fences; by default ${Variable}, or else that of the backend.",
        CommonOptions.NotEmpty);

    private static readonly Option<string?> Database = CommonOptions.OneOf(
        "--fence-database",
        "The kind of that database; by default that of the backend, or else postgres.",
        [.. Databases.Select(database => database.Name)]);

    private static readonly Option<bool> None = new("--no-fence") { Description = "Compare only the records of jobs." };

    public static void AddTo(Command command)
    {
        command.Add(Connection);
        command.Add(Database);
        command.Add(None);
    }

    /// <summary>Returns null if there are no fences. It sends nothing yet.</summary>
    public static DbDataSource? Open(ParseResult parsed)
    {
        string? text = parsed.GetValue(Connection);
        if (parsed.GetValue(None))
            return text is null ? null : throw new UsageException($"set only one of {Connection.Name} and {None.Name}");

        text ??= PlaceVariable.Read(Variable);
        ISqlService? backend = ElectionPlace.Of(parsed) as ISqlService;
        ISqlService database = Databases.FirstOrDefault(each => each.Name == parsed.GetValue(Database)) ?? backend ?? Databases[0];
        if (text is null && database.Name != backend?.Name)
            throw new UsageException($"--backend {ElectionPlace.Of(parsed).Name}: {Advice}");
        try
        {
            return new Source(database.Connector(parsed, text));
        }
        catch (Exception exception) when (
            exception is ArgumentException or FormatException or OverflowException or KeyNotFoundException or InvalidCastException)
        {
            // The driver's message may quote a part of the password.
            throw new UsageException($"{(text is null ? ElectionService.Connection : Connection).Name}: as a connection string of "
                + $"{database.Name}, it lacks the server, or has an unknown key or an invalid value");
        }
    }

    private sealed class Source(Func<DbConnection> connect) : DbDataSource
    {
        public override string ConnectionString => "";

        protected override DbConnection CreateDbConnection() => connect();
    }
}
