using System.Text.Json.Nodes;
using Spectre.Console;
using Tenure.Cli;
using Tenure.Cli.Output;
using Tenure.Simulator.Compare.Tuning;

namespace Tenure.Lab.Compare;

/// <summary>Shows which failures a cluster of each size survives.</summary>
internal static class SizeReport
{
    private const int Max = 7;

    public static int Run(bool json, CancellationToken cancellationToken)
    {
        Table table = new Table().RoundedBorder()
            .AddColumns("members", "majority", "one killed", "two killed", "three killed", "network cut in half");
        for (int members = 1; members <= Max; members++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            ClusterSize size = ClusterSize.Try(members);
            if (json) Report.Json(Values(size));
            else table.AddRow(Cells(size));
        }

        if (!json) Terminal.Create().Write(table);
        return ExitCode.Done;
    }

    private static string[] Cells(ClusterSize size) => [
        $"{size.Members}",
        $"{size.Quorum}",
        .. size.LeadsWithout.Select((leads, index) => index < size.Members ? Words(leads) : ""),
        size.SmallerSide == 0 ? "" : $"{size.SmallerSide} and {size.Members - size.SmallerSide}: {Words(size.LeadsWhenCut)}",
    ];

    private static string Words(bool leads) => leads ? "[green]a leader[/]" : "[red]NO leader[/]";

    private static JsonObject Values(ClusterSize size) => new()
    {
        ["members"] = size.Members,
        ["majority"] = size.Quorum,
        ["leadsWithoutOne"] = size.LeadsWithout[0],
        ["leadsWithoutTwo"] = size.LeadsWithout[1],
        ["leadsWithoutThree"] = size.LeadsWithout[2],
        ["leadsWhenCutInHalf"] = size.SmallerSide > 0 ? size.LeadsWhenCut : null,
    };
}
