using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

// How visits get and return their slots.
internal sealed partial class JobDispatcher
{
    /// <summary>The visits of the <see cref="Lookahead"/> that lack only a slot. No slot is free while there is one.</summary>
    private readonly List<TaskCompletionSource<bool>> _ready = [];

    private readonly Lookahead _lookahead;
    private readonly bool _isLookaheadForced;
    private long _lastRunEnded;
    private int _withheldSlots;

    /// <summary>Whether a job should have started, and waits for a slot.</summary>
    public bool HasWaiting
    {
        get
        {
            long now = Now;
            lock (_gate) return HasWaitingAt(now);
        }
    }

    /// <summary>How many jobs wait for the end of other <see cref="CrashRetries"/>.</summary>
    public int HeldBack
    {
        get
        {
            lock (_gate) return _queue.HeldBack;
        }
    }

    /// <summary>Without batches, a lookahead would only take more connections than there are slots.</summary>
    private bool AllowsLookahead => _isLookaheadForced
        || (Set.Backend.Capabilities.BatchesRequests && Site.Fences.All(fence => fence is IMultiElectionFence { BatchesRaises: true }));

    /// <inheritdoc cref="JobQueue.HasBacklog"/>
    public bool HasBacklog(long by)
    {
        lock (_gate) return _queue.HasBacklog(by);
    }

    /// <summary>Reads the waiting jobs whose fences show a leader that this replica has not seen.</summary>
    public void OnRaised(List<FencingToken> tokens)
    {
        long now = Now;
        lock (_gate)
        {
            foreach (FencingToken token in tokens)
            {
                if (Find(token.Scope) is { } job && token.Number > job.State?.Token) _queue.OnRaised(job.Name, token.Number, now);
            }
        }

        Wake();
    }

    /// <summary>Reads the waiting jobs, unless a run has ended after this instant.</summary>
    public void ReadWaitingIfStalled(long since)
    {
        long now = Now;
        lock (_gate)
        {
            if (_lastRunEnded <= since) _queue.ReadWaiting(now);
        }

        Wake();
    }

    /// <inheritdoc cref="JobQueue.OnStandby"/>
    public void OnStandby(string job)
    {
        lock (_gate) _queue.OnStandby(job);
        Wake();
    }

    public bool TryTakeSlot()
    {
        lock (_gate) return _queue.TryTakeSlot();
    }

    /// <summary>For a visit of the lookahead. Returns false if it has got no slot in time, or before the cancellation.</summary>
    public async Task<bool> WaitForSlotAsync(CancellationToken cancellationToken)
    {
        TaskCompletionSource<bool> slot = new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            if (_queue.TryTakeSlot()) return true;
            _ready.Add(slot);

            // A leader that only waits for its tick may have to make room.
            if (_ready.Count == 1) Wake();
        }

        using (Runtime.StartTimer(TimeSpan.FromMilliseconds(Lookahead.MaxWait), GiveUp))
        using (cancellationToken.Register(GiveUp))
            return await slot.Task;

        void GiveUp()
        {
            lock (_gate)
            {
                if (!_ready.Remove(slot)) return;
                _lookahead.OnStalled();
                slot.SetResult(false);
            }
        }
    }

    /// <param name="hasRun">Whether the slot has served a run.</param>
    public void ReleaseSlot(bool hasRun)
    {
        bool countsForLookahead = hasRun && AllowsLookahead;
        long now = Now;
        lock (_gate)
        {
            if (hasRun) _lastRunEnded = now;
            if (countsForLookahead) _lookahead.OnRunEnded(now);
            if (_ready is [var first, ..])
            {
                _ready.RemoveAt(0);
                first.SetResult(true);
                return;
            }

            _queue.ReleaseSlot();
        }

        Wake();
    }

    /// <inheritdoc cref="Lookahead.End"/>
    public void LeaveLookahead()
    {
        lock (_gate) _lookahead.End();
        Wake();
    }

    public bool Admits(CrashRetry retry)
    {
        lock (_gate) return _queue.Admits(retry);
    }

    public bool TryBeginRetry(CrashRetry retry)
    {
        lock (_gate) return _queue.TryBeginRetry(retry);
    }

    public void EndRetry()
    {
        lock (_gate) _queue.EndRetry();
        Wake();
    }

    /// <summary>
    /// Takes the slots for good that would let runs hold over half of a connection pool, and returns how many are left. A run may need a
    /// second connection, and requests need some too. This waits for the start, because a context may depend on the job set.
    /// </summary>
    private int FitSlotsToPool()
    {
        int? share = Site.Fences.OfType<IMultiElectionFence>().Min(fence => fence.PoolSize / 2 / SetsOfHost);
        int fitting = Math.Max(1, _options.MaxConcurrentRuns ?? share ?? _options.Slots);
        while (_options.Slots - _withheldSlots > fitting && TryTakeSlot()) _withheldSlots++;
        return _options.Slots - _withheldSlots;
    }

    private bool HasWaitingAt(long now) => _ready.Count > 0 || _queue.HasWaiting(now);
}
