namespace Tenure.Raft;

/// <summary>
/// Reads that a follower has sent to its leader and that have no response yet, oldest first. If there are already
/// <see cref="Max"/> of them, a new read fails at once, as it does without a leader.
/// </summary>
internal sealed class ForwardedReads
{
    public const int Max = 4096;

    private readonly List<ForwardedRead> _reads;

    public ForwardedReads() => _reads = [];

    private ForwardedReads(ForwardedReads other) => _reads = [.. other._reads];

    public MonotonicTime Deadline => _reads.Count == 0 ? MonotonicTime.Never : _reads[0].Deadline;

    public ForwardedReads Copy() => new(this);

    public void Describe(ref StateHash hash)
    {
        hash.Add((ulong)_reads.Count);
        foreach (ForwardedRead read in _reads)
        {
            hash.Add(read.Read.Value);
            hash.Add(read.Deadline);
        }
    }

    public bool TryAdd(ReadId read, MonotonicTime deadline)
    {
        if (_reads.Count == Max) return false;

        _reads.Add(new ForwardedRead(read, deadline));
        return true;
    }

    /// <summary>Handles a response. If nobody waits for this read any more, the response is late or a duplicate.</summary>
    public void Complete(ReadIndexResponse response, RaftCall call)
    {
        for (int i = 0; i < _reads.Count; i++)
        {
            if (_reads[i].Read != response.Read) continue;

            _reads.RemoveAt(i);
            call.Effects.Reads.Add(new ReadOutcome(response.Read, response.Index));
            return;
        }
    }

    /// <summary>
    /// Sends the reads again whose response is late. They keep their ids, so a response that is only slow still counts.
    /// </summary>
    public void RepeatOverdue(RaftState state, NodeId leader, RaftCall call)
    {
        int overdue = 0;
        while (overdue < _reads.Count && _reads[overdue].Deadline <= call.Now) overdue++;
        for (int i = 0; i < overdue; i++)
        {
            call.Send(new ReadIndexRequest(state.Id, leader, state.Term, _reads[i].Read));
            _reads.Add(_reads[i] with { Deadline = call.Now + state.ReadTimeout });
        }

        _reads.RemoveRange(0, overdue);
    }

    public void FailAll(RaftCall call)
    {
        foreach (ForwardedRead read in _reads) call.Effects.Reads.Add(new ReadOutcome(read.Read, null));
        _reads.Clear();
    }

    private readonly record struct ForwardedRead(ReadId Read, MonotonicTime Deadline);
}
