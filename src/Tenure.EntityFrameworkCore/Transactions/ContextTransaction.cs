using System.Data;
using System.Data.Common;
using System.Runtime.ExceptionServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;
using Tenure.Jobs;

namespace Tenure.EntityFrameworkCore;

/// <summary>A fenced transaction that begins and commits through a context, so that the application's interceptors see both.</summary>
internal sealed class ContextTransaction(DbContext context, LeaderContext leader, IsolationLevel level)
    : FencedTransaction(leader.Fence, context.Database.GetDbConnection(), leader.Token, tick: null, level)
{
    private const string PublicMethod = nameof(FenceDatabaseFacadeExtensions.ExecuteFencedAsync);

    private readonly bool _wasClosed = context.Database.GetDbConnection().State != ConnectionState.Open;
    private IDbContextTransaction? _transaction;
    private bool _hasSentCommit;

    public override string Method => PublicMethod;

    protected override string Writer => context.GetType().DisplayName();

    protected override TickAttempt? Attempt => leader.Attempt;

    /// <summary>Runs the work in the context's execution strategy.</summary>
    public static async Task<T> ExecuteAsync<T>(
        DbContext context, Func<CancellationToken, Task<T>> work, IsolationLevel level, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        // Inside ExecuteUnfencedAsync, this is the way to a write that has the token, but is meant to have no tick.
        ContextState? unfenced = ContextState.Find(context) is { IsUnfenced: true } state ? state : null;
        unfenced?.IsUnfenced = false;
        try
        {
            return await ExecuteInStrategyAsync(context, work, level, cancellationToken);
        }
        finally
        {
            unfenced?.IsUnfenced = true;
        }
    }

    /// <summary>Called by the interceptor.</summary>
    public async Task<DbTransaction> OnStartingAsync(CancellationToken cancellationToken) => (await BeginFencedAsync(cancellationToken))!;

    protected override async Task<DbTransaction?> BeginAsync(CancellationToken cancellationToken)
    {
        _transaction = await BeginInContextAsync(cancellationToken);
        DbTransaction transaction = _transaction.GetDbTransaction();
        // Another interceptor may have begun the transaction.
        if (leader.State.FencedTransactionId != _transaction.TransactionId)
            await Row.LockAsync(transaction, leader.Token, cancellationToken);
        return transaction;
    }

    protected override async Task CommitAsync(DbTransaction transaction)
    {
        // The work may have caught a refusal.
        leader.ThrowIfCannotWrite();
        await Row.RequireIntactAsync(Method, async () =>
        {
            await Row.ExecuteAsync(Row.Table.RequireIntact, transaction);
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

        if (!_wasClosed || Row.Connection.State != ConnectionState.Open || SessionFence.On(Row.Connection) is not null) return;

        // The work has called OpenConnection in the transaction, for which EF Core has no event.
        leader.State.IsKeptOpen = true;
        Task fencing = leader.FenceSessionAsync(Row.Connection, willRemove: true, CancellationToken.None);
        await fencing.SuppressThrowing();
        if (fencing.IsFaulted) await Row.Connection.CloseAsync();
    }

    private static async Task<T> ExecuteInStrategyAsync<T>(
        DbContext context, Func<CancellationToken, Task<T>> work, IsolationLevel level, CancellationToken cancellationToken)
    {
        LeaderContext leader = LeaderContext.Require(context, PublicMethod);
        Leftovers.ThrowIfInDoubt(context, leader);
        RetryCheck retries = new(context, leader.State, leader.Attempt);

        // These errors pass the strategy as a value, because a custom strategy may retry every IOException.
        Exception? final = null;
        Exception? lostCommit = null;
        T result = await context.Database.CreateExecutionStrategy().ExecuteAsync(AttemptAsync, cancellationToken);
        if (final is UnsafeRetryException && WorkServices.Of(leader.Token) is { } host)
            host.Logger.DelegateNotRetried(host.Election, PublicMethod, final.Message);
        if (final is not null) ExceptionDispatchInfo.Throw(final is UnsafeRetryException ? retries.Failure! : final);
        return result;

        async Task<T> AttemptAsync(CancellationToken token)
        {
            // Nothing shows a retry whether that commit has landed.
            if (lostCommit is not null)
            {
                final = OutcomeIsUnknown(lostCommit);
                return default!;
            }

            leader.State.IgnoredFailure = null;
            ContextTransaction transaction = new(context, leader, level);
            try
            {
                return await transaction.RunAsync((_, _, _) => retries.RunAsync(() => work(token)), token);
            }
            catch (Exception exception)
            {
                if (transaction.IsInDoubt(exception)) lostCommit = exception;
                retries.OnFailed(exception, mayHaveCommitted: lostCommit is not null);
                final = exception is UnsafeRetryException ? exception : FenceRefusedException.FindIn(exception);
                if (final is not null) return default!;
                // The strategy can recognize only the driver's own error as transient.
                if (leader.State.IgnoredFailure is DbException { IsTransient: true } cause) ExceptionDispatchInfo.Throw(cause);
                throw;
            }
        }
    }

    private static bool ConflictsWithOuterTransaction(Exception exception) =>
        exception.Message == RelationalStrings.ConflictingAmbientTransaction
        || exception.Message == RelationalStrings.ConflictingEnlistedTransaction
        || exception.Message == RelationalStrings.TransactionAlreadyStarted;

    private static InvalidOperationException OutcomeIsUnknown(Exception failure) => new(
        $"The commit of {PublicMethod} has failed, but may have reached the database, so its delegate was not retried. "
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
