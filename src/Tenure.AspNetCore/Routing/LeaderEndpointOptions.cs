namespace Tenure;

/// <summary>What a process does with a request that a leader, or the owner of a key, must serve.</summary>
public sealed class LeaderEndpointOptions
{
    private static readonly TimeSpan UsualTimeout = TimeSpan.FromSeconds(15);

    /// <summary>The time for a new leader to raise its fences, and for the other replicas to learn of it.</summary>
    private static readonly TimeSpan StartTime = TimeSpan.FromSeconds(5);

    private TimeSpan? _timeout;

    /// <summary>
    /// Whether the replica responds with <c>307 Temporary Redirect</c>; by default it forwards the request. Redirect only if
    /// clients can reach each replica's address. Most clients drop their <c>Authorization</c> header when they follow it.
    /// </summary>
    public bool Redirect { get; set; }

    /// <summary>
    /// How long a request waits for a leader or owner that can be reached, in all processes together; by default five
    /// seconds longer than a takeover after a crash may take with the election's lease and backend, and at least 15 seconds.
    /// </summary>
    public TimeSpan Timeout
    {
        get => _timeout ?? UsualTimeout;
        set => _timeout = value;
    }

    /// <summary>
    /// How long the endpoint of a forwarded request may send and receive nothing; by default 15 seconds, or
    /// <see cref="Timeout"/> if you set that. The sender cannot see when the endpoint begins, so it adds the time that the
    /// request may still wait, and 2 seconds.
    /// </summary>
    public TimeSpan? IdleTimeout { get; set; }

    /// <summary>
    /// How long a leader that resigns, or an owner that gives a partition away, waits for an open request before it aborts
    /// that request; by default 15 seconds, or <see cref="Timeout"/> if you set that. The wait always ends within the election's
    /// <see cref="LeaderElectionOptions.DrainTimeout"/>.
    /// </summary>
    public TimeSpan? RequestDrainTimeout { get; set; }

    /// <summary>
    /// Whether a forwarded or redirected URL keeps what middleware has moved to the path base. By default a replica
    /// keeps it, and a gateway does so if the request's key is one of its segments.
    /// </summary>
    public bool? ForwardPathBase { get; set; }

    /// <summary>Changes each handler that forwards requests, for example to trust the replicas' certificates.</summary>
    public Action<SocketsHttpHandler>? ConfigureHandler { get; set; }

    internal TimeSpan IdleLimit => IdleTimeout ?? Timeout;

    internal TimeSpan DrainLimit => RequestDrainTimeout ?? Timeout;

    internal TimeSpan WaitLimitIn(LeaderElection election) => _timeout ?? (election.MaxTakeover + StartTime).AtLeast(UsualTimeout);
}
