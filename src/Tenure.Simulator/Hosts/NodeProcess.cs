using System.Buffers;
using Tenure.Node.Integrity;
using Tenure.Node.Loop;
using Tenure.Node.Observation;
using Tenure.Node.Peers;
using Tenure.Node.Snapshots;
using Tenure.Protocols;
using Tenure.Raft;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Hosts;

/// <summary>
/// One life of a member's process. It runs the production core in the same way as the production loop. Events collect
/// while a batch runs, and one batch handles them together. Frames leave at once. Writes go to the log, and their
/// completion is an event, too.
/// </summary>
internal sealed class NodeProcess
{
    private static readonly TimeSpan BeforePublishingAgain = TimeSpan.FromMilliseconds(100);

    private readonly Scheduler _scheduler;
    private readonly NodeMachine _machine;
    private readonly NodeCore _core;
    private readonly SimulatedLog _log;
    private readonly SimulatedSnapshots _snapshots;
    private readonly NodeWitness _witness;
    private readonly RequestTable _requests;
    private readonly EtcdHandler _etcd;
    private readonly NodeInbox _inbox = new();
    private readonly List<NodeEvent> _batch = [];

    /// <summary>Calls that arrived while the process was stopped. It has not seen them yet.</summary>
    private readonly Queue<(NodeCall Call, Action<NodeReply> OnReply)> _unseen = new();

    private readonly ArrayBufferWriter<byte> _frame = new();
    private readonly bool _isTuned;

    /// <summary>When the process was stopped, until its core has learned of the stall.</summary>
    private MonotonicTime? _stoppedAt;

    private WriteId _durable;
    private WriteId _reported;
    private TimeSpan _busyUntil;
    private TimeSpan _alarm = TimeSpan.MaxValue;
    private bool _isTurnDue;
    private bool _isStopped;
    private bool _isOver;

    /// <summary>
    /// The time that the loop had read when the process was stopped, if it was stopped between reading the clock and
    /// its work. It has then taken its events already.
    /// </summary>
    private MonotonicTime? _interrupted;

    /// <summary>How long the present batch has applied entries.</summary>
    private TimeSpan _worked;

    public NodeProcess(NodeMachine machine, NodeStorage storage)
    {
        (_scheduler, _machine) = (machine.World.Scheduler, machine);
        machine.Witness?.Recovered(storage.Recovered.Base.Index);
        _witness = new NodeWitness(machine.World, machine.Id, storage.Recovered);
        machine.Witness = _witness;
        _isTuned = machine.Settings.RaftOptions(machine.Id).Tuning is not null;
        _core = new NodeCore(
            machine.Settings.RaftOptions(machine.Id),
            machine.Settings.Snapshots,
            storage,
            machine.Random.Next(),
            Now,
            hashChecks: machine.Settings.HashChecks,
            checkpointInterval: machine.Settings.Checkpoints(machine.World.Seed, machine.Id))
        {
            ChecksReconfiguration = machine.World.ChecksReconfiguration,
            MaxCost = machine.Settings.MaxCost,
            IsBatchOver = () => (_worked += machine.Work.Entry) >= machine.Work.Batch,
        };
        _log = new SimulatedLog(_scheduler, storage.Log, machine.LogGate, machine.SyncTime, MadeDurable, _ => machine.DiskFailed(this))
        {
            MarksEnd = machine.Settings.ChecksIntegrity,
        };
        _snapshots = new SimulatedSnapshots(
            _scheduler, storage.Snapshots, machine.SnapshotGate, machine.SyncTime, Post, _ => machine.DiskFailed(this));
        _requests = new RequestTable(machine.Id, machine.Random.Next(), () => _core.Root, machine.Settings.HasUsers);
        _etcd = new EtcdHandler(this, machine.Settings, _scheduler, machine.Random);
        Rearm();
        PublishAttributes();
    }

    public NodeCore Core => _core;

    public bool IsStopped => _isStopped;

    public bool IsWriting => _log.IsWriting;

    public MonotonicTime Now => _machine.Clock.Read(_scheduler.Now);

    /// <summary>Adds an event. If the loop is idle, it handles the event at once.</summary>
    public void Post(NodeEvent happened)
    {
        if (_isOver) return;
        _inbox.Put(happened);
        News();
    }

    /// <summary>Handles a client's request. The client gets exactly one response, even if the process ends first.</summary>
    public void Serve(NodeCall call, Action<NodeReply> onReply)
    {
        if (_isStopped) _unseen.Enqueue((call, onReply));
        else if (Take(call, onReply) is { } happened) Post(happened);
    }

    /// <summary>
    /// Publishes the member's name, as often as necessary. A member without a name counts as one that has never run.
    /// </summary>
    private void PublishAttributes()
    {
        if (_isOver) return;
        Serve(new AttributesCall($"n{_machine.Id}"), reply =>
        {
            if (reply is FailureReply) _scheduler.After(BeforePublishingAgain, PublishAttributes);
        });
    }

    /// <summary>Returns a unique number for a proposal or a question of this member.</summary>
    public ulong NextNumber() => _requests.NextNumber();

    /// <summary>Stops the process with SIGSTOP. The clock continues, and messages collect.</summary>
    public void Stop()
    {
        if (_isStopped) return;
        _isStopped = true;
        if (_isTuned) _stoppedAt ??= Now;
        _interrupted = _machine.Random.Chance(500) ? Now : null;
        if (_interrupted is not null) TakeEvents();
        _log.Stop();
        _snapshots.Stop();
        _etcd.Stop();
    }

