using Tenure.Node.Log;
using Tenure.Node.Loop;
using Tenure.Raft;

namespace Tenure.Node.Snapshots;

/// <summary>
/// Applies committed entries while the log is being recovered, so that a log of any length fits into memory. A short log
/// is left as it is: its entries can still be sent to followers, and it needs no new snapshot.
/// </summary>
/// <param name="snapshot">The newest snapshot on the disk.</param>
/// <param name="maxBytes">How much memory the entries may take before they are applied.</param>
internal sealed class LogReplay(NodeSnapshot snapshot, long maxBytes)
{
    /// <summary>How many times its own size an entry takes in the store, if it puts many short keys.</summary>
    private const int MaxGrowth = 16;

    /// <summary>What a member needs beside its data, to write a snapshot and to serve a compaction.</summary>
    private const int MinFreeBytes = 8 << 20;

    private NodeSnapshot? _snapshot = snapshot;
    private AppliedState? _applied;

    /// <summary>The state after all entries that were applied.</summary>
    public NodeSnapshot Snapshot => _snapshot ?? _applied!.Capture();

    public LogPosition Last => _snapshot?.Last ?? _applied!.Last;

    public bool HasApplied => _applied is not null;

    /// <summary>Called after each frame.</summary>
    public void Advance(RecoveredLog log)
    {
        if (log.Bytes > maxBytes) ApplyCommitted(log);
    }

    /// <summary>
    /// Called after the last frame. If the data does not fit, that must show now, and not when the member has opened its
    /// ports. The size of the store is too rough an estimate to refuse a start, so the heap decides.
    /// </summary>
    /// <exception cref="OutOfMemoryException">The data leaves too little memory to run.</exception>
    public void CheckMemory(RecoveredLog log)
    {
        long size = (_snapshot?.Store ?? _applied!.Root).Size;
        if (size + (log.Bytes * MaxGrowth) <= MemoryBudget.OfProcess.MaxStoreBytes) return;
        ApplyCommitted(log);
        GC.KeepAlive(new byte[MinFreeBytes]);
    }

    private void ApplyCommitted(RecoveredLog log)
    {
        foreach (Entry entry in log.TakeCommitted())
        {
            // The snapshot's root would keep everything alive that later entries compact.
            (_applied, _snapshot) = (_applied ?? new AppliedState(_snapshot!), null);
            _applied.Apply(entry);
            _applied.Sweep(int.MaxValue);
        }
    }
}
