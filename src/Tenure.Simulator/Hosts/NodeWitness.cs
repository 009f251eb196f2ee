using Tenure.Node.Log;
using Tenure.Node.Loop;
using Tenure.Node.Peers;
using Tenure.Node.Snapshots;
using Tenure.Raft;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Hosts;

/// <summary>
/// Reports what a member does. It sees the same as a driver: writes, frames, changes of the role, the last applied
/// entry, and the store's root. It knows the applied entries from the writes, and does not query the member.
/// </summary>
internal sealed class NodeWitness
{
    /// <summary>
    /// After how many applied entries the whole content is hashed. It is also hashed after a snapshot was taken or
    /// restored.
    /// </summary>
    private const ulong HashEvery = 16;

    private readonly SimulatedWorld _world;
    private readonly NodeId _id;
    private readonly LogMirror _mirror;
    private LogIndex _applied;
    private LogIndex _commit;

    /// <summary>
    /// Whether a snapshot was taken or restored since the last read. Its content must be the same as that of the other
    /// members at this position.
    /// </summary>
    private bool _isSnapshotNew;

    public NodeWitness(SimulatedWorld world, NodeId id, RecoveredLog recovered)
    {
        (_world, _id) = (world, id);
        _mirror = new LogMirror(recovered.Base, recovered.Entries);
        _applied = recovered.Base.Index;
        _isSnapshotNew = _applied > LogIndex.Zero;
        Publish(new NodeStarted(id, recovered.State, recovered.Base, [.. recovered.Entries]));
    }

    public void Issued(in Write write)
    {
        _mirror.Apply(write);
        Publish(new WriteIssued(_id, write));
        if (write.RestartAt is not { } position) return;
        Publish(new SnapshotInstalled(_id, position));
        _applied = position.Index;
        _isSnapshotNew = true;
    }

    public void Durable(IReadOnlyList<Write> writes)
    {
        foreach (Write write in writes) Publish(new WriteDurable(_id, write));
    }

    public void Sent(NodeId to, PeerFrame frame) => Publish(new FrameSent(_id, to, frame));

    public void Began(SnapshotTask task)
    {
        if (task is not SaveSnapshot save) return;
        Publish(new SnapshotTaken(_id, save.Snapshot.Last));
        _isSnapshotNew = true;
    }

    /// <summary>Reports the member's state after a batch, when the outbox is empty.</summary>
    public void Observe(NodeCore core)
    {
        foreach (RoleChange change in core.RoleChanges) Publish(new RoleChanged(_id, change.Role, change.Term, change.Leader));
        core.RoleChanges.Clear();
        if (core.Commit != _commit) Publish(new CommitAdvanced(_id, _commit = core.Commit));
        if (core.Applied == _applied && !_isSnapshotNew) return;
        AppliedThrough(core.Applied);
        ulong content = _applied.Value % HashEvery == 0 || _isSnapshotNew ? core.Root.Hash() : 0;
        _isSnapshotNew = false;
        Publish(new StateReached(_id, _applied, core.Root.Revision.Value, content));
    }

    /// <summary>The member's next life begins after this entry. Its recovery may be the first of all to apply committed entries.</summary>
    public void Recovered(LogIndex last) => AppliedThrough(LogIndex.Smaller(last, _commit));

    private void AppliedThrough(LogIndex last)
    {
        while (_applied < last)
        {
            _applied = _applied.Next;
            Publish(new EntryApplied(_id, _mirror[_applied]));
        }
    }

    private void Publish(Observation observation) => _world.Observations.Publish(observation);
}
