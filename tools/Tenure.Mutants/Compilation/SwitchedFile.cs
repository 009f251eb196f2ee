using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Tenure.Mutants.Compilation;

/// <summary>
/// A source file with many mutants at once. Each body that they change becomes a chain of <c>if</c> statements, which
/// chooses between their versions and the original by the <see cref="MutantSwitch"/>.
/// </summary>
internal static class SwitchedFile
{
    /// <summary>A changed signature, constant or initializer cannot be switched.</summary>
    public static bool ChangesOnlyBodies(SyntaxTree original, SyntaxTree mutated) => WithoutBodies(original) == WithoutBodies(mutated);

    /// <summary>The compiler reports an error in a mutant's version with the mutant's name as its path.</summary>
    /// <param name="versions">The file as each mutant has it. They change only bodies.</param>
    public static string Combine(SyntaxTree original, IEnumerable<(string Mutant, SyntaxTree Tree)> versions)
    {
        (string Mutant, SyntaxNode[] Bodies)[] mutated = [.. versions.Select(version => (version.Mutant, BodiesOf(version.Tree)))];
        List<TextChange> changes = [];
        foreach ((int index, SyntaxNode body) in BodiesOf(original).Index())
        {
            string branches = string.Concat(
                from version in mutated
                let block = AsBlock(version.Bodies[index])
                where block != AsBlock(body)
                select $"if ({MutantSwitch.IsOn(version.Mutant)})\n#line 1 \"{version.Mutant}\"\n{block}\n#line default\nelse ");
            if (branches == "") continue;
            string chain = $"{{ {branches}{AsBlock(body)} }}";
            changes.Add(new TextChange(SpanOf(body), body.Parent is BasePropertyDeclarationSyntax ? $"{{ get {chain} }}" : chain));
        }

        return original.GetText().WithChanges(changes).ToString();
    }

    private static string WithoutBodies(SyntaxTree tree) =>
        tree.GetText().WithChanges(BodiesOf(tree).Select(body => new TextChange(SpanOf(body), "{}"))).ToString();

    private static SyntaxNode[] BodiesOf(SyntaxTree tree) => [.. tree.GetRoot().DescendantNodes(node => !IsBody(node)).Where(IsBody)];

    private static bool IsBody(SyntaxNode node) => node is BlockSyntax or ArrowExpressionClauseSyntax
        && node.Parent is BaseMethodDeclarationSyntax or BasePropertyDeclarationSyntax or AccessorDeclarationSyntax;

    /// <summary>Includes the space before the body, and the semicolon after an expression.</summary>
    private static TextSpan SpanOf(SyntaxNode body) =>
        TextSpan.FromBounds(body.GetFirstToken().GetPreviousToken().Span.End, body.Parent!.Span.End);

    private static string AsBlock(SyntaxNode body)
    {
        if (body is not ArrowExpressionClauseSyntax { Expression: var expression }) return body.ToString();
        return expression is ThrowExpressionSyntax || IsVoid(body.Parent!) ? $"{{ {expression}; }}" : $"{{ return {expression}; }}";
    }

    private static bool IsVoid(SyntaxNode member) => member switch
    {
        MethodDeclarationSyntax method when method.Modifiers.Any(SyntaxKind.AsyncKeyword) => method.ReturnType is not GenericNameSyntax,
        MethodDeclarationSyntax method => method.ReturnType.ToString() == "void",
        AccessorDeclarationSyntax accessor => !accessor.IsKind(SyntaxKind.GetAccessorDeclaration),
        _ => member is ConstructorDeclarationSyntax or DestructorDeclarationSyntax,
    };
}
