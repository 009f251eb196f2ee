using System.CommandLine;
using System.Text.Json.Nodes;
using Spectre.Console;
using Tenure.Cli.Clients;
using Tenure.Cli.Doctor;
using Tenure.Cli.Output;
using Tenure.Cli.Parsing;
using Tenure.Wire.Protos;

namespace Tenure.Cli.Status;

/// <summary>Shows the members of a cluster, including those that do not respond.</summary>
internal static class StatusCommand
{
    public static Command Create()
    {
        Option<string[]> endpoints = CommonOptions.Endpoints();
        Option<bool> json = CommonOptions.Json();
        var command = new Command("status", "Show the cluster's members. The exit code is 1 if nobody leads the cluster.")
        {
            endpoints, json,
        };
        command.SetAction((parsed, cancellationToken) => RunAsync(parsed.GetValue(endpoints)!, parsed.GetValue(json), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(string[] endpoints, bool json, CancellationToken cancellationToken)
    {
        using ClusterClient client = ClusterClient.Open(endpoints);
        ClusterView view = await client.ViewAsync(cancellationToken);
        TimeSpan?[] timeouts = await Task.WhenAll(
            view.Members.Select(member => AutoTimeoutAsync(client.AnonymousAccess, member, cancellationToken)));
        if (json)
        {
            foreach ((MemberView member, TimeSpan? timeout) in view.Members.Zip(timeouts)) Report.Json(Values(member, timeout));
        }
        else
        {
            Terminal.Create().Write(Draw(view, timeouts));
        }

        // Each member repeats the alarms of all, in etcd's words: "memberID:1 alarm:NOSPACE ".
        IEnumerable<string> errors = view.Members.SelectMany(member => member.Response.Status?.Errors ?? []);
        foreach (string alarm in errors.SelectMany(error => error.Split("alarm:").Skip(1)).Select(name => name.Trim()).Distinct())
            Warning.Say($"the cluster has the alarm {alarm} and refuses writes; `tenure doctor` says what to do");

        foreach (MemberView member in view.Members.Where(member => member.Response.WriteProblem is not null))
            Warning.Say($"{member.Title} {member.Response.WriteProblem!.Predicate}; `tenure doctor` says what to do");

        if (view.Leader is not null) return ExitCode.Done;
        throw new CommandFailedException(view.Members.Any(member => member.IsReachable)
            ? view.LostQuorum ?? "nobody leads the cluster"
            : $"no member responds at {string.Join(", ", client.Endpoints)}; use --endpoints to set the members' URLs"
                + (client.Endpoints.Any(url => url.StartsWith("https", StringComparison.Ordinal))
                    ? ", and ETCDCTL_CACERT, ETCDCTL_CERT and ETCDCTL_KEY for TLS"
                    : ""));
    }

    /// <summary>Reads a member's election timeout from its metrics; null if it is fixed or not available.</summary>
    private static async Task<TimeSpan?> AutoTimeoutAsync(
        EtcdOptions access, MemberView member, CancellationToken cancellationToken)
    {
        if (!member.IsReachable || !access.TryReach(member.Response.Url, out Uri? address)) return null;
        using var pages = new ServerPages(address!, access.AttemptTimeout, access.LoadSecurity());
        string? page = (await pages.ReadAsync("/metrics", cancellationToken)).Value;
        if (page is null) return null;

        ServerTiming timing = ServerTiming.Of(Metrics.Read(page));
        return timing.Ceiling is null ? null : timing.ElectionTimeout;
    }

    private static Table Draw(ClusterView view, TimeSpan?[] timeouts)
    {
        Table table = new Table().RoundedBorder().AddColumns("id", "name", "endpoint", "leads");
        foreach (string number in (string[])["term", "index", "revision", "size", "latency"])
            table.AddColumn(new TableColumn(number).RightAligned());
        bool isTuned = timeouts.Any(timeout => timeout is not null);
        if (isTuned) table.AddColumn(new TableColumn("timeout").RightAligned());
        foreach ((MemberView member, TimeSpan? timeout) in view.Members.Zip(timeouts))
        {
            string id = member.Id == 0 ? "" : $"{member.Id:x}";
            string[] cells = member.Response.Status is { } status
                ? Cells(member, status)
                : [$"[red]unreachable[/]: {OneLine.Of(member.Response.Problem!).EscapeMarkup()}", "", "", "", "", ""];
            if (isTuned) cells = [.. cells, timeout is { } time ? $"{time.TotalMilliseconds:0} ms" : ""];
            table.AddRow([id, member.Name.EscapeMarkup(), member.Response.Url.EscapeMarkup(), .. cells]);
        }

        return table;
    }

    private static string[] Cells(MemberView member, StatusResponse status) => [
        member.Response.WriteProblem is { } fault ? $"[red]{(member.IsLeader ? "yes, " : "")}{fault.HealthReason}[/]"
            : member.IsLeader ? "[green]yes[/]" : "",
        $"{status.RaftTerm}",
        $"{status.RaftIndex}",
        $"{status.Header.Revision}",
        $"{status.DbSize / 1024.0:0.#} KiB",
        $"{member.Response.Latency.TotalMilliseconds:0.0} ms",
    ];

    private static JsonObject Values(MemberView member, TimeSpan? timeout) => new()
    {
        ["id"] = member.Id == 0 ? null : $"{member.Id:x}",
        ["name"] = member.Name,
        ["endpoint"] = member.Response.Url,
        ["reachable"] = member.IsReachable,
        ["leader"] = member.IsLeader,
        ["term"] = member.Response.Status?.RaftTerm,
        ["raftIndex"] = member.Response.Status?.RaftIndex,
        ["revision"] = member.Response.Status?.Header.Revision,
        ["dbSize"] = member.Response.Status?.DbSize,
        ["latencyMs"] = member.IsReachable ? Math.Round(member.Response.Latency.TotalMilliseconds, 1) : null,
        ["problem"] = member.Response.Problem,
        ["autoElectionTimeoutMs"] = timeout is { } time ? Math.Round(time.TotalMilliseconds) : null,
        ["conditions"] = new JsonArray([.. member.Response.Conditions.Select(text => JsonValue.Create(text.Name))]),
    };
}
