using System.Data.Common;
using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Tenure.Jobs;
using IsolationLevel = System.Data.IsolationLevel;

namespace Tenure.EntityFrameworkCore;

/// <summary>A context that writes for a leadership, during one operation.</summary>
/// <param name="leadership">The leadership whose token the writes carry.</param>
/// <param name="caller">The leadership of the calling code, if its election fences the context.</param>
internal sealed partial class LeaderContext(
    DbContext context, ContextState state, ContextFences fences, SqlFence fence, Leadership leadership, Leadership? caller)
{
    public ContextState State => state;

    public SqlFence Fence => fence;

    public FencingToken Token => leadership.Token;

    /// <summary>The run of a job that the context writes for, if any.</summary>
    public TickAttempt? Attempt => state.Attempt ?? TickAttempt.Current;

    private string Name => context.GetType().Name;

    /// <param name="context">The caller's context.</param>
    /// <param name="method">The public method that needs a fence.</param>
    public static LeaderContext Require(DbContext context, string method)
    {
        string name = context.GetType().Name;
        return ContextFences.Of(context)?.Find(context) ?? throw new InvalidOperationException(
            $"{name} is not fenced here. Call {method} in the leader work of an election with FenceDbContext<{name}>().");
    }

    /// <summary>Refuses what is known to be wrong without a round trip. Only the database's check makes a write safe.</summary>
    public void ThrowIfCannotWrite()
    {
        // A partition's requests share a token with each call of its work, so the database cannot refuse a call that has ended.
        bool sharesToken = ReferenceEquals(caller?.Token, leadership.Token);
        if (leadership.Remaining <= TimeSpan.Zero || (sharesToken && caller!.Remaining <= TimeSpan.Zero))
        {
            throw FenceRefusedException.By(
                "sql",
                FenceProblem.LeaseEnded,
                leadership.Token,
                new FenceStatus(leadership.Token.Scope, null),
                $"{Name} cannot write: FenceDbContext ties it to the leadership {leadership.Token}, which is over. "
                + "Stop writing when the work's cancellation token is cancelled, and resolve a new context for each leadership.");
        }

        if (caller is not null && !sharesToken && caller != state.Creator)
        {
            throw new InvalidOperationException(
                $"{Name} was resolved in the leadership {leadership.Token}, and cannot write for {caller.Token}. "
                + "Resolve a context in each leader work. In a callback, create it with the work's IDbContextFactory or scope factory.");
        }

        if (Transaction.Current is not null || context.Database.GetEnlistedTransaction() is not null)
        {
            throw new InvalidOperationException(
                $"{Name} cannot write in a TransactionScope, because the election '{fence.Scope}' cannot fence it. "
                + "Use Database.ExecuteFencedAsync instead.");
        }

        // EF Core drops a transaction that was rolled back or has lost its connection, and would continue without it.
        if (context.Database.CurrentTransaction is null && FencedTransaction.On(context.Database.GetDbConnection()) is not null)
            throw TransactionEnded();

        // The server has rolled the transaction back, and with such a driver the write would commit by itself.
        if (Providers.Find(context)?.IgnoresEndedTransaction == true
            && context.Database.CurrentTransaction?.GetDbTransaction() is { Connection: null })
        {
            throw TransactionEnded();
        }
    }

    /// <summary>Begins a transaction that can commit only while no later leader has raised the fence.</summary>
    public async Task<DbTransaction> BeginAsync(
        DbConnection connection, IsolationLevel level, TransactionKind kind, CancellationToken cancellationToken)
    {
        using IDisposable entry = leadership.Enter();
        OnMarking();
        try
        {
            return await fence.BeginAndWatchAsync(connection, Token, level, kind, IsHeld, cancellationToken);
        }
        catch (FenceException exception) when (exception.Problem == FenceProblem.NotProvisioned)
        {
            throw MissingFence.Of(context, fence, exception);
        }
    }

    public async Task CheckAsync(IDbContextTransaction transaction, CancellationToken cancellationToken)
    {
        using IDisposable entry = leadership.Enter();
        OnMarking();
        await fence.CheckAndWatchAsync(transaction.GetDbTransaction(), Token, IsHeld, cancellationToken);
    }

    /// <summary>Call this before the token is shown on the connection.</summary>
    public void OnMarking()
    {
        state.MarkedBy = this;
        if (Token.Origin is not null) context.GetInfrastructure().GetService<MarkCleanup>()?.State = state;
    }

    /// <inheritdoc cref="FenceRow.UnmarkAsync"/>
    public Task UnmarkAsync(DbConnection connection)
    {
        state.MarkedBy = null;
        // The next leader must be able to end a session that still locks the fence's row.
        bool isInTransaction = state.CommandTransaction is not null || FencedTransaction.On(connection) is not null;
        return isInTransaction ? Task.CompletedTask : fence.Row(connection, Token).UnmarkAsync(Token);
    }

    public void ThrowIfCannotCommit(Guid transactionId)
    {
        // Oracle's driver for MySQL would commit the empty transaction of a reopened connection, and report success.
        if (context.Database.CurrentTransaction?.TransactionId != transactionId) throw TransactionEnded();
        if (FencedTransaction.On(context.Database.GetDbConnection()) is not { } owner) return;
        throw new InvalidOperationException(
            $"{Name} cannot commit inside {owner.Method}, which commits when its work returns. "
            + "Call only SaveChanges there. If an outbox or a unit of work has to commit, let it own the transaction, "
            + "and call ClaimOnceAsync in it.");
    }

    public InvalidOperationException CannotMigrate() => new(
        $"{Name} cannot change the schema in the leader work of the election '{fence.Scope}', because migrations cannot be fenced. "
        + "Migrate before the host starts, or inside Database.ExecuteUnfencedAsync.");

    /// <summary>After a lost transaction, the fence checks each reopening. That must end when a pool hands the context on.</summary>
    private bool IsHeld() => ContextState.Find(context)?.Owner == leadership;

    private InvalidOperationException TransactionEnded() => new(
        $"{Name} cannot write: its transaction has ended, or its connection was lost. "
        + "Begin a new transaction, and repeat all of its statements. A second context joins a transaction with UseTransaction.");
}
