using System.CommandLine;
using System.Text.Json.Nodes;
using Tenure.Cli.Output;
using Tenure.Cli.Backends;
using Tenure.Cli.Schedules;
using Tenure.Groups;

namespace Tenure.Cli.Leader;

/// <summary>Shows the leader of an election.</summary>
internal static class LeaderCommand
{
    public static Command Create() => ElectionPlace.CreateCommand(
        "leader", "Show the leader of an election. The exit code is 6 if nobody leads.", RunAsync);

    /// <summary>
    /// Describes the leader. If there is none, the text names the place, because an election of the same name may have
    /// a leader elsewhere.
    /// </summary>
    public static string Describe(string election, LeaderInfo? leader, string place) => leader is null
        ? $"nobody leads '{election}' {place}"
        : $"'{leader.CandidateId}' leads '{election}' with token {leader.TokenNumber}";

    public static JsonObject Values(string election, LeaderInfo? leader) => new()
    {
        ["election"] = election,
        ["leader"] = leader?.CandidateId,
        ["token"] = leader?.TokenNumber,
    };

    private static async Task<int> RunAsync(
        LeaderElection election, ElectionService service, ParseResult parsed, bool json, CancellationToken cancellationToken)
    {
        string name = election.Name;
        LeaderInfo? leader = await GetLeaderAsync(election, service, parsed, cancellationToken);
        int members = await new GroupExclusion(election)
            .CountMembersAsync(seat => seat.GetLeaderAsync(cancellationToken).AsTask(), cancellationToken);
        if (members > 0)
        {
            JsonObject values = Values(name, leader: null);
            values["members"] = members;
            string count = members == 1 ? "1 member" : $"{members} members";
            Report.Line(json, $"'{name}' runs as a group of {count}; `tenure partitions {name}` shows the owners", values);
            return ExitCode.NoLeader;
        }

        // The claim of a group can outlast its last member.
        if (leader is not null && NameClaim.IsGroup(leader)) leader = null;
        string? vacancy = leader is null && !json ? await ScheduleCommand.ExplainVacancyAsync(election, cancellationToken) : null;
        Report.Line(json, vacancy ?? Describe(name, leader, service.Place(parsed)), Values(name, leader));
        return leader is null ? ExitCode.NoLeader : ExitCode.Done;
    }

    public static async Task<LeaderInfo?> GetLeaderAsync(
        LeaderElection election, ElectionService service, ParseResult parsed, CancellationToken cancellationToken)
    {
        try
        {
            return await election.GetLeaderAsync(cancellationToken);
        }
        catch (LeaderElectionException exception) when (exception.IsTransient)
        {
            throw await ExplainAsync(exception, election.Name, service, parsed, cancellationToken);
        }
    }

    /// <summary>Says so if a whole cluster does not respond. The failure itself blames only the last member that was queried.</summary>
    public static async Task<Exception> ExplainAsync(
        LeaderElectionException failure, string name, ElectionService service, ParseResult parsed, CancellationToken cancellationToken) =>
        await service.OutageAsync(parsed, cancellationToken) is { } outage
            ? new CommandFailedException($"Election '{name}': {outage}")
            : failure;
}
