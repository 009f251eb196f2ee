using Tenure.Simulator.Groups;

namespace Tenure.Simulator.Tests;

/// <summary>A group of partitions.</summary>
public sealed class GroupSeedTests() : SeedSuite("simulator groups", firstSeeds: 10)
{
    private protected override string[] Situations =>
    [
        "kill", "pause", "partition", "outage", "stop", "join", "leave", "rolling restart", "clock jump", "kill all",
        "deletion", "restore", "late request", "lost request", "lost response", "repeated request", "layout refused",
        "event Drained", "event Expired", "event GivenBack", "event Grown", "event Rebalanced", "event Resumed",
        "event TokensRaised", "fence refuses a write", "followers in doubt", "work outlasts its deadline",
    ];

    private protected override SimulationResult Run(ulong seed) => GroupSimulation.Run(seed);
}
