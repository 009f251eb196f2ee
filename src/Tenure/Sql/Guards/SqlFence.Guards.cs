namespace Tenure;

// Tables that only the leader writes.
public sealed partial class SqlFence
{
    /// <summary>Verifies the guards that an ORM declares; null unless a host fences a context with this fence.</summary>
    internal IWorkloadMonitor? GuardMonitor { get; set; }

    internal string TableName => _options.Table;

    internal DumpCheck Dumps => LazyInitializer.EnsureInitialized(ref field, () => new DumpCheck(Scope));

    /// <inheritdoc cref="GuardScript(SqlDialect, string, SqlGuardOptions)"/>
    public string GuardScript(SqlDialect dialect, string table) => GuardScript(dialect, table, new SqlGuardOptions());

    /// <summary>
    /// Returns a migration that one command can run. After it, the table refuses each change that does not show the present
    /// token, whatever program makes it. Transactions and conditions of this class show the token by themselves.
    /// </summary>
    /// <remarks>Provision the fence first. A table has one guard, so the script replaces an existing one.</remarks>
    /// <param name="dialect">The database.</param>
    /// <param name="table">The table to guard, written as in SQL: <c>orders</c> or <c>app."Orders"</c>.</param>
    /// <param name="options">Who else may write, and what.</param>
    /// <exception cref="ArgumentException">A name is not valid, or the options do not fit the fence.</exception>
    /// <exception cref="NotSupportedException">The options name a partition column on SQL Server.</exception>
    public string GuardScript(SqlDialect dialect, string table, SqlGuardOptions options) =>
        SqlProviders.Of(dialect).Guards.Create(GuardOf(table, options));

    /// <summary>Returns a migration that removes the guard of a table, if it has one. The fence stays.</summary>
    /// <param name="dialect">The database.</param>
    /// <param name="table">The table, written as in SQL.</param>
    /// <exception cref="ArgumentException">The table's name is not valid.</exception>
    public static string DropGuardScript(SqlDialect dialect, string table)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(table);
        return SqlProviders.Of(dialect).Guards.Drop(table);
    }

    internal TableGuard GuardOf(string table, SqlGuardOptions options)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(table);
        ArgumentNullException.ThrowIfNull(options);
        SqlFence[] fences = [this, .. options.OtherWriters];
        if (fences.FirstOrDefault(fence => fence.TableName != TableName) is { } other)
            throw new ArgumentException(
                $"The fences of '{Scope}' and '{other.Scope}' cannot share a guard: give them the same SqlFenceOptions.Table.",
                nameof(options));
        if (options.PartitionColumn is not null && !fences.Any(fence => fence.IsGroup))
            throw new ArgumentException(
                $"The election '{Scope}' has no partitions: remove PartitionColumn, or use SqlFence.ForGroup.", nameof(options));
        return new TableGuard(
            table,
            TableName,
            [.. fences.Select(fence => new GuardWriter(fence.Scope, fence.IsGroup, fence.IsGroup ? options.PartitionColumn : null))],
            options.AllowInserts);
    }
}
