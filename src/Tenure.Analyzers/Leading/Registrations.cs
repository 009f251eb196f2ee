using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Tenure.Analyzers;

/// <summary>What a project's host registers: the services that run only while leading, and whether its databases are fenced.</summary>
internal sealed class Registrations
{
    private const string Package = "Tenure.EntityFrameworkCore";
    private const string RunService = "RunWhileLeader", FenceContext = "FenceDbContext", AddTenure = "AddTenure";

    private readonly HashSet<ITypeSymbol> _services = new(SymbolEqualityComparer.Default);
    private readonly HashSet<ITypeSymbol> _servicesOfApplications = new(SymbolEqualityComparer.Default);

    public Registrations(Compilation compilation)
    {
        FencesContexts = MayBeFencedElsewhere(compilation);
        foreach (IInvocationOperation call in compilation.SyntaxTrees.SelectMany(tree => Calls(compilation, tree)))
        {
            IMethodSymbol method = call.TargetMethod;
            // A fenced transaction throws unless its context is registered.
            FencesContexts |= method is { Name: FenceContext or AddTenure, IsGenericMethod: true } || Contexts.RunsTransaction(method);
            if (method.TypeArguments.FirstOrDefault() is not { } type) continue;
            if (AddsFencedWork(call)) _servicesOfApplications.Add(type.OriginalDefinition);
            if (method.Name == RunService) _services.Add(type.OriginalDefinition);
        }
    }

    /// <summary>A registration fences all contexts of a database. Only the running host knows which, and reports the others.</summary>
    public bool FencesContexts { get; }

    public bool RunsWhileLeader(INamedTypeSymbol type) => type.IsHostedService() && _services.Contains(type.OriginalDefinition);

    /// <summary>Whether <c>AddTenure</c> runs the type, or a lambda around the write, so that its connections are fenced.</summary>
    public bool FencesConnections(IOperation write, INamedTypeSymbol type) =>
        _servicesOfApplications.Contains(type.OriginalDefinition)
        || write.Ancestors().Any(outer => outer is IArgumentOperation { Parent: IInvocationOperation call } && AddsFencedWork(call));

    /// <summary>
    /// The compiler sees no code of other projects. A library is registered by its host, and a host may leave the registration to a
    /// library. Either way, the package is referenced.
    /// </summary>
    private static bool MayBeFencedElsewhere(Compilation compilation)
    {
        IAssemblySymbol[] references = [.. compilation.SourceModule.ReferencedAssemblySymbols];
        return references.Any(assembly => assembly.Name == Package)
            && (compilation.Options.OutputKind == OutputKind.DynamicallyLinkedLibrary
                || references.Any(
                    assembly => assembly.Modules.Any(module => module.ReferencedAssemblies.Any(used => used.Name == Package))));
    }

    private static bool IsWorkName(string name) => name is RunService or "RunForEachTenant" or "SeedAtStartup"
        or "AddJob" or "AddAtomicJob" or "AddTenantJob" or "AddAtomicTenantJob";

    private static bool AddsFencedWork(IInvocationOperation call) =>
        IsWorkName(call.TargetMethod.Name) && call.TargetMethod.ContainingType.Is("Tenure", "TenureBuilder") && !LacksDatabase(call);

    /// <summary>Only the call's own chain certainly belongs to the same application.</summary>
    private static bool LacksDatabase(IInvocationOperation call) =>
        (call.Ancestors().TakeWhile(outer => outer is IInvocationOperation or IArgumentOperation).LastOrDefault() ?? call)
            .DescendantsAndSelf().Any(part => part is IInvocationOperation { TargetMethod.Name: "WithoutDatabase" });

    /// <summary>Binds only the few files that have one of the names.</summary>
    private static IEnumerable<IInvocationOperation> Calls(Compilation compilation, SyntaxTree tree)
    {
        InvocationExpressionSyntax[] calls = [.. tree.GetRoot().DescendantNodes().OfType<InvocationExpressionSyntax>().Where(call =>
            call.Expression is MemberAccessExpressionSyntax { Name.Identifier.ValueText: var name }
            && (name is FenceContext or AddTenure or Contexts.ExecuteFenced || IsWorkName(name)))];
        if (calls.Length == 0) return [];
#pragma warning disable RS1030 // The alternative is to report at the end of the compilation, which editors do not show while one types.
        SemanticModel model = compilation.GetSemanticModel(tree);
#pragma warning restore RS1030
        return calls.Select(call => model.GetOperation(call)).OfType<IInvocationOperation>();
    }
}
