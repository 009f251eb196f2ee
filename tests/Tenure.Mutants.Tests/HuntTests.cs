using Tenure.Mutants.Catalog;
using Tenure.Mutants.Hunting;

namespace Tenure.Mutants.Tests;

/// <summary>The long run plants every mutant. The usual run plants one, to show that the hunt works.</summary>
public sealed class HuntTests
{
    private static readonly IReadOnlyList<Mutant> Mutants =
        MutantCatalog.Load(SourceTree.PathOf(MutantCatalog.Folder), TestRun.IsLong ? [] : ["vote-twice"]);

    private static readonly Hunt Hunt = new(seeds: 500);

    public static TheoryData<string> Names => [.. Mutants.Select(mutant => mutant.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public void A_test_or_a_seed_of_the_usual_run_finds_the_mutant(string name)
    {
        Mutant mutant = Mutants.Single(each => each.Name == name);
        Finding baseline = Hunt.Baseline(mutant);
        baseline.Checker.ShouldBeNull($"Without the mutant: {baseline.Text}");

        Finding finding = Hunt.Run(mutant);

        string advice = $"{finding}. To search for a new seed: dotnet run -c Release --project tools/Tenure.Mutants -- {name} --record";
        finding.Counts(mutant).ShouldBeTrue(advice);
        finding.Seed.ShouldBe(mutant.Seed, advice);
    }
}
