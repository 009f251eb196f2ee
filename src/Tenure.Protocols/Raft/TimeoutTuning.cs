namespace Tenure.Protocols.Raft;

/// <summary>The limits of an election timeout that tunes itself (ADR 39).</summary>
/// <param name="HeartbeatInterval">The time between two heartbeats of this member while it leads. It is not tuned.</param>
/// <param name="Floor">The lowest election timeout.</param>
/// <param name="Ceiling">The highest election timeout.</param>
internal sealed record TimeoutTuning(TimeSpan HeartbeatInterval, TimeSpan Floor, TimeSpan Ceiling)
{
    public static readonly TimeSpan DefaultHeartbeatInterval = TimeSpan.FromMilliseconds(25);

    private static readonly TimeSpan DefaultCeiling = TimeSpan.FromSeconds(3);

    /// <summary>Returns limits with the usual maximum, or a higher one if the minimum leaves no room below it.</summary>
    public static TimeoutTuning Above(TimeSpan floor, TimeSpan heartbeatInterval) =>
        new(heartbeatInterval, floor, 2 * floor > DefaultCeiling ? 2 * floor : DefaultCeiling);
}
