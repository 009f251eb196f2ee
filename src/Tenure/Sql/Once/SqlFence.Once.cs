using System.Data.Common;
using Tenure.Jobs;

namespace Tenure;

// Fenced transactions that commit at most once for each tick of a job.
public sealed partial class SqlFence
{
    /// <summary>
    /// Checks the token and stores the tick in a transaction that you or a framework have begun, so at most one such
    /// transaction commits for it. If another one is open, this call waits for its outcome.
    /// </summary>
    /// <remarks>
    /// Call this once in a run, before the transaction's first read, write and savepoint. If it throws, roll back.
    /// Commit all of the tick's writes in this transaction, and pass the run's cancellation token to the commit, so that a run
    /// that has ended early commits nothing. The remarks of <c>BeginTransactionAsync</c> apply, so prefer <c>AddAtomicJob</c>.
    /// With a fenced <c>DbContext</c>, call <c>Database.ClaimOnceAsync</c>, which also checks the commit.
    /// </remarks>
    /// <returns>True if you have to do the tick's work, and commit. False if the tick is done: write nothing.</returns>
    /// <exception cref="ArgumentException">The tick belongs to another job than this fence.</exception>
    /// <exception cref="InvalidOperationException">
    /// This run has already used its tick in this database, or the transaction began before the fence was raised.
    /// </exception>
    /// <exception cref="FenceRefusedException">The token does not belong to the present leader.</exception>
    /// <exception cref="FenceException">The fence could not check the token or the tick.</exception>
    public Task<bool> ClaimOnceAsync(
        DbTransaction transaction, FencingToken token, Tick tick, CancellationToken cancellationToken = default)
    {
        ThrowIfForeign(tick, token);
        ReopenCheck.MarkFlow();
        return CheckAndClaimAsync();

        async Task<bool> CheckAndClaimAsync()
        {
            CallerContext.Leave();
            (DbConnection connection, transaction) = WorkConnection.Unwrap(transaction);
            await CheckAndWatchAsync(transaction, token, isHeld: null, cancellationToken);
            TickClaim claim = new(this, Row(connection, token), token, tick, TickAttempt.Of(tick));
            return await claim.JoinAsync(transaction, cancellationToken);
        }
    }

    internal void ThrowIfForeign(Tick tick, FencingToken token)
    {
        ArgumentNullException.ThrowIfNull(token);
        ArgumentNullException.ThrowIfNull(tick);
        if (IsGroup) throw new ArgumentException($"The group '{Scope}' is not a job, so its fence cannot store a tick.", nameof(tick));
        string job = Raiser(token).Scope;
        if (tick.Job != job)
        {
            throw new ArgumentException(
                $"The tick {tick} belongs to the job '{tick.Job}', but this fence is for '{job}'. "
                + "Use the fence of the job's own election.",
                nameof(tick));
        }
    }
}
