using System.Text.Json.Nodes;
using Tenure.Cli.Output;
using Tenure.Node.Snapshots;
using Tenure.Store;

namespace Tenure.Cli.Backups;

/// <summary>
/// <c>tenure backup verify FILE</c>. It is no subcommand for the parser, which would also take the word after a URL, where it
/// names a file.
/// </summary>
internal static class BackupVerification
{
    public const string Word = "verify";

    private const string Name = $"tenure backup {Word}";

    public static async Task<int> RunAsync(string[] files, bool json, CancellationToken cancellationToken)
    {
        if (files is not [var file])
            throw new UsageException($"'{Name}' needs one FILE, or - for standard input; to save to a file named {Word}, write ./{Word}");

        Backup backup = await BackupInput.ReadAsync(file, Name, cancellationToken);
        StoreRoot store = backup.Store;
        long keys = ((RangeResult)store.Range(new RangeQuery(KeyRange.All) { CountOnly = true })).Count;
        int leases = store.ScanLeases().Count();
        int users = store.Access.Users.Count;
        Report.Line(
            json,
            $"{BackupInput.NameOf(file)} is intact ({Figures.Size(backup.Length)}): revision {store.Revision}, "
            + $"{Figures.Count(keys, "key")}, {Figures.Count(leases, "lease")}, {Figures.Count(users, "user")}; "
            + $"{Figures.Size(store.Size)} count for the quota"
            + (backup.Source is { } source ? $"; {SurvivorChoice.Describe(source)}" : ""),
            new JsonObject
            {
                ["file"] = file,
                ["bytes"] = backup.Length,
                ["revision"] = store.Revision.Value,
                ["keys"] = keys,
                ["leases"] = leases,
                ["users"] = users,
                ["dbSize"] = store.Size,
                ["clusterId"] = $"{backup.Header.ClusterId:x}",
                ["member"] = backup.Source?.Name,
                ["lastTerm"] = backup.Source?.Last.Term.Value,
                ["lastIndex"] = backup.Source?.Last.Index.Value,
                ["partial"] = backup.Source?.IsPartial,
            });
        return ExitCode.Done;
    }
}
