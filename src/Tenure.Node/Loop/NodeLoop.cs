using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using Tenure.Node.Disk;
using Tenure.Node.Integrity;
using Tenure.Node.Log;
using Tenure.Node.Observation;
using Tenure.Node.Peers;
using Tenure.Node.Snapshots;
using Tenure.Protocols;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Loop;

/// <summary>
/// Runs a <see cref="NodeCore"/> in production. It takes batches of events from the inbox and passes them to the core.
/// Then it passes the core's effects to the log's thread, to the connections, and to the snapshots' thread.
/// </summary>
/// <remarks>
/// Only one thread runs the loop at a time. Usually this is the thread that has just added an event, so a request, a
/// frame or a completed sync need not wait for another thread to wake up. If the loop is already running, the thread
/// leaves its event in the inbox and returns. The loop also has its own thread. This one watches the time, takes over
/// if the events do not end, and stops the loop.
/// </remarks>
internal sealed class NodeLoop : IPeerSink, IAsyncDisposable
{
    /// <summary>
    /// After this many batches, a borrowed thread returns to its own work, and the loop's own thread continues.
    /// </summary>
    private const int MaxBatchesBorrowed = 4;

    private static readonly TimeSpan GracePeriod = TimeSpan.FromMilliseconds(1);

    /// <summary>A batch that has run for this long applies no further entries.</summary>
    private static readonly TimeSpan BatchTime = TimeSpan.FromMilliseconds(10);

    private readonly ulong _clusterId;
    private readonly NodeId _self;
    private readonly LogWriter _log;
    private readonly SnapshotKeeper _snapshots;
    private readonly TimeProvider _time;
    private readonly TimeSpan _heartbeat;
    private readonly ILogger _logger;
    private readonly Thread _keeper;
    private readonly AutoResetEvent _wake = new(false);
    private readonly CommitNotices _notices;
    private readonly TaskCompletionSource _completion = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _filesClosed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly NodeInbox _inbox = new();
    private readonly List<NodeEvent> _batch = [];
    private IPeerNetwork? _network;
    private WriteId _written;
    private MonotonicTime _coreDue;
    private MonotonicTime _lastBatch;

    /// <summary>
    /// Whether a thread runs the loop. It is set at first, so that the loop does not run before there is a network.
    /// </summary>
    private int _isRunning = 1;

    private int _isNews;

    /// <summary>
    /// When the loop must run even without events, in ticks of <see cref="MonotonicTime"/>. It runs at least once in each
    /// heartbeat interval, so that it notices when its own process stalls.
    /// </summary>
    private long _nextDeadline;

    /// <summary>
    /// When the loop's own thread wakes up by itself, in the same ticks. It is the smallest value while that thread is
    /// awake.
    /// </summary>
    private long _wakesAt = long.MinValue;

    private volatile NodeStatus _status;
    private volatile bool _isStopping;
    private Exception? _failure;

    public NodeLoop(NodeOptions options, NodeStorage storage, ulong seed, TimeProvider time, ILogger logger)
    {
        (_clusterId, _self, _time, _logger) = (options.ClusterId, options.Id, time, logger);
        Core = new NodeCore(
            options.ToRaftOptions(),
            options.FittedSnapshots,
            storage,
            seed,
            Now(),
            options.Memory.ProposalBytes,
            options.HashChecks,
            options.LeaseCheckpointInterval)
        {
            ChecksReconfiguration = options.ChecksReconfiguration,
            IsBatchOver = () => Now() - _lastBatch >= BatchTime,
        };
        Observer = new NodeObserver(options, time, logger);
        storage.Log.Synced = Observer.Synced;
        storage.Snapshots.RoomInMemory = () => options.Memory.RoomBeside(Core.Root.Size);
        _log = new LogWriter(storage.Log, MadeDurable, Fail);
        _snapshots = new SnapshotKeeper(storage.Snapshots, Post, Fail);
        _notices = new CommitNotices((to, frame) => _network?.Send(to, frame));
        _status = CurrentStatus();
        (_heartbeat, _coreDue, _lastBatch) = (options.EffectiveHeartbeatInterval, Core.NextDeadline, Now());
        _nextDeadline = _coreDue.Ticks;
        _keeper = new Thread(Keep) { Name = "tenure node", IsBackground = true };
    }

