using Tenure.Raft;

namespace Tenure.Node.Integrity;

/// <summary>
/// One comparison at the leader. It collects the members' hashes at one entry, and decides who differs.
/// </summary>
/// <param name="send">Sends a frame to a member, which may be this one.</param>
internal sealed class HashComparison(
    HashRequestFrame request, RaftNode raft, List<IntegrityEffect> effects, Action<NodeId, IntegrityFrame> send)
{
    /// <summary>
    /// The responses with a hash, and those of members that have applied entries that the leader does not have.
    /// </summary>
    private readonly SortedDictionary<NodeId, HashResponseFrame> _responses = [];

    private readonly HashSet<NodeId> _decided = [];

    public HashRequestFrame Request => request;

    public bool IsComplete => raft.Configuration.Members.ToArray().All(member => _responses.ContainsKey(member.Id));

    /// <summary>Whether members differ, and no majority says who is right.</summary>
    public bool IsDisputed => _decided.Count == 0 && _responses.Values.Select(HashOf).Distinct().Count() > 1;

    public bool HasResponded(NodeId member) => _responses.ContainsKey(member);

    public void Receive(NodeId from, HashResponseFrame response)
    {
        if (response.Request != request || !raft.Configuration.Contains(from)) return;

        // A snapshot or a late request makes a member pass the entry. But the leader has every committed entry, so a
        // member that has applied more than the leader's log has another history.
        if (response.Applied != request.Index && response.Applied <= raft.LastPosition.Index) return;
        if (!_responses.TryAdd(from, response) || Majority() is not { } majority) return;

        foreach ((NodeId member, HashResponseFrame each) in _responses)
            if (_decided.Add(member)) Decide(member, each, majority);
    }

    /// <summary>Ends the comparison, although members may not have responded.</summary>
    public void Conclude()
    {
        if (IsDisputed) effects.Add(new HashMismatch(NodeId.None, request.Index, Describe(), NeedsAlarm: true, NodeId.None));
        foreach (NodeId member in _responses.Keys.Except(_decided))
            send(member, new HashResultFrame(HashResult.Inconclusive, request.Index));
    }

    private void Decide(NodeId member, HashResponseFrame response, NodeId[] majority)
    {
        bool isSame = majority.Contains(member);
        if (!isSame)
        {
            NodeId successor = member == raft.Id ? majority.First(raft.Configuration.IsVoter) : NodeId.None;
            effects.Add(new HashMismatch(member, request.Index, Describe(), NeedsAlarm: !response.StopsIfDifferent, successor));
        }

        send(member, new HashResultFrame(isSame ? HashResult.Same : HashResult.Different, request.Index));
    }

    /// <summary>Returns the members with the hash that a quorum has; null if there is no such hash.</summary>
    private NodeId[]? Majority() => _responses
        .Where(each => HashOf(each.Value) is not null)
        .GroupBy(each => each.Value.Hash, each => each.Key)
        .Select(members => members.ToArray())
        .FirstOrDefault(members =>
            raft.Configuration.IsQuorum(
                members.Aggregate(default(VoterSet), (set, member) => set.With(raft.Configuration.IndexOf(member)))));

    private ulong? HashOf(HashResponseFrame response) => response.Applied == request.Index ? response.Hash : null;

    private string Describe() => string.Join(", ", _responses.Select(each =>
        HashOf(each.Value) is { } hash ? $"{each.Key} has {hash:x16}" : $"{each.Key} has applied {each.Value.Applied} entries"));
}
