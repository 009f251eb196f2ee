using Tenure.Protocols;

namespace Tenure.ZooKeeper;

/// <summary>
/// Calculates from when a session's timeout certainly counts. Only the ensemble's leader expires sessions, and it
/// learns of a request from the follower's next heartbeat, which takes up to a quarter of the timeout. So a response
/// from that leader proves nothing about its own request, nor about one that another campaign sent just before.
/// </summary>
/// <remarks>The owner's lock protects it.</remarks>
internal sealed class SessionContacts
{
    /// <summary>When the confirmed requests of the last quarter were sent.</summary>
    private readonly Queue<MonotonicTime> _unreported = [];

    /// <summary>When the newest confirmed request was sent; null before the first.</summary>
    public MonotonicTime? Confirmed { get; private set; }

    /// <summary>The latest contact of which the ensemble's leader certainly knows.</summary>
    public MonotonicTime Reported { get; private set; } = MonotonicTime.LongAgo;

    /// <summary>The ensemble's leader has responded to a request.</summary>
    public void Confirm(MonotonicTime sent, TimeSpan timeout)
    {
        while (_unreported.TryPeek(out MonotonicTime earlier) && sent - earlier >= timeout / 4)
            Report(_unreported.Dequeue());
        _unreported.Enqueue(sent);
        if (Confirmed is null || Confirmed.Value < sent) Confirmed = sent;
    }

    /// <summary>The ensemble's leader knows of this contact.</summary>
    public void Report(MonotonicTime contact)
    {
        if (Reported < contact) Reported = contact;
    }
}
