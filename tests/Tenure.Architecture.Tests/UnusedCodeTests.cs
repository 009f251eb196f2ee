using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Tenure.Architecture.Tests;

/// <summary>
/// Finds names that the product declares and never mentions again. The search compares names only, so it misses an
/// unused member whose name something else has. The public API is for users, and needs no user in the product.
/// </summary>
public sealed partial class UnusedCodeTests
{
    /// <summary>Methods that the framework calls through its interfaces, and fields that only a JSON text has.</summary>
    private static readonly string[] UsedByOthers =
    [
        "StartingAsync", "StartedAsync", "StoppingAsync", "StoppedAsync", "CheckHealthAsync", "ValidateAsync", // Hosting
        // Kestrel
        "CreateContext", "ProcessRequestAsync", "DisposeContext", "BindAsync", "ApplicationProtocol", "GetClientCertificateAsync",
        "GetCredential", "IsBypassed", // IWebProxy
        "ApplyServices", // EF Core
        "OnNext", "OnError", // IObserver
        "PostgresDefaultBackend", // The library finds it by a string
        "AcquireTime", "RenewTime", "Uid", // Kubernetes
        "Behavior", "NodeChecks", "Verb", // Consul
        "DataBytes", "ElectionsSince", "Gap", "History", "LastStart", "ProblemCount", "RefusedSince", // The page of the dashboard
        "TenureVersion", "FailedJobs", // A replica's report, for the page and for the previous release
    ];

    [Fact]
    public void The_product_uses_every_name_that_it_declares()
    {
        SyntaxNode[] files = [.. Repository.SourceFiles("src/")
            .Select(file => Repository.Parse(file).GetRoot())];
        Dictionary<string, int> mentions = files.SelectMany(file => file.DescendantTokens())
            .Where(token => token.IsKind(SyntaxKind.IdentifierToken))
            .CountBy(token => token.ValueText)
            .ToDictionary();
        HashSet<string> offered = [.. Repository.Files
            .Where(file => file.StartsWith("tests/Tenure.Architecture.Tests/Approved/", StringComparison.Ordinal))
            .SelectMany(file => Word().Matches(Repository.Read(file)).Select(word => word.Value))];

        files.SelectMany(file => file.DescendantNodes()).Select(Declared).OfType<SyntaxToken>()
            .GroupBy(name => name.ValueText)
            .Where(names =>
                names.Count() == mentions.GetValueOrDefault(names.Key) && !offered.Contains(names.Key) && !UsedByOthers.Contains(names.Key))
            .Select(names => $"{names.First().SyntaxTree!.FilePath}: {names.Key}")
            .Order(StringComparer.Ordinal)
            .ShouldBeEmpty();
    }

    /// <summary>
    /// The name that a declaration adds. Null for an override, whose name comes from its base class, and for a static
    /// class, whose extension methods are called without its name.
    /// </summary>
    private static SyntaxToken? Declared(SyntaxNode node) => node switch
    {
        MemberDeclarationSyntax member when member.Modifiers.Any(SyntaxKind.OverrideKeyword) => null,
        ClassDeclarationSyntax type when type.Modifiers.Any(SyntaxKind.StaticKeyword) => null,
        BaseTypeDeclarationSyntax type => type.Identifier,
        DelegateDeclarationSyntax type => type.Identifier,
        MethodDeclarationSyntax { ExplicitInterfaceSpecifier: null } method => method.Identifier,
        PropertyDeclarationSyntax { ExplicitInterfaceSpecifier: null } property => property.Identifier,
        VariableDeclaratorSyntax { Parent.Parent: BaseFieldDeclarationSyntax } field => field.Identifier,
        ParameterSyntax { Parent.Parent: RecordDeclarationSyntax } property => property.Identifier,
        _ => null,
    };

    [GeneratedRegex(@"\w+")]
    private static partial Regex Word();
}
