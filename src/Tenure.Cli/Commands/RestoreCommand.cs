using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Text.Json.Nodes;
using Tenure.Cli.Output;
using Tenure.Cli.Parsing;
using Tenure.Cli.Processes;
using Tenure.Cli.Serve;
using Tenure.Node;
using Tenure.Node.Disk;
using Tenure.Node.Snapshots;
using Tenure.Store;
using Command = System.CommandLine.Command;

namespace Tenure.Cli.Commands;

/// <summary>Creates the data directory of one member of a new cluster from a backup.</summary>
internal static class RestoreCommand
{
    /// <summary>Far above every sensible value, and so low that no revision can overflow.</summary>
    private const long MostRise = 1_000_000_000_000_000;

    public static Command Create()
    {
        var file = new Argument<string>("FILE") { Description = "The file from tenure backup or tenure import. One from etcdctl snapshot save fits only if it comes from tenure serve." };
        Option<string?>[] flags =
        [
            Flag("--name", "The member's name; by default default."),
            Flag("--data-dir", "The directory to create; by default NAME.tenure."),
            Flag("--initial-cluster", "All members of the new cluster, including this one; by default only this one."),
            Flag("--initial-cluster-token", "The new cluster's token; by default tenure-cluster."),
            Flag("--initial-advertise-peer-urls", "The URLs where other members can reach this one; by default http://localhost:2380."),
        ];
        Option<long> rise = new("--bump-revision")
        {
            Description = "How far to raise the revisions at least. Those of a backup rise without it, so that no fencing token repeats.",
            HelpName = "N",
            CustomParser = Rise,
        };
        Option<bool> compacted = new("--mark-compacted") { Description = "Has no effect: revisions from before a rise are always compacted, so that watchers notice." };
        Option<bool> json = CommonOptions.Json();
        var command = new Command("restore", """
            Create the data directory of a member from a backup. Then start the member with tenure serve.

            Do this for each member of the new cluster, with the same file. The flags have the names of etcdctl snapshot restore.
            """) { file, rise, compacted, json };
        foreach (Option<string?> flag in flags) command.Add(flag);
        command.SetAction(parsed =>
        {
            ServeSettings settings = ServeOptions.ReadFlags([
                .. flags.Where(flag => parsed.GetValue(flag) is not null).SelectMany(flag => new[] { flag.Name, parsed.GetValue(flag)! })]);
            StoreRoot store = Restore(parsed.GetValue(file)!, settings, parsed.GetValue(rise));
            string revisions = store.Alarms.AwaitsRise
                ? "the revisions rise when the cluster starts, so that no fencing token repeats"
                : $"it goes on at revision {store.Revision}; if a cluster has run from this file before, restore again with --bump-revision 1";
            Report.Line(
                parsed.GetValue(json),
                $"'{settings.DataDirectory}' is ready for member '{settings.Name}'; {revisions}",
                new JsonObject { ["name"] = settings.Name, ["dataDir"] = settings.DataDirectory, ["revision"] = store.Revision.Value, ["rises"] = store.Alarms.AwaitsRise });
            return ExitCode.Done;
        });
        return command;
    }

    private static StoreRoot Restore(string file, ServeSettings settings, long rise)
    {
        string directory = Path.TrimEndingDirectorySeparator(Path.GetFullPath(settings.DataDirectory));
        if (Path.Exists(directory))
            throw new CommandFailedException($"--data-dir '{settings.DataDirectory}' exists, and nothing is overwritten: name a new directory, or move the old one away", ExitCode.WrongUsage);
        NodeOptions options = settings.ToNodeOptions();
        Backup backup = Read(file);

        // The directory gets its name when it is complete, so nobody can start a member with half of it.
        string unfinished = $"{directory}.{Guid.NewGuid():N}.part";
        try
        {
            StoreRoot store = RestoredMember.Create(options with { DataDirectory = unfinished }, settings.Token, backup, rise);
            ClusterEntry.MarkRestored(unfinished);
            Directory.Move(unfinished, directory);
            // If a power failure took the new names away, the member would start an empty cluster.
            using DirectoryDisk restored = DirectoryDisk.Open(directory);
            restored.SyncDirectory();
            return store;
        }
        catch (Exception exception) when (NamedDirectory.IsAboutThePath(exception))
        {
            if (Directory.Exists(unfinished)) Directory.Delete(unfinished, recursive: true);
            throw NamedDirectory.Refusal("--data-dir", settings.DataDirectory, exception);
        }
    }

    private static Backup Read(string file)
    {
        try
        {
            using var opened = new DirectoryFile(file, FileMode.Open, FileAccess.Read);
            return BackupFile.Read(opened, out string? fault) ?? throw new CommandFailedException($"'{file}' cannot be restored: {fault}", ExitCode.WrongUsage);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new CommandFailedException($"cannot read '{file}': {exception.Message}", ExitCode.WrongUsage);
        }
    }

    private static Option<string?> Flag(string name, string description) => new(name) { Description = description };

    private static long Rise(ArgumentResult result)
    {
        string text = CommonOptions.Text(result);
        if (!long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long rise) || rise > MostRise)
            result.AddError($"--bump-revision '{text}': it must be a whole number from 0 to {MostRise}");
        return rise;
    }
}
