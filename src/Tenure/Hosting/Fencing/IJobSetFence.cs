namespace Tenure;

/// <summary>
/// A fence that also keeps a token for each job that is registered under its name: see
/// <see cref="FencingToken.Origin"/>.
/// </summary>
internal interface IJobSetFence : IFence
{
    /// <summary>Returns the highest token of each election in the fence's resource. Any of them may be a job.</summary>
    Task<List<FencingToken>> ListTokensAsync(CancellationToken cancellationToken);
}
