using System.Reflection;
using Tenure.Mutants.Catalog;
using Tenure.Mutants.Hunting;

namespace Tenure.Mutants.Tests;

/// <summary>The catalog does not rot: whoever changes a line that a mutant is about learns of it here.</summary>
public sealed class CatalogTests
{
    private static readonly IReadOnlyList<Mutant> Catalog = MutantCatalog.Load(SourceTree.PathOf(MutantCatalog.Folder), []);
    private static readonly ProductSources Sources = ProductSources.Read();

    public static TheoryData<string> Names => [.. Catalog.Select(mutant => mutant.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public void What_a_mutant_replaces_occurs_exactly_once_in_the_source(string name)
    {
        foreach (Replacement replacement in Sources.Locate(Catalog.Single(mutant => mutant.Name == name)).Replacements)
        {
            string source = File.ReadAllText(SourceTree.PathOf(replacement.File));
            replacement.CountIn(source).ShouldBe(
                1, $"{replacement.File} holds the text of {name}.mutant so many times:\n{replacement.Text}");
            replacement.With.ShouldNotBe(replacement.Text);
        }
    }

    [Fact]
    public void Each_mutant_is_in_the_folder_of_its_group() => Catalog
        .Select(mutant => $"{MutantCatalog.Folder}/{mutant.Group.Replace(' ', '-')}/{mutant.Name}{MutantFile.Extension}")
        .Where(file => !File.Exists(SourceTree.PathOf(file)))
        .ShouldBeEmpty();

    [Fact]
    public void Two_mutants_with_one_name_are_refused()
    {
        using Testing.TempFolder folder = new();
        Directory.CreateDirectory(folder["all/disk"]);
        File.WriteAllText(folder["all/timid.mutant"], "");
        File.WriteAllText(folder["all/disk/timid.mutant"], "");

        Should.Throw<BadInputException>(() => MutantCatalog.Load(folder["all"], [])).Message.ShouldEndWith("have the same name");
    }

    [Fact]
    public void Each_mutant_of_a_simulation_has_a_seed() => Catalog
        .Where(mutant => Proof.For(mutant.Finder) is { HasSeeds: true } && mutant.Seed is null)
        .Select(mutant => mutant.Name)
        .ShouldBeEmpty("Run tools/Tenure.Mutants with these names and --record.");

    [Fact]
    public void A_mutant_may_name_each_search_that_the_simulator_has() =>
        Assembly.LoadFrom(Path.Combine(SourceTree.OutputOf("Tenure.Cli"), "Tenure.Simulator.dll"))
            .GetType("Tenure.Simulator.Search.Searches")!.GetProperty("Names")!.GetValue(null)
            .ShouldBe(SearchFinder.Searches);

    [Fact]
    public void The_source_of_the_product_knows_nothing_of_mutants() =>
        Directory.GetFiles(SourceTree.PathOf("src"), "*.cs", SearchOption.AllDirectories)
            .Where(file => File.ReadAllText(file).Contains("mutant", StringComparison.OrdinalIgnoreCase))
            .ShouldBeEmpty();
}
