using System.Data.Common;
using Tenure.Sql;

namespace Tenure;

/// <summary>A host's fence in a SQL database, whether its connections come from a data source or from an ORM.</summary>
/// <remarks>It has the members of <see cref="IReportingGroupFence"/> too, but only the subclasses for groups declare that.</remarks>
#pragma warning disable CA1001 // A SemaphoreSlim needs no disposal unless its wait handle is used.
internal abstract class DatabaseFence(SqlFence fence) : IMultiElectionFence, IServerProbe, IMainFence
#pragma warning restore CA1001
{
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(5);

    /// <summary>All works finish at the same time, and their reads must not take the pool from their writes.</summary>
    private readonly SemaphoreSlim _reading = new(1);

    public bool BatchesRaises => Jobs.Works;

    /// <summary>Identifies the database, which need not exist yet. It throws if only a work knows the database.</summary>
    public abstract DbDataSource Source { get; }

    public SpareConnection Spare => LazyInitializer.EnsureInitialized(ref field, () => new SpareConnection(fence, this));

    public int? PoolSize
    {
        get
        {
            try
            {
                return PoolSettings.MaxSize(Source.ConnectionString);
            }
            catch (Exception)
            {
                // Without a tenant, the application's code may throw anything.
                return null;
            }
        }
    }

    public string Group => fence.Scope;

    protected SqlFence Fence => fence;

    private JobRaiser Jobs => LazyInitializer.EnsureInitialized(ref field, () => new JobRaiser(fence, this));

    /// <summary>Runs an action on an open connection. Returns the default value if only a work knows the database.</summary>
    public abstract Task<T?> UseAsync<T>(Func<SqlFence, DbConnection, Task<T>> action, CancellationToken cancellationToken);

    public abstract Task<FenceStatus> GetStatusAsync(CancellationToken cancellationToken = default);

    public Task RaiseAsync(FencingToken token, CancellationToken cancellationToken = default) => Spare.RaiseAsync([token], () =>
        Jobs.RaiseAsync(
            token,
            () => UseAsync((_, connection) => fence.EnsureRaisedAsync(connection, token, cancellationToken), cancellationToken),
            cancellationToken));

    public Task<ServerStatus?> ReadServerAsync(CancellationToken cancellationToken) => fence.ReadServerAsync(this, cancellationToken);

    public bool StillHas(FencingToken token)
    {
        Task<FenceStatus?> read;
        // The caller's flow has the run, and may have a tenant or a TransactionScope.
        using (ExecutionContext.SuppressFlow()) read = Task.Run(() => ReadAsync(token));
        try
        {
            return Task.WaitAny([read], ReadTimeout) == 0 ? read.GetAwaiter().GetResult()?.Highest == token : throw new TimeoutException();
        }
        // An ORM retries only the errors of its own driver.
        catch (Exception exception) when (exception is not DbException { IsTransient: true })
        {
            string message = $"The lease of {token} has ended, and its fence cannot be read. Try again. The cause: {exception.Message}";
            throw fence.LastProvider?.TransientError(message, exception) ?? new UnreadableFenceException(message, exception);
        }
    }

    public async Task<IdleSession?> FindIdleSessionAsync(TimeSpan idleFor, CancellationToken cancellationToken)
    {
        if (fence.LastProvider?.Server?.FindIdleSession((long)idleFor.TotalSeconds) is not { } query) return null;
        return await Spare.ReadAsync(ReadSessionAsync, cancellationToken);

        async Task<IdleSession?> ReadSessionAsync(DbConnection open, CancellationToken over) =>
            await open.ReadValueAsync(query, transaction: null, over) is string found ? new(found[1..], Blocks: found[0] == '1') : null;
    }

    public async Task<List<FencingToken>> ListTokensAsync(CancellationToken cancellationToken) =>
        await UseAsync((_, connection) => fence.ListTokensAsync(connection, cancellationToken), cancellationToken) ?? [];

    public Task<List<FencingToken>> PeekTokensAsync(CancellationToken cancellationToken) => Spare.PeekTokensAsync(cancellationToken);

    public Task<IReadOnlyList<FenceRefusedException>> RaiseAsync(
        IReadOnlyList<FencingToken> tokens, CancellationToken cancellationToken = default) =>
        RaiseAsync(tokens, progress: null, cancellationToken);

    public Task<IReadOnlyList<FenceRefusedException>> RaiseAsync(
        IReadOnlyList<FencingToken> tokens, RaiseProgress? progress, CancellationToken cancellationToken) =>
        Spare.RaiseAsync(tokens, async () =>
            await UseAsync((_, connection) => fence.RaiseAsync(connection, tokens, progress, cancellationToken), cancellationToken) ?? []);

    public async Task<FenceStatus> GetPartitionStatusAsync(string partition, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        FenceStatus? status = await UseAsync(
            (_, connection) => fence.GetPartitionStatusAsync(connection, partition, cancellationToken), cancellationToken);
        return status ?? new(GroupScope.Of(Group, partition), Highest: null);
    }

    private async Task<FenceStatus?> ReadAsync(FencingToken token)
    {
        // It is not disposed of, because it must also end a wait for the pool that the spare connection has overtaken.
        CancellationToken timeout = new CancellationTokenSource(ReadTimeout).Token;
        await _reading.WaitAsync(timeout);
        try
        {
            return await Spare.ReadAsync((open, over) => fence.Row(open, token).ReadAsync(over), timeout);
        }
        finally
        {
            _reading.Release();
        }
    }

    private sealed class UnreadableFenceException(string message, Exception cause) : DbException(message, cause)
    {
        public override bool IsTransient => true;
    }
}