    /// <summary>
    /// The role, the term, the leader or the condition has changed, or whether the member lags. <see cref="Status"/> already
    /// shows it. The event is raised on the loop, so handlers must return at once.
    /// </summary>
    public event Action? StatusChanged;

    /// <summary>Raised on the loop after each transaction whose comparisons failed. Handlers must return at once.</summary>
    public event Action<TransactionCommand>? TransactionRefused;

    /// <summary>Raised on the loop. Handlers must return at once.</summary>
    public event Action<IntegrityEffect>? IntegrityEffect;

    public NodeCore Core { get; }

    public NodeObserver Observer { get; }

    public NodeStatus Status => _status;

    /// <summary>Completes when the loop has stopped. It does not wait for the disk.</summary>
    public Task Completion => _completion.Task;

    /// <summary>Completes after that, when no thread uses the data directory any more.</summary>
    public Task FilesClosed => _filesClosed.Task;

    /// <summary>Given the leader, returns the conditions that the core cannot see.</summary>
    public Func<NodeId, MemberCondition> OuterCondition { private get; set; } = _ => MemberCondition.Healthy;

    /// <summary>Whether the loop stops because the cluster has removed this member.</summary>
    public bool IsRemoved { get; private set; }

    /// <summary>Why the node stops or has stopped; null if it has not failed.</summary>
    public Exception? Failure => Volatile.Read(ref _failure);

    private bool IsOver => _isStopping || Failure is not null;

    public MonotonicTime Now() => new(_time.GetElapsedTime(0).Ticks);

    public void Start(IPeerNetwork? network)
    {
        _network = network;
        _status = CurrentStatus();
        Volatile.Write(ref _isRunning, 0);
        _keeper.Start();
    }

    /// <summary>Adds an event. If the inbox is full, it waits, which slows clients down.</summary>
    /// <exception cref="ChannelClosedException">The node has stopped.</exception>
    public async ValueTask PostAsync(NodeEvent happened, CancellationToken cancellationToken)
    {
        if (happened is ClientRequest request) request.Deadline = Now() + Core.RequestTimeout;
        await _inbox.PutAsync(happened, cancellationToken);
        RunHere();
    }

    /// <summary>Adds an event whose sender cannot wait. After the node has stopped, the event is dropped.</summary>
    public void Post(NodeEvent happened)
    {
        _inbox.Put(happened);
        RunHere();
    }

