namespace Tenure.Kubernetes;

/// <summary>
/// Creates the times in a candidate's renewals, so that client-go's candidates notice each renewal. They read the Lease
/// from time to time. They treat the holder as silent if they see the same holder, duration, transitions and whole
/// seconds of its times as before. So a second renewal within the same second requests a lease that is one second
/// longer. Further renewals in that second look the same as the second one, but they are less than a second younger,
/// and the extra second covers that. No second is used again, even if somebody sets the clock back.
/// </summary>
internal sealed class RenewalStamps(TimeProvider time)
{
    private readonly Lock _gate = new();
    private DateTimeOffset _last = DateTimeOffset.MinValue;
    private long _lastAt;

    /// <summary>No renewal of this candidate has a later time.</summary>
    public DateTimeOffset Last
    {
        get
        {
            lock (_gate) return _last;
        }
    }

    /// <summary>
    /// Returns the time for the next renewal. A renewal whose response was lost counts too, because others may have seen
    /// it.
    /// </summary>
    public RenewalStamp Next()
    {
        lock (_gate)
        {
            long at = time.GetTimestamp();
            DateTimeOffset now = time.GetUtcNow(), atLeast = _last == DateTimeOffset.MinValue
                ? now
                : _last + time.GetElapsedTime(_lastAt, at);
            // A pause before the read of the wall clock is already in its time, so it must not count again.
            if (now < atLeast) now = atLeast;
            else at = time.GetTimestamp();
            bool isFurther = now.ToUnixTimeSeconds() == _last.ToUnixTimeSeconds();
            (_last, _lastAt) = (now, at);
            return new RenewalStamp(now, isFurther);
        }
    }
}

/// <summary>The time that a renewal writes.</summary>
/// <param name="Time">The time by the holder's wall clock.</param>
/// <param name="IsFurther">Whether an earlier renewal was in the same second. Then this one requests a lease that is
/// one second longer.</param>
internal readonly record struct RenewalStamp(DateTimeOffset Time, bool IsFurther);
