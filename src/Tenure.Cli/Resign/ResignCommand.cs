using System.CommandLine;
using System.Text.Json.Nodes;
using Tenure.Cli.Backends;
using Tenure.Cli.Leader;
using Tenure.Cli.Output;
using Tenure.Groups;

namespace Tenure.Cli.Resign;

/// <summary>
/// Ends the present leadership from outside. The next candidate may lead before the former leader learns of it, so a
/// <see cref="DepositionNotice"/> makes its work wait.
/// </summary>
internal static class ResignCommand
{
    private static readonly Option<bool> Force = new("--force")
    {
        Description = "Let the next leader start at once, without waiting for this one's work to end. Use it if the leader is dead.",
    };

    public static Command Create() => ElectionPlace.CreateCommand(
        "resign", "Revoke the current leadership of an election. The exit code is 1 if nobody leads.", RunAsync, Force);

    private static async Task<int> RunAsync(
        LeaderElection election, ElectionService service, ParseResult parsed, bool json, CancellationToken cancellationToken)
    {
        string name = election.Name;
        LeaderInfo? leader = await election.GetLeaderAsync(cancellationToken);
        // The end of a claim would move no partition, but could admit a leader that may not read the group's record.
        if (leader is not null && NameClaim.IsGroup(leader))
            throw new CommandFailedException($"'{name}' is a group and has no leader; use `tenure partitions {name} --drain MEMBER`");
        if (leader is not null && !parsed.GetValue(Force)) await NotifySuccessorAsync(election, leader, cancellationToken);
        LeaderInfo former = await election.DeposeAsync(cancellationToken)
            ?? throw new CommandFailedException(LeaderCommand.Describe(name, leader: null, service.Place(parsed)));
        Report.Line(
            json,
            $"'{former.CandidateId}' no longer leads '{election.Name}' (token {former.TokenNumber})",
            new JsonObject { ["election"] = election.Name, ["resigned"] = former.CandidateId, ["token"] = former.TokenNumber });
        return ExitCode.Done;
    }

    private static async Task NotifySuccessorAsync(LeaderElection election, LeaderInfo leader, CancellationToken cancellationToken)
    {
        try
        {
            await new DepositionNotice(election).WriteAsync(leader, cancellationToken);
        }
        catch (LeaderElectionException exception)
        {
            Warning.Say($"the next leader cannot be told to wait, so it may run beside '{leader.CandidateId}': {exception.Message}");
        }
    }
}
