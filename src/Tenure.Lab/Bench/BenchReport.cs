using System.Text.Json.Nodes;
using Tenure.Cli.Output;

namespace Tenure.Lab.Bench;

/// <summary>Writes one row or one JSON object for each scenario and cluster.</summary>
internal static class BenchReport
{
    public static void WriteJson(List<Measurement[]> results)
    {
        foreach (Measurement[] clusters in results)
        {
            foreach (Measurement result in clusters)
            {
                JsonObject values = new()
                {
                    ["scenario"] = result.Scenario,
                    ["cluster"] = result.Cluster,
                    ["unit"] = result.Unit,
                    ["median"] = Math.Round(result.Median, 3),
                    ["rounds"] = new JsonArray([.. result.Rounds.Select(figure => (JsonNode)Math.Round(figure, 3))]),
                    ["ratio"] = result == clusters[0] ? null : result.RatioOf(clusters[0]),
                    ["latencyMs"] = result.Latencies?.ToJson(),
                };
                foreach ((string name, JsonNode? value) in result.Details) values[name] = value?.DeepClone();
                Report.Json(values);
            }
        }
    }

    public static void WriteTable(List<Measurement[]> results)
    {
        Measurement first = results[0][0];
        (string Name, double Percentile)[] percentiles = first.Latencies is null ? [] : Latencies.Reported;
        bool compares = results[0].Length > 1;
        string[] header =
            ["", "cluster", $"median, {first.Unit}", "range", .. percentiles.Select(each => $"{each.Name}, ms"), compares ? "ratio" : ""];
        IEnumerable<string[]> rows = results.SelectMany(clusters => clusters.Select(result => (string[])
        [
            result.Scenario, result.Cluster, result.Format(result.Median),
            result.Rounds.Count == 1 ? "-" : $"{result.Format(result.Rounds.Min())} to {result.Format(result.Rounds.Max())}",
            .. percentiles.Select(each => $"{result.Latencies!.Milliseconds(each.Percentile):0.00}"),
            result == clusters[0] ? "" : $"{result.RatioOf(clusters[0]):0.00}",
        ]));
        foreach (string line in TextTable.Of([header, .. rows])) Console.WriteLine(line);
        if (compares) Console.WriteLine($"A ratio says how many times faster {first.Cluster} is than the cluster in that row.");
    }
}
