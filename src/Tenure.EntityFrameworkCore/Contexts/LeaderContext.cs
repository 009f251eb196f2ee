using System.Data;
using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Tenure.Jobs;

namespace Tenure.EntityFrameworkCore;

/// <summary>A context that writes for a leadership, during one operation.</summary>
/// <param name="run">The run whose token the writes carry.</param>
/// <param name="caller">The leadership of the calling code, if its election fences the context.</param>
internal sealed partial class LeaderContext(
    DbContext context, ContextState state, ContextFences fences, SqlFence fence, RunContext run, Leadership? caller)
{
    public ContextState State => state;

    public SqlFence Fence => fence;

    public FencingToken Token => run.Token;

    /// <summary>The run of a job that the context writes for, if any.</summary>
    public TickAttempt? Attempt => run.Effect as TickAttempt;

    /// <summary>The seed or the run of a job that the context writes for, if any.</summary>
    public IEffect? Effect => run.Effect;

    /// <summary>Whether the context's commands on this thread run in a transaction of <c>System.Transactions</c>.</summary>
    public bool IsEnlisted => context.GetService<IDbContextTransactionManager>() is ITransactionEnlistmentManager manager
        && (manager.CurrentAmbientTransaction ?? manager.EnlistedTransaction) is not null
        && Providers.Find(context)?.Enlists != false;

    private string Name => context.GetType().DisplayName();

    /// <param name="context">The caller's context.</param>
    /// <param name="method">The public method that needs a fence.</param>
    public static LeaderContext Require(DbContext context, string method)
    {
        string name = context.GetType().DisplayName();
        LeaderContext? leader = ContextFences.Of(context)?.Find(context);
        if (AtomicTransaction.Of(ContextState.RunOf(context)?.Effect) is { IsOpen: true } atomic)
            throw atomic.Refuse($"call {method}");
        return leader ?? throw new InvalidOperationException(
            $"{name} is not fenced here. Call {method} in a job or a work of AddTenure<{name}>, or of an election with "
            + $"FenceDbContext<{name}>().");
    }

    public bool IsRelease(DbCommand command) => Releases.Admit(command, run);

    /// <inheritdoc cref="RunContext.ThrowIfOver"/>
    public void ThrowIfCannotWrite(bool readsFence = true)
    {
        // A partition's requests share a token with each call of its work, so the database cannot refuse a call that has ended.
        bool sharesToken = ReferenceEquals(caller?.Token, run.Token);
        RunContext writer = sharesToken && caller!.Remaining <= TimeSpan.Zero ? RunContext.Current! : run;
        if (writer.Leadership.Remaining <= TimeSpan.Zero) ReportLeftover();
        writer.ThrowIfOver($"{Name} cannot write", readsFence);

        if (caller is not null && !sharesToken && caller != state.Creator)
        {
            throw Refuse(
                $"{Name} was resolved in the leadership {run.Token}, and cannot write for {caller.Token}. "
                + "Resolve a context in each leader work. In a callback, create it with the work's IDbContextFactory or scope factory.");
        }

        if (IsEnlisted && Providers.Find(context)?.AfterEnlistedWrite is null)
        {
            throw Refuse(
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
        using IDisposable entry = RunFlow.Enter(run);
        OnMarking();
        try
        {
            return await fence.BeginAndWatchAsync(connection, Token, level, kind, IsHeld, cancellationToken);
        }
        catch (FenceException exception) when (exception.Problem == FenceProblem.NotProvisioned && !fence.AddsRows)
        {
            throw MissingFence.Of(context, fence, exception);
        }
    }

    public async Task CheckAsync(IDbContextTransaction transaction, CancellationToken cancellationToken)
    {
        using IDisposable entry = RunFlow.Enter(run);
        OnMarking();
        await fence.CheckAndWatchAsync(transaction.GetDbTransaction(), Token, IsHeld, cancellationToken);
    }

    /// <summary>
    /// Checks the token before a write in a <c>TransactionScope</c>. A scope has no event for its start, so each write is checked.
    /// </summary>
    public async Task CheckEnlistedAsync(DbCommand command, CancellationToken cancellationToken)
    {
        OnMarking();
        if (!await fence.TryCheckEnlistedAsync(command.Connection!, Token, cancellationToken))
        {
            // As after a restore. Only a new leadership raises the fence for work that always writes in a scope.
            InvalidOperationException refusal = Refuse(
                $"{Name} cannot write in this TransactionScope, because its fence lacks the token. If each tenant's schema has a "
                + "fence, send one query to it before the scope.");
            WorkServices.Of(Token)?.Unprotected.RestartWork(Token);
            throw refusal;
        }

        command.CommandText += Providers.Find(context)!.AfterEnlistedWrite;
    }

    /// <summary>Whether the connection is in a transaction that this context has begun, and whose check still holds.</summary>
    public bool IsInCheckedTransaction(DbConnection connection) => state.FencedTransactionId is { } id
        && (context.Database.CurrentTransaction?.TransactionId == id || state.Begun?.IsStarting(connection) == true);

    /// <summary>Call this before the token is shown on the connection.</summary>
    public void OnMarking()
    {
        state.MarkedBy = this;
        context.GetInfrastructure().GetService<ContextCleanup>()?.State = state;
    }

    /// <summary>Returns a function that removes the context's marks from its connection; null if nothing is to be sent.</summary>
    /// <inheritdoc cref="FenceTable.NeedsUnmark"/>
    public Func<Task>? FindUnmark(DbConnection connection, bool willClose)
    {
        // The next leader must be able to end a session that still locks the fence's row.
        bool isInTransaction = state.CommandTransaction is not null || FencedTransaction.On(connection) is not null;
        if (isInTransaction || connection.State != ConnectionState.Open || connection is WorkConnection) return null;
        state.MarkedBy = null;
        // Others may go on with a connection that stays open.
        if (SessionFence.On(connection) is { } session) return willClose ? session.RemoveAsync : null;
        FenceRow row = fence.Row(connection, Token);
        return row.Table.NeedsUnmark(Token, willClose) ? () => row.UnmarkAsync(Token, willClose) : null;
    }

    public void ThrowIfCannotCommit(Guid transactionId)
    {
        // Oracle's driver for MySQL would commit the empty transaction of a reopened connection, and report success.
        if (context.Database.CurrentTransaction?.TransactionId != transactionId) throw TransactionEnded();
        if (FencedTransaction.On(context.Database.GetDbConnection()) is not { } owner) return;
        throw Refuse(
            $"{Name} cannot commit inside {owner.Method}, which commits when its work returns. "
            + "Call only SaveChanges there. If an outbox or a unit of work has to commit, let it own the transaction, "
            + "and call ClaimOnceAsync in it.");
    }

    public InvalidOperationException CannotMigrate() => Refuse(
        $"{Name} cannot change the schema in the leader work of the election '{fence.Scope}', because migrations cannot be fenced. "
        + "Migrate with RunAtStartup, or inside Database.ExecuteUnfencedAsync.");

    /// <param name="statementAndFix">Completes the message.</param>
    public InvalidOperationException CannotRun(string statementAndFix) => Refuse($"In leader work, {Name} cannot run {statementAndFix}.");

    private InvalidOperationException Refuse(string message, bool isTransient = false)
    {
        FailedWrites.Report(Token, message, isTransient);
        return new(message);
    }

    /// <summary>
    /// Reports to the present leadership that this context belongs to an earlier one. A singleton may have kept a context or a loop from
    /// an earlier leadership, on which the present work now relies.
    /// </summary>
    private void ReportLeftover()
    {
        Leadership? present = caller?.Left > TimeSpan.Zero ? caller : WorkServices.Of(Token)?.Candidate.Health.Leadership;
        if (present is null || present.Token == Token) return;
        FailedWrites.Report(
            present.Token,
            $"{Name} belongs to an earlier leadership. Do not keep a context, or a loop that a work starts, in a singleton.",
            isTransient: present != caller);
    }

    /// <summary>
    /// Whether the context still belongs to this leadership. After a lost transaction, the fence checks each reopening. That must end
    /// when a pool hands the context on.
    /// </summary>
    private bool IsHeld() => ContextState.Find(context) == state && state.Origin.Find() == run;

    private InvalidOperationException TransactionEnded() => Refuse(
        $"{Name} cannot write: its transaction has ended, or its connection was lost. "
        + "Begin a new transaction, and repeat all of its statements. A second context joins a transaction with UseTransaction.",
        isTransient: true);
}
