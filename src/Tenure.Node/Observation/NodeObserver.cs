using Microsoft.Extensions.Logging;
using Tenure.Node.Tls;
using Tenure.Protocols;
using Tenure.Raft;

namespace Tenure.Node.Observation;

/// <summary>
/// Notes what happens to a member, for its log, for metrics and for later queries. The loop calls it on the path of
/// every write, so it only counts there.
/// </summary>
internal sealed class NodeObserver(NodeOptions options, TimeProvider time, ILogger logger)
{
    /// <summary>How many changes of the role, and how many incidents, are kept.</summary>
    private const int Kept = 200;

    /// <summary>Limits <see cref="RecentSyncTime"/>, so that one hung sync does not delay later elections for long.</summary>
    private const int LongestSyncInTimeouts = 5;

    /// <summary>As in etcd, applying entries is slow if it takes longer than this.</summary>
    private static readonly TimeSpan SlowApply = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan PauseBetweenClockChecks = TimeSpan.FromSeconds(1);

    /// <summary>The signs of an overload come and go with each burst, so one counts for this long.</summary>
    private static readonly TimeSpan OverloadLifetime = TimeSpan.FromSeconds(10);

    private readonly RecentList<RoleRecord> _roles = new(Kept);
    private readonly RecentList<Incident> _failures = new(Kept);
    private readonly RecentWords _reported = new(time);
    private readonly SlowSyncs _slowSyncs = new(options.HeartbeatInterval, time);

    /// <summary>A leader that does nothing for this time may be taken for dead, because its last heartbeat was a little earlier.</summary>
    private readonly TimeSpan _long = options.ElectionTimeoutMin - options.HeartbeatInterval;

    private MonotonicTime? _lastRun;
    private MonotonicTime _clockChecked = MonotonicTime.LongAgo;
    private DateTimeOffset _origin;
    private NodeId _leader;
    private long _failedProposals;
    private long _failedReads;
    private long _recentSyncTicks;
    private volatile OverloadSign? _overload;
    private readonly long[] _counts = new long[Enum.GetValues<IncidentKind>().Length];

    public DateTimeOffset StartedAt { get; } = time.GetUtcNow();

    /// <summary>The changes of the role, oldest first.</summary>
    public RoleRecord[] Roles => _roles.ToArray();

    /// <summary>The incidents, oldest first.</summary>
    public Incident[] Incidents => _failures.ToArray();

    /// <summary>How long each sync of the log took.</summary>
    public Histogram Syncs { get; } = new(Histogram.Doubling(0.001, 14));

    /// <summary>How long the next sync may take: the last one's time, which falls by at most half with each sync.</summary>
    public TimeSpan RecentSyncTime => new(Volatile.Read(ref _recentSyncTicks));

    /// <summary>How often this member has learned of a leader that it did not follow just before.</summary>
    public long LeaderChanges { get; private set; }

    /// <summary>How often a leader was late with its heartbeats by more than an interval.</summary>
    public long LateHeartbeats { get; private set; }

    public long SlowApplies { get; private set; }

    /// <summary>When this member last applied a compaction, in seconds since 1970; 0 if it has not since its start.</summary>
    public long LastCompaction { get; private set; }

    public long FailedProposals => Volatile.Read(ref _failedProposals);

    public long FailedReads => Volatile.Read(ref _failedReads);

    /// <summary>The last sign of an overload; null if there was none recently.</summary>
    public IncidentKind? Overload => _overload is { } last && time.GetElapsedTime(last.Timestamp) < OverloadLifetime ? last.Kind : null;

    /// <summary>How many incidents of this kind there were in all.</summary>
    public long CountOf(IncidentKind kind) => Volatile.Read(ref _counts[(int)kind]);

    public void Compacted() => LastCompaction = time.GetUtcNow().ToUnixTimeSeconds();

    public void ProposalFailed() => Interlocked.Increment(ref _failedProposals);

    public void ReadFailed() => Interlocked.Increment(ref _failedReads);

    /// <summary>The loop begins a batch.</summary>
    /// <param name="due">When it had to run at the latest.</param>
    public void Runs(MonotonicTime now, MonotonicTime due, Role role)
    {
        if (_lastRun is { } last && now > due + options.HeartbeatInterval && now > last + options.HeartbeatInterval)
        {
            if (role == Role.Leader) LateHeartbeats++;

            // Without a leader, a member has nothing to do for a whole election timeout. So it also matters how late it is.
            if (now > due + _long && now > last + _long) Stalled(now - last);
        }

        _lastRun = now;
        if (now - PauseBetweenClockChecks > _clockChecked) CheckClock(now);
    }

    /// <summary>The loop has applied the entries of a batch.</summary>
    public void Applied(TimeSpan duration)
    {
        if (duration > SlowApply) SlowApplies++;
    }

    public void Became(RoleChange change)
    {
        if (change.Leader != NodeId.None && change.Leader != _leader) LeaderChanges++;
        _leader = change.Leader;
        _roles.Add(new RoleRecord(time.GetUtcNow(), change));
        LogMessages.RoleChanged(logger, change.Role, change.Term, change.Leader, change.Cause);
    }

