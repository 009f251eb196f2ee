using System.Buffers;
using Tenure.Node.Log;
using Tenure.Node.Loop;
using Tenure.Node.Members;
using Tenure.Node.Peers;
using Tenure.Node.Snapshots;
using Tenure.Protocols;
using Tenure.Raft;
using Tenure.Simulator.Hosts;
using Tenure.Store;

namespace Tenure.Simulator.Deployments;

/// <summary>Runs the production core of a replica that has a log. It stands in for the node's threads and connections.</summary>
internal sealed class MemberLoop
{
    private const int SegmentBytes = 8 << 10;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(500);

    private readonly Site _site;
    private readonly Replica _replica;
    private readonly SimulatedLog _log;
    private readonly SimulatedSnapshots _snapshots;
    private readonly List<(Func<bool> IsCompleted, Action Completed)> _requests = [];

    /// <summary>A member responds to a caller that its configuration lacks at the address from the handshake.</summary>
    private readonly Dictionary<NodeId, string> _guests = [];

    private Dictionary<NodeId, string> _peers = [];
    private MonotonicTime _alarm = MonotonicTime.Never;

    public MemberLoop(Site site, Replica replica, LogIdentity identity)
    {
        (_site, _replica, Cluster) = (site, replica, identity.ClusterId);
        NodeSnapshot empty = new(LogPosition.Start, MemberTable.OfFirst([]).ToBytes(), StoreRoot.Empty);
        NodeStorage storage = NodeStorage.Open(replica.Machine.Disk, identity, empty, (uint)site.Random.Next(), SegmentBytes);
        SnapshotPolicy policy = SnapshotPolicy.Default with { Entries = site.SnapshotEntries };
        Core = new NodeCore(new RaftOptions { Id = identity.Member }, policy, storage, site.Random.Next(), site.Clock);
        _log = new SimulatedLog(site.Scheduler, storage.Log, new DiskGate(), SyncTime, Written, failure => throw failure);
        _snapshots = new SimulatedSnapshots(
            site.Scheduler, storage.Snapshots, new DiskGate(), SyncTime, SnapshotTaskDone, failure => throw failure);
    }

    public ulong Cluster { get; }

    public NodeCore Core { get; }

    /// <summary>Whether the cluster has confirmed its name since its start.</summary>
    public bool IsPublished { get; private set; }

    public void Post(NodeEvent happened)
    {
        Core.Handle(happened, _site.Clock);
        Settle();
    }

    public void Request<TResult>(ClientRequest<TResult> request, Action completed)
    {
        _requests.Add((() => request.IsCompleted, completed));
        Post(request);
    }

    /// <summary>Publishes the member's name, as often as necessary.</summary>
    public void Publish() => Rise(
        () => Propose(
            EnvelopeKind.MemberAttributes,
            into => new MemberAttributes(_replica.Machine.Name, [_replica.Address]).Write(into, Core.Id),
            _ => IsPublished = true,
            PublishLater),
        PublishLater);

    public void Write(Command command, Action<CommandResult?> confirmed) =>
        Rise(() => Propose(EnvelopeKind.StoreCommand, into => CommandCodec.Write(into, command), confirmed, () => { }), () => { });

    public void End()
    {
        if (_log.IsWriting && _site.Random.Chance(500)) _log.WriteUnderWay();
        _log.End();
        _snapshots.End();
    }

    public override string ToString() =>
        $", {Core.Role} of {Cluster:x} in term {Core.Term}, applied {Core.Applied} of {Core.ToStatus(Cluster, 0).Last.Index}, "
        + $"members {_site.Clusters.Describe(Core.Members.Configuration)}";

    private TimeSpan SyncTime() => _site.Seconds(0.001, 0.01);

    private void PublishLater() => _replica.After(RetryDelay, Publish);

    private void Rise(Action risen, Action failed)
    {
        if (Core.Root is not { Alarms.AwaitsRise: true } root)
        {
            risen();
            return;
        }

        RevisionBumpCommand rise = new(RevisionClock.After(root.Revision, _site.Date));
        Propose(EnvelopeKind.StoreCommand, into => CommandCodec.Write(into, rise), _ => Rise(risen, failed), failed);
    }

    private void Propose(EnvelopeKind kind, Action<IBufferWriter<byte>> content, Action<CommandResult?> confirmed, Action failed)
    {
        ulong number = _site.Random.Next() | 1;
        ClientProposal proposal = new(number, Envelope.Seal(kind, Core.Id, number, content));
        Request(proposal, () =>
        {
            if (proposal.Response.Exception is null) confirmed(proposal.Response.Result);
            else failed();
        });
    }

    private void Written(IReadOnlyList<Write> writes) => _replica.Run(() =>
    {
        Core.Written(writes[^1].Id, _site.Clock);
        Settle();
    });

    private void SnapshotTaskDone(NodeEvent result) => _replica.Run(() => Post(result));

    private void Settle()
    {
        Core.Settle(_site.Clock);
        _site.Clusters.Observe(_replica, this);
        CarryOut(Core.Outbox);
        for (int i = 0; i < _requests.Count; i++)
        {
            if (!_requests[i].IsCompleted()) continue;
            _replica.After(TimeSpan.Zero, _requests[i].Completed);
            _requests.RemoveAt(i--);
        }

        if (Core.IsRemoved) _replica.After(TimeSpan.Zero, () => _replica.StartOver("start over when removed"));
        if (Core.NextDeadline >= _alarm) return;
        MonotonicTime alarm = MonotonicTime.Later(Core.NextDeadline, _site.Clock);
        _alarm = alarm;
        _replica.After(alarm - _site.Clock, () =>
        {
            if (_alarm != alarm) return;
            _alarm = MonotonicTime.Never;
            Settle();
        });
    }

    private void CarryOut(Outbox outbox)
    {
        if (outbox.Peers is { } peers) _peers = peers.ToDictionary(peer => peer.Id, peer => MemberContext.Read(peer.Context)[0]);
        foreach (Write write in outbox.Writes) _log.Append(write);
        foreach ((NodeId to, PeerFrame frame) in outbox.Frames) Send(to, frame);
        if (outbox.FirstNeeded is { } first) _log.ReleaseBefore(first);
        foreach (SnapshotTask task in outbox.SnapshotTasks) _snapshots.Add(task);
        outbox.Clear();
        Core.RoleChanges.Clear();
        _log.Begin();
    }

    private void Send(NodeId to, PeerFrame frame)
    {
        if ((_peers.GetValueOrDefault(to) ?? _guests.GetValueOrDefault(to)) is not { } known) return;
        string address = _replica.AddressOf(to) ?? known;
        if (_site.MachineAt(address) is not { Replica: { Member: { } receiver } peer } || peer.Address != address) return;
        _site.Send(_replica.Machine, peer.Machine, () => peer.Run(() => receiver.Receive(this, to, frame)));
    }

    private void Receive(MemberLoop sender, NodeId to, PeerFrame frame)
    {
        Replica caller = sender._replica;
        Handshake hello = new(PeerVersions.Known.Newest, sender.Cluster, caller.Id, to);
        switch (hello.JudgedBy(PeerVersions.Known, Cluster, Core.Id, Core.Members.Removed))
        {
            case HandshakeVerdict.Welcome:
                _guests[caller.Id] = caller.Address;
                Post(new FrameReceived(caller.Id, frame));
                break;
            case HandshakeVerdict.Removed:
                _site.Send(_replica.Machine, caller.Machine, () => caller.Run(() => caller.StartOver("start over after a handshake")));
                break;
        }
    }
}