    /// <summary>Continues the process with SIGCONT.</summary>
    public void Continue()
    {
        if (!_isStopped || _isOver) return;
        _isStopped = false;
        _log.Continue();
        _snapshots.Continue();
        _etcd.Continue();
        while (_unseen.TryDequeue(out (NodeCall Call, Action<NodeReply> OnReply) unseen))
        {
            if (Take(unseen.Call, unseen.OnReply) is { } happened) _inbox.Put(happened);
        }

        News();
    }

    /// <summary>The process has ended. All its connections break, including those to its clients.</summary>
    public void End()
    {
        _isOver = true;
        _log.End();
        _snapshots.End();
        _requests.BreakAll();
        _etcd.End();
        foreach ((_, Action<NodeReply> onReply) in _unseen) onReply(new BrokenReply());
    }

    /// <summary>The process dies while it writes a frame. Only a part of the frame reaches the disk.</summary>
    public void WriteUnderWay() => _log.WriteUnderWay();

    /// <summary>The machine's clock was changed, so the alarm may come too late.</summary>
    public void Rearm()
    {
        TimeSpan due = _machine.Clock.WhenItReads(_core.NextDeadline);
        if (due == TimeSpan.MaxValue || due >= _alarm) return;
        _alarm = due > _scheduler.Now ? due : _scheduler.Now;
        TimeSpan mine = _alarm;
        _scheduler.At(mine, () => Ring(mine));
    }

    /// <summary>Returns the event for the loop, or null if there is none.</summary>
    private NodeEvent? Take(NodeCall call, Action<NodeReply> onReply)
    {
        if (call is not ApiCall api) return _requests.Begin(call, onReply);
        _etcd.Serve(api, onReply);
        return null;
    }

    private void Ring(TimeSpan alarm)
    {
        if (_isOver || alarm != _alarm) return;
        _alarm = TimeSpan.MaxValue;
        if (_core.NextDeadline <= Now) News();
        else Rearm();
    }

    private void MadeDurable(IReadOnlyList<Write> writes)
    {
        _durable = writes[^1].Id;
        _witness.Durable(writes);
        News();
    }

    private void News()
    {
        if (_isTurnDue || _isStopped) return;
        if (_busyUntil <= _scheduler.Now)
        {
            RunBatch();
            return;
        }

        _isTurnDue = true;
        _scheduler.At(_busyUntil, () =>
        {
            _isTurnDue = false;
            if (!_isOver && !_isStopped) RunBatch();
        });
    }

    /// <summary>Returns whether further events may be waiting.</summary>
    private bool TakeEvents() => _inbox.Take(_batch, onlyUrgent: _core.IsApplying);

    private void RunBatch()
    {
        bool hasMore = _interrupted is not null || TakeEvents();
        _worked = TimeSpan.Zero;
        try
        {
            RunBatch(_interrupted ?? Now);
        }
        catch (Exception exception) when (exception is not IOException)
        {
            _machine.World.Observations.Report(
                new Violation("invariant", $"member {_machine.Id}: {exception.GetType().Name}: {exception.Message}"));
        }

        _interrupted = null;
        _busyUntil = _scheduler.Now + _machine.TurnTime() + _worked;
        Rearm();
        if (hasMore) News();
    }

    private void RunBatch(MonotonicTime now)
    {
        if (_stoppedAt is { } stopped && _interrupted is null)
        {
            if (now > stopped) _core.Stalled(now - stopped);
            _stoppedAt = null;
        }

        if (_durable > _reported)
        {
            _reported = _durable;
            if (_isTuned) _core.NoteSyncTime(_log.LastSyncTime);
            _core.Written(_durable, now);
        }

        foreach (NodeEvent happened in _batch) _core.Handle(happened, now);
        _batch.Clear();
        _core.Settle(now);
        CarryOut();
        _witness.Observe(_core);
        if (_core.IsApplying) _machine.World.Observations.Publish(new SituationReached("applying interrupted"));
        _requests.ReplyToCompleted();
        if (_core.IsRemoved) _machine.LearnsOfRemoval();
    }

    private void CarryOut()
    {
        foreach (Write write in _core.Outbox.Writes)
        {
            _witness.Issued(write);
            _log.Append(write);
        }

        foreach ((NodeId to, PeerFrame frame) in _core.Outbox.Frames)
        {
            _witness.Sent(to, frame);
            _frame.ResetWrittenCount();
            PeerFrameCodec.Write(_frame, frame);
            _machine.Send(to, _frame.WrittenSpan.ToArray(), isProtocol: frame is RaftFrame, frame.IsUrgent);
        }

        if (_core.Outbox.FirstNeeded is { } first) _log.ReleaseBefore(first);
        foreach (SnapshotTask task in _core.Outbox.SnapshotTasks)
        {
            _witness.Began(task);
            _snapshots.Add(task);
        }

        if (_core.Outbox.LongEntry is { } entry) Execute(entry);
        if (_core.Outbox.Peers is not null) _machine.World.PeersChosen(_machine);
        foreach (IntegrityEffect effect in _core.Outbox.Integrity) SimulatedIntegrity.CarryOut(effect, this, _machine);
        foreach (CoreIncident incident in _core.Outbox.Incidents)
            _machine.World.Observations.Publish(new SituationReached($"incident {incident.Kind}"));
        _core.Outbox.Clear();
        _log.Begin();
    }

    /// <summary>The store changes at once, so that a loop which looks at it too early has the whole time to show that.</summary>
    private void Execute(LongEntry entry)
    {
        NodeEvent executed = entry.Execute();
        _machine.World.Observations.Publish(new SituationReached("long entry"));
        _scheduler.After(_machine.Work.LongEntry(), () => Post(executed));
    }
}
