using System.CommandLine;
using System.Text.Json.Nodes;
using Tenure.Cli.Clients;
using Tenure.Cli.Output;
using Tenure.Cli.Parsing;

namespace Tenure.Cli.Transfer;

/// <summary>Moves the cluster's leadership from one member to another.</summary>
internal static class TransferCommand
{
    // A successor that is behind must first receive the missing data.
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(5);

    public static Command Create()
    {
        Option<string[]> endpoints = CommonOptions.Endpoints();
        var to = new Option<string>("--to")
        {
            Description = "The next leader; by default the next member that responds.",
            HelpName = "NAME|ID",
        };
        Option<bool> json = CommonOptions.Json();
        var command = new Command("transfer", "Move the cluster's leadership to another member.") { to, endpoints, json };
        command.SetAction((parsed, cancellationToken) => RunAsync(
            parsed.GetValue(endpoints)!, parsed.GetValue(to), parsed.GetValue(json), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(string[] endpoints, string? to, bool json, CancellationToken cancellationToken)
    {
        using ClusterClient client = ClusterClient.Open(endpoints);
        LeaderTransfer transfer = await LeaderTransfer.RunAsync(
            client, await client.ViewAsync(cancellationToken), to, WaitTimeout, cancellationToken);
        double milliseconds = Math.Round(transfer.Took.TotalMilliseconds, 1);
        Report.Line(
            json,
            $"'{transfer.From.Title}' handed over to '{transfer.To.Title}' in {milliseconds} ms",
            new JsonObject { ["from"] = transfer.From.Title, ["to"] = transfer.To.Title, ["tookMs"] = milliseconds });
        return ExitCode.Done;
    }
}
