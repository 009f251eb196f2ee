namespace Tenure.Etcd;

/// <summary>
/// A campaign that ends when its candidate is disposed of. Its lease and key then expire, as after a killed process.
/// </summary>
internal sealed class CandidateBoundSession(IElectionSession session, CandidateLifetime life) : IElectionSession
{
    public bool CanRepeatRelease => session.CanRepeatRelease;

    public Task<LeaseGrant?> TryAcquireLeaseAsync(CancellationToken cancellationToken) =>
        life.WithinAsync(session.TryAcquireLeaseAsync, cancellationToken);

    public Task<long?> StandAsync(CancellationToken cancellationToken) => life.WithinAsync(session.StandAsync, cancellationToken);

    public Task LiftTokensAsync(long above, CancellationToken cancellationToken) =>
        life.WithinAsync(alive => session.LiftTokensAsync(above, alive), cancellationToken);

    public Task<LeaseGrant> RenewAsync(CancellationToken cancellationToken) => life.WithinAsync(session.RenewAsync, cancellationToken);

    public Task WaitForRemovalAsync(CancellationToken cancellationToken) =>
        life.WithinAsync(session.WaitForRemovalAsync, cancellationToken);

    public Task ReleaseAsync(CancellationToken cancellationToken) => life.WithinAsync(session.ReleaseAsync, cancellationToken);
}
