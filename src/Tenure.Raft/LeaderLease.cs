namespace Tenure.Raft;

/// <summary>
/// The leader's own lease (dissertation §6.4.1). After a quorum has acknowledged a round of heartbeats, nobody else can be
/// elected for a shortest election timeout. During this time, a read needs no round of its own. The time counts from
/// the beginning of the round and not from the responses, because followers count from when they receive it. It is shortened
/// by the possible drift of clocks. The lease watches one round at a time.
/// </summary>
internal sealed class LeaderLease
{
    private ulong _watchedRound;
    private MonotonicTime _roundBegan;
    private MonotonicTime _validUntil = MonotonicTime.LongAgo;
    private bool _isForfeited;

    public LeaderLease()
    {
    }

    private LeaderLease(LeaderLease other)
    {
        _watchedRound = other._watchedRound;
        _roundBegan = other._roundBegan;
        _validUntil = other._validUntil;
        _isForfeited = other._isForfeited;
    }

    public LeaderLease Copy() => new(this);

    public void Describe(ref StateHash hash)
    {
        hash.Add(_watchedRound);
        if (_watchedRound != Replication.NoRound) hash.Add(_roundBegan);
        hash.Add(_validUntil);
        hash.Add(_isForfeited);
    }

    public bool IsValid(MonotonicTime now) => !_isForfeited && now < _validUntil;

    public void RoundBegan(ulong round, MonotonicTime now)
    {
        if (_watchedRound == Replication.NoRound) (_watchedRound, _roundBegan) = (round, now);
    }

    /// <summary>A quorum has acknowledged this round.</summary>
    public void Confirm(ulong round, TimeSpan duration, MonotonicTime now)
    {
        if (_watchedRound == Replication.NoRound || round < _watchedRound) return;

        Invariant.Holds(_roundBegan <= now);
        _validUntil = _roundBegan + duration;
        Unwatch();
    }

    /// <summary>The configuration has changed. Confirmations from a quorum of the old one do not count in the new one.</summary>
    public void Lapse()
    {
        Unwatch();
        _validUntil = MonotonicTime.LongAgo;
    }

    /// <summary>
    /// The leader has instructed another node to campaign, and the voters will not hold back their votes for that node. The
    /// message may arrive late, even after the transfer was given up. So there is no lease for the rest of this term.
    /// </summary>
    public void Forfeit() => _isForfeited = true;

    private void Unwatch() => (_watchedRound, _roundBegan) = (Replication.NoRound, MonotonicTime.Zero);
}
