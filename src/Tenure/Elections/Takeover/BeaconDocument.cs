using Tenure.Records;

namespace Tenure.Takeover;

/// <summary>The record of an election's beacon. Its state is null unless it names a beacon that this version can use.</summary>
internal sealed class BeaconDocument(LeaderElection election) : Document<BeaconRecord?>(election.OpenRecord(BeaconRecord.Key))
{
    protected override BeaconRecord? Missing => null;

    protected override BeaconRecord? Parse(ReadOnlySpan<byte> content) => BeaconRecord.Parse(content);

    protected override byte[] Serialize(BeaconRecord? state) => state!.ToBytes();
}
