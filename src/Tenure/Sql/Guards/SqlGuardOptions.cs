namespace Tenure;

/// <summary>Says who may change what in a guarded table.</summary>
public sealed class SqlGuardOptions
{
    /// <summary>Whether everybody may insert, as into an outbox. Updates and deletes still need the token.</summary>
    public bool AllowInserts { get; set; }

    /// <summary>
    /// For a group, the column with the number or name of a row's partition, written as in SQL. An owner can then change only
    /// its own rows. Without it, the present token of any partition permits all changes.
    /// </summary>
    public string? PartitionColumn { get; set; }

    /// <summary>The fences of further elections or groups that write to the table. They must be in the same table of fences.</summary>
    public IReadOnlyList<SqlFence> OtherWriters { get; set; } = [];
}
