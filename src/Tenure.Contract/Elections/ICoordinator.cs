namespace Tenure.Contract;

/// <summary>A backend for the contract's tests. Use the real one if possible.</summary>
public interface ICoordinator : IAsyncDisposable
{
    /// <summary>
    /// Creates a candidate with its own connections, as a separate process would have them. If you dispose of it
    /// without resigning, it must look to the service like a killed process.
    /// </summary>
    /// <param name="election">The election's name.</param>
    /// <param name="options">How the candidate takes part.</param>
    /// <param name="time">The candidate's clock.</param>
    LeaderElection CreateCandidate(string election, LeaderElectionOptions options, TimeProvider time);

    /// <summary>Removes the leader's entry, as an operator would do by hand.</summary>
    Task DeposeAsync(string election);

    /// <summary>
    /// Returns how many candidates of the election the service knows, including the leader; null if the service cannot
    /// report that.
    /// </summary>
    Task<int?> CountCandidatesAsync(string election);
}
