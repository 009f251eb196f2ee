using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Tenure.Analyzers;

/// <summary>
/// Finds loops that wait again and again and cannot notice that the leadership is lost. If the method uses any
/// cancellation token, this search leaves it alone: other analyzers look for single calls without one.
/// </summary>
internal static class IgnoredLoss
{
    public static IEnumerable<Diagnostic> Find(TypeCode code) =>
        from body in code.Bodies
        where !body.Operations.Any(Signals.Notices)
        let calls = body.Operations.Where(
            operation => IsDeaf(operation) && code.Leader.At(operation, body.Owner) is LeaderState.Leads or LeaderState.Checked).ToArray()
        where calls.Length > 0
        select Diagnostic.Create(
            Rules.LossIgnored,
            calls[0].LoopAround()!.Syntax.GetFirstToken().GetLocation(),
            calls.Select(call => call.Syntax.GetLocation()),
            Reach.Lost(calls[0]));

    /// <summary>Whether a loop waits for the call, which could get the signal that the leadership is lost.</summary>
    private static bool IsDeaf(IOperation call) =>
        IsAwaited(call) && call.LoopAround() is not null && Room.For(Symbols.IsCancellationToken, call) is not null
            && Reach.Lost(call) is not null;

    private static bool IsAwaited(IOperation call) =>
        call.Parent is IAwaitOperation
            || (call.Parent is IInvocationOperation { TargetMethod.Name: "ConfigureAwait" } configured && IsAwaited(configured));
}
