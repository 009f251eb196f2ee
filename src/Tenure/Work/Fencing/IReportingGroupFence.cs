namespace Tenure;

/// <summary>Receives the final result for one token of a batch. It may be called concurrently, and must not block.</summary>
/// <param name="token">The token.</param>
/// <param name="failure">Null if the token's fence is raised, and no former owner can write any more.</param>
internal delegate void RaiseProgress(FencingToken token, Exception? failure);

/// <summary>A group's fence that reports results before its batch has ended, so that no partition waits for another.</summary>
internal interface IReportingGroupFence : IGroupFence
{
    /// <summary>Raises a batch. A token that was neither reported nor refused is raised when the call returns.</summary>
    Task<IReadOnlyList<FenceRefusedException>> RaiseAsync(
        IReadOnlyList<FencingToken> tokens, RaiseProgress progress, CancellationToken cancellationToken);
}
