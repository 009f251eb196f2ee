using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Tenure.Analyzers;

/// <summary>Finds retries of I/O errors that also retry a fence's refusal, because that is an <c>IOException</c>.</summary>
internal static class RetriedRefusals
{
    public static IEnumerable<Diagnostic> Find(TypeCode code) => Clauses(code).Concat(Policies(code));

    private static IEnumerable<Diagnostic> Clauses(TypeCode code) =>
        from attempt in Operations(code).OfType<ITryOperation>()
        let clause = attempt.Catches.FirstOrDefault(
            clause => Includes(clause.ExceptionType) || clause.ExceptionType.Is("Tenure", "FenceRefusedException"))
        where clause is not null && Includes(clause.ExceptionType) && !Distinguishes(clause)
        where attempt.Body.Descendants().Any(part => MayBeRefused(part, code))
        where (attempt.LoopAround() is not null && !Leaves(clause.Handler))
            || clause.Handler.Descendants().Any(part => MayBeRefused(part, code))
        select Diagnostic.Create(
            Rules.RefusalRetried, ((CatchClauseSyntax)clause.Syntax).CatchKeyword.GetLocation(), clause.ExceptionType.Name);

    /// <summary>Polly's <c>Handle&lt;IOException&gt;()</c>, in a type that lets Polly run a fenced write.</summary>
    private static IEnumerable<Diagnostic> Policies(TypeCode code) =>
        from call in Operations(code).OfType<IInvocationOperation>()
        where call.TargetMethod is { Name: "Handle" or "Or", TypeArguments: { Length: 1 } handled } && Includes(handled[0]) && IsPolly(call)
        where !call.Arguments.Any(Distinguishes)
            && Operations(code).Any(run => IsPolly(run) && run.Descendants().Any(part => MayBeRefused(part, code)))
        select Diagnostic.Create(Rules.RefusalRetried, call.Syntax.GetLocation(), call.TargetMethod.TypeArguments[0].Name);

    private static IEnumerable<IOperation> Operations(TypeCode code) => code.Bodies.SelectMany(body => body.Operations);

    private static bool IsPolly(IOperation operation) =>
        operation is IInvocationOperation { TargetMethod.ContainingNamespace.Name: "Polly" };

    private static bool Includes(ITypeSymbol caught) => caught.Is("System.IO", "IOException") || caught.Is("Tenure", "FenceException");

    /// <summary>Whether a filter or a handler checks the kind of a fence's exception, or for the code of an I/O error.</summary>
    private static bool Distinguishes(IOperation handling) => handling.Descendants().Any(part => part switch
    {
        IIsTypeOperation test => test.TypeOperand.IsA("Tenure", "FenceException"),
        IPatternOperation pattern => pattern.NarrowedType.IsA("Tenure", "FenceException"),
        _ => part.Type.Is("Tenure", "FenceProblem") || part is IPropertyReferenceOperation { Property.Name: "HResult" },
    });

    private static bool Leaves(IBlockOperation handler) => handler.Operations.LastOrDefault() switch
    {
        IExpressionStatementOperation statement => statement.Operation is IThrowOperation,
        var last => last is IReturnOperation or IThrowOperation or IBranchOperation { BranchKind: BranchKind.Break },
    };

    /// <summary>Whether the operation is a fenced call, or calls a method of this type that has one.</summary>
    private static bool MayBeRefused(IOperation operation, TypeCode code) =>
        operation is IInvocationOperation
        && (IsFenced(operation, code)
            || code.Bodies.Any(body =>
                SymbolEqualityComparer.Default.Equals(body.Owner, operation.Named()) && body.Operations.Any(part => IsFenced(part, code))));

    private static bool IsFenced(IOperation operation, TypeCode code) =>
        operation is IInvocationOperation call
        && (Contexts.RunsTransaction(call.TargetMethod)
            || call.TargetMethod.Parameters.Any(parameter => parameter.Type.IsFencingToken() || parameter.Type.IsLeadership())
            || (WriteKind.Of(call) is HttpWrites or GrpcWrites or SqlWrites && code.HasToken(call)));
}
