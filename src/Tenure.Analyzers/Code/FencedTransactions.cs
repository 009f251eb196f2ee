using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Tenure.Analyzers;

/// <summary>
/// Finds statements that a function sends before or after its fenced transactions. A connection has one transaction at a
/// time, so no caller's transaction fences them either.
/// </summary>
internal static class FencedTransactions
{
    public const string Begin = "BeginTransactionAsync";

    /// <summary>The connections on which the function begins fenced transactions, none of which is open at this place.</summary>
    public static ISymbol[] ClosedAt(IOperation place)
    {
        IOperation function = FunctionOf(place);
        return [.. function.Descendants().OfType<IInvocationOperation>()
            .Where(call => call.TargetMethod.Name == Begin && call.TargetMethod.ContainingType.Is("Tenure", "SqlFence") && FunctionOf(call) == function)
            .GroupBy(call => Flows.Root(call.Arguments.FirstOrDefault()?.Value), SymbolEqualityComparer.Default)
            .Where(calls => !calls.Any(call => MayBeOpen(call, place)))
            .Select(calls => calls.Key)
            .OfType<ISymbol>()];
    }

    /// <summary>Only the transaction of a local variable has an end that the code shows: its commit, or the end of its block.</summary>
    private static bool MayBeOpen(IInvocationOperation begin, IOperation place)
    {
        if (Outer(begin).OfType<IVariableDeclaratorOperation>().FirstOrDefault() is not { } variable) return true;
        if (Outer(variable).FirstOrDefault(outer => outer is IBlockOperation or IUsingOperation) is not { } scope) return true;
        IOperation block = scope is IUsingOperation usage ? usage.Body : scope;
        IOperation end = block.ChildOperations.FirstOrDefault(statement => Commits(statement, variable.Symbol)) ?? scope;
        return begin.Syntax.SpanStart < place.Syntax.SpanStart && place.Syntax.SpanStart < end.Syntax.Span.End;
    }

    private static bool Commits(IOperation statement, ILocalSymbol transaction) =>
        statement is IExpressionStatementOperation { Operation: var expression }
        && expression.Plain() is IInvocationOperation { TargetMethod.Name: "Commit" or "CommitAsync" } call
        && SymbolEqualityComparer.Default.Equals(Flows.Root(call), transaction);

    private static IOperation FunctionOf(IOperation inner) =>
        Outer(inner).FirstOrDefault(outer => outer is IAnonymousFunctionOperation or ILocalFunctionOperation || outer.Parent is null) ?? inner;

    private static IEnumerable<IOperation> Outer(IOperation inner)
    {
        for (IOperation? outer = inner.Parent; outer is not null; outer = outer.Parent) yield return outer;
    }
}
