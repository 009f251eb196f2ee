using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Tenure.Analyzers;

/// <summary>Recognises the signals that show a program that it does not lead any more.</summary>
internal static class Signals
{
    /// <summary>
    /// Whether this is <c>leadership.Lost</c>, or the cancellation token that a method got with its leadership.
    /// </summary>
    public static bool IsLost(this IOperation operation) => operation switch
    {
        IPropertyReferenceOperation { Property: { Name: "Lost", ContainingType: var type } } => type.IsLeadership(),
        IParameterReferenceOperation { Parameter: var parameter } => IsLostParameter(parameter),
        _ => false,
    };

    /// <summary>Whether this is the cancellation token that a method gets with its leadership.</summary>
    public static bool IsLostParameter(ISymbol symbol) =>
        symbol is IParameterSymbol { ContainingSymbol: IMethodSymbol function } && symbol.Holds(Symbols.IsCancellationToken)
            && function.Parameters.Any(Symbols.HoldsLeadership);

    public static bool MentionsCancellation(this IOperation operation) => operation.DescendantsAndSelf().Any(part =>
        part is IPropertyReferenceOperation { Property.Name: "IsCancellationRequested" });

    /// <summary>
    /// Whether the code can notice the loss here: it uses some cancellation token, checks the leadership, or gives it to
    /// other code.
    /// </summary>
    public static bool Notices(this IOperation operation) => operation switch
    {
        IPropertyReferenceOperation { Property: { Name: "Lost" or "Remaining" or "LossReason", ContainingType: var type } } =>
            type.IsLeadership(),
        ILocalReferenceOperation or IParameterReferenceOperation or IMemberReferenceOperation =>
            operation.Type.IsCancellationToken() || operation.Type.Is("System.Threading", "CancellationTokenSource")
                || operation.IsGivenAway(),
        _ => false,
    };

    /// <summary>Whether the operation is a leadership that other code gets.</summary>
    public static bool IsGivenAway(this IOperation operation) =>
        operation.Type.IsLeadership() && operation.Parent is not IMemberReferenceOperation and not IInvocationOperation;
}
