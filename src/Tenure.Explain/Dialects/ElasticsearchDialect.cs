using System.Text.RegularExpressions;
using Tenure.Explain.Events;
using Tenure.Explain.Findings;
using Tenure.Explain.Lines;
using static Tenure.Explain.Events.EventKind;

namespace Tenure.Explain.Dialects;

/// <summary>
/// What Elasticsearch logs about the election of its master: from 7.0 on, and before that with Zen. OpenSearch has the same
/// sentences, since 2.0 with another word for the master.
/// </summary>
internal static partial class ElasticsearchDialect
{
    private const string MasterLeft = "master left (reason = ";

    private static readonly string[] Signs =
    [
        "][o.e.", "\"o.e.", "org.elasticsearch.", "][o.o.", "\"o.o.", "org.opensearch.", "][discovery.", "][cluster.service",
        "][monitor.jvm",
    ];

    public static readonly Dialect Instance = new(Clusters.Elasticsearch, Signs)
    {
        Unique =
        [
            // The summary of a failed update can quote any of the other sentences.
            new(Lost, "]: failed to commit cluster state version [")
                { States = "stepped down, because it could not publish the cluster state" },
            .. InBothWordings(Seen, "master node changed {brace}previous [{other}], current [{who}]"),
            .. InBothWordings(NoLeader, "master node [{who}] failed, restarting discovery"),
            new(NoLeader, "master node [{who}] disconnected, restarting discovery"),
            new(NoLeader, "master node [{who}] reported itself as unhealthy"),
            new(NoLeader, "consecutive checks of the master node [{who}] were unsuccessful{counts}last unsuccessful check: {error...}"),
            new(Resigned, "master_left [{who}], reason [shut_down]"),
            new(NoLeader, "master_left [{who}], reason [{error...}"),
            new(NoLeader, "master_left [{who...}"),
            .. InBothWordings(Campaigned, "master not discovered or elected yet"),
            .. InBothWordings(Campaigned, "master not discovered yet"),
            new(Campaigned, "not enough master nodes discovered during pinging"),
        ],
        Signed =
        [
            new(Seen, "new_master {who...}"),
            new(Seen, "detected_master {who...}"),
            new(Seen, "] master {brace}new {who}, previous {other...}"),
            .. InBothWordings(Led, "elected-as-master ([{count}] nodes joined"),
            new(Resigned, "abdicating to {other} with term"),
            new(Lost, "failed to bump term to") { States = "stepped down, because a peer had a newer term" },
            new(QuorumLost, "not enough master nodes"),
            new(PauseEnded, "[gc][{collector}] duration [{duration}]"),
            new(Late, "] overhead, spent [{duration}] collecting in the last"),
            new(Late, "timer thread slept for [{duration}/"),
            new(ClockOff, "absolute clock went backwards by [{duration}/"),
            new(DiskSlow, "writing cluster state took [{duration}]"),
            new(DiskSlow, "health check of [{path}] took [{duration}]"),
            new(DiskFull, "No space left on device"),
            new(Crashed, "fatal error in thread ["),
            new(Stopping, "stopping ..."),
            new(Started, "starting ..."),
            new(NoLeader, MasterLeft),
            .. InBothWordings(Leaderless, "no known master node"),
            .. InBothWordings(Leaderless, "/no master]"),
            new(Leaderless, "MasterNotDiscoveredException"),
            new(Leaderless, "ClusterManagerNotDiscoveredException"),
            new(Leaderless, "this node is unhealthy: "),
            new(Leaderless, "timed out while waiting for initial discovery state"),
            .. Dialect.Routines("failed to join {node}"),
        ],
        OwnsLog = true,
        Speaker = NodeOf,
        Peer = node => node.Split('{', '}') is ["", { Length: > 0 } name, _, ..] ? name
            : node.Split("][") is [{ Length: > 0 } older, _, ..] ? older : null,
        Refine = Refine,
    };

    private static Phrase[] InBothWordings(EventKind kind, string template) =>
        [new(kind, template), new(kind, template.Replace("master", "cluster-manager", StringComparison.Ordinal))];

    private static string? NodeOf(Entry entry) => entry.Fields.GetValueOrDefault("elasticsearch.node.name")
        ?? entry.Fields.GetValueOrDefault("node.name")
        ?? (OwnName().Match(entry.Message) is { Success: true } name ? name.Groups[1].Value : null);

    private static IEnumerable<LogEvent> Refine(LogEvent found, Sentence sentence)
    {
        long? term = Term().Match(sentence.Text) is { Success: true } match ? Numbers.Read(match.Groups[1].Value) : null;
        return found switch
        {
            // The line before it names the master.
            { Words: MasterLeft } when sentence.History.Last?.Kind is NoLeader or Resigned => [found with { Kind = Routine }],
            { Kind: Seen, Who: null, Other: null } => [],
            { Kind: Seen, Who: null } =>
                [found with { Kind = found.Other == found.Name ? Lost : NoLeader, Who = found.Other, Other = null }],
            { Kind: Seen } => [found with { Kind = found.Who == found.Name ? Led : Seen, Number = term }],
            { Kind: Resigned, Who: null } when sentence.Has("master_left") => [found with { Kind = NoLeader }],
            { Kind: Led } => [found with { Number = term }],
            _ => [found],
        };
    }

    /// <summary>The node's name follows that of the logger.</summary>
    [GeneratedRegex(@"\[(?:o\.[eo]\.|discovery\.|cluster\.service|monitor\.jvm)[^\]]*\] ?\[([^\]]+)\]")]
    private static partial Regex OwnName();

    [GeneratedRegex(", term: ([0-9]+), version")]
    private static partial Regex Term();
}
