namespace Tenure.Leases;

/// <summary>
/// Concludes from successive reads whether another process holds a lease in this store. A copy of a store has the original's
/// leases, and where the readers expire them, each looks new to a new reader. So there it needs a confirmation (ADR 70).
/// </summary>
/// <param name="election">The name of the lease's election.</param>
/// <param name="read">May use a new candidate each time.</param>
internal sealed class LeaseTracker(string election, Func<CancellationToken, Task<LeaseReading>> read, TimeProvider time)
{
    /// <summary>How long a read is valid if the store does not say when the lease ends.</summary>
    private static readonly TimeSpan DefaultValidity = TimeSpan.FromSeconds(3);

    private readonly Lock _gate = new();
    private volatile Observation? _last;
    private long _begunReads;

    public string Election => election;

    /// <summary>Null before the first read.</summary>
    public LeaseReading? Last => _last?.Reading;

    /// <summary>Whether a read should begin now, so that the state does not become outdated.</summary>
    public bool IsReadDue => _last is not { } last || TimeLeft(last) < last.Validity / 2;

    /// <summary>Uses only the earlier reads.</summary>
    public LeaseState StateOf(LeaderInfo holder) => _last switch
    {
        null => LeaseState.Unread,
        var last when last.Reading.Holder != holder || last.Validity <= TimeSpan.Zero => LeaseState.NotHeld,
        { IsConfirmed: false } => LeaseState.Unconfirmed,
        var last => TimeLeft(last) > TimeSpan.Zero ? LeaseState.Alive : LeaseState.Outdated,
    };

    public async Task<LeaseReading> ReadAsync(CancellationToken cancellationToken)
    {
        long number = Interlocked.Increment(ref _begunReads);
        LeaseReading reading = await read(cancellationToken);
        lock (_gate)
        {
            bool isOvertaken = number < _last?.Number;
            if (!isOvertaken) _last = Observe(reading, number);
        }

        return reading;
    }

    /// <summary>The holder has just read the same version in its own store, which saves the wait for its next renewal.</summary>
    public void Confirm(LeaderInfo holder)
    {
        lock (_gate)
        {
            if (StateOf(holder) == LeaseState.Unconfirmed) _last = _last! with { IsConfirmed = true };
        }
    }

    private Observation Observe(LeaseReading reading, long number)
    {
        Observation next = new(reading, number, time.GetTimestamp(), reading.Remaining ?? DefaultValidity);
        if (reading.Version is null) return next with { IsConfirmed = true };
        if (_last is not { } last || last.Reading.Holder != reading.Holder) return next;

        TimeSpan left = TimeLeft(last);
        bool isInTime = left > TimeSpan.Zero;
        // A change after the lease's end may be a newer copy, and not a renewal.
        return reading.Version == last.Reading.Version
            ? next with { Validity = next.Validity.AtMost(left), IsConfirmed = last.IsConfirmed && isInTime }
            : next with { IsConfirmed = last.IsConfirmed || isInTime };
    }

    private TimeSpan TimeLeft(Observation observation) => observation.Validity - time.GetElapsedTime(observation.Timestamp);

    private sealed record Observation(LeaseReading Reading, long Number, long Timestamp, TimeSpan Validity, bool IsConfirmed = false);
}

/// <summary>What a <see cref="LeaseTracker"/> knows of one holder.</summary>
internal enum LeaseState
{
    Unread,

    /// <summary>At the last read, the lease was free, expired or another's.</summary>
    NotHeld,

    /// <summary>The store lists the holder, but so would a copy.</summary>
    Unconfirmed,

    Alive,

    /// <summary>The lease was alive at the last read, and may have ended since.</summary>
    Outdated,
}
