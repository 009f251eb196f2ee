using Tenure.Protocols;
using Tenure.Raft;

namespace Tenure.Node.Loop;

/// <summary>
/// Collects waiting confirmations into ReadIndex rounds (Ongaro's dissertation, §6.4). Only one round runs at a time,
/// and everything that arrives in the meantime shares the next one.
/// </summary>
/// <param name="lastRound">The number of the last round. It must differ after each restart. Otherwise a late response to
/// an old round could confirm a new round with the same number.</param>
internal sealed class ReadHandler(ulong lastRound)
{
    /// <summary>
    /// The most waiting confirmations. A further one is refused, and the client is notified that there are too many
    /// requests.
    /// </summary>
    public const int Capacity = 65_536;

    private readonly Queue<(LogIndex Index, MonotonicTime Began, List<Confirmation> Waiting)> _confirmed = new();
    private List<Confirmation> _gathering = [];
    private List<Confirmation> _inRound = [];
    private ulong _lastRound = lastRound;
    private bool _isRoundUnderWay;
    private MonotonicTime _roundBegan;
    private long _currentAt = MonotonicTime.LongAgo.Ticks;

    /// <summary>
    /// Whether the next round must wait for a change. It is set after a failed round, so that rounds do not fail again
    /// and again without a pause.
    /// </summary>
    private bool _isHeldBack;

    /// <summary>Whether anything waits for a round, or for entries to be applied.</summary>
    public bool HasOpen => _gathering.Count > 0 || _isRoundUnderWay || _confirmed.Count > 0;

    public bool WantsRound => _gathering.Count > 0 && !_isRoundUnderWay && !_isHeldBack;

    /// <summary>
    /// When the last completed round began: this member has applied everything that was committed before. Every thread
    /// may read it.
    /// </summary>
    public MonotonicTime CurrentAt => new(Volatile.Read(ref _currentAt));

    /// <summary>Whether a round was completed since the start, and no later one has shown that this member is behind.</summary>
    public bool WasCurrent => CurrentAt != MonotonicTime.LongAgo && _confirmed.Count == 0;

    public void Add(Confirmation confirmation)
    {
        if (_gathering.Count >= Capacity) confirmation.Failed(NodeFailure.TooManyRequests);
        else _gathering.Add(confirmation);
    }

    public ReadId BeginRound(MonotonicTime now)
    {
        _roundBegan = now;
        (_inRound, _gathering) = (_gathering, _inRound);
        _isRoundUnderWay = true;
        return new ReadId(++_lastRound);
    }

    public void Decided(ReadOutcome outcome)
    {
        if (!_isRoundUnderWay || outcome.Read.Value != _lastRound) return;
        _isRoundUnderWay = false;
        if (outcome.Index is { } index)
        {
            _confirmed.Enqueue((index, _roundBegan, _inRound));
            _inRound = [];
            return;
        }

        // A new leader may confirm what the old one could not, so these confirmations join the next round.
        _isHeldBack = true;
        _inRound.AddRange(_gathering);
        _gathering.Clear();
        (_inRound, _gathering) = (_gathering, _inRound);
    }

    /// <summary>Call it before <see cref="Decided"/>, if the round's entries are not applied yet.</summary>
    public void FinishEarly(ReadId round, MonotonicTime now)
    {
        if (_isRoundUnderWay && round.Value == _lastRound) _inRound.RemoveAll(confirmation => confirmation.TryFinishEarly(now));
    }

    /// <summary>Allows the next round, because time has passed or the leader has changed.</summary>
    public void Release() => _isHeldBack = false;

    public void Applied(LogIndex applied, MonotonicTime now)
    {
        while (_confirmed.TryPeek(out (LogIndex Index, MonotonicTime Began, List<Confirmation> Waiting) round) && round.Index <= applied)
        {
            _confirmed.Dequeue();
            Volatile.Write(ref _currentAt, round.Began.Ticks);
            foreach (Confirmation confirmation in round.Waiting) confirmation.Confirmed(now);
        }
    }

    public void Expire(MonotonicTime now)
    {
        Expire(_gathering, now);
        Expire(_inRound, now);
        // These were confirmed, but this member has not applied the entries yet. If it has been cut off since, it may
        // never get them.
        foreach ((_, _, List<Confirmation> waiting) in _confirmed) Expire(waiting, now);

        // While this member lags, rounds for which nobody waits must not pile up. The newest one shows that it is behind.
        while (_confirmed.Count > 1 && _confirmed.Peek().Waiting.Count == 0) _confirmed.Dequeue();
    }

    public void FailAll(NodeFailure failure)
    {
        foreach (Confirmation confirmation in _gathering.Concat(_inRound).Concat(_confirmed.SelectMany(round => round.Waiting)))
            confirmation.Failed(failure);
        _gathering.Clear();
        _inRound.Clear();
        _confirmed.Clear();
    }

    private static void Expire(List<Confirmation> waiting, MonotonicTime now)
    {
        foreach (Confirmation over in waiting.Where(confirmation => confirmation.IsOver(now))) over.Failed(NodeFailure.TimedOut);
        waiting.RemoveAll(confirmation => confirmation.IsOver(now));
    }
}
