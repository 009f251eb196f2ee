using System.Text.Json.Nodes;
using Spectre.Console;
using Tenure.Cli;
using Tenure.Cli.Output;
using Tenure.Simulator.Compare.Tuning;

namespace Tenure.Lab.Compare;

/// <summary>Shows what short and long election timeouts cost.</summary>
internal static class TimeoutReport
{
    public static int Run(bool json, CancellationToken cancellationToken)
    {
        Table table = new Table().RoundedBorder().AddColumns("heartbeat", "election timeout");
        foreach (string number in (string[])["leader dies: nobody leads for", "at most", "leader pauses: replaced in a minute"])
            table.AddColumn(new TableColumn(number).RightAligned());
        foreach (TimeoutChoice choice in TimeoutChoice.All())
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (json) Report.Json(Values(choice));
            else table.AddRow(Cells(choice));
        }

        if (json) return ExitCode.Done;
        Terminal.Create().Write(table);
        Console.WriteLine($"The leader pauses once a second, for up to {TimeoutChoice.MaxPause.TotalMilliseconds:0} ms.");
        return ExitCode.Done;
    }

    private static string[] Cells(TimeoutChoice choice) => [
        $"{choice.Heartbeat.TotalMilliseconds:0} ms",
        $"{choice.MinTimeout.TotalMilliseconds:0} to {choice.MaxTimeout.TotalMilliseconds:0} ms",
        $"{choice.WithoutLeader.Median:0} ms",
        $"{choice.WithoutLeader.Max:0} ms",
        $"{choice.Deposed} times",
    ];

    private static JsonObject Values(TimeoutChoice choice) => new()
    {
        ["heartbeatMs"] = choice.Heartbeat.TotalMilliseconds,
        ["leastTimeoutMs"] = choice.MinTimeout.TotalMilliseconds,
        ["mostTimeoutMs"] = choice.MaxTimeout.TotalMilliseconds,
        ["withoutLeaderMs"] = choice.WithoutLeader.Median,
        ["withoutLeaderMostMs"] = choice.WithoutLeader.Max,
        ["replacedInAMinute"] = choice.Deposed,
    };
}
