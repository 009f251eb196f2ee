using System.Collections.Concurrent;
using Tenure.Testing;

namespace Tenure.Simulator.Tests;

/// <summary>
/// The seeds of one simulation. The usual run has each that has found a fault or finds a mutant.
/// <c>./test all</c> adds the first seeds. The long run adds seeds that the commit chooses, so that in time each has its turn.
/// </summary>
/// <param name="finder">How a mutant names this simulation, or null if only the tests run it.</param>
/// <param name="firstSeeds">How many first seeds run at least.</param>
public abstract class SeedSuite(string? finder, int firstSeeds)
{
    /// <summary>Each change of the product changes the runs, so a rare situation may need more than the first seeds.</summary>
    private const int MaxFirstSeeds = 100;

    /// <summary>All further seeds in one test could take so long on a busy machine that it would count as hanging.</summary>
    private const ulong BlockSize = 200;

    private const int ChosenBlocks = 10;

    /// <summary>Several tests check the same seeds.</summary>
    private static readonly ConcurrentDictionary<(Type Suite, ulong Seed), SimulationResult> Results = new();

    /// <summary>The first seed of each block.</summary>
    public static TheoryData<ulong> FurtherBlocks
    {
        get
        {
            ulong chosen = 100_000 + (SourceCommit.Number * BlockSize * ChosenBlocks);
            return [1, .. Enumerable.Range(0, ChosenBlocks).Select(block => chosen + ((ulong)block * BlockSize))];
        }
    }

    /// <summary>The seeds that have shown a bug or a false alarm.</summary>
    private protected virtual ulong[] KnownSeeds => [];

    /// <summary>How many seeds of each block run. A simulation with long runs has fewer.</summary>
    private protected virtual ulong SeedsOfBlock => BlockSize;

    /// <summary>The faults and situations that the first seeds must reach.</summary>
    private protected abstract string[] Situations { get; }

    [Fact]
    public void The_first_seeds_break_no_guarantee_and_reach_the_faults_and_situations()
    {
        HashSet<string> missing = [.. Situations];
        for (int seed = 1; seed <= (missing.Count > 0 ? MaxFirstSeeds : firstSeeds); seed++)
        {
            SimulationResult result = Check((ulong)seed);
            missing.ExceptWith(result.Faults.Keys.Concat(result.Coverage.Keys));
        }

        missing.ShouldBeEmpty();
    }

    [Fact]
    public void The_seeds_that_have_found_a_fault_or_find_a_mutant_break_no_guarantee()
    {
        ulong[] ofMutants =
        [
            .. from file in Directory.EnumerateFiles(Path.Combine(SourceTree.Root, "tests/mutants"), "*", SearchOption.AllDirectories)
               let lines = File.ReadAllLines(file)
               where lines.Contains($"finder: {finder}")
               from line in lines
               where line.StartsWith("seed:", StringComparison.Ordinal)
               select ulong.Parse(line["seed:".Length..]),
        ];

        if (finder is not null) ofMutants.ShouldNotBeEmpty();
        foreach (ulong seed in KnownSeeds.Union(ofMutants)) Check(seed);
    }

    [Fact]
    public void A_seed_decides_the_whole_run()
    {
        ulong[] hashes = Hashes(Check);

        hashes.ShouldBeUnique();
        Hashes(Run).ShouldBe(hashes);

        static ulong[] Hashes(Func<ulong, SimulationResult> run) =>
            [.. Enumerable.Range(1, TestRun.Choose(3, 20)).Select(seed => run((ulong)seed).TraceHash)];
    }

    [Theory]
    [MemberData(nameof(FurtherBlocks))]
    [Trait("Category", "Long")]
    public void Further_seeds_break_no_guarantee(ulong first)
    {
        for (ulong seed = first; seed < first + SeedsOfBlock; seed++) Check(seed);
    }

    private protected abstract SimulationResult Run(ulong seed);

    private protected SimulationResult Check(ulong seed)
    {
        SimulationResult result = Results.GetOrAdd((GetType(), seed), _ => Run(seed));
        string? command = finder?.Replace(" ", " --").Replace("simulator", "tenure simulate");
        result.Violation.ShouldBeNull(command is null ? $"seed {seed}" : $"replay it: {command} --seed {seed}");
        return result;
    }
}
