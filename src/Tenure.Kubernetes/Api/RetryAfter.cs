namespace Tenure.Kubernetes.Api;

/// <summary>The pause that an overloaded server has requested.</summary>
internal sealed class RetryAfter(TimeProvider time)
{
    private readonly Lock _gate = new();
    private TimeSpan _pause;
    private long _receivedAt;

    /// <summary>Zero or less if the pause is over.</summary>
    public TimeSpan Remaining
    {
        get
        {
            lock (_gate) return _pause - time.GetElapsedTime(_receivedAt);
        }
    }

    public void Set(TimeSpan pause)
    {
        lock (_gate)
        {
            _pause = pause;
            _receivedAt = time.GetTimestamp();
        }
    }
}
