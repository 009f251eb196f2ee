using System.CommandLine;
using Tenure.Cli.Output;
using Tenure.Cli.Parsing;
using Tenure.Cli.Processes;

namespace Tenure.Cli.Fences;

/// <summary>Creates a fence. This is a separate command, because a missing record must never count as an empty one.</summary>
internal static class FenceProvisionCommand
{
    public static Command Create()
    {
        var directory = new Argument<string>("DIR")
        {
            Description = "The directory. It is created if it does not exist.",
            CustomParser = result => CommonOptions.NotEmpty(result, "DIR"),
        };
        Option<string?> scope = CommonOptions.Value(
            "--scope", "ELECTION", "The election whose tokens the fence accepts; by default the directory's name.", CommonOptions.Name);
        Option<string?> group = CommonOptions.Value(
            "--group",
            "GROUP",
            "The group whose partitions' tokens the fence accepts. Each partition gets a subdirectory.",
            CommonOptions.Name);
        Option<bool> onlyHere = CommonOptions.OnlyThisMachine(), json = CommonOptions.Json();
        var command = new Command("provision", "Create the fence of a directory, once.") { directory, scope, group, onlyHere, json };
        command.Validators.Add(result =>
        {
            if (result.GetResult(scope) is not null && result.GetResult(group) is not null)
                result.AddError("set either --scope or --group");
        });
        command.SetAction((parsed, cancellationToken) => RunAsync(
            parsed.GetValue(directory)!,
            parsed.GetValue(group) is { } name ? GroupScope.Of(name, "") : parsed.GetValue(scope),
            new FencedDirectoryOptions { OnlyThisMachine = parsed.GetValue(onlyHere) },
            parsed.GetValue(json),
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        string path, string? scope, FencedDirectoryOptions options, bool json, CancellationToken cancellationToken)
    {
        try
        {
            bool isThere = FencedDirectory.Create(path, options: null).IsProvisioned;
            string? former = isThere ? (await FencedDirectory.Open(path).GetStatusAsync(cancellationToken)).Scope : null;
            scope ??= former ?? Path.GetFileName(Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)));
            FencedDirectory directory = await FencedDirectory.ProvisionAsync(path, scope, options, cancellationToken);
            FenceReport status = await FenceReport.ReadAsync(directory, cancellationToken);
            Report.Line(
                json,
                scope == former
                    ? $"{directory.Path} already has a fence: {status.Describe()}"
                    : $"{directory.Path} accepts the tokens of {status.Owners}",
                status.Values());
            return ExitCode.Done;
        }
        catch (Exception exception) when (NamedDirectory.IsAboutThePath(exception)
            || exception is FenceException { Problem: FenceProblem.SharedDisk })
        {
            throw NamedDirectory.Refusal("directory", path, exception);
        }
    }
}
