using System.Data.Common;

namespace Tenure;

/// <summary>A fence in a database, for code that knows only <see cref="IFence"/>. It opens a connection for each call.</summary>
internal class DataSourceFence(SqlFence sqlFence, DbDataSource source) : IDatabaseFence
{
    public bool BatchesRaises => Jobs.Works;

    public DbDataSource Source => source;

    public SpareConnection Spare => LazyInitializer.EnsureInitialized(ref field, () => new SpareConnection(sqlFence, this));

    private JobRaiser Jobs => LazyInitializer.EnsureInitialized(ref field, () => new JobRaiser(sqlFence, this));

    public Task RaiseAsync(FencingToken token, CancellationToken cancellationToken = default) => Spare.RaiseAsync([token], () =>
        Jobs.RaiseAsync(
            token,
            () => UseAsync((fence, connection) => fence.EnsureRaisedAsync(connection, token, cancellationToken), cancellationToken),
            cancellationToken));

    public Task<ServerStatus?> ReadServerAsync(CancellationToken cancellationToken) => sqlFence.ReadServerAsync(this, cancellationToken);

    public Task<FenceStatus> GetStatusAsync(CancellationToken cancellationToken = default) =>
        UseAsync((fence, connection) => fence.GetStatusAsync(connection, cancellationToken), cancellationToken);

    Task<T?> IDatabaseFence.UseAsync<T>(Func<SqlFence, DbConnection, Task<T>> action, CancellationToken cancellationToken)
        where T : default => UseAsync(action, cancellationToken)!;

    protected async Task<T> UseAsync<T>(Func<SqlFence, DbConnection, Task<T>> action, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        await using DbConnection connection = await OpenAsync(cancellationToken);
        await Spare.OnOpenedAsync(connection, cancellationToken);
        return await action(sqlFence, connection);
    }

    private async Task<DbConnection> OpenAsync(CancellationToken cancellationToken)
    {
        Spare.CountOpening(1);
        try
        {
            using OpenCancellation opening = new(cancellationToken);
            return await source.OpenConnectionAsync(opening.Token);
        }
        finally
        {
            Spare.CountOpening(-1);
        }
    }
}
