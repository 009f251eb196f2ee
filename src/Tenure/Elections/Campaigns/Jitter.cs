namespace Tenure;

/// <summary>
/// Keeps waiting candidates from all requesting a freed lease at once. They all learn of the freed lease at the same
/// moment. So each one first waits for a random time, up to ten times the time of a response. Most of them then learn
/// that the lease is taken before they request it.
/// </summary>
internal static class Jitter
{
    private const int RoundTrips = 10;

    private static readonly TimeSpan Shortest = TimeSpan.FromMilliseconds(20);

    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(1);

    /// <param name="latency">How long the service took for its last response.</param>
    /// <param name="random">The candidate's own source of randomness.</param>
    public static TimeSpan Draw(TimeSpan latency, Random random)
    {
        TimeSpan spread = latency * RoundTrips;
        return spread.AtLeast(Shortest).AtMost(Longest) * random.NextDouble();
    }
}
