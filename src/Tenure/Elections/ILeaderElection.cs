namespace Tenure;

/// <summary>A named contest with at most one leader at a time.</summary>
public interface ILeaderElection
{
    /// <summary>The election's name. Candidates with the same name compete, and the name is the scope of their tokens.</summary>
    string Name { get; }

    /// <summary>
    /// Waits until this candidate becomes the leader. Two calls for one election compete with each other. The campaign
    /// retries when the backend fails or cannot be reached. Cancel <paramref name="cancellationToken"/> to
    /// stop waiting and leave the queue.
    /// </summary>
    /// <returns>The leadership. Dispose of it to resign.</returns>
    ValueTask<Leadership> CampaignAsync(CancellationToken cancellationToken = default);

    /// <summary>Becomes the leader if nobody leads. It does not wait for another candidate, and does not retry.</summary>
    /// <returns>The leadership, or null if another candidate leads. Dispose of it to resign.</returns>
    /// <exception cref="LeaderElectionException">The backend cannot be reached, or refuses the request.</exception>
    ValueTask<Leadership?> TryCampaignAsync(CancellationToken cancellationToken = default) =>
        throw new NotSupportedException($"{GetType().DisplayName()} does not implement {nameof(TryCampaignAsync)}.");

    /// <summary>Returns the present leader, or null if nobody leads.</summary>
    ValueTask<LeaderInfo?> GetLeaderAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Returns the present leader and then every change; null means that nobody leads. The sequence goes on until you
    /// cancel it. A slow reader may miss some leaders, but always sees them in order. The sequence also returns null when this
    /// candidate's own leadership ends, and in a host when the backend has not responded for a lease.
    /// </summary>
    IAsyncEnumerable<LeaderInfo?> ObserveAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Returns a versioned record that is stored at this election's service. All candidates of the election get the
    /// same record for the same key. It sends nothing yet, and works until the candidate is disposed of.
    /// </summary>
    /// <remarks>
    /// A record holds up to 128 KiB. Any candidate can write to it; to let only the leader write, put a
    /// <see cref="FencedObject"/> on it. Its <see cref="IVersionedObject.WaitForChangeAsync"/> completes only after a
    /// change, and polls if the service does not notify. Failures are thrown as <see cref="LeaderElectionException"/>.
    /// </remarks>
    /// <param name="key">Case-sensitive text of 1 to 128 characters, without control characters.</param>
    /// <exception cref="ArgumentException">The key is not valid.</exception>
    /// <exception cref="NotSupportedException">The backend has no records.</exception>
    IVersionedObject OpenRecord(string key) =>
        throw new NotSupportedException($"{GetType().DisplayName()} does not implement {nameof(OpenRecord)}.");
}
