using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Tenure.Analyzers;

/// <summary>Adds arguments to calls.</summary>
internal static class Arguments
{
    /// <summary>
    /// Adds the argument at its place. If an optional argument before it is missing, the new one goes at the end,
    /// with the name of its parameter.
    /// </summary>
    public static InvocationExpressionSyntax With(this InvocationExpressionSyntax call, string argument, Room room)
    {
        ArgumentSyntax added = SyntaxFactory.Argument(SyntaxFactory.ParseExpression(argument));
        SeparatedSyntaxList<ArgumentSyntax> arguments = call.ArgumentList.Arguments;
        int unnamed = arguments.TakeWhile(other => other.NameColon is null).Count();
        arguments = room.Position <= unnamed
            ? arguments.Insert(room.Position, added)
            : arguments.Add(added.WithNameColon(SyntaxFactory.NameColon(room.Parameter)));
        return call.WithArgumentList(call.ArgumentList.WithArguments(arguments));
    }
}
