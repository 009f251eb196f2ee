namespace Tenure;

/// <summary>Forwards all requests to another session. A subclass changes how they are sent, or what a victory means.</summary>
internal abstract class DelegatingSession(IElectionSession inner) : IElectionSession
{
    public bool CanRepeatRelease => inner.CanRepeatRelease;

    public Task<LeaseGrant?> TryAcquireLeaseAsync(CancellationToken cancellationToken) =>
        SendAsync(inner.TryAcquireLeaseAsync, cancellationToken);

    public virtual Task<long?> StandAsync(CancellationToken cancellationToken) => SendAsync(inner.StandAsync, cancellationToken);

    public Task LiftTokensAsync(long above, CancellationToken cancellationToken) =>
        SendAsync(token => inner.LiftTokensAsync(above, token), cancellationToken);

    public Task<LeaseGrant> RenewAsync(CancellationToken cancellationToken) => SendAsync(inner.RenewAsync, cancellationToken);

    public Task WaitForRemovalAsync(CancellationToken cancellationToken) => SendAsync(inner.WaitForRemovalAsync, cancellationToken);

    public Task ReleaseAsync(CancellationToken cancellationToken) => SendAsync(inner.ReleaseAsync, cancellationToken);

    protected virtual Task<T> SendAsync<T>(Func<CancellationToken, Task<T>> request, CancellationToken cancellationToken) =>
        request(cancellationToken);

    /// <remarks>An adapter to the other overload would await a user's task on the default scheduler, which needs the pool.</remarks>
    protected virtual Task SendAsync(Func<CancellationToken, Task> request, CancellationToken cancellationToken) =>
        request(cancellationToken);
}
