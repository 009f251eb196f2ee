using System.Text.Json.Nodes;
using Tenure.Cli.Output;
using Tenure.Node.Snapshots;
using Tenure.Store;

namespace Tenure.Cli.Backups;

/// <summary>
/// <c>tenure backup choose FILE...</c> compares logs as an election does (Raft, 5.4.1). Revisions cannot decide, because
/// they count the writes that a deposed leader has stored alone (ADR 75).
/// </summary>
internal static class SurvivorChoice
{
    public const string Word = "choose";

    private const string Name = $"tenure backup {Word}";

    public static async Task<int> RunAsync(string[] files, bool json, CancellationToken cancellationToken)
    {
        if (files.Length == 0)
            throw new UsageException($"'{Name}' needs one FILE for each survivor; to save to a file named {Word}, write ./{Word}");
        List<Survivor> survivors = [];
        foreach (string file in files.Distinct()) survivors.Add(await ReadAsync(file, cancellationToken));
        Survivor[] ranked = [.. survivors.OrderByDescending(each => each.Source.Last).ThenBy(each => each.Source.IsPartial)];
        CheckOneHistory(ranked);
        foreach (Survivor survivor in ranked) WarnOfDoubts(survivor);
        if (ranked.DistinctBy(each => each.Source).Count() == 1)
            Warning.Say("this is the log of only one member; if others have survived, name their backups too");

        Survivor chosen = ranked[0];
        JsonObject values = ToJson(chosen);
        values["backups"] = new JsonArray([.. ranked.Select(ToJson)]);
        string[] lines =
        [
            .. ranked.Select(each => $"{each.Title}: {Describe(each.Source)}, at revision {each.Revision}"),
            $"choose {MemberOf(chosen.Source)} of {chosen.Title}: no other log is more up to date",
        ];
        Report.Line(json, string.Join(Environment.NewLine, lines), values);
        return ExitCode.Done;
    }

    public static string Describe(BackupSource source) =>
        $"the {(source.IsPartial ? "salvaged " : "")}log of {MemberOf(source)} ends in term {source.Last.Term.Value} "
        + $"with entry {source.Last.Index.Value}";

    private static string MemberOf(BackupSource source) => source.Name.Length == 0 ? "the member" : $"member {OneLine.Of(source.Name)}";

    /// <summary>Keeps nothing of the store, because several of them may not fit into memory.</summary>
    private static async Task<Survivor> ReadAsync(string file, CancellationToken cancellationToken)
    {
        Backup backup = await BackupInput.ReadAsync(file, Name, cancellationToken);
        BackupSource source = backup.Source ?? throw new UsageException(
            $"{BackupInput.NameOf(file)} does not say where its member's log ends, because it comes from a running member, an "
            + "import or an earlier version; stop the member, and run `tenure backup DATA-DIR FILE` with this version");
        StoreRoot store = backup.Store;
        return new Survivor(file, source, backup.Header.ClusterId, store.Revision, store.Hash(), store.Alarms.HasCorrupt);
    }

    /// <summary>Terms and indexes mean nothing outside their own cluster.</summary>
    private static void CheckOneHistory(Survivor[] ranked)
    {
        foreach ((Survivor one, Survivor other) in ranked.Zip(ranked.Skip(1)))
        {
            if (one.ClusterId != other.ClusterId)
                throw new UsageException(
                    $"{one.Title} is from cluster {one.ClusterId:x} and {other.Title} from cluster {other.ClusterId:x}; a restore "
                    + "or --force-new-cluster begins a new one, so name only backups of the cluster that clients used last");
            if (one.Source.Last == other.Source.Last && one.Hash != other.Hash)
                throw new UsageException(
                    $"{one.Title} and {other.Title} end with the same entry but have different data, so one is corrupt or from an "
                    + "earlier cluster with the same id; restore each to see its keys, and leave the wrong one out");
        }
    }

    private static void WarnOfDoubts(Survivor survivor)
    {
        if (survivor.Source.IsPartial)
            Warning.Say($"{survivor.Title} comes from a damaged directory, whose member may have had later writes");
        if (survivor.HasCorruptAlarm)
            Warning.Say($"{survivor.Title} has the alarm CORRUPT; leave out the member whose data is wrong");
    }

    private static JsonObject ToJson(Survivor survivor) => new()
    {
        ["file"] = survivor.File,
        ["member"] = survivor.Source.Name,
        ["lastTerm"] = survivor.Source.Last.Term.Value,
        ["lastIndex"] = survivor.Source.Last.Index.Value,
        ["partial"] = survivor.Source.IsPartial,
        ["revision"] = survivor.Revision.Value,
    };

    private sealed record Survivor(string File, BackupSource Source, ulong ClusterId, Revision Revision, ulong Hash, bool HasCorruptAlarm)
    {
        public string Title => BackupInput.NameOf(File);
    }
}
