using Tenure.Simulator.World;

namespace Tenure.Simulator.Checkers;

/// <summary>
/// Checks leases. No lease may end too early after its holder was notified that it was renewed. No lease may live on if
/// nobody renews it. An ended lease must stay ended. All times are true times, with an allowance for the drift of
/// clocks.
/// </summary>
/// <param name="driftPpm">ρ: how much the rate of a clock may be wrong, in millionths.</param>
/// <param name="electionTimeout">If the leader pauses for longer than this, nobody may lose a lease because of it.</param>
/// <param name="slack">How long a healthy cluster may need to notice the end of a lease and to delete it.</param>
internal sealed class LeaseRules(int driftPpm, TimeSpan electionTimeout, TimeSpan slack)
{
    public const string Name = "lease-expiry";

    private readonly SortedDictionary<long, LeaseLife> _leases = [];

    /// <summary>The last event that restarts all leases, or prevents them from ending.</summary>
    private TimeSpan _disturbed;

    private bool _areClocksTrue = true;

    /// <summary>A clock of a member has left the limit, so leases guarantee nothing any more.</summary>
    public void ClocksLeaveTheBound() => _areClocksTrue = false;

    /// <summary>A new leader has begun, or a fault that may prevent leases from ending has begun or ended.</summary>
    public void Disturbed(TimeSpan now) => _disturbed = now;

    /// <summary>
    /// The leader was paused from a moment until now, and nobody replaced it. Nobody could renew a lease in this time,
    /// so it does not count.
    /// </summary>
    public void LeaderStalled(TimeSpan from, TimeSpan now)
    {
        if (now - from <= electionTimeout) return;
        foreach (LeaseLife lease in _leases.Values)
            if (!lease.HasEnded && lease.NotBefore > from) lease.NotBefore += now - from;
    }

    /// <summary>
    /// A holder learned that its lease was granted or renewed. It had requested this at <paramref name="requestedAt"/>.
    /// </summary>
    public Violation? Renewed(long lease, TimeSpan timeToLive, TimeSpan requestedAt, TimeSpan now)
    {
        if (!_leases.TryGetValue(lease, out LeaseLife? life)) _leases.Add(lease, life = new LeaseLife());
        if (life.HasEnded && requestedAt > life.EndedAt)
            return new Violation(Name, $"lease {lease:x} ended at {Text(life.EndedAt)}, but a request of {Text(requestedAt)} renewed it");

        // The member's clock may be too fast.
        TimeSpan notBefore = requestedAt + (timeToLive * 1_000_000 / (1_000_000 + driftPpm));
        life.TimeToLive = timeToLive;
        life.Open.Remove(requestedAt);
        if (life.HasEnded) return EndedTooSoon(lease, life, notBefore);
        if (notBefore > life.NotBefore) life.NotBefore = notBefore;
        if (now > life.LastTouched) life.LastTouched = now;
        return ShortCheckpoint(lease, life, now);
    }

    /// <summary>A checkpoint was applied by the first member. Zero clears it, and the first one counts as the full time.</summary>
    public Violation? Checkpointed(long lease, TimeSpan remaining, TimeSpan now)
    {
        if (!_leases.TryGetValue(lease, out LeaseLife? life) || life.HasEnded) return null;
        life.Checkpoint = remaining == TimeSpan.Zero ? null : life.Checkpoint is null ? life.TimeToLive : remaining;
        life.CheckpointedAt = now;
        return ShortCheckpoint(lease, life, now);
    }

    /// <summary>
    /// A holder requests its lease, or for the lease's renewal. Even if the holder never gets a response, the cluster may carry
    /// out the request until <paramref name="until"/>.
    /// </summary>
    public void Requested(long lease, TimeSpan timeToLive, TimeSpan requestedAt, TimeSpan until)
    {
        if (!_leases.TryGetValue(lease, out LeaseLife? life)) _leases.Add(lease, life = new LeaseLife());
        life.TimeToLive = timeToLive;
        life.Open[requestedAt] = until;
    }

