using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Tenure.Architecture.Tests;

/// <summary>
/// Checks the source against the <see cref="Glossary"/>. String literals and released names are exempt, because users
/// depend on them. A comment can mention such a name in a reference, in a <c>c</c> element or in backticks.
/// </summary>
public sealed partial class GlossaryTests
{
    /// <summary>Released names that neither the approved API nor a log event declares, by their files.</summary>
    private static readonly (string File, string Name)[] PrintedNames =
    [
        ("RoleCause.cs", "LeaderHeard"), // Logs and the dashboard's JSON
        ("Incident.cs", "StoodStill"), ("DashboardState.cs", "Troubles"), ("MemberReport.cs", "Troubles"), // JSON
        ("LeaseHolder.cs", "Asking"), ("LeaseHolder.cs", "Standing"), // The simulator's counterexamples
        ("BullyMessage.cs", "Answer"), // The algorithm's own name for this message
    ];

    private static readonly string[] ApprovedLines = [.. Repository.Files
        .Where(file => file.StartsWith("tests/Tenure.Architecture.Tests/Approved/", StringComparison.Ordinal))
        .SelectMany(file => Repository.Read(file).Split('\n'))];

    private static readonly SyntaxNode[] Product = [.. SourceFiles("src/")
        .Select(file => Repository.Parse(file).GetRoot())];

    [Fact]
    public void Identifiers_use_the_terms_of_the_field() => Product.SelectMany(RetiredInNames).ShouldBeEmpty();

    [Fact]
    public void Comments_use_the_terms_of_the_field() => Product.SelectMany(RetiredInComments).ShouldBeEmpty();

    [Fact]
    public void Test_names_use_the_terms_of_the_field() =>
        SourceFiles("tests/").SelectMany(RetiredInTestNames).ShouldBeEmpty();

    [Theory]
    [InlineData("class C { int _lastAnswer; }", 1)]
    [InlineData("record MostRetries(int Patience);", 2)]
    [InlineData("class C { void M(int answer) { foreach (var wish in all) Read(out var told); } }", 3)]
    [InlineData("/// <summary>It stands for\n/// election.</summary>\nclass C; // No trouble.", 2)]
    [InlineData("class Dashboard { string Task = \"answer\" + Math.Floor(1.5); }", 0)]
    [InlineData("/// <summary><see cref=\"Board\"/>, <c>Trouble</c></summary>\nclass C;", 0)]
    [InlineData("class C { [LoggerMessage] partial void StoodStill(string trouble); }", 0)]
    [InlineData("class C { void HoldAnswers(); void HoldFromAsync(int answer); }", 0)]
    public void Retired_words_are_found_except_in_released_names(string source, int expected)
    {
        SyntaxNode file = CSharpSyntaxTree.ParseText(source).GetRoot();

        RetiredInNames(file).Concat(RetiredInComments(file)).Count().ShouldBe(expected);
    }

    private static IEnumerable<string> SourceFiles(string folder) => Repository.Files
        .Where(file => file.StartsWith(folder, StringComparison.Ordinal) && Path.GetExtension(file) == ".cs");

    /// <summary>Only declarations count: a use may be of a name that belongs to another library.</summary>
    private static IEnumerable<string> RetiredInNames(SyntaxNode file) =>
        from name in file.DescendantTokens()
        where name.IsKind(SyntaxKind.IdentifierToken) && name.Parent is not SimpleNameSyntax
        from finding in Findings(Words(name.ValueText), Glossary.Identifiers)
        where !IsReleased(name)
        select $"{Place(name.GetLocation())}: {name} {finding}";

    private static IEnumerable<string> RetiredInComments(SyntaxNode file) =>
        from trivia in file.DescendantTrivia()
        where trivia.Kind() is SyntaxKind.SingleLineCommentTrivia or SyntaxKind.MultiLineCommentTrivia
            or SyntaxKind.SingleLineDocumentationCommentTrivia
        from finding in Findings(Markup().Replace(trivia.ToString(), " "), Glossary.Source)
        select $"{Place(trivia.GetLocation())} {finding}";

    private static IEnumerable<string> RetiredInTestNames(string file) =>
        from match in TestDeclaration().Matches(Repository.Read(file))
        let name = match.Groups["name"].Value
        from finding in Findings(Words(name), Glossary.Source)
        where !IsApproved(name)
        select $"{file}: {name} {finding}";

    private static IEnumerable<string> Findings(string text, Glossary.Term[] terms) =>
        from term in terms
        where term.Retired.IsMatch(text)
        select $"has '{term.Retired.Match(text)}'; write {term.Standard}";

    private static bool IsReleased(SyntaxToken name)
    {
        if (PrintedNames.Contains((Path.GetFileName(name.SyntaxTree!.FilePath), name.ValueText))) return true;
        return name.Parent switch
        {
            MethodDeclarationSyntax method => IsLogEvent(method) || IsApproved(name.ValueText),
            MemberDeclarationSyntax => IsApproved(name.ValueText),
            ParameterSyntax { Parent.Parent: MethodDeclarationSyntax method } =>
                IsLogEvent(method) || IsApproved(method.Identifier.ValueText, name.ValueText),
            _ => false,
        };
    }

    /// <summary>Such a method's name is the event's name, and its parameters are the event's fields.</summary>
    private static bool IsLogEvent(MethodDeclarationSyntax method) => method.AttributeLists
        .SelectMany(list => list.Attributes)
        .Any(attribute => attribute.Name.ToString() == "LoggerMessage");

    /// <summary>Whether one declaration of the public API has all these names.</summary>
    private static bool IsApproved(params string[] names) =>
        ApprovedLines.Any(line => names.All(name => Regex.IsMatch(line, $@"\b{name}\b")));

    private static string Words(string identifier) => WordBoundary().Replace(identifier, " ");

    private static string Place(Location location) =>
        $"{location.SourceTree!.FilePath}:{location.GetLineSpan().StartLinePosition.Line + 1}";

    [GeneratedRegex("_|(?<=[A-Za-z0-9])(?=[A-Z][a-z])")]
    private static partial Regex WordBoundary();

    /// <summary>Quoted code, XML tags, and the line breaks of a comment.</summary>
    [GeneratedRegex(@"<(c|code)>.*?</\1>|`[^`]*`|<[^>]*>|\n *///+ *", RegexOptions.Singleline)]
    private static partial Regex Markup();

    [GeneratedRegex(@" (void|Task) (?<name>\w+_\w+)\(")]
    private static partial Regex TestDeclaration();
}
