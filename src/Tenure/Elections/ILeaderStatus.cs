namespace Tenure;

/// <summary>
/// Reports whether this process leads an election, and who does otherwise. Both properties return at once, without a
/// request. The container has one for each election, with the election's name as its key, and also without a key if there
/// is only one election.
/// </summary>
/// <remarks>
/// Use it to route requests and to show state. The leader can change right after you have read it, so a write still needs
/// a fence.
/// </remarks>
public interface ILeaderStatus
{
    /// <summary>Whether this process has a leadership whose lease has not expired.</summary>
    bool IsLeader { get; }

    /// <summary>
    /// The last known leader, which may be this process. Null if nobody leads, or if the backend has not
    /// confirmed the leader for a lease duration.
    /// </summary>
    LeaderInfo? Leader { get; }
}
