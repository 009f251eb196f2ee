using System.Globalization;
using System.Text;
using Tenure.Node.Observation;

namespace Tenure.Server.Metrics;

/// <summary>Writes metrics in Prometheus' text format, version 0.0.4.</summary>
internal sealed class MetricsText
{
    public const string ContentType = "text/plain; version=0.0.4; charset=utf-8";

    private readonly StringBuilder _text = new();

    /// <summary>A value that can fall.</summary>
    public void Gauge(string name, string help, double value) => Family(name, "gauge", help).Sample(name, "", value);

    /// <summary>A value that only rises until the process ends.</summary>
    public void Counter(string name, string help, double value) => Family(name, "counter", help).Sample(name, "", value);

    /// <summary>A histogram without labels.</summary>
    public void Histogram(string name, string help, Histogram histogram) => Family(name, "histogram", help).Samples(name, "", histogram);

    /// <summary>Begins a metric that has several samples.</summary>
    public MetricsText Family(string name, string type, string help)
    {
        _text.Append(CultureInfo.InvariantCulture, $"# HELP {name} {help}\n# TYPE {name} {type}\n");
        return this;
    }

    /// <param name="labels">Labels with their values, such as <c>To="8e9e"</c>; empty if there are none. They never contain
    /// what users wrote, because each value needs memory in Prometheus.</param>
    public void Sample(string name, string labels, double value)
    {
        _text.Append(name);
        if (labels.Length > 0) _text.Append('{').Append(labels).Append('}');
        _text.Append(CultureInfo.InvariantCulture, $" {value}\n");
    }

    /// <summary>Writes the samples of a histogram, after <see cref="Family"/>.</summary>
    public void Samples(string name, string labels, Histogram histogram)
    {
        long[] counts = histogram.Cumulated();
        string before = labels.Length > 0 ? $"{labels}," : "";
        for (int i = 0; i < histogram.Bounds.Count; i++)
            Sample($"{name}_bucket", string.Create(CultureInfo.InvariantCulture, $"{before}le=\"{histogram.Bounds[i]}\""), counts[i]);
        Sample($"{name}_bucket", $"{before}le=\"+Inf\"", counts[^1]);
        Sample($"{name}_sum", labels, histogram.TotalSeconds);
        Sample($"{name}_count", labels, counts[^1]);
    }

    public override string ToString() => _text.ToString();
}
