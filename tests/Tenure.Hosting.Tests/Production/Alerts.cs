using System.Text;
using System.Text.RegularExpressions;

namespace Tenure.Hosting.Tests.Production;

/// <summary>
/// Lets <c>promtool</c> evaluate deploy/prometheus/alerts.yaml. Prometheus sees one scrape for an hour and then another one, so
/// no test has to wait for a rule's duration.
/// </summary>
internal static partial class Alerts
{
    /// <summary>The minutes between two samples. Prometheus forgets a series after five.</summary>
    private const int Step = 4;

    private const int StepsBefore = 60 / Step;

    /// <summary>Returns each sample's value by its series, with the labels that Prometheus adds.</summary>
    public static Dictionary<string, string> Parse(string metrics, string job = "shop") =>
        Sample().Matches(metrics).ToDictionary(
            sample => $"{sample.Groups["name"]}{{job=\"{job}\",instance=\"a\",{sample.Groups["labels"]}}}",
            sample => sample.Groups["value"].Value);

    /// <summary>Asserts that exactly these alerts fire, when the second scrape has lasted so long.</summary>
    /// <param name="expected">Each has the alert's name, and then its election and its problem if it has them.</param>
    public static async Task ShouldBeAsync(
        Dictionary<string, string> before, Dictionary<string, string> after, TimeSpan lasted, params string[] expected)
    {
        int steps = (int)lasted.TotalMinutes / Step;
        StringBuilder test = new($"""
            rule_files: ['{Path.Combine(SourceTree.Root, "deploy/prometheus/alerts.yaml")}']
            evaluation_interval: {Step}m
            tests:
            - interval: {Step}m
              promql_expr_test:
              - expr: group by (alertname, tenure_election, tenure_problem) (ALERTS{"{"}alertstate="firing"{"}"})
                eval_time: {(StepsBefore + steps) * Step}m
                exp_samples: [{string.Join(", ", expected.Select(SampleOf))}]
              input_series:

            """);
        foreach (string series in before.Keys.Union(after.Keys))
            test.Append($"  - {{ series: '{series}', values: '{Values(before, series, StepsBefore)} {Values(after, series, steps)}' }}\n");

        using TempFolder folder = new(inMemory: true);
        await File.WriteAllTextAsync(folder["test.yaml"], $"{test}");
        CommandOutput result = await Command.RunAsync(Installed.Program("promtool", "prometheus"), ["test", "rules", folder["test.yaml"]]);
        result.ExitCode.ShouldBe(0, $"{result.Text} {result.ErrorText}");
    }

    private static string Values(Dictionary<string, string> scrape, string series, int steps) =>
        scrape.TryGetValue(series, out string? value) ? $"{value}+0x{steps}" : $"stale _x{steps}";

    private static string SampleOf(string alert)
    {
        IEnumerable<string> labels = alert.Split(' ')
            .Zip(["alertname", "tenure_election", "tenure_problem"], (value, label) => $"{label}=\"{value}\"");
        return $"{{ labels: '{{{string.Join(',', labels)}}}', value: 1 }}";
    }

    /// <summary>The buckets of histograms would only slow the evaluation down.</summary>
    [GeneratedRegex(@"^(?<name>tenure_\w+)(?<!_bucket)\{(?<labels>.*)\} (?<value>\S+)", RegexOptions.Multiline)]
    private static partial Regex Sample();
}
