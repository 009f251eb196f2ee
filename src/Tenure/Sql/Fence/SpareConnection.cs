using System.Data.Common;
using System.Transactions;

namespace Tenure;

/// <summary>
/// One connection outside the application's pool, for a takeover. Requests that wait for a failed replica's locks can fill that pool,
/// and the raise that would end its sessions then gets no connection. This one lacks what interceptors do, so it stores nothing.
/// </summary>
#pragma warning disable CA1001 // A SemaphoreSlim needs no disposal unless its wait handle is used.
internal sealed class SpareConnection(SqlFence fence, DatabaseFence database)
#pragma warning restore CA1001
{
    /// <summary>How long a call waits for the pool. It exceeds the time that a former leader's transactions have to finish.</summary>
    private static readonly TimeSpan PoolTime = TimeSpan.FromMilliseconds(2 * FenceTable.WaitTimeout);

    /// <summary>The same for a read of the fence, whose caller may itself hold the pool's last connection.</summary>
    private static readonly TimeSpan ReadPoolTime = TimeSpan.FromMilliseconds(20);

    private readonly SemaphoreSlim _turn = new(1);
    private int _opening;

    /// <summary>The <see cref="SqlProvider.SessionIdentity"/> of the pool's connections.</summary>
    private volatile string? _identity;

    /// <summary>Closed between its uses. Npgsql never frees the settings of a clone, and a password may change with each.</summary>
    private DbConnection? _spare;

    /// <summary>Counts the fence's calls that have no connection from the pool yet.</summary>
    public void CountOpening(int change) => Interlocked.Add(ref _opening, change);

    /// <summary>Call it with each open connection from the pool. Only the first one costs a statement.</summary>
    public async Task OnOpenedAsync(DbConnection pooled, CancellationToken cancellationToken) =>
        _identity ??= await ReadIdentityAsync(pooled, cancellationToken);

    /// <summary>Runs a raise. If it waits for the pool, this ends the former leaders' transactions meanwhile.</summary>
    public Task<T> RaiseAsync<T>(IReadOnlyList<FencingToken> tokens, Func<Task<T>> raise) =>
        RunBesideAsync(raise, PoolTime, async (spare, over) =>
        {
            foreach (FencingToken token in tokens)
            {
                FenceRow row = fence.Row(spare, token);
                await row.EndAsync(await row.HoldersAsync(token, over), token, over);
            }
        });

    /// <inheritdoc cref="IMultiElectionFence.PeekTokensAsync"/>
    public async Task<List<FencingToken>> PeekTokensAsync(CancellationToken cancellationToken) =>
        await ReadAsync(fence.ListTokensAsync, PoolTime, cancellationToken) ?? [];

    /// <summary>Reads with whichever connection responds first. Returns the default value if only a work knows the database.</summary>
    public Task<T?> ReadAsync<T>(Func<DbConnection, CancellationToken, Task<T>> read, CancellationToken cancellationToken) =>
        ReadAsync(read, ReadPoolTime, cancellationToken).WaitAsync(cancellationToken);

    private async Task<T?> ReadAsync<T>(
        Func<DbConnection, CancellationToken, Task<T>> read, TimeSpan poolTime, CancellationToken cancellationToken)
    {
        TaskCompletionSource<T?> spared = new(TaskCreationOptions.RunContinuationsAsynchronously);

        // Oracle's driver blocks while it waits for its pool, and a wait that is cancelled keeps the next one from waking up.
        Task<T?> pooled = RunBesideAsync(
            () => Task.Run(() => database.UseAsync((_, open) => read(open, cancellationToken), cancellationToken), cancellationToken),
            poolTime,
            async (spare, over) => spared.SetResult(await read(spare, over)));
        _ = pooled.ContinueWith(ended => ended.Exception, TaskScheduler.Default);
        return await await Task.WhenAny(pooled, spared.Task);
    }

    private async Task<T> RunBesideAsync<T>(Func<Task<T>> pooled, TimeSpan poolTime, Func<DbConnection, CancellationToken, Task> action)
    {
        CallerContext.Leave();
        using CancellationTokenSource over = new();
        _ = UseIfPoolIsSlowAsync(action, poolTime, over.Token);
        try
        {
            return await pooled();
        }
        finally
        {
            over.Cancel();
        }
    }

    /// <summary>The call that uses the pool reports any error that lasts.</summary>
    private async Task UseIfPoolIsSlowAsync(Func<DbConnection, CancellationToken, Task> action, TimeSpan poolTime, CancellationToken over)
    {
        do await Task.Delay(poolTime, over).SuppressThrowing();
        while (!over.IsCancellationRequested && Volatile.Read(ref _opening) == 0);
        if (!over.IsCancellationRequested) await UseAsync(action, over).SuppressThrowing();
    }

    private async Task UseAsync(Func<DbConnection, CancellationToken, Task> action, CancellationToken over)
    {
        await _turn.WaitAsync(over);
        try
        {
            using TransactionScope outside = new(TransactionScopeOption.Suppress, TransactionScopeAsyncFlowOption.Enabled);
            if (_identity is null || (_spare ??= await CreateAsync()) is not { } spare) return;
            try
            {
                using OpenCancellation opening = new(over);
                await spare.OpenAsync(opening.Token);

                // In another schema, an election of the same name may have a healthy leader.
                if (await ReadIdentityAsync(spare, over) == _identity) await action(spare, over);
                await spare.CloseAsync();
            }
            catch
            {
                _spare = null;
                await spare.DisposeAsync();
                throw;
            }
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task<DbConnection?> CreateAsync()
    {
        await using DbConnection pooled = database.Source.CreateConnection();
        return await ProviderOf(pooled).CopyWithoutPoolAsync(pooled);
    }

    private async Task<string?> ReadIdentityAsync(DbConnection connection, CancellationToken cancellationToken) =>
        ProviderOf(connection).SessionIdentity is { } query
            ? (string?)await connection.ReadValueAsync(query, transaction: null, cancellationToken)
            : null;

    private SqlProvider ProviderOf(DbConnection connection) => fence.Row(connection, fence.Scope).Provider;
}
