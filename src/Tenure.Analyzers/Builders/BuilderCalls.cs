using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Tenure.Analyzers;

/// <summary>Finds the calls of a builder that throw because of a call that has certainly come before.</summary>
internal static class BuilderCalls
{
    public static void Check(OperationAnalysisContext context)
    {
        if (context.Operation is not IInvocationOperation call || !IsOfBuilder(call)) return;
        string name = call.TargetMethod.Name;
        List<string> earlier = [.. CallsOn(ReceiverOf(call))];
        string? cause = earlier.Find(method => BuilderMethods.Excludes(method, name));

        // After a call that throws, the kind of the builder is in doubt.
        if (cause is null || HasThrown(earlier)) return;
        SyntaxNode place = call.Syntax is InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax member }
            ? member.Name
            : call.Syntax;
        context.ReportDiagnostic(Diagnostic.Create(Rules.BuilderCallThrows, place.GetLocation(), name, cause));
    }

    private static bool HasThrown(List<string> calls) =>
        calls.Where((later, index) => calls.Take(index).Any(first => BuilderMethods.Excludes(first, later))).Any();

    /// <summary>An application's own method may have any name, and may return another builder.</summary>
    private static bool IsOfBuilder(IInvocationOperation call) => call.Type.Is("Tenure", "LeaderElectionBuilder")
        && call.TargetMethod.ContainingAssembly is { } assembly
        && (SymbolEqualityComparer.Default.Equals(assembly, call.Type!.ContainingAssembly)
            || assembly.Name is "Tenure.AspNetCore" or "Tenure.AzureBlobs" or "Tenure.Consul" or "Tenure.Embedded"
                or "Tenure.EntityFrameworkCore" or "Tenure.Etcd" or "Tenure.Kubernetes" or "Tenure.Postgres" or "Tenure.Redis"
                or "Tenure.S3" or "Tenure.ZooKeeper");

    private static IOperation? ReceiverOf(IInvocationOperation call) =>
        call.Instance ?? call.Arguments.FirstOrDefault(argument => argument.Parameter?.Ordinal == 0)?.Value;

    /// <summary>Returns the names of the methods that the builder has certainly had, in their order.</summary>
    private static IEnumerable<string> CallsOn(IOperation? builder)
    {
        (IOperation? start, Stack<string> chain) = Unchain(builder);
        return start is ILocalReferenceOperation local ? CallsBefore(local).Concat(chain) : chain;
    }

    private static (IOperation? Start, Stack<string> Calls) Unchain(IOperation? builder)
    {
        Stack<string> calls = new();
        for (; builder is IInvocationOperation call && IsOfBuilder(call); builder = ReceiverOf(call)) calls.Push(call.TargetMethod.Name);
        return (builder?.Type.Is("Tenure", "LeaderElectionBuilder") == true ? builder : null, calls);
    }

    private static IEnumerable<string> CallsBefore(ILocalReferenceOperation use)
    {
        IOperation root = use;
        while (root.Parent is not null) root = root.Parent;
        IOperation[] all = [.. root.Descendants()];
        IVariableDeclaratorOperation? declared = all.OfType<IVariableDeclaratorOperation>().FirstOrDefault(each => IsUsed(each.Symbol));
        if (use.Local.IsRef || declared?.Initializer is null || declared.Syntax.Span.End > use.Syntax.SpanStart) return [];
        if (all.OfType<ILocalReferenceOperation>().Any(each => IsUsed(each.Local) && MayBeWritten(each))) return [];

        IEnumerable<string> statements = all.Any(each => each is ILabeledOperation)
            ? []
            : StatementsBefore(use).Reverse().Select(statement => Unchain(statement.Operation))
                .Where(chain => chain.Start is ILocalReferenceOperation other && IsUsed(other.Local)).SelectMany(chain => chain.Calls);
        return CallsOn(declared.Initializer.Value).Concat(statements);

        bool IsUsed(ILocalSymbol local) => SymbolEqualityComparer.Default.Equals(local, use.Local);
    }

    private static bool MayBeWritten(ILocalReferenceOperation local) => local.Syntax.Parent is RefExpressionSyntax
        || local.Parent is ITupleOperation or IArgumentOperation { Parameter.RefKind: not RefKind.None }
        || (local.Parent is IAssignmentOperation assignment && assignment.Target == local);

    /// <summary>The nearest comes first. A local function may be called before the statements that precede it.</summary>
    private static IEnumerable<IExpressionStatementOperation> StatementsBefore(IOperation use)
    {
        for (IOperation inner = use; inner is not ILocalFunctionOperation && inner.Parent is { } outer; inner = outer)
        {
            if (outer is not IBlockOperation block) continue;
            for (int index = block.Operations.IndexOf(inner) - 1; index >= 0; index--)
            {
                if (block.Operations[index] is IExpressionStatementOperation statement) yield return statement;
            }
        }
    }
}
