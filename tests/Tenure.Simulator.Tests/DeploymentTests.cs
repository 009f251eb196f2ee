using System.Diagnostics;
using Tenure.Simulator.Deployments;
using Xunit.Abstractions;

namespace Tenure.Simulator.Tests;

/// <summary>An embedded cluster follows the lists of its replicas, through deployments and faults.</summary>
public sealed class DeploymentTests(ITestOutputHelper output)
{
    private const int FirstSeeds = 250;
    private const int BlockSize = 500;

    private static readonly string[] Situations =
    [
        "founding", "founding after a loss of all disks", "restart of a founder without a log", "join", "recovery",
        "addition", "promotion", "demotion", "demotion of the leader", "move", "removal of a voter", "removal of a learner",
        "start over when removed", "start over without data", "start over after a handshake",
        "growth", "shrinking", "swap", "swap of a majority", "swap of a dead machine", "one address changes", "all addresses change",
        "rollback", "third list", "deployment without volumes", "stop of all",
        "empty member beside a stale one", "wait for a learner to be forgotten", "newcomer that is forgotten",
        "kill", "power loss", "lost disk", "pause", "isolation", "partition", "cut in one direction", "confirmed write",
    ];

    /// <summary>The first seed of each block. One test with all 10,000 could take so long that it would count as hanging.</summary>
    public static TheoryData<int> Blocks => [.. Enumerable.Range(0, 10_000 / BlockSize).Select(block => 1 + (block * BlockSize))];

    [Fact]
    public void The_first_deployments_break_no_guarantee_and_reach_each_situation() =>
        Situations.Except(Enumerable.Range(1, FirstSeeds).SelectMany(seed => Check(seed).Coverage.Keys)).ShouldBeEmpty();

    [Fact]
    public void A_seed_decides_the_whole_deployment()
    {
        ulong[] hashes = Hashes();

        hashes.ShouldBeUnique();
        Hashes().ShouldBe(hashes);

        static ulong[] Hashes() => [.. Enumerable.Range(1, TestRun.Choose(3, 50)).Select(seed => Check(seed).TraceHash)];
    }

    [Theory]
    [MemberData(nameof(Blocks))]
    [Trait("Category", "Long")]
    public void Further_deployments_break_no_guarantee(int first)
    {
        for (int seed = first; seed < first + BlockSize; seed++) Check(seed);
    }

    /// <summary>Runs the seeds in <c>TENURE_DEPLOYMENTS</c>, and prints their counts. For one seed, it prints the events.</summary>
    [Fact]
    public void The_chosen_deployments_break_no_guarantee()
    {
        int[] range = [.. (Environment.GetEnvironmentVariable("TENURE_DEPLOYMENTS") ?? "1").Split("..").Select(int.Parse)];
        var watch = Stopwatch.StartNew();
        SimulationResult[] results = [.. Enumerable.Range(range[0], range[^1] - range[0] + 1)
            .Select(seed => DeploymentSimulation.Run((ulong)seed, range.Length == 1 ? output.WriteLine : null))];

        double simulated = results.Sum(result => result.SimulatedTime.TotalSeconds);
        output.WriteLine($"{results.Length} deployments, {simulated:0} simulated seconds, in {watch.Elapsed.TotalSeconds:0.0} s");
        foreach (var counts in results.SelectMany(result => result.Coverage).GroupBy(count => count.Key).OrderBy(counts => counts.Key))
            output.WriteLine($"{counts.Sum(count => count.Value),9} {counts.Key}");
        SimulationResult[] failed = [.. results.Where(result => result.Violation is not null)];
        foreach (SimulationResult result in failed) output.WriteLine($"seed {result.Seed}: {result.Violation}");
        failed.Length.ShouldBe(0);
    }

    private static SimulationResult Check(int seed)
    {
        SimulationResult result = DeploymentSimulation.Run((ulong)seed);
        result.Violation.ShouldBeNull($"replay it with TENURE_DEPLOYMENTS={seed} and the filter The_chosen_deployments");
        return result;
    }
}
