using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Parsing;

namespace Tenure.Cli.Usage;

/// <summary>Describes an error in the arguments in one line: the argument, and the rule that it breaks.</summary>
internal static class UsageProblem
{
    public static string Describe(ParseResult parsed)
    {
        Command command = parsed.CommandResult.Command;
        if (UnknownWord(parsed) is { } word) return DescribeUnknown(word, command);

        // Our own parsers write complete messages. We use the library's message only for errors that it describes
        // better, such as a missing value.
        ParseError? first = parsed.Errors.FirstOrDefault(error => error.SymbolResult is not CommandResult) ?? parsed.Errors[0];
        return first.SymbolResult is CommandResult && command.Subcommands.Any(sub => !sub.Hidden)
            ? $"'{Path(command)}' needs a command after it: {string.Join(", ", Visible(command.Subcommands))}"
            : $"{first.Message.TrimEnd('.')} (see {Path(command)} --help)";
    }

    /// <summary>
    /// Whether the arguments name a command that does not exist. The library would show the help of another command
    /// instead.
    /// </summary>
    public static bool HasUnknownCommand(ParseResult parsed) =>
        parsed.CommandResult.Command.Subcommands.Count > 0 && parsed.UnmatchedTokens.Any(word => !word.StartsWith('-'));

    /// <summary>
    /// Whether an unknown flag would count as an argument, such as an election's name. Only an argument after -- may
    /// begin with a dash.
    /// </summary>
    public static bool HasUnknownFlag(ParseResult parsed) => parsed.Action is not HelpAction && UnknownFlags(parsed).Any();

    private static string? UnknownWord(ParseResult parsed) => UnknownFlags(parsed).Concat(parsed.UnmatchedTokens).FirstOrDefault();

    private static IEnumerable<string> UnknownFlags(ParseResult parsed)
    {
        int behindDashes = parsed.Tokens.SkipWhile(token => token.Type != TokenType.DoubleDash).Skip(1).Count();
        IEnumerable<string> arguments = parsed.CommandResult.Tokens.SkipLast(behindDashes).Select(token => token.Value);
        return parsed.UnmatchedTokens.Concat(arguments).Where(word => word.StartsWith('-') && word != "-");
    }

    private static string DescribeUnknown(string word, Command command)
    {
        bool isFlag = word.StartsWith('-');
        IEnumerable<string> known = isFlag
            ? Visible(command.Options).Append("--help")
            : Visible(command.Subcommands);
        string kind = isFlag ? "flag" : command.Subcommands.Count > 0 ? "command" : "argument";
        string hint = Nearest.To(word, known) is { } nearest ? $"; did you mean '{nearest}'?" : "";
        return $"'{Path(command)}' has no {kind} '{word}'{hint} (see {Path(command)} --help)";
    }

    private static IEnumerable<string> Visible(IEnumerable<Symbol> symbols) =>
        symbols.Where(symbol => !symbol.Hidden).Select(symbol => symbol.Name);

    public static string Path(Command command) => command is RootCommand
        ? "tenure"
        : $"{Path(command.Parents.OfType<Command>().First())} {command.Name}";
}
