using System.Data;
using System.Data.Common;
using System.Transactions;

namespace Tenure.EntityFrameworkCore;

// What follows the opening of a connection. Without a raise, a former leader could commit after the work's first read.
internal sealed partial class LeaderContext
{
    /// <summary>A scope may belong to the caller's thread alone, and the raise for a synchronous method runs on another.</summary>
    private readonly bool _isInScope = SessionFence.IsInScope;

    public VisitedDatabases Visited => fences.VisitedBy(run.Leadership);

    /// <param name="connection">It is open.</param>
    /// <param name="onlyReads">Whether Tenure will see each write, which creates the missing tables by itself.</param>
    public bool NeedsRaise(DbConnection connection, bool onlyReads) =>
        (state.MayHaveChangedSchema || !Visited.Contains(connection, onlyReads))
        && !IsInFencedTransaction(connection)
        && (run.Leadership.Left > TimeSpan.Zero || FinishesInOtherDatabase(connection));

    public async Task RaiseAsync(DbConnection connection, bool onlyReads, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        bool isInTransaction = context.Database.CurrentTransaction is not null || state.CommandTransaction is not null
            || (connection is ICloneable && (_isInScope || context.Database.GetEnlistedTransaction() is not null));
        if (!isInTransaction)
        {
            try
            {
                await VisitAsync(connection);
                state.MayHaveChangedSchema = false;
                return;
            }
            catch (InvalidOperationException) when (connection.State == ConnectionState.Open)
            {
                // The driver's objection is the only sign of a transaction that began without EF Core.
            }
        }

        if (connection is ICloneable original && !Visited.Contains(connection, onlyReads) && !fence.HasRaised(connection, Token))
        {
            // A raise would commit the application's transaction. SQLite has no clones, but a transaction there excludes other writers.
            using TransactionScope none = new(TransactionScopeOption.Suppress, TransactionScopeAsyncFlowOption.Enabled);
            await using DbConnection other = (DbConnection)original.Clone();
            await other.OpenAsync(cancellationToken);
            await VisitAsync(other);
        }

        async Task VisitAsync(DbConnection through)
        {
            // If the same connection string leads elsewhere this time, the atomic run's transaction finds that before any read.
            bool isRaised = state.IsOpeningAtomic && fence.HasRaised(through, Token) && !ConnectionFence.HasSessionSetup(context);
            bool hasFence = isRaised || await fence.TryRaiseAsync(through, Token, createsTables: !onlyReads, cancellationToken);
            if (hasFence && GuardMonitor.Of(fence) is { } monitor)
                await monitor.VisitAsync(context, through, state.MayHaveChangedSchema, cancellationToken);
            Visited.Add(connection, hasFence, onlyReads);
        }
    }

    /// <summary>Fences all commands of the open connection, also those that bypass EF Core.</summary>
    /// <inheritdoc cref="SessionFence.AddAsync"/>
    public Task FenceSessionAsync(DbConnection connection, bool willRemove, CancellationToken cancellationToken)
    {
        bool mayHaveFence = Visited.HasFence(connection) || fence.HasRaised(connection, Token) || run.Leadership.Left <= TimeSpan.Zero
            || Providers.Find(context) is { Server: null };
        bool isEnlisted = _isInScope && Providers.Find(context)?.Enlists != false;
        if (!mayHaveFence || isEnlisted || IsInFencedTransaction(connection)) return Task.CompletedTask;
        OnMarking();
        return SessionFence.AddAsync(fence.Row(connection, Token), run, Applies, willRemove, cancellationToken);

        bool Applies() => fences.FindUnlessDisposed(context)?.Token == Token;
    }

    /// <summary>A leader that may finish can still write, so its first read must see all that its predecessor has written.</summary>
    private bool FinishesInOtherDatabase(DbConnection connection) =>
        !run.IsStopped && (state.MayHaveChangedSchema || !fence.HasRaised(connection, Token));

    private bool IsInFencedTransaction(DbConnection connection) =>
        FencedTransaction.On(connection) is not null || IsInCheckedTransaction(connection);
}
