using Npgsql;
using Tenure.Leases;

namespace Tenure.Postgres;

/// <summary>
/// The row of an election at the moment when it was read. Somebody may have edited it by hand, so every value may be
/// missing or wrong.
/// </summary>
/// <param name="Token">The number of the last leadership.</param>
/// <param name="Holder">The candidate that has or had that leadership.</param>
/// <param name="LeaseId">The campaign that took the lease.</param>
/// <param name="Remaining">The remaining time of the lease by the database's clock; zero if it has expired.</param>
internal sealed record ElectionRow(long? Token, string? Holder, Guid? LeaseId, TimeSpan Remaining) : ILeaseSnapshot
{
    /// <summary>The highest token that another token can follow.</summary>
    public const long LastUsableToken = long.MaxValue - 1;

    /// <summary>What a notification of a release says about the row.</summary>
    public static ElectionRow Free { get; } = new(0, null, null, TimeSpan.Zero);

    /// <summary>What a notification of a take says. The next poll finds out how long the lease lasts.</summary>
    public static ElectionRow Held { get; } = new(0, null, null, TimeSpan.FromHours(1));

    public bool IsFree => Remaining <= TimeSpan.Zero;

    public LeaderInfo? Leader => IsFree || IsMissing ? null : new LeaderInfo(Holder ?? "", Token ?? 0);

    /// <summary>Whether another leadership can follow the last one.</summary>
    public bool IsUsable => Token is >= 0 and <= LastUsableToken;

    private bool IsMissing { get; init; }

    /// <summary>No row exists, and so no leader.</summary>
    public static ElectionRow Missing(TimeSpan wait) => new(0, null, null, wait) { IsMissing = true };

    /// <summary>Reads a row of <see cref="ElectionTable.Select"/>.</summary>
    public static ElectionRow Read(NpgsqlDataReader row) => new(
        row.IsDBNull(1) ? null : row.GetInt64(1),
        row.IsDBNull(2) ? null : row.GetString(2),
        row.IsDBNull(3) ? null : row.GetGuid(3),
        TimeSpan.FromSeconds(row.GetDouble(4)));
}
