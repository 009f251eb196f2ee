using System.Text.RegularExpressions;

namespace Tenure.Dashboard.Tests;

/// <summary>The alerts in our manual find their metrics.</summary>
[Trait("Category", "All")]
public sealed partial class MetricsTests
{
    [SkippableFact]
    public async Task Every_metric_in_the_manuals_alerts_is_there()
    {
        await using TenureCluster cluster = await TenureCluster.StartAsync(flags: ["--quota-backend-bytes", "0"]);
        string metrics = await ScrapeAsync(cluster.Members[0]);
        string[] pages = ["deploy/prometheus/server-alerts.yaml", "docs/server/monitoring.md", "docs/reference/server.md"];
        string page = string.Concat(pages.Select(each => File.ReadAllText(Path.Combine(SourceTree.Root, each))));
        string[] named = [.. MetricInManual().Matches(MissingMetrics().Replace(page, "")).Select(match => match.Value).Distinct()];

        named.Length.ShouldBeGreaterThan(10);

        // The metric of alarms has no sample while there is none. That of certificates needs TLS, and has its own test.
        named.Except(["tenure_certificate_expiry_timestamp_seconds"]).Where(
            name => !metrics.Contains($"\n{name}", StringComparison.Ordinal)
                && !metrics.Contains($"# TYPE {name} ", StringComparison.Ordinal)).ShouldBeEmpty();
    }

    private static async Task<string> ScrapeAsync(ClusterMember member)
    {
        using HttpClient http = new();
        return await http.GetStringAsync(new Uri($"{member.ClientUrl}/metrics"));
    }

    [GeneratedRegex(@"### Missing metrics.*?\n#", RegexOptions.Singleline)]
    private static partial Regex MissingMetrics();

    [GeneratedRegex(@"\b(etcd|tenure|grpc|process)_[a-z_]+[a-z]\b")]
    private static partial Regex MetricInManual();
}
