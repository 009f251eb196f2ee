using Tenure.Protocols;
using Tenure.Store;

namespace Tenure.Node.Leases;

/// <summary>
/// The leader's part of leases. It knows by the leader's own monotonic clock when each lease ends. The store only
/// contains the leases, without their deadlines. A lease ends only with a replicated command, and never because a clock
/// says so while a command is applied.
/// </summary>
/// <remarks>
/// The holder counts a lease from before it sent its renewal, and the grantor from when it executed the renewal. So the
/// holder always stops first. A new leader cannot know which renewal the old one confirmed last. So it restarts every
/// lease with its full time, or that of its checkpoint, plus one election timeout. This class is pure: the
/// caller passes in the time.
/// </remarks>
internal sealed class Grantor
{
    /// <summary>The most leases that one batch of the loop inherits or examines, which takes a few milliseconds.</summary>
    public const int MaxInBatch = 8192;

    private readonly TimeSpan _electionTimeout;
    private readonly Dictionary<LeaseId, Granted> _leases = [];

    /// <summary>
    /// The leases in the order of their deadlines. A renewal changes only <see cref="_leases"/>. The old entry here
    /// then comes up too early, and is put back with the new deadline.
    /// </summary>
    private readonly PriorityQueue<LeaseId, long> _byDeadline = new();

    private MonotonicTime _lastSeen;

    public Grantor(TimeSpan electionTimeout) => _electionTimeout = electionTimeout;

    private Grantor(Grantor other)
    {
        _electionTimeout = other._electionTimeout;
        foreach ((LeaseId lease, Granted granted) in other._leases) _leases.Add(lease, granted.Copy());
        _byDeadline.EnqueueRange(other._byDeadline.UnorderedItems);
        _lastSeen = other._lastSeen;
        IsActive = other.IsActive;
    }

    /// <summary>Whether this member leads and has applied everything that earlier leaders committed.</summary>
    public bool IsActive { get; private set; }

    /// <summary>The time at which <see cref="CollectDue"/> may find something.</summary>
    public MonotonicTime NextDeadline =>
        IsActive && _byDeadline.TryPeek(out _, out long ticks) ? new MonotonicTime(ticks) : MonotonicTime.Never;

    /// <summary>Returns an independent copy, so that a search can continue in several ways.</summary>
    public Grantor Copy() => new(this);

    /// <summary>Adds the whole state. The order of <see cref="_byDeadline"/> follows from the leases.</summary>
    public void Describe(ref StateHash hash)
    {
        hash.Add(IsActive);
        hash.Add(_lastSeen);
        hash.Add((ulong)_leases.Count);
        foreach ((LeaseId lease, Granted granted) in _leases.OrderBy(entry => entry.Key))
        {
            hash.Add((ulong)lease.Value);
            hash.Add((ulong)granted.TimeToLive.Ticks);
            hash.Add(granted.Deadline);
            hash.Add(granted.ReturnsAt);
            hash.Add(granted.IsEnding);
        }
    }

    public void Promote(IEnumerable<Lease> leases, MonotonicTime now)
    {
        Demote();
        IsActive = true;
        _lastSeen = now;
        Inherit(leases, now);
    }

    /// <summary>Restarts leases of earlier leaders. If that happens after <see cref="Promote"/>, they only last longer.</summary>
    public void Inherit(IEnumerable<Lease> leases, MonotonicTime now)
    {
        foreach (Lease lease in leases) Start(lease, now + _electionTimeout);
    }

    public bool Knows(LeaseId lease) => _leases.ContainsKey(lease);

    public void Demote()
    {
        IsActive = false;
        _leases.Clear();
        _byDeadline.Clear();
    }

    public void Add(LeaseId lease, long ttlSeconds, MonotonicTime now)
    {
        if (IsActive) Start(new Lease(lease, ttlSeconds), now);
    }

    public void Remove(LeaseId lease) => _leases.Remove(lease);

    /// <summary>
    /// A renewal has arrived since the last <see cref="Observe"/>. If the lease was alive then, it lasts for its full time,
    /// however long the loop was busy and the quorum will take. This promises nothing to the holder, so it needs no quorum.
    /// </summary>
    public void RenewalArrived(LeaseId lease)
    {
        if (TimeToLive(lease, _lastSeen) is null) return;
        Granted granted = _leases[lease];
        granted.Deadline = MonotonicTime.Later(granted.Deadline, _lastSeen + granted.TimeToLive);
    }

