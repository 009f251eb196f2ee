using System.CommandLine;
using Tenure.Cli.Backends;
using Tenure.Cli.Leader;
using Tenure.Cli.Output;

namespace Tenure.Cli.Observe;

/// <summary>Shows the leader of an election and every change.</summary>
internal static class ObserveCommand
{
    public static Command Create() => ElectionPlace.CreateCommand(
        "observe", "Show the leader of an election and every change, until Ctrl-C.", RunAsync);

    private static async Task<int> RunAsync(
        LeaderElection election, ElectionService service, ParseResult parsed, bool json, CancellationToken cancellationToken)
    {
        string name = election.Name;
        string place = service.Place(parsed);
        await foreach (LeaderInfo? leader in election.ObserveAsync(cancellationToken))
            Report.Line(json, LeaderCommand.Describe(name, leader, place), LeaderCommand.Values(name, leader));
        return ExitCode.Done;
    }
}
