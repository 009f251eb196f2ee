namespace Tenure;

/// <summary>A coordination service that lets an operator end a leadership from outside.</summary>
internal interface IDeposingBackend : IElectionBackend
{
    /// <summary>
    /// Ends the present leadership, as the service's own tools would, and returns the leader; null if nobody leads. The
    /// next candidate may lead before the former leader learns of it, so the resource needs a fence.
    /// </summary>
    Task<LeaderInfo?> DeposeAsync(CancellationToken cancellationToken);
}
