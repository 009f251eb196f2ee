using Tenure.Explain.Events;
using Tenure.Explain.Logs;

namespace Tenure.Explain.Findings;

/// <summary>
/// Separates the logs of several clusters. Members of one cluster name each other by ids that no other cluster has. Where
/// logs have no such ids, they belong together unless they contradict each other: each term begins only once.
/// </summary>
internal static class ClusterSorter
{
    /// <summary>The fewest digits of a member's id. Shorter numbers are those of ZooKeeper's servers, which many ensembles have.</summary>
    private const int IdDigits = 9;

    /// <summary>
    /// Returns the logs in groups that have nothing to do with each other. Only members of one of several clusters have
    /// a name.
    /// </summary>
    public static IReadOnlyList<(string? Cluster, IReadOnlyList<LogFile> Files)> Sort(IReadOnlyList<LogFile> files)
    {
        List<(string? Cluster, IReadOnlyList<LogFile> Files)> sorted = [];
        foreach (IGrouping<string?, Member> system in files.Select(file => new Member(file)).GroupBy(member => member.Kind)
            .Where(system => system.Key is not null))
        {
            List<List<Member>> clusters = Group(system);
            if (clusters.Count > 1)
                sorted.AddRange(
                    clusters.Select(cluster =>
                        (
                            (string?)Name(system.Key!, cluster, clusters),
                            (IReadOnlyList<LogFile>)[.. cluster.Select(member => member.File)])));
        }

        LogFile[] rest = [.. files.Except(sorted.SelectMany(group => group.Files))];
        if (rest.Length > 0) sorted.Add((null, rest));
        return sorted;
    }

    private static List<List<Member>> Group(IEnumerable<Member> members)
    {
        List<List<Member>> clusters = [];
        foreach (Member member in members)
        {
            List<Member>[] known = [.. clusters.Where(cluster => cluster.Exists(member.Knows))];
            clusters.RemoveAll(cluster => known.Contains(cluster));
            clusters.Add([.. known.SelectMany(cluster => cluster), member]);
        }

        List<List<Member>> apart = [];
        foreach (List<Member> cluster in clusters.OrderByDescending(cluster => cluster.Exists(member => member.HasLed)))
        {
            // Followers that know nobody are mostly kept in the folder of their cluster.
            List<Member>? home = apart.Where(other => !other.Exists(one => cluster.Exists(one.Contradicts)))
                .OrderByDescending(other => other[0].File.Folder() == cluster[0].File.Folder()).FirstOrDefault();
            if (home is null) apart.Add(cluster);
            else home.AddRange(cluster);
        }

        return apart;
    }

    /// <summary>Names a cluster by its id, or else by the folder or the file in which its logs are.</summary>
    private static string Name(string system, List<Member> cluster, List<List<Member>> all)
    {
        if (cluster.Select(member => member.Cluster).FirstOrDefault(id => id is not null) is { } id) return $"{system} {id}";
        bool hasFolder = all.Select(other => other[0].File.Folder()).Distinct().Count() == all.Count;
        return hasFolder ? $"{system} in {cluster[0].File.Folder()}" : $"{system} of {cluster[0].File.Stem()}";
    }

    /// <summary>What a log reveals about the cluster of its writer.</summary>
    private sealed class Member
    {
        /// <summary>Clocks of one cluster do not differ by so much.</summary>
        private static readonly TimeSpan Unsharp = TimeSpan.FromMinutes(1);

        private readonly HashSet<string> _ids;
        private readonly Dictionary<long, LogEvent> _terms = [];

        public Member(LogFile file)
        {
            File = file;
            LogEvent[] events = [.. file.Events.Where(found => found.Election is { } election && Clusters.Has(election))];
            // A command that waits for a leadership also logs that it was signalled to stop.
            Kind = events.Where(found => found.Kind != EventKind.Stopping).Select(found => found.Election).FirstOrDefault();
            Cluster = events.Select(found => found.Cluster).FirstOrDefault(id => id is not null);
            _ids = [.. events.SelectMany(found => new[] { found.Who, found.Other, found.Speaker }).OfType<string>().Where(IsId)];
            foreach (LogEvent led in events.Where(found => found is { Kind: EventKind.Led, Number: not null }))
                _terms.TryAdd(led.Number!.Value, led);
        }

        public LogFile File { get; }

        /// <summary>The kind of cluster; null for other logs.</summary>
        public string? Kind { get; }

        public string? Cluster { get; }

        public bool HasLed => _terms.Count > 0;

        public bool Knows(Member other) => (Cluster is not null && Cluster == other.Cluster) || _ids.Overlaps(other._ids);

        /// <summary>Whether two logs, whose writers do not know each other, cannot be of one cluster.</summary>
        public bool Contradicts(Member other) => (Cluster is not null && other.Cluster is not null && Cluster != other.Cluster)
            || _terms.Any(term => other._terms.TryGetValue(term.Key, out LogEvent? led) && !IsSame(term.Value, led));

        /// <summary>Whether two lines may be copies of one. Those of members with ids would have named the same ids.</summary>
        private bool IsSame(LogEvent one, LogEvent other) =>
            _ids.Count == 0 && one.Speaker == other.Speaker && (one.Time - other.Time).Duration() <= Unsharp;

        private static bool IsId(string text) => text.Length >= IdDigits && text.All(char.IsAsciiHexDigitLower);
    }
}
