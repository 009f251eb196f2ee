using System.Data;
using System.Data.Common;
using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Raises the fence when leader work first opens a connection to a database, such as a tenant's own. Gives a connection a
/// <see cref="SessionFence"/>, unless EF Core opens it only for its own commands, which the other interceptors fence.
/// </summary>
internal sealed class ConnectionFence(ContextFences fences) : DbConnectionInterceptor
{
    /// <summary>The latest context of each watched connection. The application may give one connection to many contexts.</summary>
    private readonly ConditionalWeakTable<DbConnection, DbContext> _contexts = [];

    /// <summary>For each pooled context, the lease in which its connection was last opened.</summary>
    private readonly ConditionalWeakTable<DbContext, StrongBox<int>> _leases = [];

    /// <summary>Notices when Dapper opens the context's connection, without EF Core.</summary>
    public void Watch(DbContext context, DbConnection connection)
    {
        if (_contexts.TryAdd(connection, context)) connection.StateChange += (_, change) => OnStateChange(connection, change);
        else _contexts.AddOrUpdate(connection, context);
    }

    public override DbConnection ConnectionCreated(ConnectionCreatedEventData eventData, DbConnection result)
    {
        // A pooled context keeps its connection, and may serve leader work later.
        if (eventData.Context is { } context && (context.ContextId.Lease > 0 || fences.Find(context) is not null)) Watch(context, result);
        return result;
    }

    public override InterceptionResult ConnectionOpening(DbConnection connection, ConnectionEventData eventData, InterceptionResult result)
    {
        fences.Find(eventData.Context)?.State.IsOpening = true;
        return result;
    }

    public override ValueTask<InterceptionResult> ConnectionOpeningAsync(
        DbConnection connection, ConnectionEventData eventData, InterceptionResult result, CancellationToken cancellationToken = default) =>
        new(ConnectionOpening(connection, eventData, result));

    public override void ConnectionOpened(DbConnection connection, ConnectionEndEventData eventData)
    {
        if (FindPreparation(connection, eventData.Context, CancellationToken.None) is { } prepare) Synchronously.Run(prepare);
    }

    public override Task ConnectionOpenedAsync(
        DbConnection connection, ConnectionEndEventData eventData, CancellationToken cancellationToken = default) =>
        FindPreparation(connection, eventData.Context, cancellationToken)?.Invoke() ?? Task.CompletedTask;

    public override InterceptionResult ConnectionClosing(
        DbConnection connection, ConnectionEventData eventData, InterceptionResult result)
    {
        OnClosing(eventData);
        if (FindUnmark(connection, eventData) is { } unmark) Synchronously.Run(unmark);
        return result;
    }

    public override async ValueTask<InterceptionResult> ConnectionClosingAsync(
        DbConnection connection, ConnectionEventData eventData, InterceptionResult result)
    {
        CallerContext.Leave();
        OnClosing(eventData);
        if (FindUnmark(connection, eventData) is { } unmark) await unmark();
        return result;
    }

    public override void ConnectionFailed(DbConnection connection, ConnectionErrorEventData eventData) =>
        ContextState.Find(eventData.Context)?.IsOpening = false;

    public override Task ConnectionFailedAsync(
        DbConnection connection, ConnectionErrorEventData eventData, CancellationToken cancellationToken = default)
    {
        ConnectionFailed(connection, eventData);
        return Task.CompletedTask;
    }

    /// <summary>EF Core has no event for the disposal of a transaction, but then closes the connection.</summary>
    private static void OnClosing(ConnectionEventData eventData)
    {
        if (ContextState.Find(eventData.Context) is not { } state) return;
        state.IsKeptOpen = false;
        if (state.Claim is { IsCurrent: false } claim && eventData.Connection.State == ConnectionState.Open) claim.IsEnded = true;
    }

    private static Func<Task>? FindUnmark(DbConnection connection, ConnectionEventData eventData) =>
        ContextState.Find(eventData.Context)?.MarkedBy?.FindUnmark(connection, willClose: true);

