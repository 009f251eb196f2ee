using System.Data;
using System.Data.Common;
using System.Runtime.ExceptionServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;
using Tenure.Jobs;
using Tenure.Startup;

namespace Tenure.EntityFrameworkCore;

/// <summary>A fenced transaction that begins and commits through a context, so that the application's interceptors see both.</summary>
internal sealed class ContextTransaction(DbContext context, LeaderContext leader, Tick? tick, IsolationLevel level)
    : FencedTransaction(leader.Fence, context.Database.GetDbConnection(), leader.Token, tick, level)
{
    private IDbContextTransaction? _transaction;
    private bool _isTickDone;
    private bool _hasSentCommit;

    public override string Method => MethodFor(HasTick);

    protected override string Writer => context.GetType().DisplayName();

    protected override TickAttempt? Attempt => HasTick ? base.Attempt : leader.Attempt;

    /// <summary>Runs the work in the context's execution strategy. With a tick that is done, it returns the default value.</summary>
    public static async Task<T> ExecuteAsync<T>(
        DbContext context, Tick? tick, Func<CancellationToken, Task<T>> work, IsolationLevel level, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        // Inside ExecuteUnfencedAsync, this is the way to a write that has the token, but is meant to have no tick.
        ContextState? unfenced = ContextState.Find(context) is { IsUnfenced: true } state ? state : null;
        unfenced?.IsUnfenced = false;
        try
        {
            return await ExecuteInStrategyAsync(context, tick, work, level, cancellationToken);
        }
        catch (InvalidOperationException exception)
            when (tick is not null && exception.Message == RelationalStrings.TransactionAlreadyStarted)
        {
            throw new InvalidOperationException(
                $"ExecuteOnceAsync and other code have both begun a transaction of {context.GetType().DisplayName()}. If a mediator or a "
                + "unit of work owns the transaction, remove ExecuteOnceAsync, and call ClaimOnceAsync first in the handler.",
                exception);
        }
        finally
        {
            unfenced?.IsUnfenced = true;
        }
    }

    /// <summary>Called by the interceptor. EF Core needs a transaction also if the tick is done, and that one stays empty.</summary>
    public async Task<DbTransaction> OnStartingAsync(CancellationToken cancellationToken)
    {
        DbTransaction? transaction = await BeginFencedAsync(cancellationToken);
        _isTickDone = transaction is null;
        return transaction ?? await Row.Connection.BeginTransactionAsync(cancellationToken);
    }

    protected override async Task<DbTransaction?> BeginAsync(CancellationToken cancellationToken)
    {
        _transaction = await BeginInContextAsync(cancellationToken);
        if (_isTickDone) return null;
        DbTransaction transaction = _transaction.GetDbTransaction();
        if (leader.State.FencedTransactionId != _transaction.TransactionId)
        {
            if (HasTick)
            {
                throw new InvalidOperationException(
                    $"Another interceptor of {context.GetType().DisplayName()} has begun the transaction, "
                    + $"so {Method} cannot store the tick.");
            }

            await Row.LockAsync(transaction, leader.Token, cancellationToken);
        }

        return transaction;
    }

    protected override async Task CommitAsync(DbTransaction transaction)
    {
        // The work may have caught a refusal.
        leader.ThrowIfCannotWrite();
        UnsavedChanges.Report(ContextClaim.Find(context, transaction));
        await Row.RequireIntactAsync(Method, async () =>
        {
            await CompleteAsync(transaction, HasTick ? null : Row.Table.RequireIntact);
            await Row.Provider.PrepareCommitAsync(transaction);
        });
        _hasSentCommit = true;
        await _transaction!.CommitAsync();
        if (leader.State.Leftovers?.AreTrackedBy(context) == false) leader.State.Leftovers = null;
    }

    protected override async Task EndAsync()
    {
        await (_transaction is null ? base.EndAsync() : Rollback.OrCloseAsync(_transaction, Row.Connection));
        if (_transaction is not null && context.Database.CurrentTransaction == _transaction)
        {
            // If the rollback fails, EF Core keeps the transaction, and would refuse every later one.
            await context.Database.UseTransactionAsync(null);
            await context.Database.CloseConnectionAsync();
        }
    }

    private static async Task<T> ExecuteInStrategyAsync<T>(
        DbContext context, Tick? tick, Func<CancellationToken, Task<T>> work, IsolationLevel level, CancellationToken cancellationToken)
    {
        string method = MethodFor(tick is not null);
        LeaderContext leader = LeaderContext.Require(context, method);
        if (tick is not null) leader.Fence.ThrowIfForeign(tick, leader.Token);
        // A tick may turn out to be done, and then its delegate does not run.
        if (tick is null) Leftovers.ThrowIfInDoubt(context, leader);
        RetryCheck retries = new(context, leader.State, tick, leader.Attempt);

        // These errors pass the strategy as a value, because a custom strategy may retry every IOException.
        Exception? final = null;
        Exception? lostCommit = null;
        T result;
        try
        {
            result = await context.Database.CreateExecutionStrategy().ExecuteAsync(AttemptAsync, cancellationToken);
        }
        finally
        {
            if (lostCommit is not null) retries.OnFailed(lostCommit, mayHaveCommitted: true);
        }

        if (final is UnsafeRetryException) final = Explain(final.Message, method, leader, retries.Failure);
        if (final is not null) ExceptionDispatchInfo.Throw(final);
        return result;

        async Task<T> AttemptAsync(CancellationToken token)
        {
            // Only a stored tick or version shows a retry whether that commit has landed.
            if (lostCommit is not null && tick is null && StepTransaction.Of(leader.Token) is null)
            {
                final = OutcomeIsUnknown(lostCommit);
                return default!;
            }

            leader.State.IgnoredFailure = null;
            ContextTransaction transaction = new(context, leader, tick, level);
            try
            {
                return await transaction.RunAsync((_, _, _) => WorkAsync(token), token);
            }
            catch (Exception exception)
            {
                if (transaction.IsInDoubt(exception)) lostCommit = exception;
                if (lostCommit is null) retries.OnFailed(exception, mayHaveCommitted: false);
                final = exception is UnsafeRetryException ? exception : FenceRefusedException.FindIn(exception);
                if (final is not null) return default!;
                // The strategy can recognize only the driver's own error as transient.
                if (leader.State.IgnoredFailure is DbException { IsTransient: true } cause) ExceptionDispatchInfo.Throw(cause);
                throw;
            }
        }

        Task<T> WorkAsync(CancellationToken token)
        {
            // The tick is not done, so that commit has not landed.
            if (Interlocked.Exchange(ref lostCommit, null) is { } undone) retries.OnFailed(undone, mayHaveCommitted: false);
            return retries.RunAsync(() => work(token));
        }
    }

    private static Exception Explain(string reason, string method, LeaderContext leader, Exception? failure)
    {
        WorkServices? host = WorkServices.Of(leader.Token);
        host?.Logger.DelegateNotRetried(host.Election, method, reason);
        return failure ?? new InvalidOperationException(
            $"{method} cannot repeat its delegate after a failed call, because {reason}. Let the error end the run, or "
            + "retry in a new scope and load the entities again.");
    }

    public static bool ConflictsWithOuterTransaction(Exception exception) =>
        exception.Message == RelationalStrings.ConflictingAmbientTransaction
        || exception.Message == RelationalStrings.ConflictingEnlistedTransaction
        || exception.Message == RelationalStrings.TransactionAlreadyStarted;

    private static string MethodFor(bool hasTick) => hasTick
        ? nameof(FenceDatabaseFacadeExtensions.ExecuteOnceAsync)
        : nameof(FenceDatabaseFacadeExtensions.ExecuteFencedAsync);

    private static InvalidOperationException OutcomeIsUnknown(Exception failure) => new(
        $"The commit of {MethodFor(hasTick: false)} has failed, but may have reached the database, so its delegate was not retried. "
        + "Continue in a new scope, or after ChangeTracker.Clear(), and read what is left to do.",
        failure);

    /// <summary>Whether the transaction may have committed despite this error.</summary>
    private bool IsInDoubt(Exception failure)
    {
        // Class 23 of the SQL standard is a violated constraint, which may be checked at the commit.
        bool isRolledBack = failure is DbException error
            && (Row.Classify(error) == SqlErrorKind.Conflict || error.SqlState is ['2', '3', ..]);
        return _hasSentCommit && !isRolledBack;
    }

    private async Task<IDbContextTransaction> BeginInContextAsync(CancellationToken cancellationToken)
    {
        leader.OnMarking();
        leader.State.StartingTransaction = this;
        try
        {
            return await context.Database.BeginTransactionAsync(Level, cancellationToken);
        }
        catch (Exception exception)
        {
            if (ConflictsWithOuterTransaction(exception)) FailedWrites.Report(leader.Token, $"{Method}: {exception.Message}");
            // EF Core has opened the connection for the transaction, and closes it only when a transaction ends.
            await context.Database.CloseConnectionAsync();
            throw;
        }
        finally
        {
            leader.State.StartingTransaction = null;
        }
    }
}
