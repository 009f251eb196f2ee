using Tenure.Raft;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Hosts;

/// <summary>Which members write checkpoints of leases. This uses its own random numbers, so that all other runs stay the same.</summary>
internal static class SimulatedCheckpoints
{
    public static bool AreIn(ulong seed) => RandomStream.Of(seed, "checkpoints").Chance(150);

    /// <summary>Members differ. The intervals are short, so that checkpoints race with renewals.</summary>
    public static TimeSpan? IntervalOf(ulong seed, NodeId member)
    {
        RandomStream random = RandomStream.Of(seed, $"checkpoints of {member}");
        return AreIn(seed) && random.Chance(800)
            ? random.Between(TimeSpan.FromMilliseconds(50), TimeSpan.FromMilliseconds(600))
            : null;
    }
}
