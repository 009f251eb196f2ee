using System.Text.RegularExpressions;

namespace Tenure.EndToEnd.Tests.Etcdctl;

/// <summary>Runs commands of one etcdctl, and knows which of those in its help it has not run yet.</summary>
internal sealed partial class Tour(string program, Dictionary<string, string> variables)
{
    private readonly List<string> _done = [];

    /// <summary>etcdctl's variables, which count from the next command on.</summary>
    public Dictionary<string, string> Variables => variables;

    /// <summary>Runs a command that must succeed and print these words, and returns all that it printed.</summary>
    public async Task<string> RunAsync(string line, string expected, string input = "")
    {
        CommandOutput output = await TryAsync(line, input);
        output.ShouldSucceed(line);
        $"{output.Text}\n{output.ErrorText}".ShouldContain(expected, customMessage: line);
        return output.Text;
    }

    public Task<CommandOutput> TryAsync(string line, string input = "")
    {
        _done.Add(line);
        return Command.RunAsync(program, Arguments(line), input, variables, within: 3 * Eventually.Deadline);
    }

    /// <summary>Runs a command that does not end by itself, until it has printed a line.</summary>
    public async Task RunUntilAsync(string line, string expected)
    {
        await using ChildProcess running = Start(line);
        await running.Output.WaitForAsync(printed => printed == expected, $"{line} prints {expected}");
    }

    public ChildProcess Start(string line)
    {
        _done.Add(line);
        return ChildProcess.Start(program, Arguments(line), variables);
    }

    public async Task<string[]> NotRunAsync() =>
    [
        .. CommandInHelp().Matches((await RunAsync("help", "COMMANDS:")).Split("COMMANDS:")[1])
            .Select(match => match.Groups[1].Value)
            .Where(command => !_done.Any(line => $"{line} ".StartsWith($"{command} ", StringComparison.Ordinal))),
    ];

    private static string[] Arguments(string line) => [.. Testing.Elections.Etcdctl.LongTimeouts, .. line.Split(' ')];

    [GeneratedRegex(@"^\t([a-z][a-z -]*)\t", RegexOptions.Multiline)]
    private static partial Regex CommandInHelp();
}
