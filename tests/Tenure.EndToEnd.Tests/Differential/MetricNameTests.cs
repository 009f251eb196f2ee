using System.IO.Enumeration;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.EndToEnd.Tests.Differential;

/// <summary>Each metric of etcd 3.5 exists here with the same type and labels, or docs/reference/server.md lists it as missing.</summary>
[Trait("Category", "All")]
public sealed partial class MetricNameTests
{
    /// <summary>etcd creates these metrics with a fault that the test does not cause.</summary>
    private static readonly string[] OnlyAfterFaults =
    [
        "etcd_network_snapshot_send_failures",
        "etcd_network_snapshot_receive_failures",
        "etcd_network_peer_received_failures_total",
        "etcd_network_server_stream_failures_total",
    ];

    [SkippableFact]
    public async Task The_manual_lists_what_is_missing_and_the_rest_has_etcds_types_and_labels()
    {
        ClusterOptions options = new(Members: 3, ElectionMs: 2000, SnapshotCount: 100, InMemory: true);
        await using RealEtcdCluster etcd = await RealEtcdCluster.StartAsync(EtcdRelease.Unpacked, options, "--metrics", "extensive");
        await using TenureCluster tenure = await TenureCluster.StartAsync(options);
        MetricsPage[][] pages = await Task.WhenAll(ShowAllAsync(etcd), ShowAllAsync(tenure));
        Dictionary<string, string> theirs = pages[0].SelectMany(page => page.Shapes).Distinct().ToDictionary();
        string[] known = [.. theirs.Keys.Union(OnlyAfterFaults)];
        string[] ours = [.. pages[1].SelectMany(page => page.Names).Where(name => !Matches("tenure_*", name)).Distinct()];
        string[] listed = ListedAsMissing();

        ours.Except(known).ShouldBe(["etcd_debugging_server_alarms"], "this one is from etcd 3.6");
        pages[1].SelectMany(page => page.Shapes).Where(each => theirs.GetValueOrDefault(each.Name, each.Shape) != each.Shape)
            .Select(each => $"{each.Name}: {each.Shape}, in etcd {theirs[each.Name]}").ShouldBeEmpty();
        known.Where(name => listed.Any(pattern => Matches(pattern, name))).Order().ShouldBe(known.Except(ours).Order());
        listed.Where(pattern => !known.Any(name => Matches(pattern, name))).ShouldBeEmpty("etcd has no such metrics");
    }

    private static bool Matches(string pattern, string name) => FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false);

    private static string[] ListedAsMissing() =>
    [
        .. File.ReadLines(Path.Combine(SourceTree.Root, "docs/reference/server.md"))
            .SkipWhile(line => !line.StartsWith("| missing |")).TakeWhile(line => line.StartsWith('|'))
            .SelectMany(row => Code().Matches(row.Split('|')[1])).Select(code => code.Groups[1].Value),
    ];

    /// <summary>Many metrics appear with their first event: the loss of a member, a snapshot for it, or a refusal.</summary>
    private static async Task<MetricsPage[]> ShowAllAsync(EtcdCompatibleCluster cluster)
    {
        ClusterMember leader = await cluster.LeaderAsync();
        ClusterMember follower = cluster.Members.First(member => member != leader);
        await follower.KillAsync();
        await MetricsPage.UntilAsync(leader, "etcd_network_peer_sent_failures_total", count => count > 0);

        // etcd keeps 5,000 entries before its snapshot.
        PutRequest put = new() { Key = ByteString.CopyFromUtf8("a") };
        await Parallel.ForAsync(0, 5500, new ParallelOptions { MaxDegreeOfParallelism = 50 }, async (_, cancellationToken) =>
            await leader.Grpc.CallAsync(EtcdMethods.Put, put.ToByteArray(), cancellationToken));
        await follower.RestartAsync();
        await MetricsPage.UntilAsync(leader, "etcd_network_snapshot_send_success", count => count > 0);
        await MetricsPage.UntilAsync(follower, "etcd_network_snapshot_receive_success", count => count > 0);
        await MetricsPage.UntilAsync(follower, "etcd_debugging_mvcc_keys_total", count => count == 1);
        await MetricsPage.UntilAsync(leader, "etcd_network_peer_round_trip_time_seconds_count", count => count > 0);
        await leader.Grpc.CallAsync(EtcdMethods.MemberPromote, new MemberPromoteRequest { ID = 1 }.ToByteArray());
        return [await MetricsPage.OfAsync(leader), await MetricsPage.OfAsync(follower)];
    }

    [GeneratedRegex("`([^`]+)`")]
    private static partial Regex Code();
}
