using System.CommandLine;
using System.Text.Json.Nodes;
using Spectre.Console;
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

    private static readonly Option<string?> TakeOut = new("--take-out")
    {
        Description = "Take the replica with this name or id out of all its elections, jobs and groups, until it is put back or restarts.",
        HelpName = "REPLICA",
    };

    private static readonly Option<string?> PutBack = new("--put-back") { Description = "Let it take part again.", HelpName = "REPLICA" };

    public static Command Create() => ElectionPlace.CreateCommand(
        "replicas", "List the .NET hosts that lead or wait, with their versions, or take one out.", RunAsync, TakeOut, PutBack);

    private static async Task<int> RunAsync(
        LeaderElection election, ElectionService service, ParseResult parsed, bool json, CancellationToken cancellationToken)
    {
        (string? takeOut, string? putBack) = (parsed.GetValue(TakeOut), parsed.GetValue(PutBack));
        if (takeOut is not null && putBack is not null) throw new UsageException("pass either --take-out or --put-back");
        using LeaderElection owner = election.OpenJob(await FindOwnerAsync(election, cancellationToken));
        ReplicaQuery query = new(owner, TimeProvider.System);
        ReplicaReport[] reports = await query.GetReportsAsync(cancellationToken);
        if (reports is [])
            throw new CommandFailedException($"no .NET host of '{election.Name}' responds {service.Place(parsed)}");
        if ((takeOut ?? putBack) is { } name)
        {
            ReplicaReport changed = await SetAsync(query, Find(reports, name), isTakenOut: takeOut is not null, cancellationToken);
            JsonObject values = new() { ["replica"] = changed.Names[0], ["takenOut"] = changed.IsTakenOut };
            Report.Line(json, $"'{OneLine.Of(changed.Names[0])}' is {(takeOut is null ? "put back" : "taken out")}", values);
            reports = [.. reports.Where(report => report.Id != changed.Id), changed];
        }
        else if (json) Array.ForEach(reports, report => Report.Json(Values(report)));
        else Terminal.Create().Write(Draw(reports));

        if (reports.Any(report => report.IsTakenOut == true) && !reports.Any(report => report is { HasWork: true, IsTakenOut: false }))
            Warning.Say("nothing runs: all replicas are taken out");
        return ExitCode.Done;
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
        Array.FindAll(reports, report => report.Names.Contains(name) || $"{report.Id}" == name) switch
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

    private static IEnumerable<string> Leads(ReplicaReport report) => report.Leaderships.Select(leadership => leadership.Election);

    private static IEnumerable<string> Waits(ReplicaReport report) => report.Candidacies!.Select(own => own.Election).Except(Leads(report));

    private static JsonObject Values(ReplicaReport report) => new()
    {
        ["replica"] = report.Names[0],
        ["id"] = $"{report.Id}",
        ["version"] = report.Version,
        ["tenureVersion"] = report.TenureVersion,
        ["takenOut"] = report.IsTakenOut,
        ["leads"] = new JsonArray([.. Leads(report).Select(name => JsonValue.Create(name))]),
        ["waits"] = new JsonArray([.. Waits(report).Select(name => JsonValue.Create(name))]),
    };

    private static Table Draw(ReplicaReport[] reports)
    {
        Table table = new Table().RoundedBorder().AddColumns("replica", "version", "taken out", "leads", "waits for");
        foreach (ReplicaReport report in reports)
        {
            string isOut = report.IsTakenOut == true ? "yes" : "";
            string[] cells = [report.Names[0], report.Version, isOut, string.Join(", ", Leads(report)), string.Join(", ", Waits(report))];
            table.AddRow([.. cells.Select(cell => OneLine.Of(cell).EscapeMarkup())]);
        }

        return table;
    }
}
