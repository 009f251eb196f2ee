using System.Collections.Concurrent;

namespace Tenure.InMemory;

/// <summary>
/// The state of one election: its leader, the end of the lease, the waiting candidates, and the last token number.
/// </summary>
internal sealed class InMemoryElection
{
    private readonly TimeProvider _time;
    private readonly long _origin;
    private readonly Lock _gate = new();
    private readonly LinkedList<InMemorySession> _waiting = [];
    private readonly ITimer _expiry;

    private InMemorySession? _holder;
    private TimeSpan _end;
    private long _lastNumber;
    private TaskCompletionSource _changed = NewSignal();

    public InMemoryElection(TimeProvider time)
    {
        _time = time;
        _origin = time.GetTimestamp();
        _expiry = time.CreateTimer(_ => Expire(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Null for the election of a warm-up.</summary>
    public InMemoryElections? Service { get; init; }

    public ConcurrentDictionary<string, InMemoryRecord> Records { get; } = new(StringComparer.Ordinal);

    public int Count
    {
        get
        {
            lock (_gate)
            {
                ExpireWhereDue();
                return _waiting.Count + (_holder is null ? 0 : 1);
            }
        }
    }

    private TimeSpan Now => _time.GetElapsedTime(_origin);

    /// <summary>Returns the leader, and a task that completes when there may be another one.</summary>
    public (LeaderInfo? Leader, Task Changed) Snapshot()
    {
        lock (_gate)
        {
            ExpireWhereDue();
            return (_holder is { } holder ? new LeaderInfo(holder.CandidateId, holder.Number) : null, _changed.Task);
        }
    }

    /// <summary>Returns null if the candidate now leads, and otherwise a task to wait for.</summary>
    public Task? TryTake(InMemorySession candidate, TimeSpan duration)
    {
        lock (_gate)
        {
            ExpireWhereDue();
            if (!_waiting.Contains(candidate))
            {
                _waiting.AddLast(candidate);
                Announce();
            }

            if (_holder is not null || _waiting.First!.Value != candidate) return candidate.NextTurn();

            _waiting.RemoveFirst();
            _holder = candidate;
            candidate.Number = ++_lastNumber;
            Extend(duration);
            Announce();
            return null;
        }
    }

    public bool TryExtend(InMemorySession candidate, TimeSpan duration)
    {
        lock (_gate)
        {
            ExpireWhereDue();
            if (_holder != candidate) return false;
            Extend(duration);
            return true;
        }
    }

    public bool IsHeldBy(InMemorySession candidate)
    {
        lock (_gate)
        {
            ExpireWhereDue();
            return _holder == candidate;
        }
    }

    /// <summary>Removes the candidate, whether it led or waited.</summary>
    public void Leave(InMemorySession candidate)
    {
        lock (_gate)
        {
            _waiting.Remove(candidate);
            if (_holder == candidate) Free();
            else if (_holder is null) WakeNext(); // The candidate may have been woken just before it left.
        }
    }

    /// <summary>Ends the leadership. The task completes when the former leader has left the election.</summary>
    /// <param name="successor">Leads next; by default the candidate that has waited longest.</param>
    public Task Depose(InMemorySession? successor = null)
    {
        lock (_gate)
        {
            if (successor is not null) _waiting.AddFirst(successor);
            Task left = _holder?.Left ?? Task.CompletedTask;
            if (_holder is not null) Free();
            return left;
        }
    }

    /// <summary>Makes all later tokens higher than this number.</summary>
    public void Lift(long above)
    {
        lock (_gate) _lastNumber = Math.Max(_lastNumber, above);
    }

    /// <summary>Waits until the leader and the queue meet the condition.</summary>
    public async Task UntilAsync(Func<bool> condition, CancellationToken cancellationToken)
    {
        for (Task changed = Snapshot().Changed; !condition(); changed = Snapshot().Changed)
            await changed.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private void Extend(TimeSpan duration)
    {
        _end = Now + duration;
        Arm(duration);
    }

    /// <summary>
    /// Ends the lease if its time is over. The timer is less exact than the clock that decides, and may fire too early.
    /// </summary>
    private void Expire()
    {
        lock (_gate)
        {
            ExpireWhereDue();
            if (_holder is not null) Arm(_end - Now);
        }
    }

    private void Arm(TimeSpan due) =>
        _expiry.Change(due.AtLeast(TimeSpan.Zero).RoundUpToMilliseconds(), Timeout.InfiniteTimeSpan);

    private void ExpireWhereDue()
    {
        if (_holder is not null && Now >= _end) Free();
    }

    private void Free()
    {
        _holder!.Removed();
        _holder = null;
        _expiry.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        Announce();
        WakeNext();
    }

    private void WakeNext() => _waiting.First?.Value.Wake();

    private void Announce()
    {
        TaskCompletionSource changed = _changed;
        _changed = NewSignal();
        changed.SetResult();
    }
}
