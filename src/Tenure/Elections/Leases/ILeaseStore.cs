using System.Diagnostics;

namespace Tenure.Leases;

/// <summary>
/// One candidate's access to an election that is stored as a single lease. It knows the stored format and the requests.
/// <see cref="LeaseElectionBackend{T}"/> decides when to send them.
/// </summary>
/// <typeparam name="T">The result of a read.</typeparam>
internal interface ILeaseStore<T> : IDisposable
    where T : class, ILeaseSnapshot
{
    /// <summary>Whether the store itself ends a lease that is not renewed. Then a holder in a snapshot leads.</summary>
    bool ExpiresLeases => false;

    /// <summary>Whether it stores a <see cref="DebugLease"/>. Only a store that shows a lease's remaining time may.</summary>
    bool ExtendsLeases => true;

    /// <inheritdoc cref="BackendCapabilities.BatchesRequests"/>
    bool BatchesRequests => false;

    /// <inheritdoc cref="BackendCapabilities.PollInterval"/>
    TimeSpan PollInterval => TimeSpan.Zero;

    /// <inheritdoc cref="BackendCapabilities.TakeoverDelay"/>
    TimeSpan TakeoverDelay => TimeSpan.Zero;

    /// <inheritdoc cref="BackendCapabilities.CheckLeasesAsync"/>
    Func<CancellationToken, Task>? CheckLeasesAsync => null;

    /// <inheritdoc cref="BackendCapabilities.Server"/>
    IServerProbe? Server => null;

    /// <inheritdoc cref="BackendCapabilities.ReadLastTokenAsync"/>
    Func<CancellationToken, Task<long>>? ReadLastTokenAsync => null;

    /// <inheritdoc cref="BackendCapabilities.TokensFollowDate"/>
    bool TokensFollowDate => false;

    /// <summary>Limits the attempts of all elections that share this store's connections; null if there is no limit.</summary>
    AdmissionQueue? Admission => null;

    /// <summary>No further attempt of a release starts after this time while the caller waits.</summary>
    TimeSpan ReleaseTime => TimeSpan.MaxValue;

    /// <summary>
    /// Returns the snapshot on which an attempt to take the lease is based. The time counts against the lease. If the
    /// take checks the stored lease itself, this may return a free snapshot without a request.
    /// </summary>
    Task<T> BeginAttemptAsync(CancellationToken cancellationToken);

    Task<T> ReadAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Throws if the snapshot shows somebody else's data. A read may throw instead, unless a leader can still renew
    /// then: it needs the snapshot to notice its removal.
    /// </summary>
    void ThrowIfForeign(T snapshot)
    {
    }

    /// <summary>Creates a watch for one caller. It sends nothing yet.</summary>
    ILeaseWatch<T> CreateWatch();

    /// <summary>Creates the lease of a new campaign. It sends nothing yet.</summary>
    ILease<T> CreateLease();

    /// <summary>Ends the leadership that was read. Returns false if the caller must read again.</summary>
    Task<bool> TryDeposeAsync(T snapshot, CancellationToken cancellationToken);

    /// <summary>Like <see cref="TryDeposeAsync"/>, but the next candidate must not have to wait.</summary>
    Task<bool> TryEvictAsync(T snapshot, CancellationToken cancellationToken) => TryDeposeAsync(snapshot, cancellationToken);

    /// <inheritdoc cref="IElectionBackend.OpenRecord"/>
    IVersionedObject OpenRecord(string key);
}

/// <summary>The stored lease as one read has found it.</summary>
internal interface ILeaseSnapshot
{
    /// <summary>The holder; null if the lease is free or has expired.</summary>
    LeaderInfo? Leader { get; }

    /// <summary>How long other candidates must still wait if nothing changes; zero if they may take it.</summary>
    TimeSpan Remaining { get; }

    /// <summary>Changes with each renewal. A store that expires leases itself needs none.</summary>
    string? Version => null;

    /// <summary>Distinguishes the leaderships of a holder that has no token.</summary>
    string? AcquireTime => null;

    /// <summary>The holder's id from <see cref="Takeover.LeaseIds"/>; null unless each take replaces it.</summary>
    Guid? LeaseId => null;

    /// <summary>Whether it shows that somebody has led, although it cannot show that leader's token.</summary>
    bool WasHeld => false;
}

/// <summary>Waits for changes of the lease on behalf of one caller.</summary>
internal interface ILeaseWatch<T> : IDisposable
    where T : class
{
    /// <summary>Whether a reported snapshot is as good as a read. Otherwise it may be late or incomplete.</summary>
    bool IsConsistent => false;

    /// <summary>Whether the last wait has probably ended for all candidates at the same moment.</summary>
    bool NeedsJitter => true;

    /// <summary>
    /// Returns the snapshot that the store reports next. Returns null if the caller must read: the store reports a
    /// change without its content, it is time to poll, or the timeout has passed.
    /// </summary>
    Task<T?> WaitAsync(T last, TimeSpan? timeout, CancellationToken cancellationToken);
}

/// <summary>The writes of one campaign. Each method makes one attempt.</summary>
internal interface ILease<in T>
{
    /// <summary>Whether the snapshot shows this campaign as the holder.</summary>
    bool IsHeldIn(T snapshot);

    /// <summary>Takes the lease unless it has changed since the snapshot, and returns the token's number.</summary>
    Task<long?> TryTakeAsync(T snapshot, CancellationToken cancellationToken);

    /// <summary>Runs between an attempt that did not get the lease and the wait for the next one.</summary>
    Task WaitAsStandbyAsync(T snapshot, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>
    /// See <see cref="IElectionSession.LiftTokensAsync"/>. It is never called if the take itself returns a token above
    /// <see cref="LeaderElectionOptions.TokensAbove"/>.
    /// </summary>
    Task LiftTokensAsync(long token, long above, CancellationToken cancellationToken) =>
        throw new UnreachableException();

    /// <summary>Returns false if this campaign no longer holds the lease.</summary>
    Task<bool> RenewAsync(CancellationToken cancellationToken);

    /// <summary>Frees the lease. No earlier request of this campaign can take or renew it afterwards.</summary>
    Task ReleaseAsync(CancellationToken cancellationToken);
}
