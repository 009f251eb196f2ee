using System.ComponentModel;

namespace Tenure;

// Shortcuts for guards on PostgreSQL.
public sealed partial class SqlFence
{
    /// <summary>Returns <see cref="GuardScript(SqlDialect, string)"/> for PostgreSQL.</summary>
    /// <param name="table">The table to guard, written as in SQL: <c>orders</c> or <c>app."Orders"</c>.</param>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public string PostgresGuard(string table) => GuardScript(SqlDialect.PostgreSql, table);

    /// <summary>Returns the same script with a <see cref="SqlGuardOptions.PartitionColumn"/>.</summary>
    /// <param name="table">The table to guard, written as in SQL: <c>orders</c> or <c>app."Orders"</c>.</param>
    /// <param name="partitionColumn">The column with the partition's number or name, also written as in SQL.</param>
    /// <exception cref="InvalidOperationException">This is not the fence of a group.</exception>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public string PostgresGuard(string table, string partitionColumn)
    {
        ThrowIfNoGroup();
        ArgumentException.ThrowIfNullOrWhiteSpace(partitionColumn);
        return GuardScript(SqlDialect.PostgreSql, table, new SqlGuardOptions { PartitionColumn = partitionColumn });
    }
}
