using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Tenure.Architecture.Tests;

/// <summary>
/// The library is one assembly, so no project reference keeps its folders in layers. These tests do, by the table in
/// ARCHITECTURE.md. A member of a partial class belongs to the folder of its own file.
/// </summary>
public sealed partial class LibraryFolderTests
{
    private const string Library = "src/Tenure/";

    private static readonly (string Folder, string[] MayUse)[] Table =
    [
        .. from row in TableRow().Matches(Repository.Read("ARCHITECTURE.md"))
           select (row.Groups["folder"].Value, row.Groups["uses"].Value.Split(", ").Except(["nothing"]).ToArray()),
    ];

    private static readonly CSharpCompilation Compilation = Compile("Tenure.Elections", Library);

    [Fact]
    public void Every_folder_is_in_the_table() =>
        Directory.GetDirectories(Path.Combine(Repository.Root, Library)).Select(Path.GetFileName)
            .ShouldBe(Table.Select(row => row.Folder), ignoreOrder: true);

    [Fact]
    public void The_core_and_the_work_are_the_lowest_layers_and_the_table_has_no_cycle()
    {
        string[] folders = [.. Table.Select(row => row.Folder)];
        folders[..2].ShouldBe(["Elections", "Work"]);
        Table.SelectMany((row, index) => row.MayUse.Except(folders[..index])).ShouldBeEmpty();
    }

    [Fact]
    public void A_folder_uses_only_the_folders_of_its_row() => Table
        .SelectMany(row => ForbiddenUses(Compilation, $"{Library}{row.Folder}/", [row.Folder, .. row.MayUse], _ => true))
        .ShouldBeEmpty();

    /// <summary>A flag for one kind of work needs no type of that kind's folder, so the table cannot find it.</summary>
    /// <remarks>The names of all metrics are released members of one class.</remarks>
    [Fact]
    public void No_identifier_in_the_core_or_the_work_names_jobs()
    {
        IEnumerable<string> found =
            from tree in Compilation.SyntaxTrees
            where IsBelow(tree, $"{Library}Elections/") || IsBelow(tree, $"{Library}Work/")
            where tree.FilePath != $"{Library}Elections/Diagnostics/TenureDiagnostics.cs"
            from token in tree.GetRoot().DescendantTokens()
            where token.IsKind(SyntaxKind.IdentifierToken) && token.Text.Contains("job", StringComparison.OrdinalIgnoreCase)
            select $"{tree.FilePath}: {token.Text}";

        found.ShouldBeEmpty();
    }

    /// <summary>The library's internals are visible to these packages, but only some are meant for backends.</summary>
    /// <remarks>An election on PostgreSQL can raise a SQL fence in its own statement.</remarks>
    [Theory]
    [InlineData("Tenure.Consul")]
    [InlineData("Tenure.Etcd")]
    [InlineData("Tenure.Kubernetes")]
    [InlineData("Tenure.Postgres", "Sql/")]
    [InlineData("Tenure.Redis")]
    [InlineData("Tenure.ZooKeeper")]
    public void A_backend_package_uses_only_the_internals_for_backends(string package, params string[] also)
    {
        CSharpCompilation backend = Compile(package, $"src/{package}/").AddReferences(Compilation.ToMetadataReference());
        string[] forBackends =
        [
            "Elections/", "Work/", "Backends/Shared/", "Backends/Records/", "Backends/LeaderElection.",
            "Hosting/Builder/LeaderElectionBuilder.cs", "Hosting/Options/", .. also,
        ];

        ForbiddenUses(backend, "src/", forBackends, symbol => symbol.DeclaredAccessibility == Accessibility.Internal).ShouldBeEmpty();
    }

    private static IEnumerable<string> ForbiddenUses(CSharpCompilation user, string folder, string[] allowed, Predicate<ISymbol> counts)
    {
        // Binding every name would be slow.
        HashSet<string> suspects = [.. Compilation.SyntaxTrees.Where(IsForbidden).SelectMany(EntryNames)];
        return
            from tree in user.SyntaxTrees
            where IsBelow(tree, folder)
            let model = user.GetSemanticModel(tree, ignoreAccessibility: true)
            from name in tree.GetRoot().DescendantNodes().OfType<SimpleNameSyntax>()
            where suspects.Contains(name.Identifier.Text)
            let symbol = Bind(model, name)
            where symbol is not (null or INamespaceSymbol) && counts(symbol)
            where !symbol.Locations.IsEmpty && symbol.Locations.All(declaration => IsForbidden(declaration.SourceTree))
            select $"{tree.FilePath} uses {name} of {symbol.Locations[0].SourceTree!.FilePath}";

        bool IsForbidden(SyntaxTree? file) => IsBelow(file, Library) && !allowed.Any(path => IsBelow(file, Library + path));
    }

    private static bool IsBelow(SyntaxTree? file, string path) => file?.FilePath.StartsWith(path, StringComparison.Ordinal) == true;

    /// <summary>The names through which other code can reach a file: its types, and the members of static and partial classes.</summary>
    private static IEnumerable<string> EntryNames(SyntaxTree file) =>
        from node in file.GetRoot().DescendantNodes(parent => parent is not BlockSyntax)
        where node is MemberDeclarationSyntax or VariableDeclaratorSyntax
        let modifiers = node.Ancestors().OfType<TypeDeclarationSyntax>().FirstOrDefault()?.Modifiers
        where modifiers is null || modifiers.Value.Any(SyntaxKind.StaticKeyword) || modifiers.Value.Any(SyntaxKind.PartialKeyword)
        from token in node.ChildTokens()
        where token.IsKind(SyntaxKind.IdentifierToken)
        select token.Text;

    /// <summary>A call with an argument of a type from another package has only candidates.</summary>
    private static ISymbol? Bind(SemanticModel model, SimpleNameSyntax name)
    {
        SymbolInfo info = model.GetSymbolInfo(name);
        return info.CandidateSymbols.Length == 1 ? info.CandidateSymbols[0] : info.Symbol;
    }

    /// <summary>Generated code and other packages are missing. The errors that follow do not hide the library's own names.</summary>
    private static CSharpCompilation Compile(string assembly, string folder)
    {
        string[] usings =
            ["System", "System.Collections.Generic", "System.IO", "System.Linq", "System.Threading", "System.Threading.Tasks"];
        IEnumerable<SyntaxTree> trees = Repository.Files
            .Where(file => file.StartsWith(folder, StringComparison.Ordinal) && file.EndsWith(".cs", StringComparison.Ordinal))
            .Select(Repository.Parse)
            .Append(CSharpSyntaxTree.ParseText(string.Concat(usings.Select(name => $"global using {name};"))));
        string[] frameworks = ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator);
        return CSharpCompilation.Create(assembly, trees, frameworks.Select(file => MetadataReference.CreateFromFile(file)));
    }

    [GeneratedRegex(@"^\| `src/Tenure/(?<folder>\w+)` \|.*\| (?<uses>[\w, ]+) \|$", RegexOptions.Multiline)]
    private static partial Regex TableRow();
}
