namespace Tenure;

/// <summary>
/// A versioned record: one value in a store that can be read, and replaced on the condition that its version has not
/// changed. It is all that Tenure needs from a store to elect a leader (<see cref="RecordElection"/>) and to fence its
/// writes (<see cref="FencedObject"/>).
/// </summary>
/// <remarks>
/// To support another store, implement <see cref="Name"/>, <see cref="ReadAsync"/> and <see cref="TryWriteAsync"/>, and
/// test them with the package <c>Tenure.Contract</c>. The other members are optional. Calls may be concurrent.
/// </remarks>
public interface IVersionedObject
{
    /// <summary>The record's name for messages. It must not contain a secret, such as a signed address.</summary>
    string Name { get; }

    /// <summary>
    /// Reads the record and its version. Returns null if the record does not exist. The result must include every write
    /// that was confirmed before the call, so do not read from a replica or a cache.
    /// </summary>
    Task<VersionedContent?> ReadAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Writes the record if the store still has the expected version, in one atomic step. Returns the new version, or
    /// null if the store refused the condition. Different contents must never get the same version, also after a
    /// deletion. If the store has no such versions, store a random one beside the content.
    /// </summary>
    /// <remarks>
    /// Null does not mean that nothing was written. If the response to a request was lost, the client of the store
    /// retries it, and the store refuses the retry. The caller has to read the record to know.
    /// </remarks>
    /// <param name="content">The whole new content.</param>
    /// <param name="expected">The version that the store must have; null if the record must not exist. To find out
    /// whether the store checks the condition, callers also pass a text that no store has issued. Return null for it.
    /// </param>
    /// <param name="cancellationToken">Ends the wait for the response. The record may have been written.</param>
    Task<string?> TryWriteAsync(ReadOnlyMemory<byte> content, string? expected, CancellationToken cancellationToken);

    /// <summary>
    /// Completes when the record may no longer have this version, also if it changed before the call. By default it
    /// never completes. Callers poll in any case, so a notification only reduces latency, and may be lost.
    /// </summary>
    /// <param name="version">The version that the caller has read; null if the record did not exist.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    Task WaitForChangeAsync(string? version, CancellationToken cancellationToken) =>
#pragma warning disable RS0030 // It starts no timer, and runs in the adapters of users.
        Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken);
#pragma warning restore RS0030

    /// <summary>
    /// Checks the store's settings. An election calls it before its first campaign, and logs the result as warnings.
    /// </summary>
    /// <returns>One sentence for each setting with which the store can lose a confirmed write.</returns>
    /// <exception cref="NotSupportedException">A setting makes the store unfit. The campaign fails.</exception>
    Task<IReadOnlyList<string>> CheckStoreAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<string>>([]);

    /// <summary>
    /// Whether a retry can succeed after one of the methods has thrown this exception; by default true. Return false
    /// for errors that an operator must correct, such as a wrong password.
    /// </summary>
    bool IsTransient(Exception exception) => true;
}

/// <summary>The content of a record, and the version that the store gave to it.</summary>
/// <param name="Content">The whole content.</param>
/// <param name="Version">The version, such as an entity tag. Versions are only compared for equality.</param>
public sealed record VersionedContent(ReadOnlyMemory<byte> Content, string Version);
