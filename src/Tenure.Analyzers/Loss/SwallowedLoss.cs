using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Tenure.Analyzers;

/// <summary>
/// Finds loops in which a catch clause hides that the leadership is lost, and nothing else ends the loop.
/// </summary>
internal static class SwallowedLoss
{
    public static IEnumerable<Diagnostic> Find(TypeCode code) =>
        from body in code.Bodies
        from attempt in body.Operations.OfType<ITryOperation>()
        let clause = attempt.Catches.FirstOrDefault(Catches)
        where clause is { Filter: null } && !Leaves(clause.Handler) && attempt.Body.Descendants().Any(Signals.IsLost)
        let loop = EndlessLoopAround(attempt)
        where loop is not null && !loop.Descendants().Any(part => part.Notices() && !attempt.Body.Syntax.Span.Contains(part.Syntax.Span))
        select Diagnostic.Create(Rules.LossSwallowed, ((CatchClauseSyntax)clause.Syntax).CatchKeyword.GetLocation());

    /// <summary>A loop over a collection ends by itself.</summary>
    private static IOperation? EndlessLoopAround(IOperation inner) =>
        inner.LoopAround() is var loop && loop is IForEachLoopOperation { IsAsynchronous: false } ? EndlessLoopAround(loop) : loop;

    /// <summary>A filter shows that somebody has thought about which exceptions to catch.</summary>
    private static bool Catches(ICatchClauseOperation clause) =>
        clause.Filter is not null
        || clause.ExceptionType.Is("System", "Object")
        || clause.ExceptionType.Is("System", "Exception")
        || clause.ExceptionType.Is("System", "SystemException")
        || clause.ExceptionType.Is("System", "OperationCanceledException");

    private static bool Leaves(IOperation handler) => handler.Descendants().Any(part =>
        part is IReturnOperation or IThrowOperation or IBranchOperation { BranchKind: BranchKind.Break or BranchKind.GoTo });
}
