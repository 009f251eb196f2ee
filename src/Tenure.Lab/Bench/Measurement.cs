using System.Text.Json.Nodes;

namespace Tenure.Lab.Bench;

/// <summary>The results of one scenario on one cluster.</summary>
/// <param name="isRate">Whether a round's figure is requests per second. Otherwise it is milliseconds.</param>
internal sealed class Measurement(string scenario, string cluster, bool isRate)
{
    public string Scenario => scenario;

    public string Cluster => cluster;

    public string Unit => isRate ? "per second" : "ms";

    public List<double> Rounds { get; } = [];

    /// <summary>The latencies of all rounds; null if the scenario has none.</summary>
    public Latencies? Latencies { get; init; }

    /// <summary>Further fields for JSON.</summary>
    public JsonObject Details { get; } = [];

    public double Median
    {
        get
        {
            double[] sorted = [.. Rounds.Order()];
            return (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
        }
    }

    /// <summary>How many times faster the other cluster is.</summary>
    public double RatioOf(Measurement other) => Math.Round(isRate ? other.Median / Median : Median / other.Median, 2);

    public string Format(double figure) => isRate || figure >= 100 ? $"{figure:N0}" : $"{figure:0.00}";
}
