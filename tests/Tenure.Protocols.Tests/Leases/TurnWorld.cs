using Tenure.Protocols.Leases;

namespace Tenure.Protocols.Tests.Leases;

/// <summary>
/// Replicas that follow their <see cref="Turn"/> on a model of a backend without a queue: each reads the lease at its own polls, and
/// takes a free one after a delay. Leaders fail, step down and restart at random.
/// </summary>
internal sealed class TurnWorld
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxLatency = TimeSpan.FromMilliseconds(200);

    private readonly TimeSpan _poll;
    private readonly TurnTerms _terms;
    private readonly Replica[] _replicas;
    private SplitMix64 _random;
    private MonotonicTime _now;
    private MonotonicTime _changed;
    private MonotonicTime _end;
    private Replica? _leader;
    private Replica? _gaveUp;
    private long _token;

    /// <param name="seed">Decides the size, the polls and all events.</param>
    /// <param name="terms">Replaces the terms that fit the backend.</param>
    public TurnWorld(ulong seed, TurnTerms? terms = null)
    {
        _random = new SplitMix64(seed);
        _poll = Step * (1 + (long)(_random.Next() % 40));
        _terms = terms ?? TurnTerms.InRace(_poll, isNotified: false, renewEvery: TimeSpan.FromSeconds(3));
        _replicas = [.. Enumerable.Range(0, 1 + (int)(seed % 4)).Select(_ => new Replica(NewTurn()))];
    }

    public int Handovers { get; private set; }

    public void Run(TimeSpan time)
    {
        for (; _now < MonotonicTime.Zero + time; _now += Step)
        {
            if (_leader is not null && _now >= _end) EndLeadership(_leader);
            foreach (Replica replica in _replicas.Where(replica => replica != _leader)) Advance(replica);

            TimeSpan vacancy = _leader is null ? _now - _changed : TimeSpan.Zero;
            vacancy.ShouldBeLessThanOrEqualTo(Turn.MaxWait + _poll + (2 * MaxLatency), "nobody waits for longer than a minute");
            if (_replicas.Any(IsSoundAndWaiting))
                vacancy.ShouldBeLessThanOrEqualTo(_poll + (2 * MaxLatency), "a sound replica is not delayed");
        }
    }

    private Turn NewTurn() => new(_terms, isPreferred: false, Turn.MaxWait);

    private bool IsSoundAndWaiting(Replica replica) => replica.CampaignsSince < _changed;

    private void Advance(Replica replica)
    {
        bool isDue = replica.CampaignsSince == MonotonicTime.Never && replica.Turn.Due <= _now;
        if (isDue) replica.CampaignsSince = _now;

        // A leader that has come since its last poll was not waiting from the start of the vacancy, and it cannot know of that one.
        if (isDue && replica.SeenToken != _token) replica.FailedAt = MonotonicTime.LongAgo;
        if (isDue || _now >= replica.NextPoll)
        {
            replica.NextPoll = _now + _poll;
            replica.SeenToken = _token;
            if (replica.CampaignsSince == MonotonicTime.Never) replica.Turn.Saw(isHeld: _leader is not null, _token, _now);
            else if (_leader is null)
                replica.Takes = MonotonicTime.Earlier(replica.Takes, _now + _random.Between(TimeSpan.Zero, MaxLatency));
        }

        if (_now < replica.Takes) return;
        replica.Takes = MonotonicTime.Never;
        if (_leader is null) Lead(replica);
    }

    private void Lead(Replica winner)
    {
        bool isLast = winner.FailedAt + Turn.MaxWait > _now;
        if (isLast || winner == _gaveUp) _replicas.ShouldNotContain(other => other != winner && IsSoundAndWaiting(other));
        if (winner == _gaveUp) _replicas.ShouldNotContain(other => other != winner && other.Turn.Pause <= _terms.AfterOwn);
        if (_gaveUp is not null && winner != _gaveUp) Handovers++;

        _leader = winner;
        _token++;
        _changed = _now;
        // A replica whose turn has come stays an ordinary candidate, also if another one wins.
        foreach (Replica other in _replicas.Where(other => other.CampaignsSince != MonotonicTime.Never))
            other.FailedAt = MonotonicTime.LongAgo;
        _end = _now + _random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(_random.Next() % 4 == 0 ? 120 : 5));
    }

    private void EndLeadership(Replica leader)
    {
        GiveUp? reason = (_random.Next() % 5) switch { 0 => null, 1 => GiveUp.SteppedDown, _ => GiveUp.Failed };
        if (reason is null) leader.Turn = NewTurn();
        else leader.Turn.Led(_token, reason, _now - _changed, _now);
        if (reason == GiveUp.Failed) leader.FailedAt = _now;
        leader.CampaignsSince = MonotonicTime.Never;
        leader.NextPoll = _now;
        leader.SeenToken = _token;
        _gaveUp = reason is null ? null : leader;
        _leader = null;
        _changed = _now;
    }

    private sealed class Replica(Turn turn)
    {
        public Turn Turn { get; set; } = turn;

        public MonotonicTime CampaignsSince { get; set; } = MonotonicTime.Never;

        public MonotonicTime FailedAt { get; set; } = MonotonicTime.LongAgo;

        public long SeenToken { get; set; }

        public MonotonicTime NextPoll { get; set; }

        public MonotonicTime Takes { get; set; } = MonotonicTime.Never;
    }
}
