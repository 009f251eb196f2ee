using Tenure.Simulator.Locks;

namespace Tenure.Simulator.Tests;

/// <summary>The server's Lock and Election services, with clients that give up and retry.</summary>
public sealed class LockSeedTests
{
    /// <summary>Each gives two holders with one of the mutants that name this class.</summary>
    private static readonly int[] FindingSeeds = [17, 19, 69];

    [Fact]
    public void The_fixed_seeds_break_no_guarantee_and_reach_the_common_faults_and_situations()
    {
        HashSet<string> missing =
        [
            "kill", "pause", "partition-isolate", "adopted by a read", "LockRequest given up", "UnlockRequest given up",
            "CampaignRequest given up", "ProclaimRequest given up", "ResignRequest given up",
        ];
        foreach (int seed in FindingSeeds.Union(Enumerable.Range(1, 32)))
        {
            SimulationResult result = LockSimulation.Run((ulong)seed);
            result.Violation.ShouldBeNull($"seed {seed}");
            missing.ExceptWith(result.Faults.Keys.Concat(result.Coverage.Keys));
        }

        missing.ShouldBeEmpty();
    }

    [Fact]
    public void A_seed_decides_the_whole_run() =>
        LockSimulation.Run(1).TraceHash.ShouldBe(LockSimulation.Run(1).TraceHash);
}
