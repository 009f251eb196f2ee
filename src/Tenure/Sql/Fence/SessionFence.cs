using System.Collections.Concurrent;
using System.Data.Common;
using System.Transactions;

namespace Tenure;

/// <summary>
/// Fences a connection whose commands Tenure does not see, until it is closed. It checks the token once, and marks the session, so that
/// the next leader's raise ends it. The connection stays the driver's own object.
/// </summary>
internal sealed class SessionFence(FenceRow row, FencingToken token)
{
    /// <summary>A leadership that opens more connections is in a loop, where a new session for each would cost too much.</summary>
    private const int MaxExcluded = 16;

    /// <summary>Undoes <see cref="SqlProvider.ExcludeFromPool"/>.</summary>
    private Action? _readmit;

    public static bool IsInScope
    {
        get
        {
            try
            {
                return Transaction.Current is not null;
            }
            catch (InvalidOperationException)
            {
                // The scope is complete, but has not committed yet.
                return true;
            }
        }
    }

    public static SessionFence? On(DbConnection connection) => FencedConnection.Find(connection)?.Fenced;

    /// <summary>Does nothing where a session cannot be fenced. Call it outside any transaction.</summary>
    /// <param name="row">The fence, on the open connection.</param>
    /// <param name="run">The run that uses the connection.</param>
    /// <param name="applies">Returns whether it still does.</param>
    /// <param name="willRemove">Whether the caller sees the connection before it closes, and calls <see cref="RemoveAsync"/>.</param>
    /// <param name="cancellationToken">Stops the check.</param>
    /// <exception cref="FenceRefusedException">The caller must close the connection.</exception>
    public static async Task AddAsync(
        FenceRow row, RunContext run, Func<bool> applies, bool willRemove, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        RunFlow.Exempt();
        SessionFence fence = new(row, run.Token);
        bool isFenced = row.Provider.Server is null
            ? row.Provider.TryCheckCommits(row.Connection, () => !applies() || fence.MayCommit(run))
            : await fence.TryMarkAsync(run, willRemove, cancellationToken);
        if (isFenced) FencedConnection.Of(row.Connection).Fenced = fence;
    }

    /// <summary>Marks the session again after a transaction has removed its marks, or else closes the connection.</summary>
    public async Task RenewAsync()
    {
        try
        {
            if (row.Table.Unmark is not null) await row.MarkAsync(token, CancellationToken.None);
        }
        catch (Exception exception) when (exception is IOException or DbException or InvalidOperationException)
        {
            await row.Connection.CloseAsync();
        }
    }

    /// <summary>Lets the session return to its pool without the mark.</summary>
    public async Task RemoveAsync()
    {
        if (await row.UnmarkSessionAsync(token)) _readmit?.Invoke();
    }

    private async Task<bool> TryMarkAsync(RunContext run, bool willRemove, CancellationToken cancellationToken)
    {
        Pool pool = token.Host(run.Leadership).Features.Get<Pools>().GetOrAdd(row.Place, _ => new Pool(row));
        if (!pool.KeepsSessions) return false;
        run.ThrowIfOver("The connection cannot be opened");
        if (willRemove || !pool.TryLend(row, run.Leadership)) _readmit = row.Provider.ExcludeFromPool(row.Connection);
        try
        {
            return await row.MarkAsync(token, cancellationToken);
        }
        catch (Exception exception) when (exception is FenceException { Problem: FenceProblem.NotProvisioned or FenceProblem.Denied }
            || (exception is DbException error && row.Classify(error) == SqlErrorKind.ReadOnly))
        {
            // A read replica, a user who may only read, or a schema without the fence.
            return false;
        }
    }

    /// <summary>The connection holds the only lock for writing, so no raise can come between this check and the commit.</summary>
    private bool MayCommit(RunContext run)
    {
        if (CheckedTransaction.OpenOn(row.Connection) is not null) return true;
        using DbConnection? reader = row.Provider.CopyBesideCommit(row.Connection);
        // Without a write-ahead log, the commit excludes all readers, so only the lease can show that nobody has followed.
        if (reader is null) return run.IsOver ? throw run.Refuse("The connection cannot commit") : true;
        run.ThrowIfOver("The connection cannot commit");
        reader.Open();
        try
        {
            new FenceRow(row.Scope, row.Table, reader).Check(row.Table.Read, token);
            return true;
        }
        catch (Exception exception) when (exception is FenceException or DbException)
        {
            return exception is not FenceRefusedException;
        }
    }

    private sealed class Pools : ConcurrentDictionary<(string Server, string Database), Pool>;

    /// <summary>What a leadership knows about one pool of connections.</summary>
    private sealed class Pool(FenceRow first)
    {
        private readonly bool _resets = first.Provider.UnmarksWhenLending(first.Connection);
        private long _opened;

        public bool KeepsSessions { get; } = first.Provider is { IsExperimental: false } provider
            && !provider.IsMultiplexed(first.Connection) && !provider.MayBeBehindPooler(first);

        /// <summary>Whether a marked session may return to the pool, which is then cleared before the next leader would end it.</summary>
        public bool TryLend(FenceRow row, Leadership leadership)
        {
            long opened = _resets ? Interlocked.Increment(ref _opened) : 0;
            if (opened == MaxExcluded + 1) leadership.Token.Hosted!.Leadership?.WhenLost(() => row.Provider.ClearPool(row.Connection));
            return opened > MaxExcluded && leadership.LossReason is null;
        }
    }
}
