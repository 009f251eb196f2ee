using System.CommandLine;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using Tenure.Cli.Output;
using Tenure.Cli.Parsing;

namespace Tenure.Cli.Fences;

/// <summary>Passes standard input to a file of a fenced directory, with a token. `put` and `append` differ only in how.</summary>
internal static class FenceWriteCommand
{
    public delegate Task Write(string fileName, ReadOnlyMemory<byte> content, FencingToken token, CancellationToken cancellationToken);

    public static Command Create(string name, string description, Func<FencedDirectory, Write> write)
    {
        var file = new Argument<string>("DIR/FILE")
        {
            Description = "The file, in a directory with a fence.",
            CustomParser = result => CommonOptions.NotEmpty(result, "DIR/FILE"),
        };
        FenceTokenOptions token = new();
        Option<string?> ledger = CommonOptions.Ledger();
        Option<bool> json = CommonOptions.Json();
        var command = new Command(name, description) { file };
        foreach (Option option in token.All) command.Add(option);
        command.Add(ledger);
        command.Add(json);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            using ILoggerFactory loggers = CommandLoggers.Create(parsed.GetValue(ledger));
            return await RunAsync(
                parsed.GetValue(file)!,
                token.Read(parsed),
                write,
                parsed.GetValue(json),
                loggers.CreateLogger<IFence>(),
                cancellationToken);
        });
        return command;
    }

    private static async Task<int> RunAsync(
        string file, Func<FencedDirectory, CancellationToken, Task<FencingToken>> tokenFor, Func<FencedDirectory, Write> write, bool json,
        ILogger logger, CancellationToken cancellationToken)
    {
        string full = Path.GetFullPath(file);
        if (Directory.Exists(full)) throw NoFile(file);
        FencedDirectory directory = FencedDirectory.Create(Path.GetDirectoryName(full) ?? full, options: null);
        if (!directory.IsProvisioned) await CreatePartitionAsync(directory, tokenFor, cancellationToken);
        FencingToken token = await tokenFor(directory, cancellationToken) with
        {
            Writes = new WriteJournal(logger, ElectionRuntime.Of(time: null)),
        };
        try
        {
            await write(directory)(Path.GetFileName(full), await ReadInputAsync(cancellationToken), token, cancellationToken);
            Report.Line(json, $"{file} written with token {token.Number}", Result("written", file, token, token));
            return ExitCode.Done;
        }
        catch (FenceRefusedException exception)
        {
            if (json) Report.Json(Result("refused", file, token, exception.Highest));
            throw new CommandFailedException(Explain(exception), ExitCode.RefusedByFence);
        }
        catch (ArgumentException exception)
        {
            throw new UsageException(exception.Message);
        }
    }

    /// <summary>The first write to the subdirectory of a partition raises the group's fence, which creates it.</summary>
    /// <exception cref="FenceException">The directory is not in that of a group.</exception>
    private static async Task CreatePartitionAsync(
        FencedDirectory directory,
        Func<FencedDirectory, CancellationToken, Task<FencingToken>> tokenFor,
        CancellationToken cancellationToken)
    {
        FencedDirectory parent = FencedDirectory.Create(Path.GetDirectoryName(directory.Path) ?? directory.Path, options: null);
        if (!parent.IsProvisioned || FenceReport.GroupOf(parent.Peek()) is not { } name) throw FenceStorage.NotProvisioned(directory.Path);
        FencingToken token = await tokenFor(parent, cancellationToken);
        GroupFence<FencedDirectory> group = FencedDirectory.ForGroup(name, parent.Path);
        if (!GroupScope.Contains(name, token.Scope) || group.For(token).Path != directory.Path)
        {
            throw new CommandFailedException(
                $"refused: '{directory.Path}' is not the directory of the scope '{token.Scope}' in the group '{name}'",
                ExitCode.RefusedByFence);
        }

        // If a newer owner has just been first, the write reports the refusal.
        await group.RaiseAsync([token], cancellationToken);
    }

    private static async Task<byte[]> ReadInputAsync(CancellationToken cancellationToken)
    {
        var content = new MemoryStream();
        await using Stream input = Console.OpenStandardInput();
        await input.CopyToAsync(content, cancellationToken);
        return content.ToArray();
    }

    private static JsonObject Result(string result, string file, FencingToken presented, FencingToken? highest) => new()
    {
        ["result"] = result,
        ["file"] = file,
        ["presented"] = presented.Number,
        ["highest"] = highest?.Number,
        ["holder"] = highest?.Holder,
    };

    private static UsageException NoFile(string directory)
    {
        string advice = FencedDirectory.Create(directory, options: null).IsProvisioned
            ? $"name a file in it, as in {Path.Combine(directory, "FILE")}"
            : "name a file in a directory with a fence";
        return new UsageException($"'{directory}' is a directory: {advice}");
    }

    private static string Explain(FenceRefusedException refused) => refused.Problem == FenceProblem.StaleToken
        ? $"refused: the token {refused.Presented.Number} is lower than the highest so far, {refused.Highest!.Number} "
            + $"of '{refused.Highest.Holder}'"
        : $"refused: {refused.Message}";
}
