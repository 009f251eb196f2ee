namespace Tenure;

/// <summary>
/// The time until a candidate is disposed of. Its requests end then, even if other candidates of the process continue
/// to use the same connections and lease.
/// </summary>
internal sealed class CandidateLifetime(ElectionRuntime runtime) : IDisposable
{
    private readonly CancellationTokenSource _over = new();

    public async Task<T> WithinAsync<T>(Func<CancellationToken, Task<T>> call, CancellationToken cancellationToken)
    {
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _over.Token);
        try
        {
            either.Token.ThrowIfCancellationRequested();
            return await call(either.Token);
        }
        catch (OperationCanceledException) when (_over.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new LeaderElectionException("the candidate was disposed of", isTransient: false);
        }
    }

    public Task WithinAsync(Func<CancellationToken, Task> call, CancellationToken cancellationToken) => WithinAsync(
        async either =>
        {
            await call(either);
            return true;
        },
        cancellationToken);

    public void Dispose() => _ = runtime.CancelAsync(_over);
}
