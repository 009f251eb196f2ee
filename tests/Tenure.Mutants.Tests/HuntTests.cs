using Tenure.Mutants.Catalog;
using Tenure.Mutants.Hunting;
using Tenure.TestRunner;

[assembly: CollectionBehavior(MaxParallelThreads = Tenure.Mutants.Tests.HuntTests.Lanes)]

namespace Tenure.Mutants.Tests;

/// <summary>The long run plants every mutant. <c>./test all</c> plants two, to show that the hunt works.</summary>
public sealed class HuntTests
{
    /// <summary>Many mutants only wait for a test's deadline. xunit runs classes side by side, but not rows.</summary>
    public const int Lanes = 3;

    private const int Seeds = 500;

    private static readonly IReadOnlyList<Mutant> Mutants = MutantCatalog.Load(SourceTree.PathOf(MutantCatalog.Folder), []);

    private static readonly PassedParts Passed = PassedParts.Open(SourceTree.Root, "mutants");

    private static readonly Hunt Remaining = new([.. Mutants.Where(mutant => Passed.Find(mutant.Name) is null)], Seeds);

    public static TheoryData<string> Names(int lane) =>
        [.. Mutants.Where((_, index) => index % Lanes == lane).Select(mutant => mutant.Name)];

    [Fact]
    [Trait("Category", "All")]
    public void The_hunt_finds_a_mutant_with_a_seed_and_another_with_a_test()
    {
        Mutant[] two = [Named("vote-twice"), Named("acknowledgement-outlives-term")];
        Hunt hunt = new(two, Seeds);

        foreach (Mutant mutant in two) ShouldFind(hunt, mutant);
    }

    [Theory]
    [InlineData(134, true)]
    [InlineData(130, false)]
    [InlineData(143, false)]
    public void A_proof_that_crashes_finds_its_mutant_but_an_interrupted_one_does_not(int exitCode, bool counts) =>
        Finding.OfExit(exitCode, runs: 1).Counts(Named("vote-twice") with { Checker = null }).ShouldBe(counts);

    private static Mutant Named(string name) => Mutants.Single(mutant => mutant.Name == name);

    private static void Plant(string name)
    {
        if (Passed.Find(name) is { } earlier) throw new SkipException(earlier.SkipReason);
        ShouldFind(Remaining, Named(name));
        Passed.Add(name);
    }

    private static void ShouldFind(Hunt hunt, Mutant mutant)
    {
        Finding baseline = hunt.Baseline(mutant);
        baseline.Checker.ShouldBeNull($"Without the mutant: {baseline.Text}");

        Finding finding = hunt.Run(mutant);

        string advice =
            $"{finding}. To search for a new seed: dotnet run -c Release --project tools/Tenure.Mutants -- {mutant.Name} --record";
        finding.Counts(mutant).ShouldBeTrue(advice);
        finding.Seed.ShouldBe(mutant.Seed, advice);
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
