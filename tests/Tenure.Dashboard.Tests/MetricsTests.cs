using System.Text.RegularExpressions;

namespace Tenure.Dashboard.Tests;

/// <summary>Dashboards and alerts that were written for etcd, and those in our manual, find their metrics.</summary>
[Trait("Category", "All")]
public sealed partial class MetricsTests
{
    [SkippableFact]
    public async Task A_metric_with_a_name_of_etcds_has_its_type_and_its_labels()
    {
        await using RealEtcdCluster etcd = await RealEtcdCluster.StartAsync(new ClusterOptions(Members: 3), "--metrics", "extensive");
        await using TenureCluster tenure = await TenureCluster.StartAsync(new ClusterOptions(Members: 3));
        IReadOnlyDictionary<string, string> theirs = await DescribeAsync(etcd);
        IReadOnlyDictionary<string, string> ours = await DescribeAsync(tenure);

        ours.Keys.Where(name => !name.StartsWith("tenure_", StringComparison.Ordinal)).Except(theirs.Keys).ShouldBeEmpty();
        ours.Keys.Intersect(theirs.Keys).Where(name => ours[name] != theirs[name])
            .Select(name => $"{name}: {ours[name]}, in etcd {theirs[name]}").ShouldBeEmpty();
    }

    [SkippableFact]
    public async Task Every_metric_in_the_manuals_alerts_is_there()
    {
        await using TenureCluster cluster = await TenureCluster.StartAsync(flags: ["--quota-backend-bytes", "0"]);
        string metrics = await ScrapeAsync(cluster.Members[0]);
        string[] named = [.. MetricInManual().Matches(File.ReadAllText(Path.Combine(SourceTree.Root, "docs/server/monitoring.md")))
            .Select(match => match.Value).Distinct()];

        named.Length.ShouldBeGreaterThan(10);

        // The metric of alarms has no sample while there is none. That of certificates needs TLS, and has its own test.
        named.Except(["tenure_certificate_expiry_timestamp_seconds"]).Where(
            name => !metrics.Contains($"\n{name}", StringComparison.Ordinal)
                && !metrics.Contains($"# TYPE {name} ", StringComparison.Ordinal)).ShouldBeEmpty();
    }

    /// <summary>Returns the type and the labels of each metric, after a member has died, because some metrics wait for that.</summary>
    private static async Task<IReadOnlyDictionary<string, string>> DescribeAsync(EtcdCompatibleCluster cluster)
    {
        ClusterMember leader = await cluster.LeaderAsync();
        await cluster.Members.First(member => member != leader).KillAsync();
        return await Eventually.HasAsync($"all metrics of {cluster.ServerName}", async _ =>
        {
            string text = await ScrapeAsync(leader);
            return text.Contains("etcd_network_peer_sent_failures_total{", StringComparison.Ordinal)
                && text.Contains("etcd_network_peer_round_trip_time_seconds_count{", StringComparison.Ordinal) ? Describe(text) : null;
        });
    }

    private static Dictionary<string, string> Describe(string metrics) => Metric().Matches(metrics).ToDictionary(
        match => match.Groups["name"].Value,
        match => $"{match.Groups["type"]} "
            + string.Join(',', Label().Matches(match.Groups["labels"].Value).Select(label => label.Value).Order(StringComparer.Ordinal)));

    private static async Task<string> ScrapeAsync(ClusterMember member)
    {
        using HttpClient http = new();
        return await http.GetStringAsync(new Uri($"{member.ClientUrl}/metrics"));
    }

    /// <summary>A metric's type, and the labels of its first sample.</summary>
    [GeneratedRegex("""^# TYPE (?<name>\S+) (?<type>\S+)\n\w+(\{(?<labels>[^}]*)\})? """, RegexOptions.Multiline)]
    private static partial Regex Metric();

    [GeneratedRegex("""[A-Za-z_]+(?==")""")]
    private static partial Regex Label();

    [GeneratedRegex(@"\b(etcd|tenure|grpc|process)_[a-z_]+[a-z]\b")]
    private static partial Regex MetricInManual();
}
