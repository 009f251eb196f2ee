using Tenure.Sql;

namespace Tenure;

/// <summary>The table for elections on MySQL, MariaDB, SQLite or SQL Server, and how a candidate uses it.</summary>
public sealed class SqlElectionOptions : RecordElectionOptions, IServiceOptions
{
    /// <summary>
    /// The table, with or without its schema; by default <c>tenure_record</c>. It has one row for each election.
    /// </summary>
    public string Table { get; set; } = "tenure_record";

    /// <summary>
    /// Whether a candidate creates the table if it does not exist; by default true. To create it yourself, use the
    /// statement in docs/backends/sql.md.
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
        Setting.Text(nameof(Table), value => Table = value),
        Setting.Switch(nameof(CreateTable), value => CreateTable = value),
        Setting.Choice<SqlDialect>(nameof(Dialect), value => Dialect = value),
    ];

    private ReservedConnection? Connection { get; set; }

    /// <summary>Returns a copy that can connect. The caller may use its own object for other databases too.</summary>
    internal SqlElectionOptions For(ReservedConnection connection)
    {
        SqlElectionOptions copy = (SqlElectionOptions)MemberwiseClone();
        copy.Connection = connection;
        return copy;
    }

    /// <summary>Returns the function that opens a record. Only an election's own record is ever disposed of.</summary>
    /// <param name="election">The election whose record reserves the connection, if any.</param>
    /// <exception cref="ArgumentException">The database is not supported.</exception>
    internal Func<string, IVersionedObject> Opener(string? election)
    {
        RecordTable table = SqlProviders.Of(Dialect ?? Connection!.DetectDialect()).Records(Table);
        return name => new SqlRecord(name, table, Connection!, this)
        {
            Reservation = name == election ? Connection!.Reserve() : null,
        };
    }

    IEnumerable<string> IOptionTable.Problems()
    {
        foreach (string problem in CommonProblems()) yield return problem;
        if (Table is null || !FenceTable.IsName(Table))
            yield return $"{nameof(Table)}: '{Table}' must be table or schema.table, with letters, digits and _.";
        if (Dialect is { } dialect && !Enum.IsDefined(dialect))
            yield return $"{nameof(Dialect)}: {dialect} is not a value of {nameof(SqlDialect)}.";
    }

    IElectionBackend IServiceOptions.Connect(ElectionContext context) =>
        Tenure.Records.RecordLeaseStore.Connect(context, Opener(context.Name), this);
}
