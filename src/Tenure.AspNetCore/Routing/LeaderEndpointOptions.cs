namespace Tenure;

/// <summary>What a process does with a request that a leader, or the owner of a key, must serve.</summary>
public sealed class LeaderEndpointOptions
{
    /// <summary>
    /// Whether the replica responds with <c>307 Temporary Redirect</c>; by default it forwards the request. Redirect only if
    /// clients can reach each replica's address. Most clients drop their <c>Authorization</c> header when they follow it.
    /// </summary>
    public bool Redirect { get; set; }

    /// <summary>
    /// How long a request waits for a leader or owner that can be reached, in all processes together; by default 15
    /// seconds, which outlasts a failover with the default lease.
    /// </summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// How long the endpoint of a forwarded request may send and receive nothing; by default as long as
    /// <see cref="Timeout"/>. The sender cannot see when the endpoint begins, so it adds the time that the request may
    /// still wait, and 2 seconds.
    /// </summary>
    public TimeSpan? IdleTimeout { get; set; }

    /// <summary>
    /// How long a leader that resigns, or an owner that gives a partition away, waits for an open request before it aborts
    /// that request; by default as long as <see cref="Timeout"/>. The wait always ends within the election's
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
}
