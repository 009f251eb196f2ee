using Tenure.Node.Peers;
using Tenure.Raft;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Load;

/// <summary>Counts the bytes of entries and snapshots that reach each member, and checks that few arrive twice.</summary>
internal sealed class TransferMeter : IChecker
{
    public const string Name = "transfer";

    private readonly HashSet<(NodeId Member, LogPosition Position, long? Offset)> _arrived = [];
    private readonly Dictionary<NodeId, long> _repeated = [];

    /// <summary>How much may reach one member twice. After a fault, the leader cannot know which of its last frames have arrived.</summary>
    public long MaxRepeatedBytes { get; set; } = long.MaxValue;

    public Violation? Observe(TimeSpan at, Observation observation)
    {
        if (observation is not FrameArrived(var member, _, var frame)) return null;
        if (frame is SnapshotPartFrame part) Count(member, part.Snapshot, part.Offset, part.Bytes.Length);
        if (frame is RaftFrame { Message: AppendRequest append })
        {
            foreach (Entry entry in append.Entries) Count(member, entry.Position, offset: null, entry.Data.Length);
        }

        long repeated = _repeated.GetValueOrDefault(member);
        return repeated > MaxRepeatedBytes ? new Violation(Name, $"member {member} has received {repeated} bytes twice") : null;
    }

    public Violation? Finish(TimeSpan at) => null;

    private void Count(NodeId member, LogPosition position, long? offset, int bytes)
    {
        if (!_arrived.Add((member, position, offset))) _repeated[member] = _repeated.GetValueOrDefault(member) + bytes;
    }
}
