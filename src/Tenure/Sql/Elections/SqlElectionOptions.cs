using Tenure.Records;
using Tenure.Sql;

namespace Tenure;

/// <summary>The table for elections on MySQL, MariaDB, SQLite or SQL Server, and how a candidate uses it.</summary>
public sealed class SqlElectionOptions : RecordElectionOptions, IServiceOptions
{
    internal const string DefaultTable = "tenure_record";

    /// <summary>
    /// The table, with or without its schema; by default <c>tenure_record</c>. It has one row for each election.
    /// </summary>
    public string Table { get; set; } = DefaultTable;

    /// <summary>
    /// Whether a candidate creates the table if it does not exist; by default true. To create it yourself, use the
    /// statement in docs/reference/tables.md.
    /// </summary>
    public bool CreateTable { get; set; } = true;

    /// <summary>
    /// The database; by default the connection's type decides. Set this if a library wraps your connections, and for
    /// SQL Server.
    /// </summary>
    public SqlDialect? Dialect { get; set; }

    string IServiceOptions.Service => "SQL";

    IReadOnlyList<Setting> IOptionTable.Settings =>
    [
        .. CommonSettings,
        Setting.Text(Table, value => Table = value)
            .Must(name => name is not null && FenceTable.IsName(name), "be table or schema.table, with letters, digits and _"),
        Setting.Switch(CreateTable, value => CreateTable = value),
        Setting.Choice<SqlDialect>(Dialect, value => Dialect = value).Check(dialect =>
            dialect is null || Enum.IsDefined(dialect.Value) ? null : $"{dialect} is not a value of {nameof(SqlDialect)}"),
    ];

    /// <summary>Returns a copy. The caller may then change its own options for another election.</summary>
    internal SqlElectionOptions Copy() => (SqlElectionOptions)MemberwiseClone();

    /// <summary>Returns the function that opens a record. Only an election's own record is ever disposed of.</summary>
    /// <param name="connection">The connection to the database.</param>
    /// <param name="election">The candidate that sends the requests, if any. Its own record reserves the connection.</param>
    /// <exception cref="ArgumentException">The database is not supported.</exception>
    internal Func<string, IVersionedObject> Opener(ReservedConnection connection, ElectionContext? election)
    {
        RecordTable table = election?.Family.Share(FindTable) ?? FindTable();
        return name => new SqlRecord(name, table, connection, this, election)
        {
            Reservation = name == election?.Name ? connection.Reserve(table) : null,
        };

        RecordTable FindTable() => SqlProviders.Of(Dialect ?? connection.DetectDialect()).Records(Table);
    }

    internal IElectionBackend Connect(ElectionContext context, ReservedConnection connection) =>
        RecordLeaseStore.Connect(context, Opener(connection, context), this);
}
