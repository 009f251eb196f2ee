using Tenure.Raft;

namespace Tenure.Simulator.Bully;

/// <summary>
/// The options of one process. The algorithm is correct only if every living process responds within
/// <see cref="ResponseTimeout"/>, so no message may be lost and no process may pause.
/// </summary>
internal sealed record BullyOptions
{
    public required NodeId Id { get; init; }

    /// <summary>All processes, including this one.</summary>
    public required IReadOnlyList<NodeId> Members { get; init; }

    /// <summary>How often a coordinator repeats its announcement.</summary>
    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>How long a coordinator may be silent before it counts as dead.</summary>
    public TimeSpan FailureTimeout { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>
    /// How long to wait for responses from higher processes before they count as dead. It must be long enough for a
    /// message and its response.
    /// </summary>
    public TimeSpan ResponseTimeout { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>How long to wait for a coordinator after a higher process has responded.</summary>
    public TimeSpan CoordinatorTimeout { get; init; } = TimeSpan.FromMilliseconds(300);
}
