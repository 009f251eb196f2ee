using System.Data;
using System.Data.Common;
using System.Runtime.ExceptionServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore;

/// <summary>A fenced transaction that begins and commits through a context, so that the application's interceptors see both.</summary>
internal sealed class ContextTransaction(DbContext context, LeaderContext leader, Tick? tick, IsolationLevel level)
    : FencedTransaction(leader.Fence, context.Database.GetDbConnection(), leader.Token, tick, level)
{
    private IDbContextTransaction? _transaction;
    private AttemptChanges? _changes;
    private bool _isTickDone;
    private bool _isCommitted;

    public override string Method => MethodFor(HasTick);

    /// <summary>Runs the work in the context's execution strategy. With a tick that is done, it returns the default value.</summary>
    public static async Task<T> ExecuteAsync<T>(
        DbContext context, Tick? tick, Func<CancellationToken, Task<T>> work, IsolationLevel level, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        string name = context.GetType().Name;
        string method = MethodFor(tick is not null);
        LeaderContext leader = ContextFences.Of(context)?.Find(context) ?? throw new InvalidOperationException(
            $"{name} is not fenced here. Call {method} in the leader work of an election with FenceDbContext<{name}>().");
        if (tick is not null) leader.Fence.ThrowIfForeign(tick, leader.Token);

        // A refusal passes the strategy as a value, because a custom strategy may retry every IOException.
        FenceRefusedException? refusal = null;
        T result = await context.Database.CreateExecutionStrategy().ExecuteAsync(
            async token =>
            {
                try
                {
                    return await new ContextTransaction(context, leader, tick, level).RunAsync((_, _, _) => work(token), token);
                }
                catch (Exception exception) when ((refusal = FenceRefusedException.FindIn(exception)) is not null)
                {
                    return default!;
                }
            },
            cancellationToken);
        if (refusal is not null) ExceptionDispatchInfo.Throw(refusal);
        return result;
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
                    $"Another interceptor of {context.GetType().Name} has begun the transaction, so {Method} cannot store the tick.");
            }

            await Row.LockAsync(transaction, leader.Token, cancellationToken);
        }

        _changes = new AttemptChanges(context.ChangeTracker);
        return transaction;
    }

    protected override async Task CommitAsync(DbTransaction transaction)
    {
        // The work may have caught a refusal.
        leader.ThrowIfCannotWrite();
        await RequireIntactAsync(async () =>
        {
            await CompleteAsync(transaction, Row.Table.RequireIntact);
            await Row.Provider.PrepareCommitAsync(transaction);
        });
        await _transaction!.CommitAsync();
        _isCommitted = true;
    }

    protected override async Task EndAsync()
    {
        using AttemptChanges? changes = _changes;
        await (_transaction is null ? base.EndAsync() : Rollback.OrCloseAsync(_transaction, Row.Connection));
        if (_transaction is not null && context.Database.CurrentTransaction == _transaction)
        {
            // If the rollback fails, EF Core keeps the transaction, and would refuse every later one.
            await context.Database.UseTransactionAsync(null);
            await context.Database.CloseConnectionAsync();
        }

        if (!_isCommitted) changes?.Undo();
    }

    private static string MethodFor(bool hasTick) => hasTick
        ? nameof(FenceDatabaseFacadeExtensions.ExecuteOnceAsync)
        : nameof(FenceDatabaseFacadeExtensions.ExecuteFencedAsync);

    private async Task<IDbContextTransaction> BeginInContextAsync(CancellationToken cancellationToken)
    {
        leader.OnMarking();
        leader.State.StartingTransaction = this;
        try
        {
            return await context.Database.BeginTransactionAsync(Level, cancellationToken);
        }
        catch
        {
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
