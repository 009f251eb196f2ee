namespace Tenure.Raft;

/// <summary>The options of one member. The driver checks the timings once, at the start.</summary>
internal sealed record RaftOptions
{
    public required NodeId Id { get; init; }

    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The shortest election timeout. Each timeout is random, from this value to <see cref="ElectionTimeoutMax"/>.
    /// </summary>
    public TimeSpan ElectionTimeoutMin { get; init; } = TimeSpan.FromMilliseconds(300);

    public TimeSpan ElectionTimeoutMax { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// The limits of an automatic election timeout; null if the timeout is fixed. Tuning decides only when a member gives up
    /// on a leader or an election. Leases, promises and the timeouts of requests still follow from the values above.
    /// </summary>
    public TimeoutTuning? Tuning { get; init; }

    /// <summary>The time between two heartbeats that is in effect.</summary>
    public TimeSpan EffectiveHeartbeatInterval => Tuning?.HeartbeatInterval ?? HeartbeatInterval;

    /// <summary>Whether a leader steps down if it cannot reach a quorum for an election timeout.</summary>
    public bool CheckQuorum { get; init; } = true;

    public bool PreVote { get; init; } = true;

    /// <summary>Whether a follower whose requests may wait in a queue also gets <see cref="Heartbeat"/>s.</summary>
    public bool HeartbeatsOvertake { get; init; } = true;

    /// <summary>
    /// Whether a peer counts as dead before its timeout if its connection has closed and its port refuses new ones.
    /// This must be off if safety depends on followers that hold back their votes. That is the case with lease reads,
    /// and with leaders that rely on their own deadline.
    /// </summary>
    public bool ActOnRefusedConnections { get; init; } = true;

    /// <summary>
    /// Whether a member that has had contact with a leader elects nobody else for a shortest election timeout, even after a change
    /// of term or a restart. A leader that relies on its own deadline needs this, so it must be on at all members or at
    /// none. Lease reads include it.
    /// </summary>
    public bool HoldsVotesBack { get; init; }

    /// <summary>
    /// Whether a leader with a valid lease serves reads by its own clock, without consulting a quorum. It must be on at
    /// all members, with the same timings, or at none. Safety then depends on three things. Clocks must be exact
    /// enough, and must not stop while the machine sleeps. Followers must hold back their votes. And each call must get
    /// a time that was read after its event had arrived.
    /// </summary>
    public bool LeaseReads { get; init; }

    /// <summary>ρ: how much the rate of any member's clock may be wrong, in millionths. It makes leases shorter.</summary>
    public int ClockDriftPerMillion { get; init; } = 10_000;

    /// <summary>
    /// How long a quorum elects nobody else after a request that it has responded. Its members hold back their votes for
    /// this time, by clocks that may be fast while the leader's is slow.
    /// </summary>
    public TimeSpan LeaseDuration => new(
        (long)((Int128)ElectionTimeoutMin.Ticks * (Million - ClockDriftPerMillion) / (Million + ClockDriftPerMillion)));

    /// <summary>The most bytes of entries in one <see cref="AppendRequest"/>. A single larger entry is sent alone.</summary>
    public int MaxAppendBytes { get; init; } = 1 << 20;

    /// <summary>How many <see cref="AppendRequest"/>s with entries a leader may send to one follower without a response.</summary>
    public int MaxInflightAppends { get; init; } = 256;

    /// <summary>
    /// How much memory the entries of these requests may take. They wait in the leader's queue for a slow connection, or
    /// in the follower's queue for a slow disk.
    /// </summary>
    public long MaxInflightBytes { get; init; } = 256 << 20;

    private const int Million = 1_000_000;

    /// <summary>Returns null if the options are valid together, and otherwise the broken rule.</summary>
    public string? Problem()
    {
        if (LeaseReads && ActOnRefusedConnections)
            return "lease reads need followers that hold back their votes, but a member that acts on refused connections does not";
        if (HoldsVotesBack && ActOnRefusedConnections)
            return "a member that acts on refused connections cannot hold back its vote";
        if (LeaseReads && !CheckQuorum)
            return "lease reads need CheckQuorum, because without it nobody holds back votes";
        return ClockDriftPerMillion is < 0 or >= Million
            ? $"the clocks' drift is {ClockDriftPerMillion} ppm, but must be at least 0 and below {Million}"
            : null;
    }
}
