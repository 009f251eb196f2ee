namespace Tenure;

/// <summary>The two properties of an <see cref="ILeaderStatus"/> at one moment.</summary>
/// <param name="IsLeader">Whether this process leads. The backend may name it as the leader a moment earlier.</param>
/// <param name="Leader">The leader, which may be this process. Null if nobody leads, or if the backend cannot be reached.</param>
public sealed record LeaderState(bool IsLeader, LeaderInfo? Leader);
