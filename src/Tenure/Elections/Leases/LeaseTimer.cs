namespace Tenure.Leases;

/// <summary>
/// Expires another candidate's lease by this candidate's monotonic clock, because clocks of different machines cannot
/// be compared. If the stored lease has not changed for its whole duration since the first response that showed it, the
/// holder has not renewed in that time.
/// </summary>
/// <param name="drift">This clock may be too fast by this fraction, so the wait is that much longer.</param>
internal sealed class LeaseTimer(double drift, TimeProvider time)
{
    private readonly Lock _gate = new();
    private object? _state;
    private long _since;
    private TimeSpan _duration;

    private TimeSpan Remaining => ((_duration * (1 + drift)) - time.GetElapsedTime(_since)).AtLeast(TimeSpan.Zero);

    /// <summary>Returns how long a lease that was just read remains valid.</summary>
    /// <param name="state">Equal to the last state only if nobody has written since.</param>
    /// <param name="duration">How long the holder may rely on one write.</param>
    public TimeSpan Observe(object state, TimeSpan duration)
    {
        lock (_gate)
        {
            if (!state.Equals(_state)) (_state, _since) = (state, time.GetTimestamp());
            _duration = duration;
            return Remaining;
        }
    }

    /// <summary>Counts the last state as unchanged since this timestamp, and returns how long it then remains valid.</summary>
    public TimeSpan Backdate(long since)
    {
        lock (_gate)
        {
            _since = Math.Min(_since, since);
            return Remaining;
        }
    }

    /// <summary>Makes the next state count as new.</summary>
    public void Reset()
    {
        lock (_gate) _state = null;
    }
}
