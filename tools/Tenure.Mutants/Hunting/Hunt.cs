using System.Collections.Concurrent;
using Tenure.Mutants.Compilation;
using Tenure.Mutants.Catalog;

namespace Tenure.Mutants.Hunting;

/// <summary>Compiles mutants and runs the proof of each. Several threads may hunt at once.</summary>
/// <param name="mutants">All that will be hunted, so that they can share compilations and baselines.</param>
/// <param name="seeds">The number of seeds after which a mutant counts as missed.</param>
internal sealed class Hunt(IReadOnlyList<Mutant> mutants, int seeds)
{
    /// <summary>
    /// A proof that finds a fault in the unchanged product says nothing about mutants. So the tool first runs this many
    /// seeds without a mutant.
    /// </summary>
    private const int BaselineSeeds = 20;

    private readonly ConcurrentDictionary<string, Lazy<ProductProject>> _projects = [];
    private readonly ConcurrentDictionary<(Finder, ProductProject), Lazy<Finding>> _proofBaselines = [];
    private readonly ConcurrentDictionary<(string, string, ProductProject), Lazy<TestReport>> _testBaselines = [];
    private readonly ProductSources _sources = ProductSources.Read();

    /// <summary>Tries the mutant's own seed first. A change of the product changes the runs, so it may need another.</summary>
    public Finding Run(Mutant mutant)
    {
        Mutant located = _sources.Locate(mutant);
        ProductAssembly mutated = ProjectOf(located).With(located);
        if (mutant.Finder is TestsFinder tests) return TestHunt.Run([tests], mutated, stopsAtFailure: true).FindingOf(tests);

        Proof proof = Proof.For(mutant.Finder)!;
        if (mutant.Seed is { } seed && proof.HasSeeds)
        {
            Finding finding = HuntProcess.Run(proof, seed, seeds: 1, mutated);
            if (finding.Counts(mutant)) return finding;
        }

        return HuntProcess.Run(proof, firstSeed: 1, seeds, mutated);
    }

    /// <summary>
    /// Runs the mutant's proof on the unchanged code, where it should find nothing. That code is compiled here too, or
    /// a mistake of this tool's compilation would count as a finding of each mutant.
    /// </summary>
    public Finding Baseline(Mutant mutant)
    {
        ProductProject project = ProjectOf(_sources.Locate(mutant));
        if (mutant.Finder is not TestsFinder tests)
        {
            return Once(_proofBaselines, (mutant.Finder, project), () => HuntProcess.Run(
                Proof.For(mutant.Finder)!, firstSeed: 1, Math.Min(seeds, BaselineSeeds), project.Unchanged));
        }

        // Starting a test host costs more than most tests do, so one host runs the tests of many mutants.
        TestsFinder[] together = [.. mutants.Where(each => each.Project == mutant.Project)
            .Select(each => each.Finder).OfType<TestsFinder>().Where(each => each.Project == tests.Project).Distinct()];
        TestReport report = Once(
            _testBaselines,
            (tests.Project, mutant.Project, project),
            () => TestHunt.Run(together, project.Unchanged, stopsAtFailure: false));
        return report.FindingOf(tests);
    }

    /// <summary>Runs one seed of the mutant's proof on the unchanged code. A search can reach a fault that is not the mutant's.</summary>
    public Finding Baseline(Mutant mutant, ulong seed) =>
        HuntProcess.Run(Proof.For(mutant.Finder)!, seed, seeds: 1, ProjectOf(_sources.Locate(mutant)).Unchanged);

    private ProductProject ProjectOf(Mutant mutant) => File.Exists(SourceTree.DefinitionOf(mutant.Project))
        ? Once(_projects, mutant.Project, () => new ProductProject(mutant.Project, mutants, _sources))
        : throw new BadInputException($"mutant {mutant.Name}: there is no project {mutant.Project}");

    private static T Once<TKey, T>(ConcurrentDictionary<TKey, Lazy<T>> known, TKey key, Func<T> create)
        where TKey : notnull => known.GetOrAdd(key, new Lazy<T>(create)).Value;
}
