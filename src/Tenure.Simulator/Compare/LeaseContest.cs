using Tenure.Protocols.Leases;
using Tenure.Raft;
using Tenure.Simulator.Network;

namespace Tenure.Simulator.Compare;

/// <summary>
/// Candidates with leases at three coordinators. The owner of the oldest lease leads. The coordinators are a separate
/// Raft cluster, whatever the number of candidates.
/// </summary>
internal sealed class LeaseContest : IContest
{
    public const int Coordinators = 3;

    public static readonly LeaseTerms Terms = LeaseTerms.For(TimeSpan.FromSeconds(2));

    private readonly SimulatedNetwork<Message> _raft;
    private readonly SimulatedNetwork<LeaseWord> _words;
    private readonly LeaseCandidate[] _candidates;
    private readonly LeaseCoordinator[] _coordinators;
    private long _renewals;
    private long _before;
    private bool _isLeaderDead;

    public LeaseContest(Arena arena, int candidates)
    {
        _candidates = [.. Enumerable.Range(0, candidates).Select(number => new LeaseCandidate(arena, number, this))];
        NodeId[] voters = [.. Enumerable.Range(candidates, Coordinators).Select(RaftHost.IdOf)];
        _coordinators = [.. voters.Select(id => new LeaseCoordinator(arena, RaftHost.NumberOf(id), voters, SendRaft, this))];
        _raft = arena.Network<Message>("raft", (_, to, message) => _coordinators[to - candidates].Arrived(message));
        _words = arena.Network<LeaseWord>("leases", Arrived);
    }

    public static long LeaseSeconds => (long)Terms.Duration.TotalSeconds;

    public IReadOnlyList<Candidate> Candidates => _candidates;

    public long ElectionMessages => Sent - _before;

    /// <summary>The number of messages without renewals, because those only maintain the present state.</summary>
    private long Sent => _raft.Sent + _words.Sent - _renewals;

    public void Start()
    {
        foreach (LeaseCoordinator coordinator in _coordinators) coordinator.Start();
        foreach (LeaseCandidate candidate in _candidates) candidate.Start();
    }

    /// <summary>
    /// Does nothing. For a coordinator, a closed connection does not mean that a candidate is dead; only its lease
    /// counts.
    /// </summary>
    public void Refuse(int dead)
    {
    }

    public void LeaderDied() => _isLeaderDead = true;

    /// <summary>A lease has ended. Nobody could notice the leader's death before this.</summary>
    public void ElectionBegins()
    {
        if (_isLeaderDead) _before = Sent;
        _isLeaderDead = false;
    }

    public int CoordinatorOf(NodeId id) => id == NodeId.None ? -1 : RaftHost.NumberOf(id) - _candidates.Length;

    public void SendRequest(int candidate, int coordinator, LeaseWord word) => Send(candidate, _candidates.Length + coordinator, word);

    public void Say(int coordinator, LeaseWord word) => Send(coordinator, word.Candidate, word);

    private void Send(int from, int to, LeaseWord word)
    {
        if (word is RenewLease or LeaseResult { Request: RenewLease }) _renewals++;
        _words.Send(from, to, word);
    }

    private void SendRaft(int from, Message message) => _raft.Send(from, RaftHost.NumberOf(message.To), message);

    private void Arrived(int from, int to, LeaseWord word)
    {
        if (to < _candidates.Length) _candidates[to].Deliver(word);
        else _coordinators[to - _candidates.Length].Deliver(word);
    }
}
