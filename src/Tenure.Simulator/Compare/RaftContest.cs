using Tenure.Raft;
using Tenure.Simulator.Network;

namespace Tenure.Simulator.Compare;

/// <summary>Candidates that are the members of a Raft cluster. The cluster's leader leads.</summary>
internal sealed class RaftContest : IContest
{
    private readonly SimulatedNetwork<Message> _network;
    private readonly RaftCandidate[] _candidates;
    private long _before;

    public RaftContest(Arena arena, int candidates, RaftOptions? timings = null)
    {
        NodeId[] voters = [.. Enumerable.Range(0, candidates).Select(RaftHost.IdOf)];
        _candidates = [.. voters.Select((_, number) => new RaftCandidate(arena, number, voters, Send, timings))];
        _network = arena.Network<Message>("raft", (_, to, message) => _candidates[to].Arrived(message));
    }

    /// <summary>Raised for each message, before it travels.</summary>
    public event Action<Message>? Sent;

    public IReadOnlyList<Candidate> Candidates => _candidates;

    public long ElectionMessages => _network.Sent - _before;

    public void Start()
    {
        foreach (RaftCandidate candidate in _candidates) candidate.Start();
    }

    /// <summary>Only leaders send messages without a reason, so all later messages belong to the election.</summary>
    public void LeaderDied() => _before = _network.Sent;

    public void Refuse(int dead)
    {
        foreach (RaftCandidate candidate in _candidates) candidate.Refused(RaftHost.IdOf(dead));
    }

    private void Send(int from, Message message)
    {
        Sent?.Invoke(message);
        _network.Send(from, RaftHost.NumberOf(message.To), message);
    }

    private sealed class RaftCandidate(
        Arena arena, int number, IReadOnlyList<NodeId> voters, Action<int, Message> send, RaftOptions? timings)
        : RaftHost(arena, number, voters, send, timings);
}
