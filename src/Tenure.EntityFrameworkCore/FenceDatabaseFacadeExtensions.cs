using System.Data;
using System.Data.Common;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Tenure;
using Tenure.EntityFrameworkCore;

namespace Microsoft.EntityFrameworkCore;

/// <summary>Creates a context's fence, and runs fenced transactions.</summary>
public static class FenceDatabaseFacadeExtensions
{
    /// <summary>
    /// Creates the tables of fences if they do not exist, and the fence of an election. An existing fence stays
    /// unchanged. Call this once, after <c>EnsureCreated</c>, which skips a database that has any table.
    /// </summary>
    /// <param name="database">The context's database.</param>
    /// <param name="election">The election's name.</param>
    /// <param name="options">The same options as for <c>FenceDbContext</c>.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="ArgumentException">The name of the election or the table is not valid.</exception>
    public static Task CreateFenceAsync(
        this DatabaseFacade database, string election, SqlFenceOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(database);
        SqlFence fence = new(election, options);
        if (Providers.IsInMemory(database)) return Task.CompletedTask;
        return database.UseConnectionAsync(
            async connection =>
            {
                await fence.ProvisionAsync(connection, cancellationToken);
                LeaderOf(database)?.Visited.Clear();
                return fence;
            },
            cancellationToken);
    }

    /// <inheritdoc cref="ExecuteFencedAsync{TResult}(DatabaseFacade, Func{CancellationToken, Task{TResult}}, IsolationLevel, CancellationToken)"/>
    public static Task ExecuteFencedAsync(
        this DatabaseFacade database, Func<CancellationToken, Task> work, CancellationToken cancellationToken = default) =>
        database.ExecuteFencedAsync(work, IsolationLevel.Unspecified, cancellationToken);

    /// <inheritdoc cref="ExecuteFencedAsync{TResult}(DatabaseFacade, Func{CancellationToken, Task{TResult}}, IsolationLevel, CancellationToken)"/>
    public static Task ExecuteFencedAsync(
        this DatabaseFacade database,
        Func<CancellationToken, Task> work,
        IsolationLevel isolationLevel,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(work);
        return database.ExecuteFencedAsync(
            async token =>
            {
                await work(token);
                return true;
            },
            isolationLevel,
            cancellationToken);
    }

    /// <inheritdoc cref="ExecuteFencedAsync{TResult}(DatabaseFacade, Func{CancellationToken, Task{TResult}}, IsolationLevel, CancellationToken)"/>
    public static Task<TResult> ExecuteFencedAsync<TResult>(
        this DatabaseFacade database, Func<CancellationToken, Task<TResult>> work, CancellationToken cancellationToken = default) =>
        database.ExecuteFencedAsync(work, IsolationLevel.Unspecified, cancellationToken);

    /// <summary>
    /// Runs several statements in one fenced transaction: begins it, checks the leader's token, runs the work, and commits.
    /// If the work throws, the transaction is rolled back.
    /// </summary>
    /// <remarks>
    /// The transaction runs inside the context's execution strategy, so with <c>EnableRetryOnFailure</c> the work may run
    /// again. A refusal is never retried, nor is a commit whose outcome is unknown.
    /// The context stops tracking the entities that a failed attempt has loaded or added.
    /// Those that it tracked unchanged before get the values of their properties back. If anything else has changed, such
    /// as a collection or a second context, the work does not run again, and you get its error.
    /// </remarks>
    /// <param name="database">The database of a context that <c>FenceDbContext</c> fences.</param>
    /// <param name="work">Reads and writes with this context. It has to call <c>SaveChangesAsync</c> itself.</param>
    /// <param name="isolationLevel">The transaction's isolation level.</param>
    /// <param name="cancellationToken">Cancels the operation. The work receives it.</param>
    /// <exception cref="FenceRefusedException">The leadership has ended. Nothing was written.</exception>
    /// <exception cref="InvalidOperationException">The context is not used in the leader work of an election that fences it.</exception>
    public static Task<TResult> ExecuteFencedAsync<TResult>(
        this DatabaseFacade database,
        Func<CancellationToken, Task<TResult>> work,
        IsolationLevel isolationLevel,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(database);
        ArgumentNullException.ThrowIfNull(work);
        if (Providers.IsInMemory(database)) return work(cancellationToken);
        DbContext context = database.GetService<ICurrentDbContext>().Context;
        return ContextTransaction.ExecuteAsync(context, work, isolationLevel, cancellationToken);
    }