    /// <summary>Renews a lease for its full time. Returns null if it does not exist or is already being revoked.</summary>
    public LeaseResponse? KeepAlive(LeaseId lease, MonotonicTime now)
    {
        if (!_leases.TryGetValue(lease, out Granted? granted) || granted.IsEnding || granted.Deadline <= now) return null;
        granted.Deadline = now + granted.TimeToLive;
        return granted.ToResponse(now);
    }

    /// <summary>Returns the remaining time of a lease, or null if it does not exist or is already being revoked.</summary>
    public LeaseResponse? TimeToLive(LeaseId lease, MonotonicTime now) =>
        _leases.TryGetValue(lease, out Granted? granted) && !granted.IsEnding && granted.Deadline > now ? granted.ToResponse(now) : null;

    /// <summary>
    /// Takes out up to <paramref name="max"/> leases whose time is over. A renewal no longer helps such a lease. The member
    /// revokes it only after a quorum has confirmed that the member still leads.
    /// </summary>
    public List<LeaseId> CollectDue(MonotonicTime now, int max)
    {
        var due = new List<LeaseId>();
        for (int examined = 0; examined < MaxInBatch && due.Count < max && NextDeadline <= now; examined++)
        {
            LeaseId lease = _byDeadline.Dequeue();
            if (!_leases.TryGetValue(lease, out Granted? granted) || granted.IsEnding) continue;
            if (granted.Deadline > now)
            {
                _byDeadline.Enqueue(lease, granted.Deadline.Ticks);
                continue;
            }

            granted.IsEnding = true;
            due.Add(lease);
        }

        return due;
    }

    /// <summary>Whether <see cref="CollectDue"/> has returned the lease and it is not revoked yet.</summary>
    public bool IsEnding(LeaseId lease) => _leases.TryGetValue(lease, out Granted? granted) && granted.IsEnding;

    /// <summary>
    /// The revocation could not be proposed, for example during a transfer of the leadership. The lease comes up again
    /// a moment later. If it came up at once, the loop would never pause.
    /// </summary>
    public void ReturnDue(LeaseId lease)
    {
        if (!_leases.TryGetValue(lease, out Granted? granted)) return;
        granted.IsEnding = false;
        granted.ReturnsAt = _lastSeen + _electionTimeout / 5;
        _byDeadline.Enqueue(lease, granted.ReturnsAt.Ticks);
    }

    /// <summary>
    /// Call this method whenever the leader's loop runs, and at least once per election timeout. While the leader
    /// itself was paused, nobody could renew a lease. After a pause longer than an election timeout, all deadlines that
    /// had not passed before it are moved by its length. So one pause of the leader does not end all leases.
    /// </summary>
    public void Observe(MonotonicTime now)
    {
        MonotonicTime stallBegan = _lastSeen;
        TimeSpan stall = now - stallBegan;
        _lastSeen = now;
        if (!IsActive || stall <= _electionTimeout) return;
        foreach (Granted granted in _leases.Values)
            if (!granted.IsEnding && granted.Deadline > stallBegan) granted.Deadline += stall;
    }

    private void Start(Lease lease, MonotonicTime from)
    {
        var granted = new Granted(TimeSpan.FromSeconds(lease.TtlSeconds), from + TimeSpan.FromSeconds(lease.OwedSeconds));
        _leases[lease.Id] = granted;
        _byDeadline.Enqueue(lease.Id, granted.Deadline.Ticks);
    }

    private sealed class Granted(TimeSpan timeToLive, MonotonicTime deadline)
    {
        public TimeSpan TimeToLive { get; } = timeToLive;

        public MonotonicTime Deadline { get; set; } = deadline;

        /// <summary>When to try again to propose the revocation.</summary>
        public MonotonicTime ReturnsAt { get; set; } = MonotonicTime.LongAgo;

        public bool IsEnding { get; set; }

        public Granted Copy() => (Granted)MemberwiseClone();

        public LeaseResponse ToResponse(MonotonicTime now) =>
            new((long)TimeToLive.TotalSeconds, (long)(Deadline - now).TotalSeconds);
    }
}

/// <param name="GrantedSeconds">The full time of the lease.</param>
/// <param name="RemainingSeconds">The remaining time, rounded down.</param>
internal readonly record struct LeaseResponse(long GrantedSeconds, long RemainingSeconds);
