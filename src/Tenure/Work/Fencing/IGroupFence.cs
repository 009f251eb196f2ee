namespace Tenure;

/// <summary>
/// The fences of all partitions of a group, provisioned once. It keeps the highest token of each scope that begins with
/// the group's name and a slash, such as <c>orders/7</c>. The scope of its status is the group's name, and the status
/// has the highest number of any partition.
/// </summary>
public interface IGroupFence : IFence
{
    /// <summary>The group's name.</summary>
    string Group { get; }

    /// <summary>Raises the fences of several partitions together. A refused token does not affect the others.</summary>
    /// <param name="tokens">One token for each partition.</param>
    /// <param name="cancellationToken">Ends the wait. Some of the fences may have been raised.</param>
    /// <returns>
    /// One exception for each refused token. The fences of all other tokens were raised. A token is also refused if the
    /// fence of its partition is <see cref="FenceProblem.Busy"/> or <see cref="FenceProblem.Damaged"/>.
    /// </returns>
    /// <exception cref="FenceException">The fence could not check the tokens.</exception>
    Task<IReadOnlyList<FenceRefusedException>> RaiseAsync(
        IReadOnlyList<FencingToken> tokens, CancellationToken cancellationToken = default);

    /// <summary>Returns the state of one partition's fence. A partition that nobody has owned has no highest token.</summary>
    /// <param name="partition">The partition's number or name, without the group's name.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="FenceException">The fence could not be read.</exception>
    Task<FenceStatus> GetPartitionStatusAsync(string partition, CancellationToken cancellationToken = default);
}
