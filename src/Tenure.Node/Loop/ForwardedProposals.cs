using Tenure.Node.Peers;
using Tenure.Protocols;
using Tenure.Raft;

namespace Tenure.Node.Loop;

/// <summary>
/// Proposals of other members. They wait here during a transfer of the leadership, and while the log has no room. Beyond
/// the limits they are dropped, and time out at their senders.
/// </summary>
internal sealed class ForwardedProposals(long maxBytes)
{
    /// <summary>As many as two members can have open.</summary>
    private const int MaxFrames = 2 * ProposalHandler.Capacity;

    private readonly Queue<ProposalFrame> _frames = new();
    private long _bytes;

    public bool TryAdd(ProposalFrame frame)
    {
        if (_frames.Count >= MaxFrames || _bytes >= maxBytes) return false;
        _frames.Enqueue(frame);
        _bytes += SizeOf(frame);
        return true;
    }

    /// <summary>
    /// Appends the proposals, but only in the term for which they were sent. If that term ends without them, their sender
    /// proposes them again.
    /// </summary>
    public void Propose(RaftNode raft, MonotonicTime now, Effects effects)
    {
        while (_frames.TryPeek(out ProposalFrame? frame))
        {
            if (raft.Role == Role.Leader && frame.Term == raft.Term && !raft.TryPropose(frame.Envelopes, now, effects)) return;
            _bytes -= SizeOf(_frames.Dequeue());
        }
    }

    private static long SizeOf(ProposalFrame frame)
    {
        long size = 0;
        foreach (ReadOnlyMemory<byte> envelope in frame.Envelopes) size += envelope.Length;
        return size;
    }
}
