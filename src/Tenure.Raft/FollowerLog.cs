namespace Tenure.Raft;

/// <summary>
/// The receiver's part of AppendEntries (§5.3) and InstallSnapshot (§7): the consistency check, the merge, and the
/// response.
/// </summary>
internal static class FollowerLog
{
    public static void Handle(RaftState state, AppendRequest request, RaftCall call)
    {
        if (!state.Log.Agrees(request.Previous))
        {
            Reject(state, request, request.Previous, request.Round, call);
            return;
        }

        Merge(state, request.Entries);
        var last = new LogIndex(request.Previous.Index.Value + (ulong)request.Entries.Length);
        // Commit only what this request has verified. Later entries may still be replaced.
        state.CommitTo(LogIndex.Smaller(request.Commit, last), call.Now);
        // Entries are acknowledged when they are durable. A heartbeat does not wait for the disk. It acknowledges the
        // part of the verified log that is already durable, so reads are confirmed at the speed of the network.
        LogIndex match = request.Entries.Length > 0 ? last : LogIndex.Smaller(last, state.Journal.DurableIndex);
        Accept(state, request, match, request.Round, call);
    }

    public static void Handle(RaftState state, Heartbeat heartbeat, RaftCall call)
    {
        // A log that went back lacks what it has acknowledged. The next AppendEntries reports that.
        if (state.Log.Agrees(heartbeat.Match)) state.CommitTo(LogIndex.Smaller(heartbeat.Commit, heartbeat.Match.Index), call.Now);
        call.Send(new HeartbeatResponse(state.Id, heartbeat.From, state.Term, heartbeat.Round), state.Journal.AfterHardState);
    }

    /// <summary>
    /// Handles a snapshot from the leader. If the log contains the snapshot's last entry, it keeps that entry and all
    /// later ones, because this node may have acknowledged them. The snapshot then only proves what is committed.
    /// Otherwise the snapshot replaces the whole log.
    /// </summary>
    public static void Handle(RaftState state, InstallSnapshot request, RaftCall call)
    {
        LogPosition last = request.Snapshot.Last;
        if (state.Log.Agrees(last)) state.CommitTo(last.Index, call.Now);
        else state.Restore(request.Snapshot, call);
        Accept(state, request, last.Index, request.Round, call);
    }

    /// <summary>
    /// Refuses a request. The hint is the last position that may still match. Before <paramref name="previous"/>, the
    /// leader has no entry of a higher term, so all such entries are skipped at once.
    /// </summary>
    public static void Reject(RaftState state, Message request, LogPosition previous, ulong round, RaftCall call)
    {
        LogPosition hint = previous.Index <= state.Log.Base.Index
            ? state.Log.Base
            : state.Log.PositionAt(state.Log.LastNotAbove(previous.Term, previous.Index.Previous));
        call.Send(
            new AppendRejected(state.Id, request.From, state.Term, previous.Index, hint, round),
            state.Journal.AfterHardState);
    }

    private static void Accept(RaftState state, Message request, LogIndex match, ulong round, RaftCall call)
    {
        WriteId after = WriteId.Later(state.Journal.AfterHardState, state.Journal.AfterEntry(match));
        call.Send(new AppendAccepted(state.Id, request.From, state.Term, match, round), after);
    }

    /// <summary>
    /// Adds the entries. It removes old entries only at a real conflict, because a delayed request must not remove what
    /// came after it.
    /// </summary>
    private static void Merge(RaftState state, Entry[] entries)
    {
        int known = 0;
        while (known < entries.Length && state.Log.Agrees(entries[known].Position)) known++;
        if (known == entries.Length) return;

        LogIndex first = entries[known].Index;
        if (first <= state.Log.Last.Index) state.TruncateFrom(first);
        state.Append(known == 0 ? entries : entries[known..]);
    }
}
