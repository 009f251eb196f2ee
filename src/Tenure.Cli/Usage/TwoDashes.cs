using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Parsing;

namespace Tenure.Cli.Usage;

/// <summary>
/// Checks the order of the arguments of <c>tenure run</c>. The election and the options come first, then two dashes,
/// then the command. The dashes are optional if the command has no options. Otherwise an option could belong to either
/// program.
/// </summary>
internal static class TwoDashes
{
    /// <summary>What is wrong; null if nothing is.</summary>
    public static string? Problem(ParseResult parsed)
    {
        if (parsed.CommandResult.Command.Name != "run" || parsed.Action is HelpAction) return null;

        Token[] before = [.. parsed.Tokens.TakeWhile(token => token.Type != TokenType.DoubleDash)];
        Token[] words = [.. before.Where(token => parsed.CommandResult.Tokens.Contains(token, ReferenceEqualityComparer.Instance))];
        if (words.Length == 0)
            return before.Length < parsed.Tokens.Count ? "ELECTION is missing: write it before -- (see tenure run --help)" : null;
        if (words.Length == 1 || words.Take(2).Any(IsFlag)) return null;

        // The message does not repeat the option, because it may contain a secret of the command.
        (string election, Token command) = (words[0].Value, words[1]);
        return before.SkipWhile(token => token != command).Any(IsFlag)
            ? $"an option after '{command.Value}' could belong to tenure or to the command: "
                + $"write tenure run {election} [tenure's options] -- {command.Value} [its options]"
            : null;
    }

    private static bool IsFlag(Token token) => token.Type == TokenType.Option || token.Value.StartsWith('-');
}
