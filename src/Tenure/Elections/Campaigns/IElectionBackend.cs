namespace Tenure;

/// <summary>
/// One candidate's access to one election at a backend. A backend only sends requests and reports the
/// results. The library does all calculations with time, so they are the same for every service.
/// </summary>
public interface IElectionBackend : IDisposable
{
    internal BackendCapabilities Capabilities => BackendCapabilities.Default;

    /// <summary>Creates a new campaign with its own lease. It sends nothing yet.</summary>
    IElectionSession OpenSession();

    /// <inheritdoc cref="ILeaderElection.GetLeaderAsync"/>
    Task<LeaderInfo?> GetLeaderAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Returns who leads now, and again whenever the leader may have changed. It may return the same leader twice,
    /// because the library reports only changes. It continues until it is cancelled, and retries after failures that
    /// can pass.
    /// </summary>
    IAsyncEnumerable<LeaderInfo?> ObserveAsync(CancellationToken cancellationToken);

    /// <inheritdoc cref="ILeaderElection.OpenRecord"/>
    IVersionedObject OpenRecord(string key) =>
        throw new NotSupportedException($"{GetType().DisplayName()} does not implement {nameof(OpenRecord)}.");

    /// <summary>
    /// Ends this leadership at the service, as its holder's release would, because its process has ended. It must not end any
    /// other leadership, even if the request arrives late. Only <see cref="LeaderElectionOptions.FastTakeover"/> needs this
    /// method, together with <see cref="OpenRecord"/>.
    /// </summary>
    /// <returns>False if the leadership was already over.</returns>
    Task<bool> TryEvictAsync(LeaderInfo leader, CancellationToken cancellationToken) =>
        throw new NotSupportedException($"{GetType().DisplayName()} does not implement {nameof(TryEvictAsync)}.");

    /// <summary>
    /// Returns who leads now. If one read cannot show whether the leader still lives, the backend reads several times.
    /// </summary>
    internal Task<LeaderInfo?> GetLivingLeaderAsync(CancellationToken cancellationToken) => GetLeaderAsync(cancellationToken);
}

/// <summary>
/// The requests of one campaign to the backend. Failures are thrown as
/// <see cref="LeaderElectionException"/>. Calls of one session may overlap.
/// </summary>
public interface IElectionSession
{
    /// <summary>
    /// Whether the library may call <see cref="ReleaseAsync"/> again after it has failed; by default false. The library
    /// then repeats it in the background. So after an outage, nobody waits for a lease that is no longer used.
    /// </summary>
    bool CanRepeatRelease => false;

    /// <summary>
    /// Tries once to take the lease. The library counts the lease's duration from before this call. So if the candidate
    /// has to wait, the implementation waits after an attempt that failed, and never before the attempt that is
    /// granted.
    /// </summary>
    /// <returns>The granted lease. Null if the service has a single lease and another candidate holds it; in that case
    /// the method returns when a new attempt makes sense. If it keeps returning at once, the library pauses for up to a
    /// second between the attempts.</returns>
    Task<LeaseGrant?> TryAcquireLeaseAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Enters the election with the lease, waits for this candidate's turn unless the lease itself was the turn, checks
    /// that its own entry still exists, and returns the number of the fencing token.
    /// </summary>
    /// <returns>Null if the lease or the entry no longer existed.</returns>
    Task<long?> StandAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Tries once to make the tokens of all later campaigns higher than a number, durably. The library calls this
    /// method after <see cref="StandAsync"/> has returned a token that is not above
    /// <see cref="LeaderElectionOptions.TokensAbove"/>. Then it releases the campaign, and starts another one. A request
    /// that arrives late must neither lower a token nor end another leadership.
    /// </summary>
    Task LiftTokensAsync(long above, CancellationToken cancellationToken) => throw new LeaderElectionException(
        $"{nameof(LeaderElectionOptions.TokensAbove)}: this backend cannot lift its tokens above {above}; "
        + $"implement {nameof(IElectionSession)}.{nameof(LiftTokensAsync)}",
        isTransient: false,
        new NotSupportedException());

    /// <summary>
    /// Tries once to renew the lease, with its own timeout. The returned duration is zero if the lease no longer
    /// exists.
    /// </summary>
    Task<LeaseGrant> RenewAsync(CancellationToken cancellationToken);

    /// <summary>Returns when this candidate's entry has been removed. Failures on the way are retried.</summary>
    Task WaitForRemovalAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Removes the entry and the lease, with a few attempts. If they all fail, the lease expires by itself. The library
    /// calls this method once, as the last call, in whatever state the campaign ends; but see
    /// <see cref="CanRepeatRelease"/>.
    /// </summary>
    Task ReleaseAsync(CancellationToken cancellationToken);
}
