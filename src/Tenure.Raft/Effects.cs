namespace Tenure.Raft;

/// <summary>
/// What a <see cref="RaftNode"/> asks its driver to do. The driver owns this buffer, passes it to one or more calls,
/// executes everything in it, and clears it. Only messages may be lost.
/// </summary>
internal sealed class Effects
{
    /// <summary>
    /// Changes to make durable, in this order. The driver reports them with <see cref="RaftNode.Written"/>.
    /// </summary>
    public List<Write> Writes { get; } = [];

    /// <summary>Messages to send. Each may wait for a write to become durable.</summary>
    public List<Send> Sends { get; } = [];

    /// <summary>
    /// The state machine must load this snapshot, and then continue with <see cref="Committed"/>. The driver had
    /// received the snapshot and made it durable before it passed in the <see cref="InstallSnapshot"/>.
    /// </summary>
    public LogBase? Restore { get; set; }

    /// <summary>
    /// Entries that are now committed, in log order. A node returns each entry exactly once in its lifetime. Entries
    /// that are part of <see cref="Restore"/> are not among them.
    /// </summary>
    public List<Entry> Committed { get; } = [];

    /// <summary>
    /// The members that this node must be connected to, including itself, if they have changed: see
    /// <see cref="RaftNode.Peers"/>. The change may be undone later. When a configuration is committed, its entry
    /// appears in <see cref="Committed"/>.
    /// </summary>
    public IReadOnlyList<ClusterMember>? Peers { get; set; }

    /// <summary>The results of reads that were requested from this node.</summary>
    public List<ReadOutcome> Reads { get; } = [];

    /// <summary>Changes of the role, the term or the known leader, in their order.</summary>
    public List<RoleChange> RoleChanges { get; } = [];

    /// <summary>The followers whose logs this leader has found to have gone back.</summary>
    public List<LostLog> LostLogs { get; } = [];

    public void Clear()
    {
        LostLogs.Clear();
        Writes.Clear();
        Sends.Clear();
        Restore = null;
        Committed.Clear();
        Peers = null;
        Reads.Clear();
        RoleChanges.Clear();
    }
}

/// <summary>
/// One atomic change of the durable state, in this order. If <paramref name="RestartAt"/> is set, the log is emptied and
/// begins anew behind it. The log loses all entries from <paramref name="TruncateFrom"/> on. The log gains
/// <paramref name="Entries"/>. The hard state becomes <paramref name="State"/>.
/// </summary>
/// <param name="Id">Identifies the write when the driver reports it as durable.</param>
/// <param name="State">The complete hard state after the change.</param>
/// <param name="RestartAt">The last position of the snapshot that replaces the log, or null.</param>
/// <param name="TruncateFrom">The first entry to remove, or null.</param>
/// <param name="Entries">The entries to append. They follow directly after the remaining ones.</param>
/// <param name="MustSync">False if only the commit index changed. Such a write may wait for the next one that must be
/// durable.</param>
internal readonly record struct Write(
    WriteId Id, HardState State, LogPosition? RestartAt, LogIndex? TruncateFrom, Entry[] Entries, bool MustSync);

/// <summary>
/// A message, and the write that must be durable before it is sent. With <see cref="WriteId.None"/> it can be sent at
/// once.
/// </summary>
internal readonly record struct Send(Message Message, WriteId After);

/// <summary>
/// The result of a read. With an index, the read is linearizable as soon as the state machine has applied that index.
/// Without one, the leadership changed during the read, and the driver retries or gives up.
/// </summary>
internal readonly record struct ReadOutcome(ReadId Read, LogIndex? Index);

/// <summary>
/// A follower has lost entries, and gets them again. Its driver should call <see cref="RaftNode.RequireEntry"/>.
/// </summary>
/// <param name="Acknowledged">The last entry that the follower had acknowledged.</param>
/// <param name="Committed">The leader's last committed entry.</param>
internal readonly record struct LostLog(NodeId Follower, LogIndex Acknowledged, LogPosition Committed);

internal enum Role : byte
{
    Follower,
    PreCandidate,
    Candidate,
    Leader,
}

/// <summary>What an observer may see of this node: its role, its term, and the leader that it knows.</summary>
/// <param name="Cause">Why this has changed.</param>
/// <param name="Silence">For how long this node had known of no live leader; null if it has never known one.</param>
internal readonly record struct RoleChange(Role Role, Term Term, NodeId Leader, RoleCause Cause, TimeSpan? Silence);
