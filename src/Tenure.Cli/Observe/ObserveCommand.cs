using System.CommandLine;
using Tenure.Cli.Backends;
using Tenure.Cli.Leader;
using Tenure.Cli.Output;
using Tenure.Cli.Parsing;

namespace Tenure.Cli.Observe;

/// <summary>Shows the leader of an election and every change.</summary>
internal static class ObserveCommand
{
    public static Command Create()
    {
        Argument<string> election = CommonOptions.Election();
        Option<bool> json = CommonOptions.Json();
        var command = new Command("observe", "Show the leader of an election and every change, until Ctrl-C.") { election, json };
        ElectionPlace.AddTo(command);
        command.SetAction((parsed, cancellationToken) =>
            RunAsync(ElectionPlace.Of(parsed), parsed, parsed.GetValue(election)!, parsed.GetValue(json), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        ElectionService service, ParseResult parsed, string name, bool json, CancellationToken cancellationToken)
    {
        using LeaderElection election = service.Open(parsed, name, options: null);
        string place = service.Place(parsed);
        await foreach (LeaderInfo? leader in election.ObserveAsync(cancellationToken))
            Report.Line(json, LeaderCommand.Describe(name, leader, place), LeaderCommand.Values(name, leader));
        return ExitCode.Done;
    }
}
