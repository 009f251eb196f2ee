using Tenure.Protocols;
using Tenure.Store;

namespace Tenure.Node.Leases;

/// <summary>
/// Chooses the checkpoints of leases that a leader writes in one term, and holds back each renewal until the lease's
/// checkpoint is cleared (ADR 57). Only one command is in flight, and it can shorten only the leases that already have
/// a checkpoint in the store.
/// </summary>
internal sealed class Checkpointer
{
    /// <summary>The most checkpoints that one command writes, and the most that it clears.</summary>
    private const int MaxAtOnce = 2048;

    /// <summary>The most renewals that wait. A further one gets no response, so it is sent again or times out.</summary>
    private const int MaxHeld = 65_536;

    private readonly TimeSpan? _interval;
    private readonly Grantor _grantor;

    /// <summary>The leases whose checkpoints must be cleared, with the renewals that wait for it.</summary>
    private readonly Dictionary<LeaseId, List<Action<MonotonicTime>>> _clearing = [];

    /// <summary>The leases that were granted or renewed in this interval.</summary>
    private HashSet<LeaseId> _active = [];

    /// <summary>The leases of the last interval that are still to be examined. A million at once would stop the loop.</summary>
    private IEnumerator<(LeaseId Lease, bool WasIdle)>? _unexamined;

    /// <summary>The leases that wait for a checkpoint, each at most once.</summary>
    private readonly Queue<LeaseId> _due = new();

    private bool _isInFlight;
    private MonotonicTime _intervalBegan;
    private int _held;

    /// <param name="interval">
    /// After each one, the leases that were not granted or renewed during it get a checkpoint. Without one, all are cleared.
    /// </param>
    public Checkpointer(TimeSpan? interval, Grantor grantor, MonotonicTime now) =>
        (_interval, _grantor, _intervalBegan) = (interval, grantor, now);

    /// <summary>The lease is from an earlier term.</summary>
    public void Inherited(Lease lease)
    {
        if (_interval is null && lease.HasCheckpoint) _clearing.Add(lease.Id, []);
    }

    /// <summary>The lease was granted or renewed.</summary>
    public void Restarted(LeaseId lease)
    {
        if (_interval is not null) _active.Add(lease);
    }

    public void Remove(LeaseId lease) => _active.Remove(lease);

    /// <summary>Clears the checkpoint of a lease, and calls back when that is committed in this term.</summary>
    public void Clear(LeaseId lease, Action<MonotonicTime> cleared)
    {
        if (!_clearing.TryGetValue(lease, out List<Action<MonotonicTime>>? waiting)) _clearing.Add(lease, waiting = []);
        if (_held == MaxHeld) return;
        _held++;
        waiting.Add(cleared);
    }

    /// <summary>Returns the command to propose now, or null. If it is not proposed, its leases wait for the next interval.</summary>
    public LeaseCheckpointCommand? Next(StoreRoot root, MonotonicTime now)
    {
        if (_isInFlight) return null;
        if (_due.Count == 0 && _unexamined is null && now - _intervalBegan >= _interval) EndInterval(root, now);
        if (_due.Count == 0) ExamineSome();
        if (_due.Count == 0 && _clearing.Count == 0) return null;

        List<LeaseCheckpoint> checkpoints = [];
        while (checkpoints.Count < MaxAtOnce && _due.TryDequeue(out LeaseId lease))
        {
            if (_active.Contains(lease) || _clearing.ContainsKey(lease) || _grantor.TimeToLive(lease, now) is not { } time) continue;
            long roundedUp = time.RemainingSeconds + 1;
            if (roundedUp < root.FindLease(lease)?.OwedSeconds) checkpoints.Add(new(lease, roundedUp));
        }

        checkpoints.AddRange(_clearing.Keys.Take(MaxAtOnce).Select(lease => new LeaseCheckpoint(lease, 0)));
        return checkpoints.Count > 0 ? new(checkpoints) : null;
    }

    public void Proposed() => _isInFlight = true;

    public void Applied(LeaseCheckpointCommand command, StoreRoot root, MonotonicTime now)
    {
        _isInFlight = false;
        foreach ((LeaseId lease, long remaining) in command.Checkpoints)
        {
            // A first checkpoint has only stored the full time.
            if (root.FindLease(lease)?.RemainingSeconds > remaining) _due.Enqueue(lease);
            if (remaining != 0 || !_clearing.Remove(lease, out List<Action<MonotonicTime>>? waiting)) continue;
            _held -= waiting.Count;
            foreach (Action<MonotonicTime> cleared in waiting) cleared(now);
        }
    }

    private void EndInterval(StoreRoot root, MonotonicTime now)
    {
        HashSet<LeaseId> active = _active;
        _unexamined = root.ScanLeases().Select(lease => (lease.Id, !active.Contains(lease.Id))).GetEnumerator();
        _active = [];
        _intervalBegan = now;
    }

    private void ExamineSome()
    {
        for (int count = 0; count < Grantor.MaxInBatch && _unexamined is not null; count++)
        {
            if (!_unexamined.MoveNext()) _unexamined = null;
            else if (_unexamined.Current.WasIdle) _due.Enqueue(_unexamined.Current.Lease);
        }
    }
}
