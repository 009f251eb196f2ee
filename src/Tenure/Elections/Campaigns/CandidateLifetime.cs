namespace Tenure;

/// <summary>
/// Ends a candidate's requests when it is disposed of, even if other candidates of the process continue to use the same
/// connections and lease.
/// </summary>
/// <param name="place">Names the service or the record in the error; null for none.</param>
/// <param name="disposed">Cancelled when the candidate is disposed of.</param>
internal sealed class CandidateLifetime(string? place, CancellationToken disposed)
{
    public const string DisposedMessage = "the candidate was disposed of";

    public static LeaderElectionException DisposedError(string? place = null, Exception? inner = null) =>
        new(place is null ? DisposedMessage : $"{place}: {DisposedMessage}", isTransient: false, inner);

    /// <exception cref="LeaderElectionException">The candidate was disposed of, before or during the call.</exception>
    public async Task<T> RunAsync<T>(Func<CancellationToken, Task<T>> call, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, disposed);
        try
        {
            either.Token.ThrowIfCancellationRequested();
            return await call(either.Token);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested || disposed.IsCancellationRequested)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw DisposedError(place);
        }
    }

    /// <inheritdoc cref="RunAsync{T}"/>
    public Task RunAsync(Func<CancellationToken, Task> call, CancellationToken cancellationToken) => RunAsync(
        async either =>
        {
            await call(either);
            return true;
        },
        cancellationToken);
}
