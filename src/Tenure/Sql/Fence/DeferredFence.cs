namespace Tenure;

/// <summary>What a host raises if only the work knows its databases. The work then raises the fence of each.</summary>
internal sealed class DeferredFence(string scope) : IMultiElectionFence
{
    public bool BatchesRaises => true;

    public Task RaiseAsync(FencingToken token, CancellationToken cancellationToken = default) => Task.CompletedTask;

    public Task<FenceStatus> GetStatusAsync(CancellationToken cancellationToken = default) =>
        Task.FromResult(new FenceStatus(scope, Highest: null));

    public Task<List<FencingToken>> ListTokensAsync(CancellationToken cancellationToken) =>
        Task.FromResult<List<FencingToken>>([]);
}
