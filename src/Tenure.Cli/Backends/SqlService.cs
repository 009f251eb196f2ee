using System.CommandLine;
using System.Data.Common;
using Tenure.Sql;

namespace Tenure.Cli.Backends;

/// <summary>Elections in a table of MySQL, MariaDB or SQLite.</summary>
/// <param name="name">The name for <c>--backend</c>.</param>
/// <param name="example">A connection string, for messages.</param>
internal abstract class SqlService(string name, string example) : RecordService(name, Connection, PostgresService.Table), ISqlService
{
    public Func<DbConnection> Connector(ParseResult parsed, string? text)
    {
        text ??= ConnectionString(parsed);
        Locate(text);
        return () => CreateConnection(text);
    }

    protected override Func<string, IVersionedObject> Records(ParseResult parsed)
    {
        // The election has its own, shorter timeout. This one only ends the statements that it has abandoned.
        SqlElectionOptions sql = new() { Table = Table(parsed), AttemptTimeout = OneShotTimeout };
        string text = Read(parsed).ConnectionString;
        return sql.Opener(ReservedConnection.Of(() => CreateConnection(text)), election: null);
    }

    protected override IEnumerable<string> Address(ParseResult parsed) => [Read(parsed).Place, Table(parsed)];

    /// <summary>Returns the database that a connection string names, without secrets.</summary>
    /// <exception cref="ArgumentException">The driver does not accept the string.</exception>
    protected abstract string Locate(string connectionString);

    protected abstract DbConnection CreateConnection(string connectionString);

    private (string ConnectionString, string Place) Read(ParseResult parsed)
    {
        string text = ConnectionString(parsed);
        try
        {
            return (text, Locate(text));
        }
        catch (Exception exception) when (exception is ArgumentException or FormatException or OverflowException)
        {
            // The driver's message may quote a part of the password.
            throw new UsageException($"--backend {Name}: the connection string has an unknown key or an invalid value; "
                + $"write it as {example}");
        }
    }

    private static string Table(ParseResult parsed)
    {
        string table = parsed.GetValue(PostgresService.Table) ?? new SqlElectionOptions().Table;
        return FenceTable.IsName(table)
            ? table
            : throw new UsageException($"--table '{table}': it must be table or schema.table, with letters, digits and _");
    }
}
