using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Tenure.Analyzers;

/// <summary>The place of an argument that a call could have, and does not have.</summary>
/// <param name="position">The position among the arguments in the text.</param>
/// <param name="parameter">The name of the parameter.</param>
internal sealed class Room(int position, string parameter)
{
    public int Position => position;

    public string Parameter => parameter;

    /// <summary>
    /// Looks for an optional parameter without an argument, and then for an overload with one parameter more.
    /// </summary>
    public static Room? For(Func<ITypeSymbol?, bool> isWanted, IOperation operation)
    {
        if (operation is not IInvocationOperation { TargetMethod: var method } call
            || method.Parameters.Any(parameter => parameter.IsParams)) return null;
        IParameterSymbol? place = method.Parameters.Any(parameter => isWanted(parameter.Type))
            ? call.Arguments.FirstOrDefault(
                argument => argument.ArgumentKind == ArgumentKind.DefaultValue && isWanted(argument.Parameter?.Type))?.Parameter
            : method.OriginalDefinition.ContainingType.GetMembers(method.Name).OfType<IMethodSymbol>()
                .Select(overload => Addition(method.OriginalDefinition, overload, isWanted))
                .FirstOrDefault(parameter => parameter is not null);
        if (place is null) return null;

        // The receiver of an extension method is its first argument, but it is not among the others.
        bool isReduced = method.IsExtensionMethod
            && call.Arguments.Any(argument => argument.Parameter?.Ordinal == 0 && argument.Syntax is not ArgumentSyntax);
        return new Room(place.Ordinal - (isReduced ? 1 : 0), place.Name);
    }

    /// <summary>
    /// The parameter that the overload has in addition to those of the method; null if they differ otherwise.
    /// </summary>
    private static IParameterSymbol? Addition(IMethodSymbol method, IMethodSymbol overload, Func<ITypeSymbol?, bool> isWanted)
    {
        bool fits = overload.IsStatic == method.IsStatic
            && overload.Arity == method.Arity
            && overload.DeclaredAccessibility == method.DeclaredAccessibility
            && overload.Parameters.Length == method.Parameters.Length + 1;
        if (!fits || overload.Parameters.FirstOrDefault(parameter => isWanted(parameter.Type)) is not { } addition) return null;
        IEnumerable<ITypeSymbol> others = overload.Parameters.Where(parameter => parameter.Ordinal != addition.Ordinal)
            .Select(parameter => parameter.Type);
        return others.SequenceEqual(method.Parameters.Select(parameter => parameter.Type), SymbolEqualityComparer.Default)
            ? addition
            : null;
    }
}
