using System.Data;
using System.Data.Common;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore;

/// <summary>Runs work in one fenced transaction, inside the context's execution strategy.</summary>
internal static class ContextTransaction
{
    private const string Savepoint = "tenure_fence";

    /// <summary>
    /// Copies of the ticks whose transactions have failed. The fence throws if a run uses its tick object again after a
    /// commit, but a commit whose response was lost has to be retried.
    /// </summary>
    private static readonly ConditionalWeakTable<Tick, Tick> Retries = [];

    /// <summary>With a tick that is done, it returns the default value, and the work does not run.</summary>
    public static async Task<T> ExecuteAsync<T>(
        DbContext context, Tick? tick, Func<CancellationToken, Task<T>> work, IsolationLevel level, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        (string name, string method) = (context.GetType().Name, tick is null ? "ExecuteFencedAsync" : "ExecuteOnceAsync");
        LeaderContext leader = ContextFences.Of(context)?.Find(context) ?? throw new InvalidOperationException(
            $"{name} is not fenced here. Call {method} in the leader work of an election with FenceDbContext<{name}>().");

        // A refusal passes the strategy as a value, because a custom strategy may retry every IOException.
        FenceRefusedException? refusal = null;
        T result = await context.Database.CreateExecutionStrategy().ExecuteAsync(
            async token =>
            {
                try
                {
                    return await AttemptAsync(context, leader, tick, work, level, token);
                }
                catch (Exception exception) when ((refusal = RefusalIn(exception)) is not null)
                {
                    return default!;
                }
            },
            cancellationToken);
        if (refusal is not null) ExceptionDispatchInfo.Throw(refusal);
        return result;
    }

    private static async Task<T> AttemptAsync<T>(
        DbContext context,
        LeaderContext leader,
        Tick? tick,
        Func<CancellationToken, Task<T>> work,
        IsolationLevel isolationLevel,
        CancellationToken cancellationToken)
    {
        await using IDbContextTransaction transaction = await BeginAsync(context, leader.State, tick, isolationLevel, cancellationToken);
        if (tick is not null && !(leader.State.HasStoredTick ?? throw NotIntercepted(context))) return default!;
        using AttemptChanges changes = new(context.ChangeTracker);
        leader.State.IsInFencedOperation = true;
        leader.State.HasFailedCommand = false;
        try
        {
            SqlDialect? dialect = Providers.DialectOf(context.Database.ProviderName);
            if (dialect == SqlDialect.MySql) await transaction.CreateSavepointAsync(Savepoint, cancellationToken);
            T result = await work(cancellationToken);
            // The work may have caught a refusal or an error. PostgreSQL would then roll back at the commit, without an error.
            leader.ThrowIfCannotWrite();
            if (leader.State.HasFailedCommand) await leader.CheckAsync(transaction, cancellationToken);
            // No interceptor sees an error among a query's rows, or of a command on the bare connection. A savepoint fails in
            // an aborted transaction, and Npgsql sends it in the commit's round trip.
            if (dialect == SqlDialect.PostgreSql) await transaction.GetDbTransaction().SaveAsync(Savepoint, cancellationToken);
            if (dialect == SqlDialect.MySql) await ReleaseSavepointAsync(context, transaction, cancellationToken);
            await transaction.CommitAsync(cancellationToken);
            return result;
        }
        catch
        {
            if (tick is not null) Retries.TryAdd(tick, tick with { });
            changes.Undo();
            throw;
        }
        finally
        {
            leader.State.IsInFencedOperation = false;
        }
    }

    private static async Task<IDbContextTransaction> BeginAsync(
        DbContext context, ContextState state, Tick? tick, IsolationLevel isolationLevel, CancellationToken cancellationToken)
    {
        state.PendingTick = tick is not null && Retries.TryGetValue(tick, out Tick? copy) ? copy : tick;
        state.HasStoredTick = null;
        try
        {
            return await context.Database.BeginTransactionAsync(isolationLevel, cancellationToken);
        }
        catch
        {
            // EF Core has opened the connection for the transaction, and closes it only when a transaction ends.
            await context.Database.CloseConnectionAsync();
            throw;
        }
        finally
        {
            state.PendingTick = null;
        }
    }

    /// <summary>On MySQL, a deadlock ends the transaction with its savepoints, and a commit would then succeed without it.</summary>
    private static async Task ReleaseSavepointAsync(
        DbContext context, IDbContextTransaction transaction, CancellationToken cancellationToken)
    {
        try
        {
            await transaction.ReleaseSavepointAsync(Savepoint, cancellationToken);
        }
        catch (DbException exception) when (context.Database.GetDbConnection().State == ConnectionState.Open)
        {
            throw new FenceException(
                FenceProblem.TransactionAborted,
                $"The transaction of {context.GetType().Name} ended before its work did, so ExecuteFencedAsync could not commit it. "
                + "The work must not catch a deadlock, and must not run a statement that commits, such as TRUNCATE.",
                exception);
        }
    }

    private static InvalidOperationException NotIntercepted(DbContext context) => new(
        $"Another interceptor of {context.GetType().Name} has begun the transaction, so ExecuteOnceAsync cannot store the tick.");

    private static FenceRefusedException? RefusalIn(Exception? exception) =>
        exception is null ? null : exception as FenceRefusedException ?? RefusalIn(exception.InnerException);
}
