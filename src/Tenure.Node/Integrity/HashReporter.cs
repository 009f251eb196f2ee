using Tenure.Node.Loop;
using Tenure.Protocols;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Integrity;

/// <summary>
/// Each member's part of a comparison. It takes the root at the entry that the leader has named, has it hashed, and
/// responds. It holds at most two roots: one that is being hashed, and the next.
/// </summary>
/// <param name="send">Sends a frame to a member, which may be this one.</param>
/// <param name="retryInterval">The time between two requests for a comparison.</param>
internal sealed class HashReporter(
    HashCheckOptions options, RaftNode raft, AppliedState applied, List<IntegrityEffect> effects, Action<NodeId, IntegrityFrame> send,
    TimeSpan retryInterval)
{
    /// <summary>The request whose entry has not been applied yet.</summary>
    private Job? _waiting;
    private Job? _hashing;
    private (Job Job, StoreRoot Root)? _next;

    private bool _wantsCheck = options.AtStart;
    private bool _stopsIfDifferent = options.StopsIfDifferent;
    private bool _isDifferent;
    private Term _checkedIn;
    private MonotonicTime _nextRequest = MonotonicTime.LongAgo;

    public void Receive(NodeId from, HashRequestFrame request)
    {
        if (from != raft.Leader || request.Term != raft.Term) return;
        _waiting = new Job(from, request);
        Applied();
    }

    public void Receive(HashResultFrame result)
    {
        if (result.Result != HashResult.Inconclusive) _isDifferent = result.Result == HashResult.Different;
        effects.Add(new HashChecked(result.Result, result.Index, MustStop: _stopsIfDifferent && _isDifferent));
        (_wantsCheck, _stopsIfDifferent, _checkedIn) = (false, false, raft.Term);
    }

    /// <summary>Must be called after each applied entry.</summary>
    public void Applied()
    {
        if (_waiting is not { } job || applied.Last.Index < job.Request.Index) return;
        _waiting = null;
        if (applied.Last.Index > job.Request.Index) Respond(job, applied.Last.Index, hash: 0);
        else if (_hashing is null) Begin(job, applied.Root);
        else _next = (job, applied.Root);
    }

    public void Computed(ulong hash)
    {
        Job done = _hashing!;
        _hashing = null;
        if (_next is var (job, root)) Begin(job, root);
        _next = null;
        Respond(done, done.Request.Index, hash);
    }

    public void Advance(MonotonicTime now)
    {
        if (_waiting is { } job && job.Request.Term != raft.Term) _waiting = null;
        // A snapshot may have replaced the state.
        Applied();

        // A member that differs must not lead, so it has the check repeated when it is elected.
        bool wantsCheck = _wantsCheck || (_isDifferent && raft.Role == Role.Leader && _checkedIn != raft.Term);
        if (!wantsCheck || _waiting is not null || _hashing is not null || raft.Leader == NodeId.None || now < _nextRequest) return;
        _nextRequest = now + retryInterval;
        send(raft.Leader, new CheckRequestFrame());
    }

    private void Begin(Job job, StoreRoot root)
    {
        _hashing = job;
        effects.Add(new ComputeHash(root));
    }

    private void Respond(Job job, LogIndex index, ulong hash) =>
        send(job.Leader, new HashResponseFrame(job.Request, index, hash, _stopsIfDifferent));

    private sealed record Job(NodeId Leader, HashRequestFrame Request);
}
