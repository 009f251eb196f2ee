namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>A table with a guard, and the writes that are tried on it.</summary>
internal sealed record Guard(
    string[] Elections, string? Group, bool HasPartitionColumn, bool AllowsInserts, GuardedWrite[] Writes)
{
    /// <summary>The first is the group's, if there is one.</summary>
    public SqlFence[] Fences =>
    [
        .. Group is null ? [] : new[] { SqlFence.ForGroup(Group) },
        .. Elections.Select(election => new SqlFence(election)),
    ];

    /// <summary>The oracle: the table "Who may write" in docs/fences/guards.md.</summary>
    public bool Accepts(GuardedWrite write)
    {
        if (write.IsFormer) return false;
        if (write.Change == Change.Insert && AllowsInserts) return true;
        if (write.Holder is not { } holder) return false;
        if (holder.Partition is null) return Elections.Contains(holder.Name);
        bool ownsRows = holder.Partition == write.Tenant && write.Change is not (Change.Move or Change.UpdateTwo);
        return holder.Name == Group && (ownsRows || !HasPartitionColumn);
    }

    public override string ToString() =>
        $"elections [{string.Join("|", Elections)}], group [{Group}], column {HasPartitionColumn}, inserts {AllowsInserts}";
}
