using Tenure.Protocols;
using Tenure.Raft;
using Tenure.Simulator.Bully;
using Tenure.Simulator.Network;

namespace Tenure.Simulator.Compare;

/// <summary>Candidates that elect a leader with the bully algorithm.</summary>
internal sealed class BullyContest : IContest
{
    private readonly SimulatedNetwork<BullyMessage> _network;
    private readonly BullyCandidate[] _candidates;
    private long _before;

    public BullyContest(Arena arena, int candidates)
    {
        NodeId[] members = [.. Enumerable.Range(0, candidates).Select(IdOf)];
        _candidates = [.. members.Select((_, number) => new BullyCandidate(arena, number, members, this))];
        _network = arena.Network<BullyMessage>("bully", (_, to, message) => _candidates[to].Arrived(message));
    }

    public IReadOnlyList<Candidate> Candidates => _candidates;

    public long ElectionMessages => _network.Sent - _before;

    public void Start()
    {
        foreach (BullyCandidate candidate in _candidates) candidate.Start();
    }

    /// <summary>Only leaders send messages without a reason, so all later messages belong to the election.</summary>
    public void LeaderDied() => _before = _network.Sent;

    public void Refuse(int dead)
    {
        foreach (BullyCandidate candidate in _candidates) candidate.Refused(IdOf(dead));
    }

    private static NodeId IdOf(int number) => new((ulong)number + 1);

    private static int NumberOf(NodeId id) => (int)id.Value - 1;

    private sealed class BullyCandidate(Arena arena, int number, NodeId[] members, BullyContest contest) : Candidate(arena, number)
    {
        private readonly BullyEffects _effects = new();
        private BullyNode? _node;

        public override int KnownLeader => NumberOf(_node!.KnownCoordinator);

        /// <summary>
        /// Always null, because the algorithm has no terms, and no number rises from one coordinator to the next.
        /// </summary>
        public override ulong? Token => null;

        protected override bool IsConvinced => _node!.Role == BullyRole.Coordinator;

        protected override MonotonicTime NextDeadline => _node!.NextDeadline;

        public void Arrived(BullyMessage message) => Happen(() =>
        {
            _node!.Step(message, Now, _effects);
            CarryOut();
        });

        public void Refused(NodeId dead) => Happen(() =>
        {
            _node!.PeerRefused(dead, Now, _effects);
            CarryOut();
        });

        protected override void Begin() => _node = new BullyNode(new BullyOptions { Id = IdOf(Number), Members = members }, Now);

        protected override void Tick(MonotonicTime now)
        {
            _node!.Tick(now, _effects);
            CarryOut();
        }

        private void CarryOut()
        {
            foreach (BullyMessage message in _effects.Sends) contest._network.Send(Number, NumberOf(message.To), message);
            _effects.Clear();
        }
    }
}
