using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Tenure.EndToEnd.Tests.Recovery;

/// <summary>
/// Lets Prometheus evaluate deploy/prometheus/server-alerts.yaml on the metrics of real members. A scrape from before a
/// disaster and one from during it are each repeated for ten minutes, so that no test has to wait for a rule's duration.
/// </summary>
internal sealed partial class AlertRules
{
    private static readonly string Rules = File.ReadAllText(Path.Combine(SourceTree.Root, "deploy/prometheus/server-alerts.yaml"));

    private readonly Func<Task<CommandOutput>>[] _targets;
    private Dictionary<string, double> _before = [];

    private AlertRules(IEnumerable<Func<Task<CommandOutput>>> targets) => _targets = [.. targets];

    public static Task<AlertRules> WatchAsync(TenureCluster cluster) => WatchAsync(cluster.Members.Select(
        member => (Func<Task<CommandOutput>>)(() => Command.RunAsync("curl", ["-fs", "--noproxy", "*", $"{member.ClientUrl}/metrics"]))));

    /// <param name="scrape">The script that prints a machine's metrics.</param>
    public static Task<AlertRules> WatchAsync(Site site, string scrape = "curl -fs $ETCDCTL_ENDPOINTS/metrics") =>
        WatchAsync(site.Machines.Select(machine => (Func<Task<CommandOutput>>)(() => site.TryAsync(machine, scrape))));

    /// <summary>Waits until these alerts fire, and checks that they did not before the disaster.</summary>
    public Task FireAsync(params string[] alerts) => Eventually.IsTrueAsync($"{string.Join(", ", alerts)} fires", async _ =>
    {
        Dictionary<string, double> now = await ScrapeAsync();
        StringBuilder test = new("rule_files: [rules.yaml]\ntests:\n- interval: 1m\n  input_series:\n");
        foreach (string series in _before.Keys.Union(now.Keys))
            test.Append($"  - {{ series: '{series}', values: '{TenMinutes(_before, series)} {TenMinutes(now, series)}' }}\n");
        test.Append("  promql_expr_test:\n");
        foreach (string alert in alerts)
        {
            string firing = $"group(ALERTS{{alertname=\"{alert}\", alertstate=\"firing\"}})";
            test.Append($"  - {{ expr: '{firing}', eval_time: 9m, exp_samples: [] }}\n");
            test.Append($"  - {{ expr: '{firing}', eval_time: 19m, exp_samples: [{{ labels: '{{}}', value: 1 }}] }}\n");
        }

        using TempFolder folder = new(inMemory: true);
        await File.WriteAllTextAsync(folder["rules.yaml"], Rules, CancellationToken.None);
        await File.WriteAllTextAsync(folder["test.yaml"], $"{test}", CancellationToken.None);
        CommandOutput result = await Command.RunAsync("promtool", ["test", "rules", folder["test.yaml"]]);
        return result.ExitCode == 0 ? true : throw new IOException($"{result.Text} {result.ErrorText}");
    });

    private static async Task<AlertRules> WatchAsync(IEnumerable<Func<Task<CommandOutput>>> targets)
    {
        Installed.Program("promtool", "prometheus");
        AlertRules rules = new(targets);
        rules._before = await Eventually.HasAsync("a scrape without an election", async _ =>
            await rules.ScrapeAsync() is var samples && !samples.Any(IsLeaderless) ? samples : null);
        return rules;
    }

    private static bool IsLeaderless(KeyValuePair<string, double> sample) =>
        sample.Key.StartsWith("etcd_server_has_leader", StringComparison.Ordinal) && sample.Value == 0;

    private static string TenMinutes(Dictionary<string, double> samples, string series) =>
        samples.TryGetValue(series, out double value) ? string.Create(CultureInfo.InvariantCulture, $"{value}+0x9") : "stale _x9";

    [GeneratedRegex(@"^(?<name>\w+)(\{(?<labels>.*)\})? (?<value>\S+)$")]
    private static partial Regex Sample();

    private async Task<Dictionary<string, double>> ScrapeAsync()
    {
        Dictionary<string, double> samples = [];
        foreach ((int instance, CommandOutput page) in (await Task.WhenAll(_targets.Select(scrape => scrape()))).Index())
        {
            foreach (Match sample in page.Lines.Append($"up {(page.ExitCode == 0 ? 1 : 0)}").Select(line => Sample().Match(line)))
            {
                string name = sample.Groups["name"].Value;
                if (!sample.Success || !Rules.Contains(name, StringComparison.Ordinal)) continue;
                // The clock of the evaluation begins at zero.
                long origin = name.EndsWith("_timestamp_seconds", StringComparison.Ordinal) ? DateTimeOffset.UtcNow.ToUnixTimeSeconds() : 0;
                samples[$"{name}{{job=\"tenure\",instance=\"n{instance}\",{sample.Groups["labels"]}}}"] =
                    double.Parse(sample.Groups["value"].Value, CultureInfo.InvariantCulture) - origin;
            }
        }

        return samples;
    }
}
