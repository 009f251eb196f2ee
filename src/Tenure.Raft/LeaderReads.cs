namespace Tenure.Raft;

/// <summary>
/// Linearizable reads at the leader (dissertation §6.4). Reads that arrive during a round of heartbeats share the next
/// round, so the number of rounds does not grow with the number of reads. If <see cref="Max"/> reads are waiting, a
/// new one is refused.
/// </summary>
internal sealed class LeaderReads
{
    public const int Max = 16384;

    private List<PendingRead> _waiting = [];
    private List<PendingRead> _underWay = [];
    private ulong _round;
    private LogIndex _index;

    public LeaderReads()
    {
    }

    private LeaderReads(LeaderReads other)
    {
        _waiting = [.. other._waiting];
        _underWay = [.. other._underWay];
        _round = other._round;
        _index = other._index;
    }

    public bool HasWaiting => _waiting.Count > 0;

    public bool HasUnderWay => _underWay.Count > 0;

    public LeaderReads Copy() => new(this);

    public void Describe(ref StateHash hash)
    {
        Describe(_waiting, ref hash);
        Describe(_underWay, ref hash);
        hash.Add(_round);
        hash.Add(_index.Value);
    }

    public bool TryAdd(NodeId requester, ReadId read)
    {
        if (_waiting.Count == Max) return false;

        _waiting.Add(new PendingRead(requester, read));
        return true;
    }

    /// <summary>
    /// Serves all waiting reads with <paramref name="index"/> as soon as a quorum has responded
    /// <paramref name="round"/>.
    /// </summary>
    public void Begin(ulong round, LogIndex index)
    {
        Invariant.Holds(_underWay.Count == 0);
        (_waiting, _underWay) = (_underWay, _waiting);
        _round = round;
        _index = index;
    }

    public bool IsConfirmedBy(ulong round) => round >= _round;

    public void Complete(RaftState state, RaftCall call)
    {
        foreach (PendingRead read in _underWay)
        {
            if (read.Requester == state.Id) call.Effects.Reads.Add(new ReadOutcome(read.Id, _index));
            else call.Send(new ReadIndexResponse(state.Id, read.Requester, state.Term, read.Id, _index));
        }

        _underWay.Clear();
    }

    /// <summary>
    /// Ends all reads, because the leadership ends. Only this node's own reads get a result. Other nodes notice the new
    /// term, or time out.
    /// </summary>
    public void Fail(NodeId self, RaftCall call)
    {
        foreach (PendingRead read in _underWay.Concat(_waiting))
            if (read.Requester == self) call.Effects.Reads.Add(new ReadOutcome(read.Id, null));
    }

    private static void Describe(List<PendingRead> reads, ref StateHash hash)
    {
        hash.Add((ulong)reads.Count);
        foreach (PendingRead read in reads)
        {
            hash.Add(read.Requester.Value);
            hash.Add(read.Id.Value);
        }
    }

    /// <summary>A waiting read. Its id is unique only together with the node that requested it.</summary>
    private readonly record struct PendingRead(NodeId Requester, ReadId Id);
}