    /// <summary>
    /// Stores a tick in the context's current transaction, which you or a framework have begun and will commit. At most
    /// one such transaction commits for a tick. Use it in a job of <c>AddJob</c> that cannot be atomic, for example
    /// because an outbox or a mediator owns the transaction.
    /// </summary>
    /// <remarks>
    /// Call this once in a run, before the transaction's first read. A commit through the context fails if the run was
    /// cancelled or the transaction was aborted. After a failure, the tick can be claimed again only with a new context.
    /// </remarks>
    /// <param name="database">The database of a context that <c>FenceDbContext</c> fences.</param>
    /// <param name="tick">The tick that the job has received.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <returns>True if you have to do the tick's work, save and commit. False if the tick is done: write nothing.</returns>
    /// <exception cref="FenceRefusedException">The leadership has ended.</exception>
    /// <exception cref="ArgumentException">The tick belongs to another job.</exception>
    /// <exception cref="InvalidOperationException">
    /// The context is not fenced here, has no transaction, has unsaved changes, or has claimed this tick before.
    /// </exception>
    public static Task<bool> ClaimOnceAsync(this DatabaseFacade database, Tick tick, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(database);
        ArgumentNullException.ThrowIfNull(tick);
        return Providers.IsInMemory(database)
            ? Task.FromResult(true)
            : ContextClaim.ClaimAsync(database.GetService<ICurrentDbContext>().Context, tick, cancellationToken);
    }

    /// <summary>
    /// Runs what cannot be fenced in leader work, such as the migration of a new tenant's database or <c>VACUUM</c>. A former
    /// leader may run it too, so it must be safe to repeat. Outside leader work, this only runs the work.
    /// </summary>
    /// <remarks>
    /// The work may write outside its tick's transaction, and with any context, without a warning. If such a write needs
    /// the token, as for a guarded table, call <c>ExecuteFencedAsync</c> inside the work.
    /// </remarks>
    /// <param name="database">The context's database.</param>
    /// <param name="work">Uses this context, whose commands carry no token meanwhile.</param>
    /// <param name="cancellationToken">Cancels the operation. The work receives it.</param>
    /// <exception cref="FenceRefusedException">The leadership is known to have ended. The work did not run.</exception>
    public static async Task ExecuteUnfencedAsync(
        this DatabaseFacade database, Func<CancellationToken, Task> work, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        ArgumentNullException.ThrowIfNull(database);
        ArgumentNullException.ThrowIfNull(work);
        LeaderContext? leader = LeaderOf(database);
        leader?.ThrowIfCannotWrite();
        leader?.State.IsUnfenced = true;
        RunFlow.Exempt();
        try
        {
            await work(cancellationToken);
        }
        finally
        {
            leader?.State.IsUnfenced = false;
            leader?.Visited.Clear();
        }
    }

    private static LeaderContext? LeaderOf(DatabaseFacade database)
    {
        DbContext context = database.GetService<ICurrentDbContext>().Context;
        return ContextFences.Of(context)?.Find(context);
    }

    /// <summary>Opens the connection through EF Core, so that the application's connection interceptors run.</summary>
    internal static async Task<T> UseConnectionAsync<T>(
        this DatabaseFacade database, Func<DbConnection, Task<T>> action, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        // Database.OpenConnectionAsync would retry for a minute under EnableRetryOnFailure, and delay the host's start.
        IRelationalConnection connection = database.GetService<IRelationalConnection>();
        using OpenCancellation opening = new(cancellationToken);
        await connection.OpenAsync(opening.Token);
        try
        {
            return await action(connection.DbConnection);
        }
        finally
        {
            await connection.CloseAsync();
        }
    }
}
