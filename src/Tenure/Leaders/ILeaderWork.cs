namespace Tenure;

/// <summary>Work that only the leader does. Register it with <c>RunWhileLeader</c>.</summary>
public interface ILeaderWork
{
    /// <summary>
    /// Does the work of the leader. The library calls this method each time that this candidate becomes the leader.
    /// Return soon after <paramref name="lost"/> is cancelled: fences refuse what you write later. If the method
    /// throws, the candidate resigns, pauses, and then campaigns again. If it returns, only the next leader runs it again.
    /// </summary>
    /// <param name="leadership">The leadership. Send its token with every write.</param>
    /// <param name="lost">
    /// Cancelled when the leadership is lost, when the host stops, and when another work of the election throws. It is also
    /// cancelled before the work and its services are disposed of, when this method has ended.
    /// </param>
    Task RunAsync(Leadership leadership, CancellationToken lost);
}
