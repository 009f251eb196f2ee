using System.Data.Common;

namespace Tenure;

/// <summary>The columns of a fence's row, which may be damaged.</summary>
internal readonly record struct StoredFence(int Format, long Number, string? Token)
{
    public static StoredFence Of(DbDataReader row) => new(row.GetInt32(0), row.GetInt64(1), row.IsDBNull(2) ? null : row.GetString(2));
}
