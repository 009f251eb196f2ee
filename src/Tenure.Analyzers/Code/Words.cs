using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;

namespace Tenure.Analyzers;

/// <summary>
/// Splits names and texts into words: <c>_tempFile</c> and <c>/tmp/my-file.log</c> each have a significant one.
/// </summary>
internal static class Words
{
    // The names of one program are few and short, so this pattern is fast enough without a compiled form.
    private static readonly Regex Word = new("[A-Z]+(?![a-z])|[A-Z]?[a-z]+", RegexOptions.CultureInvariant);

    /// <summary>Whether the operation itself, not its parts, has one of the words in its name or text.</summary>
    /// <remarks>A cancellation token takes part in almost everything, and its name says nothing about a write.</remarks>
    public static bool Has(this IOperation operation, HashSet<string> words) =>
        !operation.Type.IsCancellationToken()
        && (operation.ConstantValue is { HasValue: true, Value: string text } ? text : operation.Named()?.Name) is { } name
        && Word.Matches(name).Cast<Match>().Any(word => words.Contains(word.Value.ToLowerInvariant()));
}
