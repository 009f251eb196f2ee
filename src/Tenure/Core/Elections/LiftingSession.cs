namespace Tenure;

/// <summary>
/// A campaign that never leads with a token of <see cref="LeaderElectionOptions.TokensAbove"/> or less. If it wins such
/// a token, it lifts the election's tokens and ends, and the candidate campaigns again.
/// </summary>
internal sealed class LiftingSession(IElectionSession session, long above) : IElectionSession
{
    public bool CanRepeatRelease => session.CanRepeatRelease;

    public static IElectionSession Open(IElectionBackend backend, LeaderElectionOptions options) =>
        options.TokensAbove > 0 ? new LiftingSession(backend.OpenSession(), options.TokensAbove) : backend.OpenSession();

    public Task<LeaseGrant?> TryAcquireLeaseAsync(CancellationToken cancellationToken) => session.TryAcquireLeaseAsync(cancellationToken);

    public async Task<long?> StandAsync(CancellationToken cancellationToken)
    {
        long? number = await session.StandAsync(cancellationToken);
        if (number is null || number > above) return number;
        await session.LiftTokensAsync(above, cancellationToken);
        return null;
    }

    public Task<LeaseGrant> RenewAsync(CancellationToken cancellationToken) => session.RenewAsync(cancellationToken);

    public Task WaitForRemovalAsync(CancellationToken cancellationToken) => session.WaitForRemovalAsync(cancellationToken);

    public Task ReleaseAsync(CancellationToken cancellationToken) => session.ReleaseAsync(cancellationToken);
}
