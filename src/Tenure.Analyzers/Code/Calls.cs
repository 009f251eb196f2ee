using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Tenure.Analyzers;

/// <summary>Describes calls and what is around them.</summary>
internal static class Calls
{
    /// <summary>The call as its author knows it.</summary>
    public static string Name(IOperation call) => call switch
    {
        IInvocationOperation { TargetMethod: { IsStatic: true, IsExtensionMethod: false } method } =>
            $"{method.ContainingType.Name}.{method.Name}",
        IInvocationOperation { TargetMethod: var method } => method.Name,
        _ => $"new {call.Type?.Name}",
    };

    /// <summary>The name that the synchronous and the asynchronous form of a method have in common.</summary>
    public static string WithoutAsync(IMethodSymbol method) =>
        method.Name.EndsWith("Async", StringComparison.Ordinal)
            ? method.Name.Substring(0, method.Name.Length - "Async".Length)
            : method.Name;

    /// <summary>Whether the operation only helps to produce a message for people.</summary>
    public static bool IsPartOfMessage(IOperation operation) =>
        operation.Ancestors().Any(outer => outer is IInvocationOperation call && Resources.IsTalk(call.TargetMethod));

    /// <summary>The lambda or local function that the operation declares; null if it is something else.</summary>
    public static IMethodSymbol? Function(IOperation operation) =>
        (operation as IAnonymousFunctionOperation)?.Symbol ?? (operation as ILocalFunctionOperation)?.Symbol;

    /// <summary>The operations around this one, from the inside out.</summary>
    public static IEnumerable<IOperation> Ancestors(this IOperation inner)
    {
        for (IOperation? outer = inner.Parent; outer is not null; outer = outer.Parent) yield return outer;
    }

    /// <summary>The loop that repeats the operation; null if there is none in the same function.</summary>
    public static ILoopOperation? LoopAround(this IOperation operation)
    {
        for (IOperation? outer =
            operation.Parent; outer is not null and not IAnonymousFunctionOperation and not ILocalFunctionOperation; outer = outer.Parent)
        {
            if (outer is ILoopOperation loop) return loop;
        }

        return null;
    }
}
