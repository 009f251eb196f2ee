using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Text.Json.Nodes;
using Tenure.Cli.Backups;
using Tenure.Cli.Output;
using Tenure.Cli.Parsing;
using Tenure.Cli.Processes;
using Tenure.Cli.Serve;
using Tenure.Node;
using Tenure.Node.Recovery;
using Tenure.Node.Snapshots;
using Tenure.Store;
using Command = System.CommandLine.Command;

namespace Tenure.Cli.Restore;

/// <summary>Creates the data directory of one member of a new cluster from a backup.</summary>
internal static class RestoreCommand
{
    /// <summary>Far above every sensible value, and so low that no revision can overflow.</summary>
    private const long MaxRise = 1_000_000_000_000_000;

    public static Command Create()
    {
        var file = new Argument<string>("FILE")
        {
            Description = "The file from tenure backup or tenure import; - for standard input. "
                + "One from etcdctl snapshot save works only if it comes from tenure serve.",
        };
        Option<string?>[] flags =
        [
            Flag("--name", "The member's name; by default default."),
            Flag("--data-dir", "The directory, which must be new or empty; by default NAME.tenure."),
            Flag("--initial-cluster", "All members of the new cluster, including this one; by default only this one."),
            Flag("--initial-cluster-token", "The new cluster's token; by default tenure-cluster."),
            Flag("--initial-advertise-peer-urls", "The URLs where other members can reach this one; by default http://localhost:2380."),
        ];
        Option<long> rise = new("--bump-revision")
        {
            Description = "The minimum revision bump. A backup's revisions are bumped without it too, so that no fencing token repeats.",
            HelpName = "N",
            CustomParser = Rise,
        };
        Option<bool> compacted = new("--mark-compacted")
        {
            Description = "Has no effect: revisions from before a bump are always compacted, so that watchers notice.",
        };
        Option<bool> skipsHash = new("--skip-hash-check")
        {
            Description = "Has no effect: every backup has a digest, and a damaged one is never restored.",
        };
        Option<string?> mapSize = new("--initial-memory-map-size")
        {
            Description = "Has no effect: there is no database file.",
            HelpName = "N",
        };
        Option<string?> logDirectory = new("--wal-dir") { Hidden = true };
        Option<bool> json = CommonOptions.Json();
        var command = new Command("restore", """
            Create the data directory of a member from a backup. Then start the member with tenure serve.

            Do this for each member of the new cluster, with the same file. The flags have the names of etcdctl snapshot restore.
            """) { file, rise, compacted, skipsHash, mapSize, logDirectory, json };
        foreach (Option<string?> flag in flags) command.Add(flag);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            if (parsed.GetValue(logDirectory) is { Length: > 0 })
                throw new UsageException("--wal-dir: the log is always in --data-dir, so leave this flag out");
            ServeSettings settings = ServeOptions.ReadFlags([
                .. flags.Where(flag => parsed.GetValue(flag) is not null).SelectMany(flag => new[] { flag.Name, parsed.GetValue(flag)! })]);
            StoreRoot store = await RestoreAsync(parsed.GetValue(file)!, settings, parsed.GetValue(rise), cancellationToken);
            string revisions = store.Alarms.AwaitsRise
                ? "the revisions are bumped when the cluster starts, so that no fencing token repeats"
                : $"it continues at revision {store.Revision}; if a cluster has run from this file before, restore "
                    + "again with --bump-revision 1";
            Report.Line(
                parsed.GetValue(json),
                $"'{settings.DataDirectory}' is ready for member '{settings.Name}'; {revisions}",
                new JsonObject
                {
                    ["name"] = settings.Name,
                    ["dataDir"] = settings.DataDirectory,
                    ["revision"] = store.Revision.Value,
                    ["rises"] = store.Alarms.AwaitsRise,
                });
            return ExitCode.Done;
        });
        return command;
    }

    private static async Task<StoreRoot> RestoreAsync(string file, ServeSettings settings, long rise, CancellationToken cancellationToken)
    {
        string directory = Path.TrimEndingDirectorySeparator(settings.DataDirectory);
        try
        {
            RestoreDirectory.MustBeEmpty(directory);
            NodeOptions options = settings.ToNodeOptions();
            Backup backup = await BackupInput.ReadAsync(file, "tenure restore", cancellationToken);
            return RestoreDirectory.Fill(directory, disk => NewCluster.Restore(disk, options, settings.Token, backup, rise));
        }
        catch (Exception exception) when (NamedDirectory.IsAboutThePath(exception))
        {
            throw NamedDirectory.Refusal("--data-dir", settings.DataDirectory, exception);
        }
    }

    private static Option<string?> Flag(string name, string description) => new(name) { Description = description };

    private static long Rise(ArgumentResult result)
    {
        string text = CommonOptions.Text(result);
        if (!long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long rise) || rise > MaxRise)
            result.AddError($"--bump-revision '{text}': it must be a whole number from 0 to {MaxRise}");
        return rise;
    }
}
