using Tenure.Simulator.Load;

namespace Tenure.Simulator.Tests;

/// <summary>A cluster with slow links and too much work.</summary>
public sealed class LoadSeedTests() : SeedSuite("simulator load", firstSeeds: 10)
{
    private protected override ulong SeedsOfBlock => 50;

    private protected override ulong[] KnownSeeds => [1025, 182820046632];

    private protected override string[] Situations =>
    [
        .. Enum.GetValues<LoadKind>().Select(kind => $"load {kind}"),
        "kill", "pause", "partition-isolate", "broken-connection", "snapshot installed", "urgent heartbeat", "applying interrupted",
        "renewal at the last moment", "write failed with TooManyRequests", "incident MemberLags",
        "standby waits for its renewal after a resignation", "standby waits for its renewal after a failure",
    ];

    private protected override SimulationResult Run(ulong seed) => LoadSimulation.Run(seed);
}
