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

    /// <summary>Only a tenth of the seeds have names, so the first seeds would take long to reach all this.</summary>
    [Theory]
    [InlineData(15, "second record lost", "second record refused", "second record unreachable", "stuck name")]
    [InlineData(50, "name always kills", "name set aside", "idle name reported", "purge")]
    [InlineData(54, "stuck for good", "flood of new names", "new name waits for its turn", "restart waits for its turn")]
    [InlineData(59, "lists differ for good")]
    [InlineData(212, "list fills up again")]
    [InlineData(1342, "name always throws", "name commands")]
    [Trait("Category", "All")]
    public void Names_run_or_are_reported(ulong seed, params string[] situations)
    {
        SimulationResult result = Check(seed);
        situations.ShouldBeSubsetOf(result.Faults.Keys.Concat(result.Coverage.Keys));
    }

    private protected override SimulationResult Run(ulong seed) => GroupSimulation.Run(seed);
}
