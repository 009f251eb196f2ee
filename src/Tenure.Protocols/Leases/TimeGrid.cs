namespace Tenure.Protocols.Leases;

/// <summary>
/// The instants that are a whole number of intervals from an origin. Periodic requests on one grid are due together,
/// whenever each of them began, so they can be sent as one batch.
/// </summary>
internal readonly record struct TimeGrid(MonotonicTime Origin)
{
    /// <summary>Returns the first instant after this time. It is at most one interval later.</summary>
    public MonotonicTime Next(MonotonicTime after, TimeSpan interval)
    {
        long sinceLast = (after - Origin).Ticks % interval.Ticks;
        if (sinceLast < 0) sinceLast += interval.Ticks;
        return after + interval - TimeSpan.FromTicks(sinceLast);
    }
}
