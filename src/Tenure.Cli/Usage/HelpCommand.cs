using System.CommandLine;

namespace Tenure.Cli.Usage;

/// <summary>Shows the help of a command, or the options of the backends.</summary>
internal static class HelpCommand
{
    private const string Backends = "backends";

    public static Command Create()
    {
        Argument<string[]> topic = new("TOPIC")
        {
            Description = $"A command, such as run or fence put, or {Backends}.",
            Arity = ArgumentArity.ZeroOrMore,
        };
        Command command = new("help", "Show the help of a command, or the options of the backends.") { topic };
        command.SetAction(parsed => Console.Out.Write(Page(parsed.RootCommandResult.Command, parsed.GetValue(topic) ?? [])));
        return command;
    }

    /// <exception cref="CommandFailedException">There is no such topic.</exception>
    public static string Page(Command root, string[] topic)
    {
        if (topic is [Backends]) return HelpText.ForConsole().OfBackends();
        Command command = root;
        foreach (string word in topic)
        {
            Command[] below = [.. command.Subcommands.Where(each => !each.Hidden)];
            IEnumerable<string> known = below.Select(each => each.Name).Concat(command == root ? [Backends] : []);
            string hint = Nearest.To(word, known) is { } nearest ? $"; did you mean '{nearest}'?" : "";
            command = Array.Find(below, each => each.Name == word) ?? throw new UsageException(
                $"'tenure help' has no topic '{string.Join(' ', topic)}'{hint} (see tenure --help)");
        }

        return HelpText.ForConsole().Of(command);
    }
}
