namespace Tenure;

/// <summary>
/// A campaign that never leads with a token of <see cref="LeaderElectionOptions.TokensAbove"/> or less. If it wins such
/// a token, it lifts the election's tokens and ends, and the candidate campaigns again.
/// </summary>
internal sealed class LiftingSession(IElectionSession session, long above) : DelegatingSession(session)
{
    public static IElectionSession Open(IElectionBackend backend, LeaderElectionOptions options) =>
        options.TokensAbove > 0 ? new LiftingSession(backend.OpenSession(), options.TokensAbove) : backend.OpenSession();

    public override async Task<long?> StandAsync(CancellationToken cancellationToken)
    {
        long? number = await base.StandAsync(cancellationToken);
        if (number is null || number > above) return number;
        await LiftTokensAsync(above, cancellationToken);
        return null;
    }
}
