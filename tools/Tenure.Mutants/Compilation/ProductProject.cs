using System.Collections.Immutable;
using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Text;
using Tenure.Mutants.Catalog;

namespace Tenure.Mutants.Compilation;

/// <summary>One project of the product. The tool compiles it again and again, each time with one mutant.</summary>
internal sealed class ProductProject
{
    /// <summary>One compilation uses all cores. More at once would only starve the tests of other mutants.</summary>
    private static readonly Lock Compiling = new();

    private readonly string _assemblyName;
    private readonly CSharpParseOptions _parseOptions;
    private readonly CSharpCompilation _original;
    private readonly ImmutableArray<ResourceDescription> _resources;
    private GeneratorDriver _generators;

    /// <param name="folder">Relative to the root.</param>
    public ProductProject(string folder)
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
    }

    /// <summary>The project without a mutant, compiled in the same way.</summary>
    public ProductAssembly Unchanged => field ??= Compile(_original, _assemblyName);

    /// <summary>Compiles the project with the mutant, in memory.</summary>
    /// <exception cref="BadInputException">The mutant does not apply, or does not compile.</exception>
    public ProductAssembly With(Mutant mutant)
    {
        CSharpCompilation changed = _original;
        foreach (string file in mutant.Replacements.Select(each => each.File).Distinct()) changed = Apply(changed, file, mutant);
        return Compile(changed, $"mutant {mutant.Name}");
    }

    private ProductAssembly Compile(CSharpCompilation sources, string subject)
    {
        using Lock.Scope alone = Compiling.EnterScope();
        _generators = _generators.RunGeneratorsAndUpdateCompilation(sources, out Microsoft.CodeAnalysis.Compilation complete, out _);

        using var image = new MemoryStream();
        Diagnostic? error = complete.Emit(image, manifestResources: _resources).Diagnostics
            .FirstOrDefault(each => each.Severity == DiagnosticSeverity.Error);
        return error is null
            ? new ProductAssembly(_assemblyName, image.ToArray())
            : throw new BadInputException($"{subject}: it does not compile: {error}");
    }

    private CSharpCompilation Apply(CSharpCompilation compilation, string file, Mutant mutant)
    {
        string path = Path.GetFullPath(SourceTree.PathOf(file));
        SyntaxTree tree = compilation.SyntaxTrees.FirstOrDefault(each => Path.GetFullPath(each.FilePath) == path)
            ?? throw new BadInputException($"mutant {mutant.Name}: it changes {file}, which is not a source file of its project");
        return compilation.ReplaceSyntaxTree(tree, Parse(tree.FilePath, mutant.ApplyTo(file, tree.ToString())));
    }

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
