using Tenure.Leases;

namespace Tenure.Records;

/// <summary>An election's record as one read has found it.</summary>
/// <param name="Record">Null if the record does not exist.</param>
/// <param name="Version">Null if the record does not exist.</param>
/// <param name="Remaining">Counted by this candidate's clock, at the moment of the response.</param>
internal sealed record RecordSnapshot(ElectionRecord? Record, string? Version, TimeSpan Remaining) : ILeaseSnapshot
{
    public LeaderInfo? Leader =>
        Record is { Holder: { } holder } && Remaining > TimeSpan.Zero ? new LeaderInfo(holder, Record.Token) : null;

    public Guid? LeaseId => Record?.Campaign;
}
