using System.Diagnostics;
using System.Text.Json.Nodes;
using HdrHistogram;

namespace Tenure.Lab.Bench;

/// <summary>A distribution of durations from a microsecond to two hours, with three significant digits.</summary>
internal sealed class Latencies
{
    public static readonly (string Name, double Percentile)[] Reported =
        [("p50", 50), ("p90", 90), ("p99", 99), ("p99.9", 99.9), ("max", 100)];

    private const long MaxMicroseconds = 7_200_000_000;

    private readonly LongHistogram _histogram = new(MaxMicroseconds, numberOfSignificantValueDigits: 3);

    /// <param name="ticks">A difference of timestamps.</param>
    public void Record(long ticks, long count = 1) =>
        _histogram.RecordValueWithCount(Math.Clamp((long)(ticks * 1e6 / Stopwatch.Frequency), 1, MaxMicroseconds), count);

    public void Add(Latencies other) => _histogram.Add(other._histogram);

    /// <summary>
    /// Adds the latencies of a closed loop, corrected for coordinated omission. A client that waits for a slow response
    /// omits the requests that it would have sent in the meantime, one for each median latency. Each is added with the
    /// time that it would have waited.
    /// </summary>
    public void AddCorrected(Latencies closedLoop)
    {
        if (closedLoop._histogram.TotalCount == 0) return;
        long interval = closedLoop._histogram.GetValueAtPercentile(50);
        foreach (var step in closedLoop._histogram.RecordedValues())
            for (long i = 0; i < step.CountAddedInThisIterationStep; i++)
                _histogram.RecordValueWithExpectedInterval(Math.Min(step.ValueIteratedTo, MaxMicroseconds), interval);
    }

    public double Milliseconds(double percentile) => _histogram.GetValueAtPercentile(percentile) / 1000.0;

    public JsonObject ToJson() =>
        new(Reported.Select(each => KeyValuePair.Create(each.Name, (JsonNode?)Milliseconds(each.Percentile))));
}
