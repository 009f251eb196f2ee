using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Tenure.Analyzers;

/// <summary>What a project's host registers: the services that run only while leading, and the contexts that are fenced.</summary>
internal sealed class Registrations
{
    private const string Package = "Tenure.EntityFrameworkCore";
    private const string RunService = "RunWhileLeader", FenceContext = "FenceDbContext", FenceDatabase = "FenceDatabase";
    private const string AddTenure = "AddTenure";

    private readonly HashSet<ITypeSymbol> _services = new(SymbolEqualityComparer.Default);
    private readonly HashSet<ITypeSymbol> _servicesOfApplications = new(SymbolEqualityComparer.Default);
    private readonly List<ITypeSymbol> _contexts = [];
    private readonly bool _mayBeFencedElsewhere;

    /// <summary>Only the running host knows which contexts share a database, and reports the others.</summary>
    private readonly bool _fencesDatabase;

    public Registrations(Compilation compilation)
    {
        bool registersContext = false;
        foreach (IInvocationOperation call in compilation.SyntaxTrees.SelectMany(tree => Calls(compilation, tree)))
        {
            IMethodSymbol method = call.TargetMethod;
            registersContext |= method.Name == FenceContext;
            _fencesDatabase |= method is { Name: FenceDatabase } or { Name: AddTenure, IsGenericMethod: true };
            ITypeSymbol? type = Contexts.RunsTransaction(method)
                ? Contexts.Of(call)?.Type // A fenced transaction throws unless its context is registered.
                : method.TypeArguments.FirstOrDefault();
            if (type is null) continue;
            if (method.ContainingType.Is("Tenure", "TenureBuilder")) _servicesOfApplications.Add(type.OriginalDefinition);
            if (method.Name == RunService) _services.Add(type.OriginalDefinition);
            else _contexts.Add(type);
        }

        // The compiler sees no code of other projects. A library is registered by its host, and a host may leave the
        // registration to a library. Either way, the package is referenced.
        IAssemblySymbol[] references = [.. compilation.SourceModule.ReferencedAssemblySymbols];
        _mayBeFencedElsewhere = references.Any(assembly => assembly.Name == Package)
            && ((compilation.Options.OutputKind == OutputKind.DynamicallyLinkedLibrary && !registersContext)
                || references.Any(
                    assembly => assembly.Modules.Any(module => module.ReferencedAssemblies.Any(used => used.Name == Package))));
    }

    public bool RunsWhileLeader(INamedTypeSymbol type) => type.IsHostedService() && _services.Contains(type.OriginalDefinition);

    /// <summary>Whether <c>AddTenure</c> runs the type, so that the container gives it fenced connections.</summary>
    public bool FencesConnectionsOf(INamedTypeSymbol type) => _servicesOfApplications.Contains(type.OriginalDefinition);

    /// <param name="context">The declared type of a context; null if the code does not show it.</param>
    public bool Fences(ITypeSymbol? context) =>
        _mayBeFencedElsewhere || _fencesDatabase || _contexts.Any(
            fenced => context is null || fenced is ITypeParameterSymbol || Derives(fenced, context) || Derives(context, fenced));

    private static bool Derives(ITypeSymbol? type, ITypeSymbol ancestor) =>
        type is not null && (SymbolEqualityComparer.Default.Equals(type, ancestor) || Derives(type.BaseType, ancestor));

    /// <summary>Binds only the few files that have one of the names.</summary>
    private static IEnumerable<IInvocationOperation> Calls(Compilation compilation, SyntaxTree tree)
    {
        InvocationExpressionSyntax[] calls = [.. tree.GetRoot().DescendantNodes().OfType<InvocationExpressionSyntax>().Where(call =>
            call.Expression is MemberAccessExpressionSyntax { Name.Identifier.ValueText: var name }
            && (name is RunService or FenceContext or FenceDatabase or AddTenure || Contexts.IsTransactionName(name)))];
        if (calls.Length == 0) return [];
#pragma warning disable RS1030 // The alternative is to report at the end of the compilation, which editors do not show while one types.
        SemanticModel model = compilation.GetSemanticModel(tree);
#pragma warning restore RS1030
        return calls.Select(call => model.GetOperation(call)).OfType<IInvocationOperation>();
    }
}
