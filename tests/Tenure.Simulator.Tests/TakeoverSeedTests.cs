using Tenure.Simulator.Takeovers;

namespace Tenure.Simulator.Tests;

/// <summary>The fast takeover.</summary>
public sealed class TakeoverSeedTests() : SeedSuite("simulator takeovers", firstSeeds: 10)
{
    /// <summary>A false alarm: the successor of a crashed leader resigned at once.</summary>
    private protected override ulong[] KnownSeeds => [7129552600785];

    private protected override string[] Situations =>
    [
        "kill", "pause", "partition", "outage", "reset", "reset and partition", "false evidence", "late request",
        "crashed leader evicted", "living leader evicted", "fence refuses a write", "slow-takeover checked",
        "loss-signal checked",
    ];

    private protected override SimulationResult Run(ulong seed) => TakeoverSimulation.Run(seed);
}
