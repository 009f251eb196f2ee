using Tenure.Node.Snapshots;
using Tenure.Protocols;
using Tenure.Raft;

namespace Tenure.Node.Loop;

/// <summary>
/// Gives the log and the snapshots their deadlines (ADR 56). A stall is always reported. It costs the member its clients
/// and its leadership only if another member does better: while all disks stall, reads and renewals of leases still work.
/// </summary>
/// <remarks>It needs no timer, because the protocol runs the loop at least once in each election timeout.</remarks>
internal sealed class DiskMonitor(RaftNode raft, TimeSpan electionTimeout, MonotonicTime started)
{
    /// <summary>How long a write may wait. It is less than the timeout of a request, so that a waiting request can be saved.</summary>
    public static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(3);

    /// <summary>A task on snapshots gets this time, and one second more for each <see cref="SnapshotBytesPerSecond"/>.</summary>
    public static readonly TimeSpan SnapshotTimeout = TimeSpan.FromSeconds(10);

    private const long SnapshotBytesPerSecond = 4 << 20;

    /// <summary>The last write of each batch that is not durable yet. The limits of the log's memory limit their number.</summary>
    private readonly Queue<(WriteId Write, TimeSpan Issued)> _writes = new();

    /// <summary>How long each unfinished task on snapshots may take.</summary>
    private readonly Queue<TimeSpan> _tasks = new();

    /// <summary>For how long the process has run. The disk is not to blame for a pause of the process.</summary>
    private TimeSpan _clock;
    private MonotonicTime _lastRun = started;

    private TimeSpan _taskBegan;
    private bool _isLogStalled;
    private LogIndex _leaderCommit;
    private LogIndex _progress;

    /// <summary>When this member last made progress, or no other member was ahead of it.</summary>
    private TimeSpan _keptUpAt;

    /// <summary>The commit index, and since when a leader's entries have waited for it to rise.</summary>
    private (LogIndex Index, TimeSpan Since) _commit;

    public MemberCondition Condition =>
        IsStalled ? MemberCondition.DiskStalled : IsCommitOverdue ? MemberCondition.NoCommit : MemberCondition.Healthy;

    public bool IsStalled => _isLogStalled || IsSnapshotOverdue;

    /// <summary>Whether the cluster continues without this member, so that its clients must use another one.</summary>
    public bool IsLeftBehind { get; private set; }

    /// <summary>Whether this member leads, and another one could make more progress.</summary>
    public bool MustHandOver { get; private set; }

    public bool IsSnapshotOverdue => _tasks.TryPeek(out TimeSpan allowed) && _clock - _taskBegan >= allowed;

    private bool IsCommitOverdue => _clock - _commit.Since >= 2 * WriteTimeout;

    public void Received(Message message)
    {
        if (message is AppendRequest request) _leaderCommit = LogIndex.Larger(_leaderCommit, request.Commit);
    }

    public void Written(WriteId through)
    {
        while (_writes.TryPeek(out (WriteId Write, TimeSpan) oldest) && oldest.Write <= through) _writes.Dequeue();
        _isLogStalled = false;
    }

    public void SnapshotTaskEnded()
    {
        _tasks.TryDequeue(out _);
        _taskBegan = _clock;
    }

    /// <summary>Starts the deadlines of what a batch has requested from the disk.</summary>
    public void Issued(Outbox outbox, long storeBytes)
    {
        if (outbox.Writes is [.., var last]) _writes.Enqueue((last.Id, _clock));
        if (_tasks.Count == 0) _taskBegan = _clock;
        foreach (SnapshotTask task in outbox.SnapshotTasks)
        {
            long bytes = task switch
            {
                ReceiveSnapshotPart part => part.Offset + part.Bytes.Length < part.Total ? 0 : part.Total,
                ReadSnapshotPart => 0,
                _ => storeBytes,
            };
            _tasks.Enqueue(SnapshotTimeout + TimeSpan.FromSeconds(Math.Clamp(bytes / SnapshotBytesPerSecond, 0, int.MaxValue)));
        }
    }

    /// <param name="blocksWrites">Whether this member leads, and has no room for further entries.</param>
    public void Advance(MonotonicTime now, bool blocksWrites)
    {
        _clock += new TimeSpan(Math.Clamp((now - _lastRun).Ticks, 0, electionTimeout.Ticks));
        _lastRun = now;
        bool isLeader = raft.Role == Role.Leader;
        if (!isLeader || raft.CommitIndex != _commit.Index || raft.CommitIndex == raft.LastPosition.Index)
            _commit = (raft.CommitIndex, _clock);

        // Disks that stall together do not resume in the same instant.
        bool isOvertaken = CompareWithOthers(now) >= electionTimeout;
        TimeSpan timeout = blocksWrites && isOvertaken ? electionTimeout : WriteTimeout;
        _isLogStalled |= _writes.TryPeek(out (WriteId, TimeSpan Issued) oldest) && _clock - oldest.Issued >= timeout;

        // A leader with a good disk commits nothing either if its quorum needs a follower whose disk stalls.
        MustHandOver = isLeader && (IsSnapshotOverdue || (isOvertaken && (_isLogStalled || IsCommitOverdue)));
        IsLeftBehind = IsStalled && !isLeader && (IsLeftBehind || isOvertaken);
    }

    /// <summary>Returns for how long this member has made no progress although another one is ahead.</summary>
    private TimeSpan CompareWithOthers(MonotonicTime now)
    {
        LogIndex progress = LogIndex.Smaller(raft.DurableIndex, raft.CommitIndex);
        LogIndex others = LogIndex.Larger(_leaderCommit, raft.CommitIndex);
        if (raft.Successor(now) is { } successor) others = LogIndex.Larger(others, raft.DurableIndexOf(successor));
        if (progress != _progress || others <= progress) _keptUpAt = _clock;
        _progress = progress;
        return _clock - _keptUpAt;
    }
}
