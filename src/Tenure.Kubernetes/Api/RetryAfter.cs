namespace Tenure.Kubernetes.Api;

/// <summary>
/// The pauses that an overloaded server has requested. Watches have their own, because a server that has just started
/// refuses only them, until its cache is filled. A renewal never pauses: that could cost its lease, and a takeover takes
/// more requests than the renewals that were saved.
/// </summary>
internal sealed class RetryAfter(TimeProvider time)
{
    private readonly Lock _gate = new();
    private (TimeSpan Length, long ReceivedAt) _watches, _others;

    /// <summary>Zero or less if such a request may be sent.</summary>
    public TimeSpan Remaining(RequestKind kind)
    {
        if (kind == RequestKind.Renewal) return TimeSpan.Zero;
        lock (_gate) return PauseOf(kind).Length - time.GetElapsedTime(PauseOf(kind).ReceivedAt);
    }

    public void Set(RequestKind refused, TimeSpan pause)
    {
        lock (_gate) PauseOf(refused) = (pause, time.GetTimestamp());
    }

    private ref (TimeSpan Length, long ReceivedAt) PauseOf(RequestKind kind) => ref kind == RequestKind.Watch ? ref _watches : ref _others;
}