    /// <summary>Whether an interceptor of the application prepares each session, and so may choose a tenant's schema.</summary>
    public static bool HasSessionSetup(DbContext context) => SessionSetupOf(context) != "";

    /// <summary>Names those interceptors.</summary>
    public static string SessionSetupOf(DbContext context) => string.Join(
        " and ",
        ContextFences.Intercepting<IDbConnectionInterceptor>(context, nameof(ConnectionOpened)).Select(type => type.DisplayName()));

    /// <summary>Returns what must follow an opening by EF Core; null if there is nothing to do.</summary>
    private Func<Task>? FindPreparation(DbConnection connection, DbContext? context, CancellationToken cancellationToken)
    {
        if (fences.Find(context) is not { State: var state } leader) return null;
        bool isForFencedTransaction = state.StartingTransaction is not null || state.IsOpeningAtomic;
        state.IsKeptOpen |= !isForFencedTransaction && !EntityFrameworkInternals.IsExecuting(context!);
        state.IsOpening = false;
        state.MayHaveChangedSchema = false;
        bool onlyReads = !state.IsKeptOpen && !isForFencedTransaction && !EntityFrameworkInternals.IsSaving(context!);
        bool needsRaise = leader.NeedsRaise(connection, onlyReads);
        state.MayHaveChangedSchema = !needsRaise && HasSessionSetup(context!);
        // SQLite lets Dapper write while a query of the context is open, and its fence costs no round trip.
        bool needsFence = state.IsKeptOpen || Providers.Find(context!) is { Server: null };
        return needsRaise || needsFence ? PrepareAsync : null;

        async Task PrepareAsync()
        {
            CallerContext.Leave();
            try
            {
                if (needsRaise) await leader.RaiseAsync(connection, onlyReads, cancellationToken);
                state.MayHaveChangedSchema = HasSessionSetup(context!);
                if (needsFence) await leader.FenceSessionAsync(connection, willRemove: true, cancellationToken);
            }
            catch
            {
                // EF Core would neither close the connection, nor open it again.
                await connection.CloseAsync();
                throw;
            }
        }
    }

    private void OnStateChange(DbConnection connection, StateChangeEventArgs change)
    {
        if (change.CurrentState != ConnectionState.Open || !_contexts.TryGetValue(connection, out DbContext? context)) return;
        if (HasNewUser(context)) ReopenCheck.Stop(connection);
        if (fences.FindUnlessDisposed(context) is not { } leader || Providers.Find(context) is not { } provider) return;
        if (leader.State.Claim is { LacksCommit: true, IsEnded: false } claim)
        {
            // The rest of the tick's statements would commit one by one.
            provider.UndoOpen(connection);
            throw claim.HasFailed();
        }

        if (leader.State.IsOpening || !provider.AllowsAsyncInOpenEvent) return;
        // This event has to block, so it does not repeat the host's raise.
        bool needsRaise = !leader.Fence.HasRaised(connection, leader.Token) && leader.NeedsRaise(connection, onlyReads: false);
        try
        {
            if (needsRaise) Synchronously.Run(() => leader.RaiseAsync(connection, onlyReads: false, CancellationToken.None));
            if (FencedConnection.Find(connection)?.IsOpeningFenced != true)
                Synchronously.Run(() => leader.FenceSessionAsync(connection, willRemove: false, CancellationToken.None));
        }
        catch
        {
            provider.UndoOpen(connection);
            throw;
        }
    }

    /// <summary>
    /// Whether a pooled context was rented again since the last call. A transaction that the previous user of a pooled context has lost
    /// does not concern the next one.
    /// </summary>
    private bool HasNewUser(DbContext context)
    {
        int lease = context.ContextId.Lease;
        return lease > 0 && Interlocked.Exchange(ref _leases.GetOrCreateValue(context).Value, lease) != lease;
    }
}
