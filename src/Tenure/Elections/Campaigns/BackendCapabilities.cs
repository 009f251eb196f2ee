using Tenure.Leases;

namespace Tenure;

/// <summary>How one of the library's backends differs from what <see cref="IElectionBackend"/> requires.</summary>
internal sealed record BackendCapabilities
{
    /// <summary>The capabilities of a backend that a user wrote.</summary>
    public static BackendCapabilities Default { get; } = new();

    /// <summary>Whether the backend itself notices at once that the leader's process has ended, and so needs no beacon.</summary>
    public bool DetectsCrashes { get; init; }

    /// <summary>Whether the operating system ends a lease with its process, although child processes may still rely on it.</summary>
    public bool LeaseEndsWithProcess { get; init; }

    /// <summary>Whether waiting candidates win in the order of their arrival.</summary>
    public bool HasQueue { get; init; }

    /// <summary>Whether the service can hold only one election.</summary>
    public bool IsSingleElection { get; init; }

    /// <summary>
    /// Whether simultaneous requests of many elections are sent as one. Renewals and polls then fall on the
    /// <see cref="ElapsedClock.Grid"/>. At any other service, that would only turn an even load into bursts.
    /// </summary>
    public bool BatchesRequests { get; init; }

    /// <summary>Whether a failed holder's lease expires only a whole duration after another candidate has first read it.</summary>
    public bool ReadersTimeLeases { get; init; }

    /// <summary>How often a waiting candidate reads the lease if no notification wakes it; zero if it only watches.</summary>
    public TimeSpan PollInterval { get; init; }

    /// <summary>How much longer than the lease it may take from a leader's crash until the next candidate can lead.</summary>
    public TimeSpan TakeoverDelay { get; init; }

    /// <summary>Null if a read shows only the leader, and the service itself ends a lease that is not renewed.</summary>
    public Func<CancellationToken, Task<LeaseReading>>? ReadLeaseAsync { get; init; }

    /// <summary>Null if the backend cannot report its time.</summary>
    public IServerProbe? Server { get; init; }

    /// <summary>Null if the backend never waits for a missing lease.</summary>
    public IMissingLeaseWait? MissingLease { get; init; }

    /// <summary>
    /// Ends the present leadership, as the service's own tools would, and returns the leader; null if nobody leads. The
    /// next candidate may lead before the former leader learns of it, so the resource needs a fence.
    /// </summary>
    public Func<CancellationToken, Task<LeaderInfo?>>? DeposeAsync { get; init; }

    /// <summary>
    /// Runs the code of a takeover once, without any effect on the election or its observers. Null unless a
    /// <see cref="WarmUp"/> is measured to pay: see ADR 15.
    /// </summary>
    public Func<Task>? WarmUpAsync { get; init; }

    /// <summary>
    /// Throws if the login may not write leases, and takes none. Null unless all leases share a permission that records do not need.
    /// </summary>
    public Func<CancellationToken, Task>? CheckLeasesAsync { get; init; }

    /// <summary>Returns the token of the last leadership, or 0. Null if the service does not show it while nobody leads.</summary>
    public Func<CancellationToken, Task<long>>? ReadLastTokenAsync { get; init; }

    /// <summary>Whether each token is at least <see cref="Records.TokenHistory.NumberOfDate"/>.</summary>
    public bool TokensFollowDate { get; init; }

    /// <summary>Returns what is wrong with a service in this process, even while its requests succeed. It must not wait.</summary>
    public Func<string?>? FindFault { get; init; }

    /// <summary>Reports the problems that only this kind of backend has.</summary>
    public IWorkloadMonitor? Monitor { get; init; }

    /// <summary>Returns how long to wait for the next of the polls that have this interval.</summary>
    public TimeSpan UntilPoll(TimeSpan interval, ElapsedClock clock) => BatchesRequests ? clock.UntilGrid(interval) : interval;
}
