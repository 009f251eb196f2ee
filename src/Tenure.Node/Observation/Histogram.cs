namespace Tenure.Node.Observation;

/// <summary>Counts durations in buckets. Any thread may add and read. Adding takes a few nanoseconds.</summary>
/// <param name="bounds">The upper bound of each bucket in seconds, in ascending order. Longer durations have a bucket of
/// their own.</param>
internal sealed class Histogram(params double[] bounds)
{
    private readonly long[] _counts = new long[bounds.Length + 1];

    /// <summary>A hundred leases with the longest time to live would overflow a sum of ticks.</summary>
    private double _seconds;

    public IReadOnlyList<double> Bounds => bounds;

    public double TotalSeconds => Volatile.Read(ref _seconds);

    public long Count => Cumulated()[^1];

    /// <summary>Bounds of which each is twice the one before, as etcd has them.</summary>
    public static double[] Doubling(double first, int count) => [.. Enumerable.Range(0, count).Select(i => first * (1L << i))];

    public void Add(TimeSpan duration)
    {
        double seconds = duration.TotalSeconds;
        int bucket = 0;
        while (bucket < bounds.Length && seconds > bounds[bucket]) bucket++;
        Interlocked.Increment(ref _counts[bucket]);
        double before;
        do before = TotalSeconds;
        while (Interlocked.CompareExchange(ref _seconds, before + seconds, before) != before);
    }

    /// <summary>Returns how many durations were not above each bound, and at the end how many there were in all.</summary>
    public long[] Cumulated()
    {
        long[] counts = new long[_counts.Length];
        long sum = 0;
        for (int i = 0; i < counts.Length; i++) counts[i] = sum += Volatile.Read(ref _counts[i]);
        return counts;
    }
}