    /// <summary>Stops the loop. Proposals without a response fail.</summary>
    public async ValueTask DisposeAsync()
    {
        _isStopping = true;
        _wake.Set();
        await Completion.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    async ValueTask IPeerSink.FrameArrivedAsync(NodeId from, PeerFrame frame, CancellationToken cancellationToken)
    {
        try
        {
            ValueTask put = _inbox.PutAsync(new FrameReceived(from, frame), cancellationToken);
            // The inbox may be full of frames that the loop does not know of yet.
            if (!put.IsCompleted) RunHere();
            await put;
        }
        catch (ChannelClosedException)
        {
            // The node has stopped, and its connections close soon.
        }
    }

    void IPeerSink.FramesRead() => RunHere();

    void IPeerSink.PeerRefused(NodeId peer)
    {
        LogMessages.PeerRefused(_logger, peer);
        Post(new PeerDied(peer));
    }

    void IPeerSink.Removed() => StopRemoved();

    private void MadeDurable(WriteId through, bool isMoreToWrite)
    {
        _inbox.Durable = through;

        // The log's thread runs the loop only while it has nothing to write.
        if (isMoreToWrite) WakeKeeper();
        else RunHere();
    }

    /// <summary>
    /// Runs the loop on this thread, because there is a new event. If another thread is already running the loop, that
    /// one will find the event.
    /// </summary>
    private void RunHere()
    {
        Volatile.Write(ref _isNews, 1);
        for (int batch = 0; Volatile.Read(ref _isNews) == 1 && !IsOver; batch++)
        {
            if (batch == MaxBatchesBorrowed)
            {
                WakeKeeper();
                return;
            }

            if (!TryRunBatch()) return;
        }
    }

    /// <summary>Wakes the loop's own thread, because this thread has other work.</summary>
    private void WakeKeeper()
    {
        Volatile.Write(ref _isNews, 1);
        _wake.Set();
    }

    /// <summary>
    /// Runs one batch. Returns false if another thread is running the loop. That thread looks for events once more
    /// after it has finished.
    /// </summary>
    private bool TryRunBatch()
    {
        if (Interlocked.Exchange(ref _isRunning, 1) == 1) return false;
        try
        {
            Interlocked.Exchange(ref _isNews, 0);
            RunBatch();
        }
        catch (Exception exception)
        {
            Fail(exception);
        }
        finally
        {
            Interlocked.Exchange(ref _isRunning, 0);
        }

        return true;
    }

    private void RunBatch()
    {
        if (_inbox.Take(_batch, onlyUrgent: Core.IsApplying)) Volatile.Write(ref _isNews, 1);
        WriteId durable = _inbox.Durable;

        // Read the clock after taking the events. If this thread were paused in between with an older time, a renewal
        // could count from before its holder sent it.
        MonotonicTime now = Now();
        Observer.Runs(now, _coreDue, Core.Role);
        TimeSpan stall = now - new MonotonicTime(Math.Max(Volatile.Read(ref _nextDeadline), _lastBatch.Ticks));
        if (stall > _heartbeat / 2) Core.Stalled(stall);
        _lastBatch = now;
        if (durable > _written)
        {
            _written = durable;
            Core.NoteSyncTime(Observer.RecentSyncTime);
            Core.Written(durable, now);
        }

        foreach (NodeEvent happened in _batch)
        {
            if (happened is FrameReceived { Frame: ProposalFrame } forwarded) _notices.ProposalArrived(forwarded.From, now);
            Core.Handle(happened, now);
        }

        _batch.Clear();
        Core.Settle(now);
        Observer.Applied(Now() - now);
        SendFrames(now);
        CarryOut();

        // Publish the deadline first, and then read when the loop's own thread will wake up. That thread does both in
        // the opposite order. So at least one of the two notices if it would wake up too late.
        _coreDue = Core.NextDeadline;
        MonotonicTime next = MonotonicTime.Earlier(MonotonicTime.Earlier(_coreDue, _notices.Due), now + _heartbeat);
        Interlocked.Exchange(ref _nextDeadline, next.Ticks);
        if (next.Ticks < Volatile.Read(ref _wakesAt)) _wake.Set();
    }

    /// <summary>Call it before <see cref="CarryOut"/>, so that a leader's entries travel while its own disk works.</summary>
    private void SendFrames(MonotonicTime now)
    {
        foreach ((NodeId to, PeerFrame frame) in Core.Outbox.Frames) _notices.Send(to, frame, now);
        // New peers may close the connection to a member that has yet to learn of its removal.
        bool isReleased = _notices.Due <= now || Core.RoleChanges.Count > 0 || Core.IsRemoved || Core.Outbox.Peers is not null;
        if (isReleased) _notices.Release();
        if (isReleased || Core.Outbox.Frames.Count > 0) _network?.Flush();
    }

    private void CarryOut()
    {
        foreach (Write write in Core.Outbox.Writes) _log.Append(write);
        if (Core.Outbox.FirstNeeded is { } first) _log.ReleaseBefore(first);
        foreach (SnapshotTask task in Core.Outbox.SnapshotTasks) _snapshots.Add(task);
        if (Core.Outbox.LongEntry is { } entry) new Thread(() => Execute(entry)) { Name = "tenure apply", IsBackground = true }.Start();
        if (Core.Outbox.Peers is { } peers) _network?.ConnectTo(PeerAddress.Others(peers, _self));
        if (Core.Outbox.Restored is { } snapshot) LogMessages.Restored(_logger, snapshot);
        foreach (TransactionCommand refused in Core.Outbox.RefusedTransactions) TransactionRefused?.Invoke(refused);
        foreach (IntegrityEffect effect in Core.Outbox.Integrity) IntegrityEffect?.Invoke(effect);
        foreach (CoreIncident incident in Core.Outbox.Incidents) Observer.Report(incident);
        Core.Outbox.Clear();
        foreach (RoleChange change in Core.RoleChanges) Observer.Became(change);
        bool isOtherRole = Core.RoleChanges.Count > 0;
        Core.RoleChanges.Clear();
        Publish(CurrentStatus(), isOtherRole);
        if (Core.IsRemoved) StopRemoved();
    }

    /// <summary>Nothing waits for this thread at a stop, because it only computes.</summary>
    private void Execute(LongEntry entry)
    {
        try
        {
            MonotonicTime began = Now();
            NodeEvent executed = entry.Execute();
            Observer.Applied(Now() - began);
            Post(executed);
        }
        catch (Exception exception)
        {
            Fail(exception);
        }
    }

    private void Publish(NodeStatus status, bool isOtherRole)
    {
        NodeStatus before = _status;
        _status = status;
        Observer.ConditionChanged(before.Condition, status.Condition);
        bool refusesOtherCalls = before.IsUnavailable != status.IsUnavailable || before.IsLaggingFollower != status.IsLaggingFollower;
        if (isOtherRole || before.Condition != status.Condition || refusesOtherCalls) StatusChanged?.Invoke();
    }

    private void StopRemoved()
    {
        if (_isStopping) return;
        IsRemoved = true;
        _isStopping = true;
        _wake.Set();
    }

    private NodeStatus CurrentStatus()
    {
        NodeStatus status = Core.ToStatus(_clusterId, _log.Bytes);
        MemberCondition outer = OuterCondition(status.Leader);
        return outer == MemberCondition.Healthy ? status : status with { Condition = status.Condition | outer };
    }

    /// <summary>
    /// The work of the loop's own thread. It runs a batch when one is due or when another thread requests it, and
    /// finishes when the node stops.
    /// </summary>
    private void Keep()
    {
        while (!IsOver)
        {
            var deadline = new MonotonicTime(Volatile.Read(ref _nextDeadline));
            Interlocked.Exchange(ref _wakesAt, deadline.Ticks);
            if (Volatile.Read(ref _nextDeadline) >= deadline.Ticks && Volatile.Read(ref _isNews) == 0)
                _wake.WaitOne(Until(deadline, Now()));
            Volatile.Write(ref _wakesAt, long.MinValue);
            if (Volatile.Read(ref _isNews) == 1 || Volatile.Read(ref _nextDeadline) <= Now().Ticks) RunHere();

            // Another thread runs the loop, and will find the events. So do not check at full speed.
            if (Volatile.Read(ref _isRunning) == 1) _wake.WaitOne(GracePeriod);
        }

        Finish();
    }

    /// <summary>
    /// The time until the deadline, rounded up to whole milliseconds. After waking up too early, the thread would only
    /// have to wait again.
    /// </summary>
    private static TimeSpan Until(MonotonicTime deadline, MonotonicTime now) =>
        deadline == MonotonicTime.Never
            ? Timeout.InfiniteTimeSpan
            : TimeSpan.FromMilliseconds(Math.Clamp(Math.Ceiling((deadline - now).TotalMilliseconds), 0, int.MaxValue));

    /// <summary>Stops the node, because its state can no longer be trusted.</summary>
    public void Fail(Exception failure)
    {
        if (Interlocked.CompareExchange(ref _failure, failure, null) is null)
        {
            if (failure is SnapshotTooLargeException large) LogMessages.SnapshotTooLarge(_logger, large.Last);
            // Formatting a stack trace takes megabytes, and a second failure on this thread would abort the process.
            else LogMessages.Failed(_logger, failure is OutOfMemoryException ? new InsufficientMemoryException() : failure);
        }

        _wake.Set();
    }

    private void Finish()
    {
        // No new batch begins. A batch that is running comes to its end.
        SpinWait.SpinUntil(() => Interlocked.Exchange(ref _isRunning, 1) == 0);
        MemberCondition cause = FullDisk.IsReasonOf(_failure) ? MemberCondition.DiskFull : MemberCondition.Stopped;
        NodeStatus last = _status with { Condition = _status.Condition | cause | MemberCondition.NoLeader, IsUnavailable = true };
        Publish(last with { Role = Role.Follower, Leader = NodeId.None }, isOtherRole: true);
        _batch.AddRange(_inbox.Close());
        // An interrupted batch has left events that it had already taken.
        foreach (ClientRequest pending in _batch.OfType<ClientRequest>()) pending.Fail(NodeFailure.Stopped);
        Core.FailAll(NodeFailure.Stopped);
        if (_failure is { } failure) _completion.SetException(failure);
        else _completion.SetResult();
        _log.Dispose();
        _snapshots.Dispose();
        _filesClosed.SetResult();
    }
}
