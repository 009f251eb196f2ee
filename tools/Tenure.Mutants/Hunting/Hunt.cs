using Tenure.Mutants.Compilation;
using Tenure.Mutants.Catalog;

namespace Tenure.Mutants.Hunting;

/// <summary>Compiles mutants and runs the proof of each.</summary>
/// <param name="seeds">The number of seeds after which a mutant counts as missed.</param>
internal sealed class Hunt(int seeds)
{
    /// <summary>
    /// A proof that finds a fault in the unchanged product says nothing about mutants. So the tool first runs this many
    /// seeds without a mutant.
    /// </summary>
    private const int BaselineSeeds = 20;

    private readonly Dictionary<string, ProductProject> _projects = [];
    private readonly Dictionary<(Finder, ProductProject), Finding> _baselines = [];
    private readonly ProductSources _sources = ProductSources.Read();

    /// <summary>Tries the mutant's own seed first. A change of the product changes the runs, so it may need another.</summary>
    public Finding Run(Mutant mutant)
    {
        Mutant located = _sources.Locate(mutant);
        ProductAssembly mutated = ProjectOf(located).With(located);
        if (mutant.Seed is { } seed && Proof.For(mutant.Finder) is { HasSeeds: true } proof)
        {
            Finding finding = HuntProcess.Run(proof, seed, seeds: 1, mutated);
            if (finding.Counts(mutant)) return finding;
        }

        return Run(mutant.Finder, mutant.Name, seeds, mutated);
    }

    /// <summary>
    /// Runs the mutant's proof on the unchanged code, where it should find nothing. That code is compiled here too, or
    /// a mistake of this tool's compilation would count as a finding of each mutant.
    /// </summary>
    public Finding Baseline(Mutant mutant)
    {
        ProductProject project = ProjectOf(_sources.Locate(mutant));
        if (_baselines.TryGetValue((mutant.Finder, project), out Finding? known)) return known;
        return _baselines[(mutant.Finder, project)] = Run(mutant.Finder, "baseline", Math.Min(seeds, BaselineSeeds), project.Unchanged);
    }

    private static Finding Run(Finder finder, string name, int seeds, ProductAssembly mutated) => finder is TestsFinder tests
        ? TestHunt.Run(tests, name, mutated)
        : HuntProcess.Run(Proof.For(finder)!, firstSeed: 1, seeds, mutated);

    private ProductProject ProjectOf(Mutant mutant)
    {
        if (!File.Exists(SourceTree.DefinitionOf(mutant.Project)))
            throw new BadInputException($"mutant {mutant.Name}: there is no project {mutant.Project}");
        if (!_projects.TryGetValue(mutant.Project, out ProductProject? project))
            _projects.Add(mutant.Project, project = new ProductProject(mutant.Project));
        return project;
    }
}
