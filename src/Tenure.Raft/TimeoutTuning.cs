namespace Tenure.Raft;

/// <summary>The limits of an election timeout that tunes itself (ADR 39).</summary>
/// <param name="HeartbeatInterval">The time between two heartbeats of this member while it leads. It is not tuned.</param>
/// <param name="Min">The lowest election timeout.</param>
/// <param name="Max">The highest election timeout.</param>
internal sealed record TimeoutTuning(TimeSpan HeartbeatInterval, TimeSpan Min, TimeSpan Max)
{
    public static readonly TimeSpan DefaultHeartbeatInterval = TimeSpan.FromMilliseconds(25);

    private static readonly TimeSpan DefaultMax = TimeSpan.FromSeconds(3);

    /// <summary>Returns limits with the usual maximum, or a higher one if the minimum leaves no room below it.</summary>
    public static TimeoutTuning Above(TimeSpan min, TimeSpan heartbeatInterval) =>
        new(heartbeatInterval, min, 2 * min > DefaultMax ? 2 * min : DefaultMax);
}
