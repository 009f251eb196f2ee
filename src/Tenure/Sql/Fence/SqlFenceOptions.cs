namespace Tenure;

/// <summary>Options of a <see cref="SqlFence"/>.</summary>
public sealed class SqlFenceOptions
{
    internal const string DefaultTable = "tenure_fence";

    /// <summary>
    /// The table of the fences, with or without its schema; by default <c>tenure_fence</c>. It has one row for each
    /// election. The tables for ticks and logs have the same name, followed by <c>_position</c> and <c>_log</c>.
    /// </summary>
    public string Table { get; set; } = DefaultTable;

    /// <summary>
    /// The database; by default the connection's type decides. Set this if a library wraps your connections,
    /// and for SQL Server.
    /// </summary>
    public SqlDialect? Dialect { get; set; }

    /// <summary>
    /// How long a new leader waits for a transaction that it cannot end; by default ten seconds. On SQLite, each attempt
    /// also lasts as long as the connection's <c>Default Timeout</c>.
    /// </summary>
    public TimeSpan LockTimeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Whether only the work knows its databases, as with a database or a schema for each tenant. The host then neither checks
    /// nor raises a fence in a default database. Each fenced transaction, and the first read of a fenced <c>DbContext</c>,
    /// raises the fence of its own database in either case.
    /// </summary>
    public bool PerTenant { get; set; }

    /// <summary>Whether a leader adds a missing row with its own token. Otherwise a missing fence refuses all writes.</summary>
    internal bool AddsRows { get; set; }

    /// <summary>Whether such a leader also creates missing tables.</summary>
    internal bool CreatesTables { get; set; }

    /// <param name="parameter">The caller's parameter with these options, if it has one.</param>
    internal void ThrowIfInvalid(string? parameter = null)
    {
        if (Table is not null && FenceTable.IsName(Table)) return;
        throw new ArgumentException(
            $"'{Table}' cannot name the table of fences: write table or schema.table, with letters, digits and _.", parameter);
    }
}
