namespace Tenure.Simulator.Search.Leases;

/// <summary>An event for a candidate or for the grantor.</summary>
/// <param name="Detail">For Receive and Lose: the number of the message. For Revoke and Return: the lease.</param>
internal readonly record struct LeaseEvent(LeaseEventKind Kind, int Detail = 0);

internal enum LeaseEventKind : byte
{
    /// <summary>A message from the other side arrives.</summary>
    Receive,

    /// <summary>A message of this side is lost.</summary>
    Lose,

    /// <summary>The candidate reads its clock, or the grantor looks for expired leases.</summary>
    Tick,

    /// <summary>The candidate starts a campaign.</summary>
    Campaign,

    /// <summary>The candidate resigns.</summary>
    Resign,

    /// <summary>The work has ended after it was signalled to stop.</summary>
    Drained,

    /// <summary>The revocation of an expired lease is committed.</summary>
    Revoke,

    /// <summary>The revocation could not be proposed.</summary>
    Return,

    /// <summary>Another member becomes the grantor.</summary>
    Failover,

    /// <summary>The process is paused.</summary>
    Pause,

    /// <summary>The process continues.</summary>
    Resume,
}
