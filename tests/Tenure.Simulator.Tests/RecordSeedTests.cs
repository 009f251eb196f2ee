using Tenure.Simulator.Records;

namespace Tenure.Simulator.Tests;

/// <summary>The election on a versioned record.</summary>
public sealed class RecordSeedTests() : SeedSuite("simulator records", firstSeeds: 20)
{
    private protected override ulong[] KnownSeeds =>
    [
        // The response to a take is lost, and the caller cancels after the next attempt has begun.
        1553, 2302, 48546033,
        // False alarms: a request that was under way during a rollback reached the new server at once.
        2976, 4565,
    ];

    private protected override string[] Situations =>
    [
        "kill", "pause", "outage", "late request", "lost response", "repeated request", "rollback",
    ];

    private protected override SimulationResult Run(ulong seed) => RecordSimulation.Run(seed);
}
