using Tenure.Node.Integrity;
using Tenure.Protocols;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Loop;

/// <summary>Applies committed entries for as long as a batch may, and tells the handlers of each.</summary>
/// <param name="lastRecovered">The last entry that the log had at the start.</param>
internal sealed class EntryApplier(
    RaftNode raft,
    AppliedState applied,
    ApplyQueue unapplied,
    ProposalHandler proposals,
    LeaseHandler leases,
    SnapshotHandler snapshots,
    IntegrityChecks integrity,
    Outbox outbox,
    LogIndex lastRecovered)
{
    /// <summary>Whether the present batch has used its time.</summary>
    private bool _isBatchOver;

    /// <summary>When the present <see cref="LongEntry"/> began, or this member's role if that is later.</summary>
    private MonotonicTime _longEntrySince;

    /// <inheritdoc cref="NodeCore.IsBatchOver"/>
    public Func<bool> IsBatchOver { private get; set; } = () => false;

    /// <inheritdoc cref="NodeCore.IsApplying"/>
    public bool IsApplying => !unapplied.IsEmpty && !applied.IsBusy;

    /// <summary>Whether <see cref="Apply(MonotonicTime)"/> would do something in this batch.</summary>
    public bool HasWork => IsApplying && !_isBatchOver;

    public void BeginBatch() => _isBatchOver = false;

    public void RoleChanged(MonotonicTime now) => _longEntrySince = now;

    /// <summary>Whether this member leads, and applies nothing any more. It then lets no lease expire, and knows no new one.</summary>
    public bool MustHandOver(MonotonicTime now) => raft.Role == Role.Leader && applied.IsBusy && !AwaitsLongEntry(now);

    /// <inheritdoc cref="NodeStatus.AwaitsLongEntry"/>
    public bool AwaitsLongEntry(MonotonicTime now) => now - _longEntrySince < applied.LongEntry?.Timeout;

    public void Apply(MonotonicTime now)
    {
        if (!HasWork) return;
        while (HasWork)
        {
            // Before the restart, the sweep had time between these entries. Without it they may not fit into memory.
            bool sweepsFirst = applied.Last.Index <= lastRecovered && applied.LongEntry is null;
            if (!sweepsFirst || !applied.Sweep(DefragmentHandler.StepsInBatch)) Apply(unapplied.First, now);
            _isBatchOver = IsBatchOver();
        }

        // The whole batch shares one root. It is published first, because a client may read its write as soon as it has the response.
        StoreRoot root = applied.Root;
        proposals.Respond(raft.SyncTime, now);
        applied.Watchers.Wake(root);
    }

    private void Apply(in Entry entry, MonotonicTime now)
    {
        AppliedCommand? command = applied.Apply(entry);
        if (applied.IsBusy)
        {
            outbox.LongEntry = applied.LongEntry;
            _longEntrySince = now;
            return;
        }

        unapplied.RemoveFirst();
        proposals.EntryApplied(entry.Term);
        if (command is not null) NoteApplied(command.Value, now);
        leases.Applied(entry, now);
        snapshots.Applied(entry);
        integrity.Applied();
    }

    private void NoteApplied(AppliedCommand command, MonotonicTime now)
    {
        leases.Applied(command, now);
        // A restart applies old entries again, which would look like a burst of writes.
        if (applied.Last.Index > lastRecovered) outbox.Operations.Applied(command, raft.Id);
        if (command is { Result: TransactionResult { Succeeded: false }, Command: TransactionCommand refused })
            outbox.RefusedTransactions.Add(refused);
        if (command.Origin == raft.Id) proposals.Applied(command.Number, command.Result);
    }
}