    /// <summary>The holder gives its lease back, so the lease may end at any time.</summary>
    public void Returned(long lease)
    {
        if (_leases.TryGetValue(lease, out LeaseLife? life)) life.IsReturned = true;
    }

    /// <summary>
    /// A holder was notified that its lease no longer exists. This may happen before its end is applied, but not too early.
    /// </summary>
    public Violation? Gone(long lease, TimeSpan now) =>
        !_areClocksTrue || !_leases.TryGetValue(lease, out LeaseLife? life) || life.IsReturned || now >= life.NotBefore
            ? null
            : new Violation(Name, $"the holder of lease {lease:x} was notified at {Text(now)} that it no longer "
                + $"exists, but the lease was promised until {Text(life.NotBefore)}");

    /// <summary>The grant of a lease was applied.</summary>
    public void Began(long lease)
    {
        if (_leases.TryGetValue(lease, out LeaseLife? life)) life.HasBegun = true;
    }

    /// <summary>The end of a lease was applied by the first member.</summary>
    public Violation? Ended(long lease, TimeSpan now)
    {
        if (!_leases.TryGetValue(lease, out LeaseLife? life) || life.HasEnded) return null;
        (life.HasEnded, life.EndedAt) = (true, now);
        return EndedTooSoon(lease, life, life.NotBefore);
    }

    /// <summary>Looks for leases that should have ended.</summary>
    public Violation? FindOverdue(TimeSpan now)
    {
        foreach ((long id, LeaseLife lease) in _leases)
        {
            if (lease.HasEnded || !lease.HasBegun) continue;
            TimeSpan from = lease.Open.Values.Append(lease.LastTouched).Append(lease.CheckpointedAt).Append(_disturbed).Max();
            TimeSpan owed = lease.Checkpoint ?? lease.TimeToLive;
            TimeSpan longest = (owed * 1_000_000 / (1_000_000 - driftPpm)) + (2 * electionTimeout) + slack;
            if (_areClocksTrue && now - from > longest)
                return new Violation(
                    Name,
                    $"lease {id:x} of {Text(lease.TimeToLive)} still exists {Text(now - from)} after the last event that kept it alive");
        }

        return null;
    }

    /// <summary>A new leader could begin at any moment, and would give the lease only the time of its checkpoint.</summary>
    private Violation? ShortCheckpoint(long id, LeaseLife lease, TimeSpan now) =>
        _areClocksTrue && lease.Checkpoint is { } left && now + left < lease.NotBefore
            ? new Violation(
                Name, $"lease {id:x} has a checkpoint of {Text(left)} at {Text(now)}, but its holder was promised {Text(lease.NotBefore)}")
            : null;

    private Violation? EndedTooSoon(long id, LeaseLife lease, TimeSpan notBefore) =>
        lease.IsReturned || !_areClocksTrue || lease.EndedAt >= notBefore
            ? null
            : new Violation(Name, $"lease {id:x} ended at {Text(lease.EndedAt)}, but its holder was promised {Text(notBefore)}");

    private static string Text(TimeSpan time) => $"{time.TotalSeconds:0.000} s";

    private sealed class LeaseLife
    {
        public TimeSpan TimeToLive { get; set; }

        /// <summary>The earliest end that all confirmed renewals allow.</summary>
        public TimeSpan NotBefore { get; set; }

        /// <summary>When a renewal was last confirmed.</summary>
        public TimeSpan LastTouched { get; set; }

        /// <summary>Requests without a response, each with the moment until which it may still be executed.</summary>
        public SortedDictionary<TimeSpan, TimeSpan> Open { get; } = [];

        /// <summary>The remaining time that the store has, or null.</summary>
        public TimeSpan? Checkpoint { get; set; }

        public TimeSpan CheckpointedAt { get; set; }

        public bool HasBegun { get; set; }

        public bool IsReturned { get; set; }

        public bool HasEnded { get; set; }

        public TimeSpan EndedAt { get; set; }
    }
}
