namespace Tenure.Simulator.Tests;

/// <summary>A cluster with its clients and candidates.</summary>
public sealed class SeedTests() : SeedSuite("simulator", firstSeeds: 30)
{
    private protected override ulong[] KnownSeeds =>
    [
        488, 529, 783, 1037, 1177, 3583, 4534, 9866, 10046, 10172, 13776, 18746, 20900, 21938, 30033, 31267, 32643, 49768, 58845,
        72878, 73095652,
    ];

    private protected override string[] Situations =>
    [
        "kill", "pause", "partition-isolate", "stalled-disk", "full-disk", "damaged-snapshot", "incident NoProgress",
        "incident ChangeRefused", "urgent heartbeat", "applying interrupted",
    ];

    private protected override SimulationResult Run(ulong seed) => Simulation.Run(new SimulationOptions(seed));
}
