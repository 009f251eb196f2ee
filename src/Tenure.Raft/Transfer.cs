namespace Tenure.Raft;

/// <summary>
/// A transfer of the leadership to a successor (dissertation §3.10). The leader brings the successor up to date, and
/// then instructs it to campaign at once. If the successor has not won after an election timeout, the leader continues.
/// </summary>
internal sealed class Transfer
{
    private NodeId _successor = NodeId.None;

    public bool IsUnderWay => _successor != NodeId.None;

    public MonotonicTime Due { get; private set; } = MonotonicTime.Never;

    public bool IsTo(NodeId successor) => successor == _successor;

    public Transfer Copy() => new() { _successor = _successor, Due = Due };

    public void Describe(ref StateHash hash)
    {
        hash.Add(_successor.Value);
        hash.Add(Due);
    }

    public void Begin(NodeId successor, MonotonicTime due)
    {
        _successor = successor;
        Due = due;
    }

    public void End()
    {
        _successor = NodeId.None;
        Due = MonotonicTime.Never;
    }

    /// <summary>
    /// Whether this is the successor, and it has everything that the leader has. Only then can it win without losing
    /// anything.
    /// </summary>
    public bool IsReady(RaftState state, Progress follower) =>
        follower.Id == _successor && follower.Match == state.Log.Last.Index;
}
