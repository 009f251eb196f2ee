using System.Collections.Immutable;
using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Text;
using Tenure.Mutants.Catalog;

namespace Tenure.Mutants.Compilation;

/// <summary>
/// One project of the product. A compilation costs more than most proofs, so all mutants that change only the bodies of
/// members share one, each behind a switch. Any other mutant gets a compilation of its own.
/// </summary>
internal sealed class ProductProject
{
    /// <summary>One compilation uses all cores. More at once would only starve the tests of other mutants.</summary>
    private static readonly Lock Compiling = new();

    private readonly string _assemblyName;
    private readonly CSharpParseOptions _parseOptions;
    private readonly CSharpCompilation _original;
    private readonly ImmutableArray<ResourceDescription> _resources;
    private readonly Dictionary<string, SyntaxTree> _files;
    private readonly List<Mutant> _switched;
    private GeneratorDriver _generators;

    /// <param name="folder">Relative to the root.</param>
    /// <param name="mutants">All that will be planted, in any project.</param>
    public ProductProject(string folder, IEnumerable<Mutant> mutants, ProductSources sources)
    {
        CSharpCommandLineArguments call = CompilerCall.Of(folder);
        _assemblyName = call.CompilationName!;
        _resources = call.ManifestResources;
        // Checking comments and null states takes time, and yields only warnings.
        _parseOptions = call.ParseOptions.WithDocumentationMode(DocumentationMode.None)
            .WithFeatures([.. call.ParseOptions.Features, new("run-nullable-analysis", "never")]);
        _original = CSharpCompilation.Create(
            _assemblyName,
            call.SourceFiles.Select(source => Parse(source.Path, File.ReadAllText(source.Path))),
            call.MetadataReferences.Select(reference => MetadataReference.CreateFromFile(reference.Reference, reference.Properties)),
            // A mutant may leave an unused variable or method behind. The tool tries it anyway.
            call.CompilationOptions
                .WithGeneralDiagnosticOption(ReportDiagnostic.Default)
                .WithSpecificDiagnosticOptions(ImmutableDictionary<string, ReportDiagnostic>.Empty));
        _generators = CSharpGeneratorDriver.Create(Generators(call), parseOptions: _parseOptions);
        _files = _original.SyntaxTrees.ToDictionary(tree => Path.GetRelativePath(SourceTree.Root, tree.FilePath).Replace('\\', '/'));
        _switched = [.. mutants.Where(mutant => CanBeSwitched(mutant, sources)).Select(sources.Locate)];
        Unchanged = CompileSwitched();
    }

    /// <summary>The shared compilation, with all mutants off.</summary>
    public ProductAssembly Unchanged { get; }

    /// <summary>Returns the project with the mutant, in memory.</summary>
    /// <exception cref="BadInputException">The mutant does not apply, or does not compile.</exception>
    public ProductAssembly With(Mutant mutant)
    {
        if (_switched.Any(each => each.Name == mutant.Name)) return MutantSwitch.TurnOn(Unchanged, mutant.Name);
        return Compile(ChangesOf(mutant), out Diagnostic[] errors)
            ?? throw new BadInputException($"mutant {mutant.Name}: it does not compile: {errors[0]}");
    }

    private bool CanBeSwitched(Mutant mutant, ProductSources sources)
    {
        try
        {
            return ChangesOf(sources.Locate(mutant)).All(change => SwitchedFile.ChangesOnlyBodies(change.Old, change.New));
        }
        catch (BadInputException)
        {
            // It changes another project, or its own hunt will report what is wrong.
            return false;
        }
    }

    /// <summary>Leaves out each mutant that causes an error, and all of them if the errors name none.</summary>
    private ProductAssembly CompileSwitched()
    {
        while (true)
        {
            IEnumerable<(SyntaxTree, SyntaxTree)> changes =
                from mutant in _switched
                from change in ChangesOf(mutant)
                group (mutant.Name, change.New) by change.Old into versions
                select (versions.Key, Parse(versions.Key.FilePath, SwitchedFile.Combine(versions.Key, versions)));
            if (Compile(changes, out Diagnostic[] errors) is { } assembly) return assembly;
            if (_switched.Count == 0) throw new BadInputException($"{_assemblyName}: it does not compile: {errors[0]}");

            string[] paths = [.. errors.Select(error => error.Location.GetMappedLineSpan().Path)];
            if (_switched.RemoveAll(mutant => paths.Contains(mutant.Name)) > 0) continue;
            Console.Error.WriteLine($"The mutants of {_assemblyName} are compiled one by one, which is slow: {errors[0]}");
            _switched.Clear();
        }
    }

    private ProductAssembly? Compile(IEnumerable<(SyntaxTree Old, SyntaxTree New)> changes, out Diagnostic[] errors)
    {
        using Lock.Scope alone = Compiling.EnterScope();
        CSharpCompilation sources = _original.AddSyntaxTrees(Parse("PlantedMutant.cs", MutantSwitch.Source));
        foreach ((SyntaxTree old, SyntaxTree changed) in changes) sources = sources.ReplaceSyntaxTree(old, changed);
        _generators = _generators.RunGeneratorsAndUpdateCompilation(sources, out Microsoft.CodeAnalysis.Compilation complete, out _);

        using var image = new MemoryStream();
        errors = [.. complete.Emit(image, manifestResources: _resources).Diagnostics
            .Where(each => each.Severity == DiagnosticSeverity.Error)];
        return errors.Length == 0 ? new ProductAssembly(_assemblyName, image.ToArray()) : null;
    }

    private IEnumerable<(SyntaxTree Old, SyntaxTree New)> ChangesOf(Mutant mutant) =>
        from file in mutant.Replacements.Select(each => each.File).Distinct()
        let tree = _files.GetValueOrDefault(file)
            ?? throw new BadInputException($"mutant {mutant.Name}: it changes {file}, which is not a source file of its project")
        select (tree, Parse(tree.FilePath, mutant.ApplyTo(file, tree.ToString())));

    private SyntaxTree Parse(string path, string text) =>
        CSharpSyntaxTree.ParseText(SourceText.From(text, Encoding.UTF8), _parseOptions, path);

    private static IEnumerable<ISourceGenerator> Generators(CSharpCommandLineArguments call)
    {
        var loader = new GeneratorLoader();
        return call.AnalyzerReferences.SelectMany(
            reference => new AnalyzerFileReference(reference.FilePath, loader).GetGenerators(LanguageNames.CSharp));
    }
}

/// <summary>An assembly that exists only in memory.</summary>
/// <param name="Name">The name by which other assemblies refer to this one.</param>
internal sealed record ProductAssembly(string Name, byte[] Image);
