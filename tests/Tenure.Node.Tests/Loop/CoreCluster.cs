using System.Buffers;
using Tenure.Node.Integrity;
using Tenure.Node.Leases;
using Tenure.Node.Log;
using Tenure.Node.Loop;
using Tenure.Node.Members;
using Tenure.Node.Observation;
using Tenure.Node.Peers;
using Tenure.Node.Snapshots;
using Tenure.Node.Tests.Log;
using Tenure.Protocols;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Tests.Loop;

/// <summary>
/// A stand-in for machines and network: the members' production cores, driven by one thread on a clock of the test's own.
/// Frames are delivered and writes become durable in turns, so every run is the same.
/// </summary>
internal sealed class CoreCluster
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(10);

    private readonly Dictionary<NodeId, NodeCore> _cores = [];
    private readonly Dictionary<NodeId, NodeStorage> _storages = [];
    private readonly Dictionary<NodeId, MemoryDisk> _disks = [];
    private readonly SnapshotPolicy _policy;
    private readonly long _maxInflightBytes;
    private readonly Func<NodeId, TimeoutTuning?>? _tuning;
    private readonly List<(NodeId From, NodeId To, PeerFrame Frame, MonotonicTime Due)> _underWay = [];
    private readonly Dictionary<(NodeId From, NodeId To), MonotonicTime> _linkBusyUntil = [];
    private readonly HashSet<NodeId> _cutOff = [];
    private readonly HashSet<NodeId> _dead = [];

    /// <summary>Who keeps a connection to whom; frames to anybody else go nowhere.</summary>
    private readonly HashSet<(NodeId From, NodeId To)> _links = [];

    /// <summary>Who was connected to by somebody whom it does not know, and may respond as long as that lasts.</summary>
    private readonly HashSet<(NodeId From, NodeId To)> _guests = [];
    private readonly List<(NodeCore Core, WriteId Write, MonotonicTime Done)> _syncs = [];
    private readonly Dictionary<NodeCore, Write[]> _stuck = [];
    private readonly Dictionary<NodeCore, NodeEvent> _executed = [];
    private ulong _lastNumber;

    public CoreCluster(
        int size,
        SnapshotPolicy? policy = null,
        HashCheckOptions? hashChecks = null,
        long maxInflightBytes = long.MaxValue,
        Func<NodeId, TimeoutTuning?>? tuning = null,
        TimeSpan? checkpoints = null)
    {
        Checkpoints = checkpoints;
        _tuning = tuning;
        HashChecks = hashChecks;
        _maxInflightBytes = maxInflightBytes;
        _policy = policy ?? SnapshotPolicy.Default;
        Member[] members = [.. Enumerable.Range(1, size).Select(id => MemberOf((ulong)id))];
        foreach (Member member in members) Start(member.Id, MemberTable.OfFirst(members));
    }

    public MonotonicTime Now { get; private set; }

    /// <summary>How long every disk takes to make a write durable.</summary>
    public TimeSpan SyncTime { get; set; }

    /// <summary>Members whose writes do not become durable.</summary>
    public HashSet<NodeId> StuckDisks { get; } = [];

    /// <summary>Members that never get to what is to be done to their snapshots.</summary>
    public HashSet<NodeId> StuckSnapshots { get; } = [];

    /// <summary>Members that apply only one entry in each step.</summary>
    public HashSet<NodeId> SlowAppliers { get; } = [];

    /// <summary>Members that do not finish a long entry. It changes their stores at once, as their threads might.</summary>
    public HashSet<NodeId> StuckAppliers { get; } = [];

    /// <summary>How many snapshots the members have begun.</summary>
    public int Snapshots { get; private set; }

    /// <summary>The bytes per second of each link to a member. Urgent frames are not limited.</summary>
    public Dictionary<NodeId, int> SlowLinks { get; } = [];

    /// <summary>How much was sent over these links.</summary>
    public long SlowBytes { get; private set; }

    /// <summary>How much longer than usual a frame takes.</summary>
    public Func<PeerFrame, TimeSpan> Delays { get; set; } = _ => TimeSpan.Zero;

    /// <summary>A recovery applies committed entries if the log takes more memory than this.</summary>
    public long MaxRecoveredBytes { get; set; } = long.MaxValue;

    /// <summary>Frames that get lost.</summary>
    public Func<NodeId, PeerFrame, bool> Loses { get; set; } = (_, _) => false;

    /// <summary>What becomes of a frame on its way to a member.</summary>
    public Func<NodeId, PeerFrame, PeerFrame> Alters { get; set; } = (_, frame) => frame;

    /// <summary>The options of members that start from now on.</summary>
    public HashCheckOptions? HashChecks { get; set; }

    /// <inheritdoc cref="HashChecks"/>
    public TimeSpan? Checkpoints { get; set; }

    /// <summary>What the integrity checks have reported, and at which member.</summary>
    public List<(NodeId At, IntegrityEffect Effect)> Integrity { get; } = [];

    public List<(NodeId At, IncidentKind Kind)> Incidents { get; } = [];

    public NodeCore this[NodeId id] => _cores[id];

    public IEnumerable<NodeCore> Alive => _cores.Values.Where(core => !_dead.Contains(core.Id));

    public NodeCore Leader => Alive.Where(core => core.Role == Role.Leader && !_cutOff.Contains(core.Id)).MaxBy(core => core.Term.Value)!;

    public NodeCore Follower => Alive.First(core => core.Role == Role.Follower && !_cutOff.Contains(core.Id));

    public static Member MemberOf(ulong id) => new(new NodeId(id), $"n{id}", [$"http://n{id}:2380"], []);

    /// <summary>Starts a member, on the disk that it has left or on an empty one.</summary>
    public NodeCore Start(NodeId id, MemberTable first)
    {
        MemoryDisk disk = _disks.TryGetValue(id, out MemoryDisk? left) ? left : _disks[id] = new MemoryDisk();
        var nothing = new NodeSnapshot(LogPosition.Start, first.ToBytes(), StoreRoot.Empty);
        NodeStorage storage = _storages[id] =
            NodeStorage.Open(disk, new LogIdentity(0xC1, id), nothing, salt: 0, segmentBytes: 4096, MaxRecoveredBytes);
        _dead.Remove(id);
        return _cores[id] = new NodeCore(
            new RaftOptions { Id = id, MaxInflightBytes = _maxInflightBytes, Tuning = _tuning?.Invoke(id) },
            _policy,
            storage,
            seed: id.Value,
            Now,
            hashChecks: HashChecks,
            checkpointInterval: Checkpoints)
        {
            IsBatchOver = () => SlowAppliers.Contains(id),
        };
    }

    public MemoryDisk DiskOf(NodeCore core) => _disks[core.Id];

    /// <summary>Starts a member again, with this disk.</summary>
    public NodeCore Restart(NodeCore core, MemoryDisk disk)
    {
        _disks[core.Id] = disk;
        return Start(core.Id, core.Members);
    }

    public NodeCore ElectLeader()
    {
        RunUntil(() => Alive.Any(core => core.Role == Role.Leader && core.Applied.Value > 0), "a leader");
        Run(TimeSpan.FromMilliseconds(300));
        return Leader;
    }

    /// <summary>From here on no frame reaches it or leaves it.</summary>
    public void CutOff(NodeCore core) => _cutOff.Add(core.Id);

    public void Heal() => _cutOff.Clear();

    public void Kill(NodeCore core) => _dead.Add(core.Id);

    public ClientProposal Propose(NodeCore at, Command command, TimeSpan? timeout = null)
    {
        var proposal = new ClientProposal(
            ++_lastNumber,
            Envelope.Seal(EnvelopeKind.StoreCommand, at.Id, _lastNumber, into => CommandCodec.Write(into, command)))
        {
            IsPlainPut = command.IsPlainPut(),
            ClientDeadline = Now + timeout ?? MonotonicTime.Never,
        };
        at.Handle(proposal, Now);
        return proposal;
    }

    public ClientProposal PublishName(NodeCore at)
    {
        var attributes = new MemberAttributes($"n{at.Id}", [$"http://client{at.Id}"]);
        var proposal = new ClientProposal(
            ++_lastNumber,
            Envelope.Seal(EnvelopeKind.MemberAttributes, at.Id, _lastNumber, into => attributes.Write(into, at.Id)));
        at.Handle(proposal, Now);
        return proposal;
    }

    public ClientRead Read(NodeCore at)
    {
        var read = new ClientRead();
        at.Handle(read, Now);
        return read;
    }

    public ClientMemberChange Change(NodeCore at, ConfigurationChange change, Caller? caller = null)
    {
        var request = new ClientMemberChange(++_lastNumber, change, caller ?? Caller.Anonymous);
        at.Handle(request, Now);
        return request;
    }

    public ClientLeaseQuestion Ask(NodeCore at, LeaseQuestionKind kind, LeaseId lease) => Ask(at, new LeaseQuery(kind, lease));

    public ClientLeaseQuestion Ask(NodeCore at, LeaseQuery query)
    {
        var question = new ClientLeaseQuestion(++_lastNumber, query);
        at.Handle(question, Now);
        return question;
    }

    public T Finish<T>(ClientRequest<T> request)
    {
        RunUntil(() => request.Response.IsCompleted, "an answer");
        return request.Response.GetAwaiter().GetResult();
    }

    public void RunUntil(Func<bool> reached, string what)
    {
        MonotonicTime deadline = Now + TimeSpan.FromMinutes(2);
        while (!reached())
        {
            if (Now > deadline) throw new ShouldAssertException($"Waited two simulated minutes for {what}.");
            Advance();
        }
    }

    public void Run(TimeSpan span)
    {
        for (MonotonicTime end = Now + span; Now < end;) Advance();
    }

    /// <summary>Lets time pass for everybody but this member, as when its process is stopped.</summary>
    public void RunWithout(NodeCore paused, TimeSpan span)
    {
        _dead.Add(paused.Id);
        Run(span);
        _dead.Remove(paused.Id);
    }

    private void Advance()
    {
        Now += Step;
        foreach (NodeCore core in Alive) Settle(core);
        List<(NodeId, NodeId, PeerFrame, MonotonicTime)> delivered = _underWay.FindAll(frame => frame.Due <= Now);
        _underWay.RemoveAll(frame => frame.Due <= Now);
        foreach ((NodeId from, NodeId to, PeerFrame frame, _) in delivered)
            if (!Loses(to, frame) && !_dead.Contains(to) && !_cutOff.Contains(from) && !_cutOff.Contains(to))
                _cores.GetValueOrDefault(to)?.Handle(new FrameReceived(from, Alters(to, frame)), Now);
    }

    private void Settle(NodeCore core)
    {
        core.Settle(Now);
        if (core.Outbox.Peers is { } peers) Connect(core.Id, peers);
        foreach ((NodeId to, PeerFrame frame) in core.Outbox.Frames.Where(frame => Reaches(core.Id, frame.To)))
            _underWay.Add((core.Id, to, frame, Transmit(core.Id, to, frame) + Delays(frame)));
        NodeStorage storage = _storages[core.Id];
        SnapshotTask[] tasks = [.. core.Outbox.SnapshotTasks];
        Write[] writes = [.. core.Outbox.Writes];
        LogIndex? firstNeeded = core.Outbox.FirstNeeded;
        IntegrityEffect[] integrity = [.. core.Outbox.Integrity];
        Incidents.AddRange(core.Outbox.Incidents.Select(incident => (core.Id, incident.Kind)));
        Snapshots += tasks.OfType<SaveSnapshot>().Count();
        if (core.Outbox.LongEntry is { } entry) _executed.Add(core, entry.Execute());
        core.Outbox.Clear();
        if (!StuckAppliers.Contains(core.Id) && _executed.Remove(core, out NodeEvent? executed)) core.Handle(executed, Now);
        Integrity.AddRange(integrity.Select(effect => (core.Id, effect)));
        foreach (ComputeHash compute in integrity.OfType<ComputeHash>()) core.Handle(new HashComputed(compute.Root.Hash()), Now);
        core.RoleChanges.Clear();
        if (_stuck.Remove(core, out Write[]? earlier)) writes = [.. earlier, .. writes];
        if (StuckDisks.Contains(core.Id))
        {
            _stuck[core] = writes;
            return;
        }

        if (writes.Length > 0) storage.Log.Append(writes);
        if (writes.Length > 0) _syncs.Add((core, writes[^1].Id, Now + SyncTime));
        foreach ((NodeCore Core, WriteId Write, MonotonicTime Done) sync in _syncs.FindAll(sync => sync.Core == core && sync.Done <= Now))
        {
            _syncs.Remove(sync);
            core.NoteSyncTime(SyncTime);
            core.Written(sync.Write, Now);
        }

        if (firstNeeded is { } first) storage.Log.ReleaseBefore(first);
        if (StuckSnapshots.Contains(core.Id)) return;
        foreach (SnapshotTask task in tasks) core.Handle(task.CarryOut(storage.Snapshots), Now);
    }

    /// <summary>Returns when the frame's last byte has left.</summary>
    private MonotonicTime Transmit(NodeId from, NodeId to, PeerFrame frame)
    {
        if (frame.IsUrgent || !SlowLinks.TryGetValue(to, out int rate)) return Now;
        ArrayBufferWriter<byte> bytes = new();
        PeerFrameCodec.Write(bytes, frame);
        SlowBytes += bytes.WrittenCount;
        MonotonicTime free = MonotonicTime.Later(Now, _linkBusyUntil.GetValueOrDefault((from, to)));
        return _linkBusyUntil[(from, to)] = free + TimeSpan.FromSeconds((double)bytes.WrittenCount / rate);
    }

    private bool Reaches(NodeId from, NodeId to) => _links.Contains((from, to)) || _guests.Contains((from, to));

    private void Connect(NodeId from, IReadOnlyList<ClusterMember> peers)
    {
        _links.RemoveWhere(link => link.From == from);
        // As in production nobody is connected to itself, although the protocol names it among its peers.
        foreach (ClusterMember peer in peers.Where(peer => peer.Id != from))
        {
            _links.Add((from, peer.Id));
            _guests.Remove((from, peer.Id));
            if (!_links.Contains((peer.Id, from))) _guests.Add((peer.Id, from));
        }

        _guests.RemoveWhere(guest => guest.To == from && !_links.Contains((from, guest.From)));
    }
}
