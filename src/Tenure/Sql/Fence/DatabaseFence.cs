using System.Data.Common;
using Tenure.Sql;

namespace Tenure;

/// <summary>A host's fence in a SQL database, whether its connections come from a data source or from an ORM.</summary>
/// <remarks>It has the members of <see cref="IReportingGroupFence"/> too, but only the subclasses for groups declare that.</remarks>
internal abstract class DatabaseFence(SqlFence fence) : IMultiElectionFence, IServerProbe
{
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
}
