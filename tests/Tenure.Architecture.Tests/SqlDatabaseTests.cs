using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Tenure.Architecture.Tests;

/// <summary>A SQL database is one folder, one member of <c>SqlDialect</c> and one line in a list.</summary>
public sealed class SqlDatabaseTests
{
    private const string Sql = "src/Tenure/Sql/Providers/";
    private const string List = $"{Sql}SqlProviders.cs";

    private static readonly Dictionary<string, SyntaxNode> Sources = Repository.Files.Where(IsChecked)
        .ToDictionary(file => file, file => Repository.Parse(file).GetRoot());

    /// <summary>The names of the folders that have a provider.</summary>
    private static readonly string[] Databases =
    [
        .. new DirectoryInfo(Path.Combine(Repository.Root, Sql)).GetDirectories()
            .Select(folder => folder.Name)
            .Where(name => Sources.ContainsKey($"{Sql}{name}/{name}Provider.cs")),
    ];

    [Fact]
    public void Each_dialect_belongs_to_one_folder_whose_provider_is_listed()
    {
        IEnumerable<string> dialects = Nodes<EnumMemberDeclarationSyntax>($"{Sql}SqlDialect.cs")
            .Select(member => $"SqlDialect.{member.Identifier}");

        Databases.SelectMany(database => FilesOf(database).SelectMany(DialectsIn).Distinct())
            .ShouldBe(dialects, ignoreOrder: true);
        Databases.Select(database => $"{database}Provider").ShouldBeSubsetOf(NamesIn(List));
    }

    [Fact]
    public void Shared_code_names_no_dialect() => Sources.Keys.Except(Databases.SelectMany(FilesOf))
        .SelectMany(DialectsIn, (file, dialect) => $"{file}: {dialect}")
        .ShouldBeEmpty("Add a member to SqlProvider instead.");

    [Fact]
    public void Only_its_own_folder_names_the_types_of_a_database() =>
        Databases.SelectMany(UsesFromOutside).ShouldBeEmpty("Add a member to SqlProvider instead.");

    private static IEnumerable<string> UsesFromOutside(string database)
    {
        // A folder may also have a part of a shared class.
        string[] shared = [.. Sources.Keys.Except(FilesOf(database)).Where(file => file != List)];
        HashSet<string> own = [.. FilesOf(database).SelectMany(TypesIn).Except(shared.SelectMany(TypesIn))];
        return from file in shared from name in NamesIn(file) where own.Contains(name) select $"{file}: {name}";
    }

    private static bool IsChecked(string file) => Path.GetExtension(file) == ".cs"
        && (file.StartsWith("src/Tenure/", StringComparison.Ordinal)
            || file.StartsWith("src/Tenure.EntityFrameworkCore/", StringComparison.Ordinal)
            || Path.GetFileName(file) == "FenceSqlCommand.cs");

    private static IEnumerable<string> FilesOf(string database) =>
        Sources.Keys.Where(file => file.StartsWith($"{Sql}{database}/", StringComparison.Ordinal));

    private static IEnumerable<string> DialectsIn(string file) => Nodes<SimpleNameSyntax>(file)
        .Where(name => name.Identifier.Text == "SqlDialect")
        .Where(name => name.Parent is MemberAccessExpressionSyntax or QualifiedNameSyntax)
        .Select(name => $"{name.Parent}");

    private static IEnumerable<string> TypesIn(string file) => Nodes<BaseTypeDeclarationSyntax>(file)
        .Where(type => type.Parent is BaseNamespaceDeclarationSyntax)
        .Select(type => type.Identifier.Text);

    private static IEnumerable<string> NamesIn(string file) =>
        Nodes<SimpleNameSyntax>(file).Select(name => name.Identifier.Text);

    private static IEnumerable<T> Nodes<T>(string file) => Sources[file].DescendantNodes().OfType<T>();
}
