using Tenure.Simulator.Audits;

namespace Tenure.Simulator.Tests;

/// <summary>The ticks that an application was owed.</summary>
public sealed class AuditSeedTests() : SeedSuite("simulator audits", firstSeeds: 60)
{
    private protected override ulong[] KnownSeeds => [345, 701276, 701348, 702825, 716620];

    private protected override string[] Situations =>
    [
        "kill", "stop", "downtime", "outage", "rolling deployment", "canary", "rollback", "changed schedule",
        "added job", "removed job", "former name", "tenant changes its schedule", "tenant signs up", "tenant leaves",
        "tenant returns", "empty source", "release finds no tenants", "pause", "resume", "rename", "remove", "run now",
        "work ends its process", "owed tick has an entry", "failed tick", "skipped as Missed", "skipped as Paused",
        "skipped as Removed", "skipped as ScheduleChanged", "change leaves an hour without a tick",
        "health reports what has stopped",
    ];

    private protected override SimulationResult Run(ulong seed) => AuditSimulation.Run(seed);
}
