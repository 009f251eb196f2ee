using System.CommandLine;
using Tenure.Cli.Output;
using Tenure.Cli.Parsing;

namespace Tenure.Cli.Fences;

/// <summary>Shows the state of a fence.</summary>
internal static class FenceStatusCommand
{
    public static Command Create()
    {
        var directory = new Argument<string>("DIR")
        {
            Description = "The directory with the fence.",
            CustomParser = result => CommonOptions.NotEmpty(result, "DIR"),
        };
        Option<bool> json = CommonOptions.Json();
        var command = new Command("status", "Show the fence's election or group, and its highest token.") { directory, json };
        command.SetAction((parsed, cancellationToken) => RunAsync(parsed.GetValue(directory)!, parsed.GetValue(json), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(string path, bool json, CancellationToken cancellationToken)
    {
        FenceReport status = await FenceReport.ReadAsync(FencedDirectory.Open(path), cancellationToken);
        Report.Line(json, status.Describe(), status.Values());
        return ExitCode.Done;
    }
}
