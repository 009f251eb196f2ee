using System.CommandLine;
using System.Text.Json.Nodes;
using Tenure.Cli.Backends;
using Tenure.Cli.Output;
using Tenure.Jobs;
using Tenure.Replicas;
using Tenure.Startup;

namespace Tenure.Cli.Replicas;

/// <summary>Lists the hosts of an application or an election, and takes one out or puts it back.</summary>
internal static class ReplicasCommand
{
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromSeconds(30);

    private static readonly Option<string[]> TakeOut = new("--take-out")
    {
        Description = "Take the replica with this name or id out of all its elections, jobs and groups, until it is put back or restarts.",
        HelpName = "REPLICA",
    };

    private static readonly Option<string[]> PutBack =
        new("--put-back") { Description = "Let it take part again. Both can be repeated, and this comes first.", HelpName = "REPLICA" };

    public static Command Create() => ElectionPlace.CreateCommand(
        "replicas", "List the .NET hosts that lead or wait, with their versions, or take one out.", RunAsync, TakeOut, PutBack);

    private static async Task<int> RunAsync(
        LeaderElection election, ElectionService service, ParseResult parsed, bool json, CancellationToken cancellationToken)
    {
        using LeaderElection owner = election.OpenJob(await FindOwnerAsync(election, cancellationToken));
        ReplicaQuery query = new(owner, TimeProvider.System);
        ReplicaReport[] reports = await query.GetReportsAsync(cancellationToken);
        if (reports is []) throw new CommandFailedException($"no .NET host of '{election.Name}' responds {service.Place(parsed)}");
        ReplicaReport[] putBack = FindAll(PutBack), takeOut = FindAll(TakeOut);
        if (putBack.Intersect(takeOut).FirstOrDefault() is { } both)
            throw new UsageException($"'{OneLine.Of(both.Names[0])}' cannot be both taken out and put back");
        await ChangeAsync(putBack, isTakenOut: false);
        await ChangeAsync(takeOut, isTakenOut: true);
        if (putBack is [] && takeOut is []) Array.ForEach(reports, report => Print(report, json));

        if (reports.Any(report => report.IsTakenOut == true) && !reports.Any(report => report is { HasWork: true, IsTakenOut: false }))
            Warning.Say("nothing runs: all replicas are taken out");
        return ExitCode.Done;

        ReplicaReport[] FindAll(Option<string[]> flag) => [.. (parsed.GetValue(flag) ?? []).Select(name => Find(reports, name)).Distinct()];

        async Task ChangeAsync(ReplicaReport[] replicas, bool isTakenOut)
        {
            var changes = replicas.Select(replica => SetAsync(query, replica, isTakenOut, cancellationToken));
            await foreach (Task<ReplicaReport> change in Task.WhenEach(changes))
            {
                ReplicaReport changed = await change;
                JsonObject values = new() { ["replica"] = changed.Names[0], ["takenOut"] = isTakenOut };
                Report.Line(json, $"'{OneLine.Of(changed.Names[0])}' is {(isTakenOut ? "taken out" : "put back")}", values);
                reports = [.. reports.Where(report => report.Id != changed.Id), changed];
            }
        }
    }

    /// <summary>The replicas of an <c>AddTenure</c> have one list for all its works.</summary>
    private static async Task<string> FindOwnerAsync(LeaderElection election, CancellationToken cancellationToken)
    {
        using LeaderElection shared = election.OpenJob(ApplicationsRecord.Election);
        try
        {
            Applications known = (await new ApplicationsRecord(shared).ReadAsync(cancellationToken)).State;
            return known.Owners.GetValueOrDefault(election.Name)?.Application ?? election.Name;
        }
        catch (LeaderElectionException refusal) when (!refusal.IsTransient)
        {
            // A plain election needs no permission for that record.
            return election.Name;
        }
    }

    private static ReplicaReport Find(ReplicaReport[] reports, string name) =>
        Array.FindAll(reports, report => report.Names.Contains(name) || $"{report.Id}" == name
            || report.Candidacies!.Any(candidacy => candidacy.CandidateId == name)) switch
        {
            [var only] => only,
            [] => throw new UsageException($"no replica '{name}' responds; leave out the flag to list them"),
            var all => throw new UsageException($"'{name}' is ambiguous; pass one of {string.Join(", ", all.Select(each => each.Id))}"),
        };

    private static async Task<ReplicaReport> SetAsync(
        ReplicaQuery query, ReplicaReport replica, bool isTakenOut, CancellationToken cancellationToken)
    {
        Task<bool> accepted = query.TrySetAsync(replica.Id, isTakenOut, cancellationToken);
        if (await Task.WhenAny(accepted, Task.Delay(CommandTimeout, cancellationToken)) == accepted && await accepted)
            return replica with { IsTakenOut = isTakenOut };
        cancellationToken.ThrowIfCancellationRequested();
        throw new CommandFailedException($"'{OneLine.Of(replica.Names[0])}' no longer responds; the change may still take effect");
    }

    private static void Print(ReplicaReport report, bool json)
    {
        string[] leads = [.. report.Leaderships.Select(leadership => leadership.Election)];
        string[] waits = [.. report.Candidacies!.Select(candidacy => candidacy.Election).Except(leads)];
        string[] roles = [.. leads.Select(name => $"leads '{name}'"), .. waits.Select(name => $"waits for '{name}'")];
        string state = string.Join(", ", roles.Prepend(report.IsTakenOut == true ? "is taken out" : "runs"));
        Report.Line(json, OneLine.Of($"'{report.Names[0]}' (version {report.Version}) {state}"), new()
        {
            ["replica"] = report.Names[0],
            ["id"] = $"{report.Id}",
            ["version"] = report.Version,
            ["tenureVersion"] = report.TenureVersion,
            ["takenOut"] = report.IsTakenOut,
            ["leads"] = new JsonArray([.. leads.Select(name => JsonValue.Create(name))]),
            ["waits"] = new JsonArray([.. waits.Select(name => JsonValue.Create(name))]),
        });
    }
}
