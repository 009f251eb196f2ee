using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Tenure.Analyzers;

/// <summary>Recognises the contexts of Entity Framework Core, and the calls that use them.</summary>
internal static class Contexts
{
    public const string Namespace = "Microsoft.EntityFrameworkCore";
    public const string ExecuteFenced = "ExecuteFencedAsync";

    public static bool RunsTransaction(IMethodSymbol method) => method.Name == ExecuteFenced && Own(method);

    public static bool IsContext(this ITypeSymbol? type) => type.IsA(Namespace, "DbContext");

    /// <summary>Whether the method is one of a context, or extends its sets or its database.</summary>
    public static bool Own(IMethodSymbol method) =>
        method.ContainingType.IsContext() || (method.IsExtensionMethod && method.ContainingNamespace.ToDisplayString() == Namespace);

    /// <summary>The context at the beginning of a call such as <c>shop.Orders.Where(…).ExecuteDelete()</c>.</summary>
    public static IOperation? Of(IInvocationOperation call) => In(call.Instance ?? call.Arguments.FirstOrDefault()?.Value);

    /// <summary>
    /// Whether a registration fences the call's context, or its connection. The container does not know a context that the code makes
    /// itself.
    /// </summary>
    public static bool IsRegistered(IOperation operation, TypeCode code)
    {
        if (operation is not IInvocationOperation call) return false;
        IOperation? first = Flows.Root(call) is { } root ? code.Flows.First(root) : null;
        bool usesItsConnection = IsConnection(call.Instance ?? call.Arguments.FirstOrDefault()?.Value) || IsConnection(first);
        if (!Own(call.TargetMethod) && !usesItsConnection) return false;
        IOperation? context = Of(call) ?? In(first);
        IOperation? origin = context?.Named() is { } variable ? code.Flows.First(variable)?.Plain() : context;
        bool isHandmade = origin is IObjectCreationOperation made
            && !made.Arguments.Any(argument => argument.Value.Type.IsA(Namespace, "DbContextOptions"));
        return !isHandmade && code.Registrations.FencesContexts;
    }

    private static bool IsConnection(IOperation? value) => value?.Plain() is IInvocationOperation { TargetMethod.Name: "GetDbConnection" };

    private static IOperation? In(IOperation? value) => value?.DescendantsAndSelf().FirstOrDefault(part => part.Type.IsContext());
}
