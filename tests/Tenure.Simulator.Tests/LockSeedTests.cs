using Tenure.Simulator.Locks;

namespace Tenure.Simulator.Tests;

/// <summary>The server's Lock and Election services, with clients that give up and retry.</summary>
public sealed class LockSeedTests() : SeedSuite(finder: null, firstSeeds: 30)
{
    /// <summary>Each has shown a fault, or finds one of the mutants that name this class.</summary>
    private protected override ulong[] KnownSeeds => [2, 5, 12, 25];

    private protected override string[] Situations =>
    [
        "kill", "pause", "partition-isolate", "retry after a failed release",
        "LockRequest given up", "UnlockRequest given up",
        "CampaignRequest given up", "ProclaimRequest given up", "ResignRequest given up",
    ];

    private protected override SimulationResult Run(ulong seed) => LockSimulation.Run(seed);
}
