namespace Tenure;

/// <summary>
/// Guards a resource: it remembers the highest fencing token that it has accepted, and refuses every lower one. So a
/// former leader cannot write, even if it still considers itself leader.
/// </summary>
public interface IFence
{
    /// <summary>
    /// Shows the token to the fence without writing anything. From then on, the fence refuses every older token. Call
    /// this as a new leader before your first read. Otherwise a former leader could still write between your read and
    /// your next write.
    /// </summary>
    /// <exception cref="FenceRefusedException">The token does not belong to the present leader.</exception>
    /// <exception cref="FenceException">The fence could not check the token.</exception>
    Task RaiseAsync(FencingToken token, CancellationToken cancellationToken = default);

    /// <summary>Returns the fence's state.</summary>
    /// <exception cref="FenceException">The fence could not be read.</exception>
    Task<FenceStatus> GetStatusAsync(CancellationToken cancellationToken = default);
}
