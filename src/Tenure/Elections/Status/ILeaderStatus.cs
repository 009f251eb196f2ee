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

    /// <summary>
    /// Returns the present state and then each change, in order, until you cancel it. A leader that is cut off from the backend learns
    /// of its loss when its lease ends. A reader that is 1,000 changes behind loses the oldest.
    /// </summary>
    IAsyncEnumerable<LeaderState> WatchAsync(CancellationToken cancellationToken = default) =>
        throw new NotSupportedException($"{GetType().DisplayName()} does not implement {nameof(WatchAsync)}.");

    /// <summary>
    /// Gives up this process's leadership. Its works are cancelled and its routed requests finish, and then a standby leads. If there
    /// is none, this process leads again. A preferred process asks for the leadership again after a minute.
    /// The call returns when the lease is released, or after the <see cref="LeaderElectionOptions.DrainTimeout"/>. In a work or a routed
    /// request, it does not wait, because the release waits for the caller.
    /// </summary>
    /// <param name="cancellationToken">Stops the wait, but not the handover.</param>
    /// <returns>False if this process does not lead.</returns>
    Task<bool> StepDownAsync(CancellationToken cancellationToken = default) =>
        throw new NotSupportedException($"{GetType().DisplayName()} does not implement {nameof(StepDownAsync)}.");

    /// <summary>
    /// Returns the leader and then the hosts that wait to lead, with their versions. Each must respond, which can take 14 seconds. So the
    /// list has none that has crashed or stopped, only observes, or is taken out.
    /// </summary>
    /// <exception cref="LeaderElectionException">The backend cannot be reached, or refuses the record <c>tenure-replicas</c>.</exception>
    Task<IReadOnlyList<CandidateInfo>> GetCandidatesAsync(CancellationToken cancellationToken = default) =>
        throw new NotSupportedException($"{GetType().DisplayName()} does not implement {nameof(GetCandidatesAsync)}.");
}
