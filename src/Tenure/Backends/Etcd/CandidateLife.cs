namespace Tenure.Etcd;

/// <summary>
/// The time until a candidate is disposed of. Its requests end then, even if other candidates of the process continue
/// to use the same connections and lease.
/// </summary>
internal sealed class CandidateLife(ElectionRuntime runtime) : IDisposable
{
    private readonly CancellationTokenSource _over = new();

    public async Task<T> WithinAsync<T>(Func<CancellationToken, Task<T>> ask, CancellationToken cancellationToken)
    {
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _over.Token);
        try
        {
            either.Token.ThrowIfCancellationRequested();
            return await ask(either.Token);
        }
        catch (OperationCanceledException) when (_over.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new LeaderElectionException("the candidate was disposed of", isTransient: false);
        }
    }

    public Task WithinAsync(Func<CancellationToken, Task> ask, CancellationToken cancellationToken) => WithinAsync(
        async either =>
        {
            await ask(either);
            return true;
        },
        cancellationToken);

    public void Dispose() => _ = runtime.CancelAsync(_over);
}
