namespace Tenure;

/// <summary>Remembers when the backend has responded again after a failed request.</summary>
internal sealed class Outage
{
    private const long Never = long.MinValue;

    private bool _lasts;
    private long _ended = Never;

    public void OnFailure() => Volatile.Write(ref _lasts, true);

    public void OnResponse(TimeProvider time)
    {
        if (!Volatile.Read(ref _lasts)) return;
        Volatile.Write(ref _ended, time.GetTimestamp());
        Volatile.Write(ref _lasts, false);
    }

    /// <summary>Returns zero while the outage lasts, and null if there was none.</summary>
    public TimeSpan? SinceEnd(TimeProvider time)
    {
        if (Volatile.Read(ref _lasts)) return TimeSpan.Zero;
        long ended = Volatile.Read(ref _ended);
        return ended == Never ? null : time.GetElapsedTime(ended);
    }
}
