using Tenure.Simulator.Schedules;

namespace Tenure.Simulator.Tests;

/// <summary>A scheduled job.</summary>
public sealed class ScheduleSeedTests() : SeedSuite("simulator schedules", firstSeeds: 20)
{
    private protected override ulong[] KnownSeeds =>
    [
        232, 290, 336, 460, 622, 802, 2125, 3611, 4764, 8215, 900143, 900863, 901025, 901646, 902876, 910096, 911036,
        930197, 930696,
    ];

    private protected override string[] Situations =>
    [
        "kill", "pause", "partition", "outage", "deposition", "stop", "handover", "clock jump", "late request",
        "lost request", "lost response", "repeated request", "drain timeout", "expression changed",
        "fence refuses a token", "foreign token outlasted", "missed tick runs with All", "missed tick runs with Latest",
        "retry", "retry at another leader", "run interrupted", "run on request", "run outlives its leadership",
        "start never ran", "stop between a start and its run", "stop during a run", "ticks skipped as Paused",
        "ticks skipped with Latest", "ticks skipped with None", "deletion", "rollback", "attempt repeated after a data loss",
        "lease ahead of a slot", "takeover without a slot",
        "lease on demand", "job waits for a slot", "conflict acknowledged", "hung work given up",
        "next tick replaces a retry", "rerun finds its effect Missing", "rerun finds its effect Unknown",
        "rerun finds its effect Whole", "retry of a rerun", "run cancelled", "run times out", "start delayed by jitter",
        "stop uses no attempt", "tick survives a changed expression", "ticks skipped as RecordLost",
        "ticks skipped as ScheduleChanged", "ticks skipped as StillRunning", "work returns on cancellation",
        "abandoned schedule replaced",
    ];

    private protected override SimulationResult Run(ulong seed) => ScheduleSimulation.Run(seed);
}
