using Tenure.Mutants.Catalog;
using Tenure.Mutants.Hunting;
using Tenure.TestRunner;

[assembly: CollectionBehavior(MaxParallelThreads = Tenure.Mutants.Tests.HuntTests.Lanes)]

namespace Tenure.Mutants.Tests;

/// <summary>The long run plants every mutant. The usual run plants one, to show that the hunt works.</summary>
public sealed class HuntTests
{
    /// <summary>Many mutants only wait for a test's deadline. xunit runs classes side by side, but not rows.</summary>
    public const int Lanes = 3;

    private static readonly IReadOnlyList<Mutant> Mutants = MutantCatalog.Load(SourceTree.PathOf(MutantCatalog.Folder), []);

    private static readonly PassedParts? Passed = TestRun.IsLong ? PassedParts.Open(SourceTree.Root, MutantCatalog.Folder) : null;

    private static readonly Hunt Hunt = new([.. Mutants.Where(mutant => Passed?.Find(mutant.Name) is null)], seeds: 500);

    public static TheoryData<string> Names(int lane) =>
        [.. Mutants.Where((_, index) => index % Lanes == lane).Select(mutant => mutant.Name)];

    [SkippableFact]
    public void The_hunt_finds_a_mutant() => Plant("vote-twice");

    private static void Plant(string name)
    {
        if (Passed?.Find(name) is { } earlier) throw new SkipException(earlier.SkipReason);
        Mutant mutant = Mutants.Single(each => each.Name == name);
        Finding baseline = Hunt.Baseline(mutant);
        baseline.Checker.ShouldBeNull($"Without the mutant: {baseline.Text}");

        Finding finding = Hunt.Run(mutant);

        string advice = $"{finding}. To search for a new seed: dotnet run -c Release --project tools/Tenure.Mutants -- {name} --record";
        finding.Counts(mutant).ShouldBeTrue(advice);
        finding.Seed.ShouldBe(mutant.Seed, advice);
        Passed?.Add(name);
    }

    [Trait("Category", "Long")]
    public sealed class FirstLane
    {
        [SkippableTheory]
        [MemberData(nameof(Names), 0, MemberType = typeof(HuntTests))]
        public void A_test_or_a_seed_of_the_usual_run_finds_the_mutant(string name) => Plant(name);
    }

    [Trait("Category", "Long")]
    public sealed class SecondLane
    {
        [SkippableTheory]
        [MemberData(nameof(Names), 1, MemberType = typeof(HuntTests))]
        public void A_test_or_a_seed_of_the_usual_run_finds_the_mutant(string name) => Plant(name);
    }

    [Trait("Category", "Long")]
    public sealed class ThirdLane
    {
        [SkippableTheory]
        [MemberData(nameof(Names), 2, MemberType = typeof(HuntTests))]
        public void A_test_or_a_seed_of_the_usual_run_finds_the_mutant(string name) => Plant(name);
    }
}
