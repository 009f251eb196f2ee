namespace Tenure;

/// <summary>
/// A campaign that ends when its candidate is disposed of. Its lease and key then expire, as after a killed process.
/// </summary>
internal sealed class CandidateBoundSession(IElectionSession session, CandidateLifetime lifetime) : DelegatingSession(session)
{
    protected override Task<T> SendAsync<T>(Func<CancellationToken, Task<T>> request, CancellationToken cancellationToken) =>
        lifetime.RunAsync(request, cancellationToken);

    protected override Task SendAsync(Func<CancellationToken, Task> request, CancellationToken cancellationToken) =>
        lifetime.RunAsync(request, cancellationToken);
}
