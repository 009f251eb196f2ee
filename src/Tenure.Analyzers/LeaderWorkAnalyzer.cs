using System.Collections.Concurrent;
using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Tenure.Analyzers;

/// <summary>Points at code of a leader that does harm when the leadership is lost, and at work that cannot be added.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class LeaderWorkAnalyzer : DiagnosticAnalyzer
{
    private static readonly Func<TypeCode, IEnumerable<Diagnostic>>[] Searches =
        [UnfencedWrites.Find, IgnoredLoss.Find, SwallowedLoss.Find, RetriedRefusals.Find, ParameterizedConditions.Find];

    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } =
    [
        Rules.UnfencedWrite, Rules.CheckedWrite, Rules.ForgottenToken, Rules.LossIgnored, Rules.LossSwallowed, Rules.RefusalRetried,
        Rules.ConditionAsParameter, Rules.BuilderCallThrows,
    ];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterCompilationStartAction(start =>
        {
            if (start.Compilation.GetTypeByMetadataName("Tenure.Leadership") is null) return;
            Lazy<Registrations> registrations = new(() => new Registrations(start.Compilation));
            start.RegisterSymbolStartAction(type => Begin(type, registrations), SymbolKind.NamedType);
            start.RegisterOperationAction(BuilderCalls.Check, OperationKind.Invocation);
        });
    }

    /// <summary>
    /// Gathers the whole code of a type first, because its methods call each other and share its fields.
    /// </summary>
    private static void Begin(SymbolStartAnalysisContext context, Lazy<Registrations> registrations)
    {
        ConcurrentBag<Body> bodies = [];
        context.RegisterOperationBlockAction(block =>
        {
            if (SymbolEqualityComparer.Default.Equals(block.OwningSymbol.ContainingType, context.Symbol))
                bodies.Add(new Body(block.OwningSymbol, block.OperationBlocks));
        });
        context.RegisterSymbolEndAction(end =>
        {
            INamedTypeSymbol type = (INamedTypeSymbol)context.Symbol;
            if (!Concerns(type, bodies) && !(type.IsHostedService() && registrations.Value.RunsWhileLeader(type))) return;
            TypeCode code = new(bodies, registrations.Value);
            foreach (Diagnostic finding in Searches.SelectMany(search => search(code))) end.ReportDiagnostic(finding);
        });
    }

    /// <summary>
    /// Whether a leadership or a fencing token occurs in the type. Most types of a program have neither.
    /// </summary>
    private static bool Concerns(INamedTypeSymbol type, IEnumerable<Body> bodies) =>
        type.GetMembers().Any(member => IsOurs(member.ValueType()) || Accepts(member as IMethodSymbol))
        || bodies.SelectMany(body => body.Operations).Any(operation =>
            IsOurs(operation.Type) || Accepts(Calls.Function(operation)) || LeaderCode.RequiresToken(operation));

    private static bool Accepts(IMethodSymbol? function) => function?.Parameters.Any(parameter => IsOurs(parameter.Type)) == true;

    private static bool IsOurs(ITypeSymbol? type) => type.IsLeadership() || type.IsFencingToken();
}
