namespace Tenure.Protocols.Leases;

/// <summary>
/// The requested properties of a lease, and how exact clocks are assumed to be. All conversions from a duration to a
/// deadline are here.
/// </summary>
/// <param name="Duration">L: how long the grantor keeps the lease without a renewal.</param>
/// <param name="RenewEvery">The time between two renewals.</param>
/// <param name="DriftPerMillion">ρ: how much the rate of either clock may be wrong, in millionths.</param>
/// <param name="DrainLimit">How long a resigning leader renews its lease while its work is ending.</param>
internal sealed record LeaseTerms(TimeSpan Duration, TimeSpan RenewEvery, int DriftPerMillion, TimeSpan DrainLimit)
{
    /// <summary>1 %: twenty times the 500 ppm by which NTP may slew a clock.</summary>
    public const int DefaultDriftPerMillion = 10_000;

    public static readonly TimeSpan DefaultDuration = TimeSpan.FromSeconds(10);

    public static readonly TimeSpan DefaultDrainLimit = TimeSpan.FromSeconds(30);

    private const int Million = 1_000_000;

    private static readonly TimeSpan MinMargin = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan LongestDuration = TimeSpan.FromDays(1);

    /// <summary>Creates terms with the default values: three renewals in each duration.</summary>
    public static LeaseTerms For(TimeSpan duration) =>
        new(duration, duration / 3, DefaultDriftPerMillion, DefaultDrainLimit);

    /// <summary>
    /// δ: the safety margin between the last moment of the leadership and the earliest end of the lease. It covers the
    /// time from noticing the deadline to acting on it.
    /// </summary>
    public TimeSpan Margin => MarginOf(Duration);

    /// <summary>How long after a renewal without a response the next one is sent, if they must not overlap.</summary>
    public TimeSpan Turn => TimeSpan.FromTicks(Math.Min((RenewEvery * 1.25).Ticks, (Duration * 0.45).Ticks));

    /// <summary>How long after the sending of a failed renewal the next one comes.</summary>
    public TimeSpan RetryAfter => RenewEvery / 5;

    /// <summary>
    /// How long after the sending of a request its lease is valid for the holder: L(1-ρ)/(1+ρ) - δ. The holder's clock
    /// may be slow by ρ and the grantor's fast by ρ, and δ is the safety margin.
    /// </summary>
    public TimeSpan Validity(TimeSpan granted)
    {
        Int128 sure = (Int128)granted.Ticks * (Million - DriftPerMillion) / (Million + DriftPerMillion);
        return new TimeSpan((long)sure) - MarginOf(granted);
    }

    /// <summary>Returns null if the terms are valid, and otherwise the broken rule.</summary>
    public string? Problem()
    {
        if (Duration <= TimeSpan.Zero || Duration > LongestDuration)
            return $"the lease duration is {Text(Duration)}, but must be between zero and {Text(LongestDuration)}";
        if (RenewEvery <= TimeSpan.Zero)
            return $"the renewal interval is {Text(RenewEvery)}, but must be positive";
        if (DriftPerMillion is < 0 or >= Million)
            return $"the clocks' drift is {DriftPerMillion} ppm, but must be at least 0 and below {Million}";
        if (DrainLimit < TimeSpan.Zero || DrainLimit > LongestDuration)
            return $"the drain limit is {Text(DrainLimit)}, but must be between zero and {Text(LongestDuration)}";
        return Validity(Duration) < 2 * RenewEvery
            ? $"a lease of {Text(Duration)} is safe for {Text(Validity(Duration))}, which is not enough for two "
                + $"renewals at one every {Text(RenewEvery)}: a single lost response would let it expire"
            : null;
    }

    private static TimeSpan MarginOf(TimeSpan granted) => granted / 100 > MinMargin ? granted / 100 : MinMargin;

    private static string Text(TimeSpan span) => $"{span.TotalMilliseconds:0.###} ms";
}
