namespace Tenure.Replicas;

/// <summary>A replica in the <see cref="ReplicaDocument"/>. It sends no heartbeats, and only responds to requests.</summary>
/// <param name="AliveAt">The time of the last request to which it has responded. So its own clock may be wrong.</param>
/// <param name="RequestedAt">The time of the request to which it has not responded yet.</param>
internal sealed record ReplicaEntry(ReplicaReport Report, DateTimeOffset AliveAt, DateTimeOffset? RequestedAt)
{
    private static readonly TimeSpan RequestInterval = TimeSpan.FromSeconds(10);

    /// <summary>Enough for two polls of an idle replica.</summary>
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(25);

    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(10);

    public bool IsExpired(DateTimeOffset now) => IsOlder(RequestedAt, Retention, now);

    public ReplicaState StateAt(DateTimeOffset now)
    {
        if (IsOlder(RequestedAt, ResponseTimeout, now)) return ReplicaState.Silent;
        return IsOlder(AliveAt, ResponseTimeout, now) ? ReplicaState.Awaited : ReplicaState.Running;
    }

    public bool NeedsRequest(DateTimeOffset now) => RequestedAt is null && IsOlder(AliveAt, RequestInterval, now);

    public ReplicaEntry WithRequest(DateTimeOffset now) => this with { RequestedAt = RequestedAt ?? now };

    /// <summary>
    /// Whether a time differs from the present by more than the limit, in either direction. A time that a wrong clock has put into the
    /// future must not keep a dead replica alive.
    /// </summary>
    private static bool IsOlder(DateTimeOffset? time, TimeSpan limit, DateTimeOffset now) => (now - time)?.Duration() > limit;
}

internal enum ReplicaState
{
    Running,

    /// <summary>Its last response is old, and it still has time for the next one.</summary>
    Awaited,

    /// <summary>It has crashed, is paused, or cannot reach the backend.</summary>
    Silent,

    /// <summary>It holds a lease, but is in no list.</summary>
    Unreported,
}
