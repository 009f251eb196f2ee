using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Tenure.Analyzers;

/// <summary>
/// Finds statements that a function sends before or after its fenced transactions. A connection has one transaction at a
/// time, so no caller's transaction fences them either.
/// </summary>
internal static class FencedTransactions
{
    private const string Begin = "BeginTransactionAsync", Check = "CheckAsync", ClaimOnce = "ClaimOnceAsync", Execute = "ExecuteAsync";

    /// <summary>Whether the call runs a function in a fenced transaction, and gives it the connection.</summary>
    public static bool Runs(IInvocationOperation call) => call.TargetMethod.Name == Execute && IsOfFence(call);

    /// <summary>Whether the flow gives a connection or a context the token only for one transaction.</summary>
    public static bool IsTemporary(Flow flow) => IsTransaction(flow.Member) || flow.Member is "UseTransaction" or "UseTransactionAsync";

    /// <summary>The connections and contexts that have fenced transactions, none of which is open at this place.</summary>
    public static ISymbol[] ClosedAt(IOperation place, TypeCode code)
    {
        IOperation function = FunctionOf(place);
        // The host calls the work outside of all transactions, so those of the type's other methods have ended too.
        bool isWork = function.Parent is null
            && place.SemanticModel!.GetEnclosingSymbol(place.Syntax.SpanStart) is IMethodSymbol method
            && ((method.Name == "RunAsync" && method.Parameters.Any(Symbols.HoldsLeadership))
                || method is { Name: Execute, IsOverride: true });
        return [.. (isWork ? code.Bodies.SelectMany(body => body.Operations) : function.Descendants()).OfType<IInvocationOperation>()
            .Where(call => IsTransaction(call.TargetMethod.Name) && IsOfFence(call))
            .GroupBy(
                call => Flows.Root(call.Arguments.FirstOrDefault()?.Value) is { } target ? code.Flows.Owners(target).Last() : null,
                SymbolEqualityComparer.Default)
            .Where(calls => !calls.Any(call => MayBeOpen(call, place)))
            .Select(calls => calls.Key)
            .OfType<ISymbol>()];
    }

    private static bool IsTransaction(string? method) => method is Begin or Check or ClaimOnce or Execute;

    private static bool IsOfFence(IInvocationOperation call) => call.TargetMethod.ContainingType.Is("Tenure", "SqlFence");

    /// <summary>Only the transaction of a local variable has an end that the code shows: its commit, or the end of its block.</summary>
    private static bool MayBeOpen(IInvocationOperation call, IOperation place)
    {
        // Its transaction is open only in another function.
        if (Runs(call)) return false;
        if (TransactionOf(call) is not { } variable) return true;
        if (variable.Ancestors().FirstOrDefault(outer => outer is IBlockOperation or IUsingOperation) is not { } scope) return true;
        // Another function may hand an open transaction to its caller, unless it disposes of it.
        if (FunctionOf(variable) != FunctionOf(place)) return !variable.Symbol.IsUsing;
        IOperation block = scope is IUsingOperation usage ? usage.Body : scope;
        IOperation end = block.ChildOperations.FirstOrDefault(statement => Commits(statement, variable.Symbol)) ?? scope;
        return variable.Syntax.SpanStart < place.Syntax.SpanStart && place.Syntax.SpanStart < end.Syntax.Span.End;
    }

    private static IVariableDeclaratorOperation? TransactionOf(IInvocationOperation call)
    {
        IOperation function = FunctionOf(call);
        if (call.TargetMethod.Name == Begin)
            return call.Ancestors().TakeWhile(outer => outer != function).OfType<IVariableDeclaratorOperation>().FirstOrDefault();
        return function.Descendants().OfType<IVariableDeclaratorOperation>().FirstOrDefault(variable =>
            SymbolEqualityComparer.Default.Equals(variable.Symbol, Flows.Root(call.Arguments[0].Value))
            && variable.GetVariableInitializer()?.Value.Plain() is IInvocationOperation { TargetMethod.Name: Begin or "BeginTransaction" });
    }

    private static bool Commits(IOperation statement, ILocalSymbol transaction) =>
        statement is IExpressionStatementOperation { Operation: var expression }
        && expression.Plain() is IInvocationOperation { TargetMethod.Name: "Commit" or "CommitAsync" } call
        && SymbolEqualityComparer.Default.Equals(Flows.Root(call), transaction);

    private static IOperation FunctionOf(IOperation inner) =>
        inner.Ancestors().FirstOrDefault(outer => outer is IAnonymousFunctionOperation or ILocalFunctionOperation || outer.Parent is null)
            ?? inner;
}
