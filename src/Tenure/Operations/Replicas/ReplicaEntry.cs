namespace Tenure.Replicas;

/// <summary>A replica in the <see cref="ReplicaDocument"/>. It sends no heartbeats, and only responds to requests.</summary>
/// <param name="AliveAt">The time of the last request to which it has responded. So its own clock may be wrong.</param>
/// <param name="RequestedAt">The time of the request to which it has not responded yet.</param>
internal sealed record ReplicaEntry(ReplicaReport Report, DateTimeOffset AliveAt, DateTimeOffset? RequestedAt)
{
    /// <summary>How often a replica reads the record while nobody has the page open, and otherwise.</summary>
    public static readonly TimeSpan IdlePoll = TimeSpan.FromSeconds(10), ActivePoll = TimeSpan.FromSeconds(2);

    /// <summary>How long after a request somebody probably still has the page open.</summary>
    public static readonly TimeSpan ActiveTime = TimeSpan.FromSeconds(30);

    /// <summary>All replicas respond in one record, so a longer list gets more time.</summary>
    private const int ReplicasPerPoll = 10;

    private static readonly TimeSpan RequestInterval = TimeSpan.FromSeconds(3);

    /// <summary>How much longer than one poll a response may take.</summary>
    private static readonly TimeSpan ResponseTime = TimeSpan.FromSeconds(4);

    /// <summary>How long a response counts as current. A script may ask less often than the page.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(25);

    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(10);

    /// <summary>When the replica has joined the list, by its own clock.</summary>
    public DateTimeOffset? JoinedAt { get; init; }

    /// <summary>An operator's command that the replica has not read yet: true takes it out, and false puts it back.</summary>
    public bool? TakeOut { get; init; }

    /// <summary>A replica that has not responded by then is silent.</summary>
    public static TimeSpan MaxResponseTime(int replicas) => IdlePoll + (ResponseTime * PaceOf(replicas));

    /// <summary>Whether each other replica has had the time to find the list since this one joined it.</summary>
    public bool HasOutlastedPoll(DateTimeOffset now) => IsOlder(JoinedAt, MaxResponseTime(replicas: 1), now);

    public bool IsExpired(DateTimeOffset now) => IsOlder(RequestedAt, Retention, now);

    /// <param name="now">The reader's clock.</param>
    /// <param name="replicas">The length of the list.</param>
    public ReplicaState StateAt(DateTimeOffset now, int replicas)
    {
        TimeSpan poll = IsOlder(AliveAt, MaxAge, RequestedAt ?? now) ? IdlePoll : ActivePoll;
        if (IsOlder(RequestedAt, poll + (ResponseTime * PaceOf(replicas)), now)) return ReplicaState.Silent;
        bool isLate = IsOlder(RequestedAt, ResponseTime * PaceOf(replicas), now);
        return isLate || IsOlder(AliveAt, MaxAge * PaceOf(replicas), now) ? ReplicaState.Awaited : ReplicaState.Running;
    }

    public bool NeedsRequest(DateTimeOffset now, int replicas) =>
        RequestedAt is null && IsOlder(AliveAt, RequestInterval * PaceOf(replicas), now);

    public ReplicaEntry WithRequest(DateTimeOffset now) => this with { RequestedAt = RequestedAt ?? now };

    private static int PaceOf(int replicas) => Math.Max(1, replicas / ReplicasPerPoll);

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
