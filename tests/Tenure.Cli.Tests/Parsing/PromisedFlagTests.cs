using System.CommandLine;

namespace Tenure.Cli.Tests.Parsing;

/// <summary>Scripts that were written for a release go on working: what it took is still taken.</summary>
public sealed class PromisedFlagTests
{
    [Fact]
    public void No_command_or_flag_of_the_previous_release_is_gone() =>
        File.ReadAllLines(Testing.Released.Previous["flags.txt"]).Where(line => !IsTaken(line.Split(' '))).ShouldBeEmpty();

    private static bool IsTaken(string[] words)
    {
        Command command = CommandLine.Parse([.. words[..^1], "--help"], out _).CommandResult.Command;
        string[] path = [.. Path(command).Reverse()];
        return path.SequenceEqual(words.SkipLast(1)) && Flags(command).Contains(words[^1]);
    }

    private static IEnumerable<string> Path(Command command) =>
        command is RootCommand ? [] : Path(command.Parents.OfType<Command>().First()).Prepend(command.Name);

    /// <summary>Help and the version are the root's.</summary>
    private static IEnumerable<string> Flags(Command command) =>
        command.Options.Select(option => option.Name).Concat(command is RootCommand ? [] : ["--help"]);
}
