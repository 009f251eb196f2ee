namespace Tenure.Consul;

/// <summary>The times of a session that keeps a lease.</summary>
/// <param name="Ttl">How long the session lives at least without a renewal.</param>
/// <param name="LockDelay">How long nobody can take the session's lock after it was invalidated.</param>
internal sealed record SessionTerms(TimeSpan Ttl, TimeSpan LockDelay)
{
    /// <summary>Consul lets a session live this many times as long as its TTL, but promises only the TTL.</summary>
    private const int TtlMultiplier = 2;

    /// <summary>The time from the last renewal until another session can take the lock.</summary>
    public TimeSpan Takeover => (TtlMultiplier * Ttl) + LockDelay;

    /// <summary>
    /// Returns the shortest terms that keep the lock for the whole lease in two ways, each of which is enough. The TTL and the
    /// lock-delay are what Consul documents, but a server keeps a lock-delay only in memory. The multiplied TTL is what it does.
    /// </summary>
    public static SessionTerms Of(TimeSpan lease, TimeSpan lockDelay, TimeSpan minTtl) =>
        new((lease - lockDelay).AtLeast(lease / TtlMultiplier).AtLeast(minTtl), lockDelay);
}