    /// <summary>The log's thread has synced the log.</summary>
    public void Synced(TimeSpan duration)
    {
        Syncs.Add(duration);
        long longest = LongestSyncInTimeouts * options.ElectionTimeoutMax.Ticks;
        Volatile.Write(ref _recentSyncTicks, Math.Clamp(duration.Ticks, _recentSyncTicks / 2, longest));
        if (duration > options.HeartbeatInterval) _counts[(int)IncidentKind.DiskSlow]++;
        if (!_slowSyncs.IsNews(duration)) return;
        _failures.Add(new Incident(time.GetUtcNow(), IncidentKind.DiskSlow, duration));
        LogMessages.DiskSlow(logger, Milliseconds(duration), Milliseconds(options.HeartbeatInterval));
    }

    public void ConditionChanged(MemberCondition before, MemberCondition now)
    {
        if ((now & ~before).HasFlag(MemberCondition.DiskFull)) IncidentLog.DiskFull(logger, options.DataDirectory);
        if ((now & ~before).HasFlag(MemberCondition.NoCommit)) IncidentLog.NoCommit(logger);
        bool isStalled = now.HasFlag(MemberCondition.DiskStalled);
        if (isStalled == before.HasFlag(MemberCondition.DiskStalled)) return;
        if (isStalled) _counts[(int)IncidentKind.DiskStalled]++;
        if (isStalled) IncidentLog.DiskStalled(logger, options.DataDirectory);
        else IncidentLog.DiskResumed(logger, options.DataDirectory);
    }

    /// <summary>Counts an incident, and logs it unless the same one was logged within the last minute.</summary>
    public void Report(CoreIncident incident)
    {
        (IncidentKind kind, NodeId peer, string reason) = incident;
        _counts[(int)kind]++;
        if (kind is IncidentKind.WritesSlowed or IncidentKind.WritesRefused or IncidentKind.MemberLags)
            _overload = new OverloadSign(kind, time.GetTimestamp());
        if (!_reported.IsNew($"{incident}")) return;
        if (kind == IncidentKind.NoProgress) IncidentLog.NoProgress(logger, peer);
        else if (kind == IncidentKind.ProposalsDropped) IncidentLog.ProposalsDropped(logger, peer);
        else if (kind == IncidentKind.SnapshotAbandoned) IncidentLog.SnapshotAbandoned(logger, peer, reason);
        else if (kind == IncidentKind.SnapshotRejected) IncidentLog.SnapshotRejected(logger, peer, reason);
        else if (kind == IncidentKind.SnapshotDamaged) IncidentLog.SnapshotDamaged(logger, options.DataDirectory, reason);
        else if (kind == IncidentKind.ChangeRefused) IncidentLog.ChangeRefused(logger, peer);
        else if (kind == IncidentKind.WritesSlowed) IncidentLog.WritesSlowed(logger);
        else if (kind == IncidentKind.WritesRefused) IncidentLog.WritesRefused(logger);
        else if (kind == IncidentKind.MemberLags) IncidentLog.MemberLags(logger);
        else throw new InvariantException($"The core does not report {kind}.");
    }

    /// <summary>Reports a failure of work that no client waits for. Any thread may call it.</summary>
    /// <param name="action">What was tried, as the words after "could not".</param>
    public void TaskFailed(string action, Exception failure)
    {
        // The reason of a stop has its own message.
        if (failure is NodeException { Failure: NodeFailure.Stopped }) return;
        Interlocked.Increment(ref _counts[(int)IncidentKind.TaskFailed]);
        if (_reported.IsNew(action)) IncidentLog.TaskFailed(logger, action, failure.Message);
    }

    private void Stalled(TimeSpan duration)
    {
        _counts[(int)IncidentKind.StoodStill]++;
        _failures.Add(new Incident(time.GetUtcNow(), IncidentKind.StoodStill, duration));
        LogMessages.StoodStill(logger, Milliseconds(duration));
    }

    /// <summary>
    /// Compares the machine's clock with the monotonic one. The latter is never set, and does not go on while the machine
    /// is suspended.
    /// </summary>
    private void CheckClock(MonotonicTime now)
    {
        DateTimeOffset origin = time.GetUtcNow() - new TimeSpan(now.Ticks);

        // A pause between the reads of the two clocks would look like a jump. The next batch compares them again.
        if (time.GetElapsedTime(0) - new TimeSpan(now.Ticks) > options.HeartbeatInterval) return;
        TimeSpan jump = origin - _origin;
        bool isFirst = _clockChecked == MonotonicTime.LongAgo;
        (_origin, _clockChecked) = (origin, now);
        if (isFirst || jump.Duration() < options.ElectionTimeoutMax) return;
        _counts[(int)IncidentKind.ClockJumped]++;
        _failures.Add(new Incident(time.GetUtcNow(), IncidentKind.ClockJumped, jump));
        LogMessages.ClockJumped(logger, Milliseconds(jump));
    }

    private static long Milliseconds(TimeSpan span) => (long)span.TotalMilliseconds;

    private sealed record OverloadSign(IncidentKind Kind, long Timestamp);
}
